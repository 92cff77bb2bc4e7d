package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_FILE_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The audit log of a server with several tenants. */
@Tag("slow")
@ExtendWith(WindowsRules.class)
class AuditLogTest {
    private static final String EVICT = "EVICT FROM c WHERE a = '" + "é".repeat(200) + "'";

    @TempDir
    Path folder;

    private static String create(RealServer server, String id) {
        server.call("POST", "/api/v5/databases", "{'id':'" + id + "'}");
        return key(server, id, RealServer.KEY, "admin-of-" + id);
    }

    private static String key(RealServer server, String id, String creator, String name) {
        String created = server.send(
                        "POST", "/" + id + "/api/v5/keys", creator, "{\"role\":\"admin\",\"name\":\"" + name + "\"}")
                .body();
        return ((Value.Text) ((Value.Struct) Json.parse(created)).get("key")).value();
    }

    private static void run(RealServer server, String id, String key, String statement) {
        assertThat(server.send("POST", "/" + id + "/execute", key, RealServer.body(statement, "{}"))
                        .statusCode())
                .isEqualTo(200);
    }

    private static String log(RealServer server, String prefix, String key) {
        return server.send("GET", prefix + "/api/v5/audit?limit=10000", key, null)
                .body();
    }

    private static List<Value.Struct> entries(String page) {
        return ((Value.Array) ((Value.Struct) Json.parse(page)).get("items"))
                .elements().stream().map(Value.Struct.class::cast).toList();
    }

    @Test
    void a_flood_displaces_only_its_own_entries() {
        try (Tuning.Scope scope =
                        Tuning.production().with(AUDIT_FILE_BYTES, 8_000).install();
                RealServer server = new RealServer(folder)) {
            String a = create(server, "a");
            String b = create(server, "b");
            key(server, "a", a, "key-of-a");
            String colleague = key(server, "b", b, "colleague");
            run(server, "b", colleague, "EVICT FROM c WHERE by_colleague");
            run(server, "b", RealServer.KEY, "EVICT FROM c WHERE by_operator");
            for (int i = 0; i < 40; i++) {
                run(server, "b", b, EVICT);
                run(server, "b", b, "ALTER SYSTEM SET tombstone_ttl_hours = 4321");
                run(server, "a", RealServer.KEY, EVICT);
            }

            assertThat(log(server, "/a", a)).contains("admin-of-a", "key-of-a").doesNotContain("admin-of-b");
            assertThat(log(server, "/b", b))
                    .contains("\"name\":\"colleague\"", "by_colleague", "by_operator", EVICT, "audit.discard");
            long kept = entries(log(server, "", RealServer.KEY)).stream()
                    .filter(entry -> !entry.get("action").equals(Value.of("audit.discard")))
                    .count();
            long lost = 8 + 3 * 40 - kept;
            assertThat(lost).isGreaterThan(50);
            assertThat(server.call("GET", "/metrics", null).body())
                    .containsPattern("ibid_server_audit_lost_entries_total " + lost + "\\.0");
        }
    }

    @Test
    void a_new_database_starts_with_an_empty_log_while_the_operator_keeps_the_old_one() {
        try (RealServer server = new RealServer(folder)) {
            key(server, "shop", create(server, "shop"), "of-the-old-tenant");
            server.call("DELETE", "/api/v5/databases/shop", null);
        }
        try (RealServer server = new RealServer(folder)) {
            server.call("POST", "/api/v5/databases", "{'id':'shop','restore':true}");
            assertThat(entries(log(server, "/shop", RealServer.KEY))).isEmpty();
            assertThat(log(server, "/shop", key(server, "shop", RealServer.KEY, "new")))
                    .contains("\"new\"")
                    .doesNotContain("generation");
            assertThat(log(server, "", RealServer.KEY)).contains("of-the-old-tenant", "database.drop");
        }
    }

    private static String released(int id, String database, String action, String details) {
        return "{'action':'%s','actor':'key:k','address':'::1','database':'%s','details':%s,'id':%d,'outcome':'ok','time':'2026-01-01T00:00:00Z'}\n"
                .formatted(action, database, details, id)
                .replace('\'', '"');
    }

    @Test
    void the_shared_audit_files_of_0_2_0_stay_readable() throws IOException {
        Path logs = Files.createDirectories(folder.resolve("demo/ditto_logs"));
        Files.writeString(
                logs.resolve("audit.1.jsonl"),
                released(1, "shop", "key.create", "{'name':'of-the-old-tenant'}")
                        + released(2, "demo", "database.drop", "{'id':'shop'}"));
        Files.writeString(
                logs.resolve("audit.jsonl"),
                IntStream.range(3, 503)
                        .mapToObj(id ->
                                released(id, "shop", "statement.evict", "{'statement':'" + "€".repeat(200) + "'}"))
                        .collect(Collectors.joining()),
                UTF_8);
        try (RealServer server = new RealServer(folder)) {
            server.call("POST", "/api/v5/databases", "{'id':'shop'}");

            assertThat(entries(log(server, "/shop", RealServer.KEY)))
                    .hasSize(500)
                    .allMatch(entry -> Json.write(entry).contains("€".repeat(200)));
            assertThat(entries(server.call("GET", "/api/v5/audit?limit=3&before=4", null)
                            .body()))
                    .map(entry -> entry.get("id"))
                    .containsExactly(Value.of(1), Value.of(2), Value.of(3));
        }
    }

    @Test
    void an_accepted_login_is_recorded_in_the_database_of_the_device() {
        try (RealServer server = new RealServer(folder);
                OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "shop"))) {
            String admin = create(server, "shop");
            String url = server.uri("").toString();
            device.sync().logins().use(ServerAddress.parse(url), Logins.DEVELOPMENT, "a-secret-token");
            device.sync().start(List.of(), List.of(url));

            Wait.until(() -> log(server, "/shop", admin).contains("\"action\":\"login\""));
            assertThat(log(server, "/shop", admin))
                    .contains(device.peerKey(), "\"actor\":\"user:")
                    .doesNotContain("a-secret-token");
        }
    }
}
