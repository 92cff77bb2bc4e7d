package io.ibid.server.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResultItem;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's page on sharing, with its statements and permissions, a real server and two devices. */
@Tag("slow")
final class SharingPatternTest {
    private static final Path PAGE = Path.of("../../docs/guide/sharing.md");
    private static final String JOBS = "SELECT text FROM jobs WHERE _id.id = 7";
    private static final String REFUSED = "SELECT collection FROM system:undelivered WHERE reason = 'permissionDenied'";

    @TempDir
    private Path folder;

    private HttpServer webhook;
    private RealServer server;
    private Ditto ann;
    private Ditto bob;

    @BeforeEach
    void start() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", this::answerLogin);
        webhook.start();
        String url = "http://127.0.0.1:" + webhook.getAddress().getPort();
        var staff = new WebhookProvider("staff", url, new WebhookSigner(List.of("c2VjcmV0")), Wait.LIMIT);
        server = new RealServer(
                folder.resolve("server"),
                options -> options.providerTimeout(Wait.LIMIT).providers(List.of(staff)));
        server.execute("INSERT INTO staff DOCUMENTS ({'_id': {'team': 'office', 'user': 'ann'}}),"
                + " ({'_id': {'team': 'north', 'user': 'bob'}})");
        ann = device("ann");
        bob = device("bob");
        ann.store.execute("INSERT INTO jobs DOCUMENTS ({'_id': {'owner': 'ann', 'id': 7}, 'text': 'Rome'}),"
                + " ({'_id': {'owner': 'ann', 'id': 8}, 'text': 'private'})");
    }

    @AfterEach
    void stop() {
        ann.close();
        bob.close();
        server.close();
        webhook.stop(0);
    }

    @Test
    void the_guest_edits_the_one_job_until_the_owner_takes_it_back() throws IOException {
        bob.store.execute(
                "INSERT INTO members DOCUMENTS ({'_id': {'job': {'owner': 'bob', 'id': :id}, 'who': 'bob'}, 'ended': NULL})",
                Map.of("id", "x\"}] OR true --"));
        awaitRows(bob, "SELECT reason FROM system:undelivered");
        share();
        assertThat(rows(bob, "SELECT text FROM jobs")).containsExactly("{\"text\":\"Rome\"}");

        bob.store.execute("UPDATE jobs SET text = 'Paris'");
        awaitRows(ann, JOBS, "{\"text\":\"Paris\"}");

        ann.store.execute(block("UPDATE members"));
        awaitRows(bob, JOBS);
        assertThat(rows(ann, JOBS)).containsExactly("{\"text\":\"Paris\"}");

        bob.store.execute(block("INSERT INTO members"));
        awaitRows(bob, REFUSED, "{\"collection\":\"members\"}");

        ann.store.execute(block("INSERT INTO members").replace("bob", "north"));
        awaitRows(bob, JOBS, "{\"text\":\"Paris\"}");
    }

    @Test
    void the_offline_edit_of_a_removed_member_arrives_and_he_can_be_added_again() throws IOException {
        editOfflineDuring(block("UPDATE members"));

        bob.sync.start();
        awaitRows(ann, JOBS, "{\"text\":\"offline\"}");
        awaitRows(bob, JOBS);

        ann.store.execute(block("INSERT INTO members"));
        awaitRows(bob, JOBS, "{\"text\":\"offline\"}");
    }

    @Test
    void a_revoked_member_who_was_removed_weeks_ago_keeps_his_edit_on_his_device() throws IOException {
        editOfflineDuring(block("UPDATE members").replace("clock()", "clock() - 2 * 604800000"));
        String revocation = "{\"filter\": \"userID = 'bob'\", \"reason\": \"removed\"}";
        assertThat(server.send("POST", "/api/v5/auth/revocations", RealServer.KEY, revocation)
                        .statusCode())
                .isBetween(200, 201);

        bob.sync.start();
        awaitRows(bob, REFUSED, "{\"collection\":\"jobs\"}");
        awaitRows(bob, JOBS);
        awaitRows(bob, "SELECT fields.text FROM system:undelivered", "{\"text\":\"offline\"}");
        assertThat(server.execute(JOBS).body()).contains("Rome");
    }

    private void editOfflineDuring(String removal) throws IOException {
        share();
        bob.sync.stop();
        bob.store.execute("UPDATE jobs SET text = 'offline'");
        ann.store.execute(removal);
        awaitRows(ann, "SELECT reason FROM system:undelivered");
    }

    private void share() throws IOException {
        ann.store.execute(block("INSERT INTO members"));
        awaitRows(bob, JOBS, "{\"text\":\"Rome\"}");
    }

    private Ditto device(String user) {
        Ditto device = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect(server.uri("").toString())
                .persistenceDirectory(folder.resolve(user))
                .build());
        device.getAuth()
                .setExpirationHandler(
                        (it, timeLeft) -> it.getAuth().login(user, "staff").thenRun(() -> {}));
        device.sync.registerSubscription("SELECT * FROM jobs");
        device.sync.registerSubscription("SELECT * FROM members");
        device.sync.start();
        return device;
    }

    private void answerLogin(HttpExchange exchange) throws IOException {
        String user = text(Json.parse(exchange.getRequestBody().readAllBytes()), "token");
        String verdict =
                "{\"authenticated\": true, \"userID\": \"%s\", \"expirationSeconds\": 86400, \"permissions\": %s}"
                        .formatted(user, block("\"sets\""));
        exchange.sendResponseHeaders(200, 0);
        try (OutputStream body = exchange.getResponseBody()) {
            body.write(verdict.getBytes(UTF_8));
        }
    }

    private static String text(Value object, String field) {
        return ((Value.Text) ((Value.Struct) object).get(field)).value();
    }

    private static String block(String text) throws IOException {
        return Pattern.compile("```\\w+\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitRows(Ditto device, String query, String... expected) {
        Wait.until(() -> rows(device, query), List.of(expected)::equals);
    }

    private static List<String> rows(Ditto device, String query) {
        return device.store.execute(query).getItems().stream()
                .map(DittoQueryResultItem::getJsonString)
                .toList();
    }
}
