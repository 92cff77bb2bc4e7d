package io.ibid.server.auth;

import io.ibid.Ditto;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A webhook that takes each token as the name of a user, who gets the jobs of which {@code members} lists that user. */
public final class JobsWebhook implements AutoCloseable {
    static final String PERMISSIONS = """
            {"sets": [
              {"name": "mine", "query": "SELECT _id.job FROM members WHERE _id.who = :user AND ended IS MISSING"},
              {"name": "lately", "query": "SELECT _id.job FROM members WHERE _id.who = :user"}],
             "read": {"queriesByCollection": {"jobs": ["_id IN {{mine}}"], "members": ["_id.job IN {{mine}}"]}},
             "write": {"queriesByCollection": {"jobs": ["_id IN {{lately}}"], "members": ["_id.job IN {{mine}}"]}}}
            """;

    /** The sets fail for a user whose name is no valid pattern. */
    static final String FRAGILE = PERMISSIONS.replace("_id.who = :user", "regexp_like(_id.who, :user)");

    private final FakeProvider service = new FakeProvider();
    volatile String permissions = PERMISSIONS;

    public JobsWebhook() throws IOException {
        service.script = request -> new FakeProvider.Reply(200, """
                {"authenticated": true, "userID": %s, "expirationSeconds": 3600, "permissions": %s}
                """.formatted(
                        Json.write(((Value.Struct) Json.parse(request.body())).get("token")), permissions));
    }

    public String url() {
        return service.url();
    }

    void configure(ServerOptions options) {
        options.providers(List.of(service.webhook(FakeProvider.TIMEOUT)));
    }

    public int logins() {
        return service.requests.size();
    }

    public static String share(String job, String user) {
        return "INSERT INTO members DOCUMENTS ({'_id': {'job': '%s', 'who': '%s'}})".formatted(job, user);
    }

    /** Makes the sets of later logins call {@code clock()}. */
    public void useTimes() {
        permissions = PERMISSIONS.replace(
                "ended IS MISSING", "coalesce(begins, 0) <= clock() AND (ended IS MISSING OR ended > clock())");
    }

    /** Returns an id of the length of a UUID. It sorts before the ids that tests choose by hand. */
    static String job(int number) {
        return "%036d".formatted(number);
    }

    /** Shares the numbered jobs of a range, without its end. */
    static String shareAll(int from, int to, String user) {
        return IntStream.range(from, to)
                .mapToObj(number -> "({'_id': {'job': '%s', 'who': '%s'}})".formatted(job(number), user))
                .collect(Collectors.joining(", ", "INSERT INTO members DOCUMENTS ", ""));
    }

    public static String remove(String job, String user) {
        return "DELETE FROM members WHERE _id.job = '%s' AND _id.who = '%s'".formatted(job, user);
    }

    /** Returns a token whose sets have begun to fail since its login, as they do when the store cannot be read. */
    static String failingToken(RealServer server, String genuine) {
        DeviceTokens tokens = new DeviceTokens("demo", server.database.deviceKeys());
        DeviceTokens.LoginToken token = tokens.verify(genuine);
        Grant grant = new Grant(
                "(secret",
                Permissions.NONE,
                Value.Struct.EMPTY,
                false,
                token.grant().issuedAtMs(),
                token.grant().expiresAtMs());
        PermissionsTemplate template = PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse(FRAGILE));
        return tokens.sign(new DeviceTokens.LoginToken(token.peerKey(), grant, null)
                .withSets(SetsClaim.of(template, Permissions.NONE, /* isFollowed= */ true)));
    }

    /** Starts an app that subscribes to all jobs, and has no code for sharing. */
    public static Ditto device(Path folder, String url, String user) {
        Ditto device = ShopFixture.till(folder, url);
        device.getAuth()
                .setExpirationHandler(
                        (ditto, left) -> ditto.getAuth().login(user, "shops").thenAccept(result -> {}));
        device.sync.registerSubscription("SELECT * FROM jobs");
        device.sync.start();
        return device;
    }

    public static void awaitJobs(Ditto device, String... ids) {
        List<String> expected =
                Stream.of(ids).map("{\"_id\":\"%s\"}"::formatted).toList();
        Wait.until(
                "the jobs " + expected,
                () -> ShopFixture.rows(device, "SELECT _id FROM jobs ORDER BY _id")
                        .equals(expected));
    }

    @Override
    public void close() {
        service.close();
    }
}
