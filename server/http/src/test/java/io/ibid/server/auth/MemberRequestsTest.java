package io.ibid.server.auth;

import static io.ibid.server.auth.JobsWebhook.remove;
import static io.ibid.server.auth.JobsWebhook.share;
import static io.ibid.server.auth.ShopFixture.rows;
import static io.ibid.server.auth.TestDevice.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.server.Events;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exchange of a token with sets, and the HTTP API under such a token. */
@Tag("slow")
final class MemberRequestsTest {
    private static final String JOBS = "SELECT _id FROM jobs ORDER BY _id";

    private TestDevice device;
    private HttpResponse<String> login;
    private String ann;

    @TempDir
    private Path folder;

    private JobsWebhook webhook;
    private RealServer server;

    @BeforeEach
    void start() throws Exception {
        webhook = new JobsWebhook();
        server = new RealServer(folder.resolve("server"), webhook::configure);
        rows(server, "INSERT INTO jobs DOCUMENTS ({'_id': 'a'}), ({'_id': 'b'}), ({'_id': 'c'})");
        rows(server, share("a", "ann"));
        device = new TestDevice();
        login = device.logIn(server, "shops", "ann");
        ann = field(login, "jwt");
    }

    @AfterEach
    void stop() {

        server.close();
        webhook.close();
    }

    private HttpResponse<String> execute(String token, String statement) {
        return server.send("POST", "/api/v5/store/execute", token, RealServer.body(statement, "{}"));
    }

    private static String items(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Json.write(((Value.Struct) Json.parse(response.body())).get("items"))
                .replace('"', '\'');
    }

    private static Grant grantOf(HttpResponse<String> response) {
        return Grant.decode(Base64.getDecoder().decode(field(response, "grant")));
    }

