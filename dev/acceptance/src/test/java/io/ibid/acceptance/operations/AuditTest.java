package io.ibid.acceptance.operations;

import static io.ibid.acceptance.operations.RunningServer.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AuditTest {
    @TempDir
    private Path folder;

    static List<String> summaries(List<Value.Struct> entries) {
        return entries.stream()
                .map(entry -> Stream.of("actor", "action", "outcome")
                        .map(field -> ((Value.Text) entry.get(field)).value())
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void acts_failures_and_refusals_are_recorded_without_secrets() throws Exception {
        try (RunningServer server = new RunningServer(folder)) {
            String writer = server.key("demo", "write");
            server.execute(writer, "INSERT INTO c DOCUMENTS ({'_id': 1})");
            server.execute(KEY, "/* hidden */ create index i ON c (a)");
            server.execute(KEY, "EXPLAIN EVICT FROM c WHERE true");
            server.execute(KEY, "PROFILE EVICT FROM c WHERE true");
            server.execute(KEY, "ALTER SYSTEM SET no_such_parameter = 1");
            server.execute(writer, "ALTER SYSTEM SET dql_strict_mode = true");
            server.get("/api/v5/audit", writer);
            server.execute("a-wrong-key-that-is-a-secret", "SELECT * FROM c");
            server.send("POST", "/api/v5/keys", KEY, "{}");
            server.post(
                    "/api/v5/sync/remote_execute",
                    "{\"statement\":\"SYNC CONTEXT (PEERS WHERE true) SELECT * FROM c\"}");

            List<Value.Struct> entries = server.audit("", KEY);
            assertThat(summaries(entries))
                    .containsExactly(
                            "operator key.create ok",
                            "operator statement.create_index ok",
                            "operator statement.evict ok",
                            "operator statement.alter_system failed",
                            "key:write statement.alter_system refused",
                            "key:write GET /api/v5/audit refused",
                            "anonymous POST /api/v5/store/execute refused",
                            "operator POST /api/v5/keys failed",
                            "operator remote_query ok");
            assertThat(entries).allMatch(entry -> entry.get("address").equals(Value.of("127.0.0.1")));
            assertThat(server.get("/api/v5/audit", KEY).body()).doesNotContain(KEY, writer, "a-wrong-key");

            long fourth = ((Value.Int) entries.get(3).get("id")).value();
            assertThat(server.audit("?limit=2&before=" + fourth, KEY)).isEqualTo(entries.subList(1, 3));
            assertThat(server.get("/api/v5/audit?limit=x", KEY).statusCode()).isEqualTo(400);
        }
    }

    @Test
    void a_refused_login_is_recorded_without_its_token() throws Exception {
        try (RunningServer server = new RunningServer(folder)) {
            String login = "{\"databaseID\":\"demo\",\"provider\":\"unknown\",\"token\":\"planted\"}";
            assertThat(server.send("POST", "/_ditto/auth/login", "", login).statusCode())
                    .isEqualTo(401);
            // The same connection serves this request, after the entry of the login was written.
            assertThat(server.get("/api/v5/audit", KEY).body())
                    .contains("POST /_ditto/auth/login", "refused")
                    .doesNotContain("planted");
        }
    }

    @Test
    void an_admin_key_sees_only_its_database() throws Exception {
        try (RunningServer server = new RunningServer(folder)) {
            server.post("/api/v5/databases", "{\"id\":\"other\"}");
            String admin = server.key("other", "admin");
            server.key("demo", "read");
            assertThat(server.get("/other/api/v5/audit", admin).body())
                    .contains("\"database\":\"other\"")
                    .doesNotContain("\"database\":\"demo\"");
            assertThat(server.audit("", KEY)).hasSize(3);
        }
    }

    @Test
    void the_log_survives_a_restart_and_a_torn_line() throws Exception {
        try (RunningServer server = new RunningServer(folder)) {
            server.execute(KEY, "CREATE INDEX i ON c (a)");
        }
        Files.writeString(folder.resolve("demo/ditto_logs/audit.jsonl"), "{\"id\":1,\"act", StandardOpenOption.APPEND);
        try (RunningServer server = new RunningServer(folder)) {
            server.execute(KEY, "DROP INDEX i ON c");
            assertThat(summaries(server.audit("", KEY)))
                    .containsExactly("operator statement.create_index ok", "operator statement.drop_index ok");
        }
    }

    @Test
    void a_failed_write_of_the_log_loses_only_its_entry() throws Exception {
        try (RunningServer server = new RunningServer(folder)) {
            Path obstacle = Files.createDirectories(folder.resolve("demo/ditto_logs/audit.jsonl"));
            assertThat(server.execute(KEY, "CREATE INDEX i ON c (a)").statusCode())
                    .isEqualTo(200);
            assertThat(server.get("/metrics", KEY).body()).contains("ibid_server_audit_lost_entries_total 1.0");
            Files.delete(obstacle);
            server.execute(KEY, "DROP INDEX i ON c");
            assertThat(summaries(server.audit("", KEY))).containsExactly("operator statement.drop_index ok");
        }
    }
}