    private static void assertFails(HttpResponse<String> response, int status, String text) {
        assertThat(response.body()).contains(text);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    @Test
    void a_valid_exchange_changes_only_the_permissions() throws Exception {
        rows(server, share("b", "ann"));
        HttpResponse<String> exchanged = device.exchange(server, ann);
        assertThat(grantOf(exchanged).withoutPermissions())
                .isEqualTo(grantOf(login).withoutPermissions());
        assertThat(Json.write(grantOf(exchanged).permissions().toValue()))
                .contains("\\\"b\\\"")
                .doesNotContain("SELECT", "{{");
        assertThat(webhook.logins()).isOne();

        assertFails(new TestDevice().exchange(server, ann), 401, "another device");
        assertFails(device.exchange(server, "nonsense"), 401, "the login is missing");
        server.send(
                "POST",
                "/api/v5/auth/revocations",
                RealServer.KEY,
                "{\"filter\": \"userID = 'ann'\", \"reason\": \"lost\"}");
        assertFails(device.exchange(server, field(exchanged, "jwt")), 401, "revoked");
        webhook.permissions = "{}";
        assertFails(device.exchange(server, device.jwt(server, "shops", "ben")), 401, "has no sets");
    }

    @Test
    void an_exchange_does_not_carry_a_login_past_the_retirement_of_its_key() throws Exception {
        server.call("POST", "/api/v5/auth/authority/rotate", null);
        HttpResponse<String> old = device.exchange(server, ann);
        HttpResponse<String> ofOverlap = device.exchange(server, device.jwt(server, "shops", "ann"));
        assertThat(old.body()).doesNotContain("successorJwt");

        server.call("POST", "/api/v5/auth/authority/retire", null);
        assertFails(device.exchange(server, field(old, "jwt")), 401, "retired");
        assertThat(device.exchange(server, field(ofOverlap, "successorJwt")).statusCode())
                .isEqualTo(200);
    }

    @Test
    void one_token_has_the_present_rights_on_every_route() {
        rows(server, share("b", "ann"));
        rows(server, remove("a", "ann"));
        assertThat(items(execute(ann, JOBS))).isEqualTo("[{'_id':'b'}]");
        assertThat(server.send("POST", "/api/v5/store/find", ann, "{\"collection\": \"jobs\", \"query\": \"true\"}")
                        .body())
                .contains("\"b\"")
                .doesNotContain("\"a\"");
        assertThat(server.send("GET", "/api/v5/whoami", ann, null).body())
                .contains("\"b\\")
                .doesNotContain("\"a\\");
        assertFails(execute(ann, share("a", "ann")), 401, "permission-denied");
        assertFails(server.send("GET", "/api/v5/feeds", ann, null), 401, "this route needs");
        assertFails(server.send("POST", "/api/v5/sync/remote_execute", ann, "{}"), 401, "this route needs");

        assertThat(execute(ann, remove("b", "ann")).statusCode()).isEqualTo(200);
        assertThat(items(execute(ann, JOBS))).isEqualTo("[]");
    }

    @Test
    void a_live_query_follows_the_memberships_of_its_user() throws Exception {
        try (Events events = new Events(server, ann, "SELECT * FROM jobs ORDER BY _id")) {
            assertThat(events.next("items")).isEqualTo("[{'_id':'a'}]");
            rows(server, share("nothing", "ann"));
            rows(server, share("b", "ann"));
            assertThat(events.next("items")).isEqualTo("[{'_id':'a'},{'_id':'b'}]");
            server.database.transaction(scope -> {
                run(scope, remove("a", "ann"));
                return run(scope, "UPDATE jobs SET price = 7");
            });
            assertThat(events.next("items")).isEqualTo("[{'_id':'b','price':7}]");
        }
    }

    private static boolean run(TransactionScope scope, String statement) {
        scope.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
        return true;
    }

    @Test
    void a_write_that_waits_behind_a_removal_runs_with_the_remaining_rights() {
        rows(server, share("b", "ann"));
        CompletableFuture<HttpResponse<String>> write = server.database
                .transaction(scope -> {
                    run(scope, remove("a", "ann"));
                    CompletableFuture<HttpResponse<String>> waiting = CompletableFuture.supplyAsync(
                            () -> execute(ann, "UPDATE jobs SET note = 'late' RETURNING _id"));
                    Wait.until(server.database::isWriteLockContended);
                    return waiting;
                })
                .value();
        assertThat(items(write.join())).isEqualTo("[{'_id':'b'}]");
        assertThat(rows(server, "SELECT _id FROM jobs WHERE note = 'late'")).hasSize(1);
    }

    @Test
    void access_to_an_upload_follows_changing_memberships() throws Exception {
        HttpRequest upload = HttpRequest.newBuilder(server.uri("/api/v5/attachments/upload"))
                .header("Authorization", ann)
                .POST(HttpRequest.BodyPublishers.ofString("photo"))
                .build();
        String id = field(server.client.send(upload, HttpResponse.BodyHandlers.ofString()), "id");
        try (Published now = server.database.published()) {
            Grant other = grantOf(device.logIn(server, "shops", "ben"));
            Permissions sameRules = PermissionsTemplate.parse((Value.Struct) Json.parse(JobsWebhook.PERMISSIONS))
                    .withSetParameters();
            assertThat(ReferenceTrust.hasUploaded(now.image(), grantOf(login), AttachmentId.parse(id)))
                    .isTrue();
            assertThat(ReferenceTrust.hasUploaded(now.image(), other, AttachmentId.parse(id)))
                    .isFalse();
            assertThat(ReferenceTrust.mayRefer(now.image(), sameRules, AttachmentId.parse(id)))
                    .isFalse();
        }
        rows(server, share("b", "ann"));
        items(execute(
                ann,
                "UPDATE COLLECTION jobs (photo ATTACHMENT) SET photo = {'id': '%s', 'len': 5, 'metadata': {}} WHERE _id = 'b'"
                        .formatted(id)));

        String ben = device.jwt(server, "shops", "ben");
        rows(server, share("b", "ben"));
        assertThat(server.send("GET", "/api/v5/attachments/" + id, ben, null).body())
                .isEqualTo("photo");
        rows(server, remove("b", "ben"));
        assertFails(server.send("GET", "/api/v5/attachments/" + id, ben, null), 404, "not found");
    }

    @Test
    void a_set_that_overflows_does_not_make_the_token_too_long_for_a_header() throws Exception {
        rows(
                server,
                Stream.generate(() -> "({'_id': {'who': 'ann', 'job': 'z" + UUID.randomUUID() + "'}})")
                        .limit(1_000)
                        .collect(Collectors.joining(", ", "INSERT INTO members DOCUMENTS ", "")));
        String token = field(device.exchange(server, ann), "jwt");
        assertThat(token).hasSizeLessThan(2_000);
        assertThat(items(execute(token, JOBS))).isEqualTo("[{'_id':'a'}]");
        assertThat(items(execute(token, "SELECT COUNT(*) AS n FROM members"))).isEqualTo("[{'n':1001}]");
        assertThat(server.send("GET", "/api/v5/whoami", token, null).body()).contains("\"hasFurtherPermissions\":true");
    }

    @Test
    void a_failing_set_gives_503_only_to_its_user() throws Exception {
        webhook.permissions = JobsWebhook.FRAGILE;
        String token = JobsWebhook.failingToken(server, ann);
        for (HttpResponse<String> response : List.of(
                execute(token, JOBS), device.exchange(server, token), device.logIn(server, "shops", "(secret"))) {
            assertFails(response, 503, "cannot evaluate the sets");
            assertThat(response.body()).doesNotContain("secret");
        }
        assertThat(device.logIn(server, "shops", "ben").statusCode()).isEqualTo(200);
    }

    @Test
    void an_issuer_may_have_sets_with_claims_but_a_key_may_have_none() throws Exception {
        try (FakeIssuer issuer = new FakeIssuer()) {
            server.send("POST", "/api/v5/auth/providers", RealServer.KEY, """
                    {"type": "oidc", "name": "sso", "issuer": "%s", "audience": "ibid", "permissions": %s}
                    """.formatted(
                            issuer.service.url(), JobsWebhook.PERMISSIONS.replace("= :user", "IN {{shops}}")));
            String token = device.jwt(server, "sso", issuer.token());
            rows(server, share("c", "north"));
            assertThat(items(execute(field(device.exchange(server, token), "jwt"), JOBS)))
                    .isEqualTo("[{'_id':'c'}]");
        }
        String key = "{\"name\": \"k\", \"role\": \"read\", \"permissions\": " + JobsWebhook.PERMISSIONS + "}";
        assertFails(server.send("POST", "/api/v5/keys", RealServer.KEY, key), 400, "a key has no user");
        webhook.permissions = JobsWebhook.PERMISSIONS.replace("{{lately}}", "{{latly}}");
        assertFails(device.logIn(server, "shops", "ann"), 503, "latly");
    }
}
