package io.ibid.acceptance.operations;

import static io.ibid.acceptance.operations.RunningServer.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MetricsTest {
    private static final Path ALERT_RULES = Path.of("../../examples/deploy/prometheus-rules.yaml");

    @TempDir
    private Path folder;

    private RunningServer server;

    @BeforeEach
    void start() {
        server = new RunningServer(folder);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** A request is counted after its response, and sync a moment after it has happened. */
    private String awaitSamples(String... samples) {
        return Wait.explained(() -> "waited for " + List.of(samples))
                .untilValue(
                        () -> server.get("/metrics", KEY).body(),
                        text -> text.lines().toList().containsAll(List.of(samples)));
    }

    @Test
    void requests_are_counted_by_route_pattern_so_that_clients_cannot_add_series() throws Exception {
        server.execute(KEY, "INSERT INTO c DOCUMENTS ({'_id': 1})");
        server.get("/api/v5/attachments/invented-1", "");
        server.get("/api/v5/attachments/invented-2", "");
        server.send("INVENTED", "/invented/path", KEY, "");
        server.send("POST", "/_ditto/auth/login", "", "{}");
        String text = awaitSamples(
                "ibid_server_http_requests_total{database=\"demo\",method=\"POST\",route=\"/api/v5/store/execute\",status=\"200\"} 1.0",
                "ibid_server_http_requests_total{database=\"demo\",method=\"GET\",route=\"/api/v5/attachments/{id}\",status=\"401\"} 2.0",
                "ibid_server_http_requests_total{database=\"demo\",method=\"other\",route=\"unmatched\",status=\"404\"} 1.0",
                "ibid_server_http_request_duration_seconds_count{database=\"demo\",route=\"/api/v5/store/execute\"} 1",
                "ibid_server_logins_total{database=\"demo\",outcome=\"rejected\"} 1.0",
                "ibid_server_commits_total{database=\"demo\"} 1.0");
        assertThat(text).doesNotContainIgnoringCase("invented").contains("jvm_memory_used_bytes{");
    }

    @Test
    void sync_is_counted_beyond_the_end_of_its_session() throws Exception {
        server.database.sync().start(List.of("127.0.0.1:0"), List.of());
        server.execute(KEY, "INSERT INTO down DOCUMENTS ({'_id': 1}), ({'_id': 2}), ({'_id': 3})");
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            device.subscribe("SELECT * FROM down", Value.Struct.EMPTY);
            device.sync().start(List.of(), server.database.sync().listening());
            awaitSamples(
                    "ibid_server_sync_sessions{database=\"demo\"} 1.0",
                    "ibid_server_sync_sent_documents_total{database=\"demo\"} 3.0",
                    "ibid_server_sync_lag_commits{database=\"demo\"} 0.0");
            device.execute(
                            "INSERT INTO up DOCUMENTS ({'_id': 1}), ({'_id': 2})",
                            Value.Struct.EMPTY,
                            ExecuteOptions.STANDARD)
                    .close();
            awaitSamples("ibid_server_sync_received_documents_total{database=\"demo\"} 2.0");
        }
        assertThat(awaitSamples(
                        "ibid_server_sync_sessions{database=\"demo\"} 0.0",
                        "ibid_server_sync_sent_documents_total{database=\"demo\"} 3.0"))
                .containsPattern("ibid_server_sync_sent_bytes_total\\{database=\"demo\"} [1-9]");
    }

    @Test
    void a_scrape_shows_only_the_databases_that_its_key_reaches() throws Exception {
        server.post("/api/v5/databases", "{\"id\":\"other\"}");
        String otherKey = server.key("other", "read");
        assertThat(server.get("/metrics", "").statusCode()).isEqualTo(401);
        assertThat(server.get("/metrics", otherKey).statusCode()).isEqualTo(401);
        assertThat(server.get("/metrics", KEY).body()).contains("database=\"demo\"", "database=\"other\"", "jvm_");
        assertThat(server.get("/other/metrics", otherKey).body())
                .contains("database=\"other\"")
                .doesNotContain("database=\"demo\"", "jvm_");
        assertThat(server.get("/metrics", server.key("demo", "read")).body())
                .contains("database=\"demo\"", "jvm_")
                .doesNotContain("database=\"other\"");

        assertThat(server.send("DELETE", "/api/v5/databases/other", KEY, "").statusCode())
                .isBetween(200, 204);
        assertThat(server.get("/metrics", KEY).body()).doesNotContain("database=\"other\"");
    }

    @Test
    void the_first_expiry_of_a_key_is_shown_until_that_key_is_revoked() throws Exception {
        server.post("/api/v5/keys", "{\"name\":\"lasting\",\"role\":\"read\",\"expires\":\"never\"}");
        awaitSamples("ibid_server_key_expiry_seconds{database=\"demo\"} +Inf");
        server.post("/api/v5/keys", "{\"name\":\"late\",\"role\":\"read\",\"expires\":\"9d\"}");
        server.post("/api/v5/keys", "{\"name\":\"early\",\"role\":\"read\",\"expires\":\"2d\"}");
        assertThat(daysToFirstExpiry()).isBetween(1.9, 2.0);
        server.send("DELETE", "/api/v5/keys/early", KEY, "");
        assertThat(daysToFirstExpiry()).isBetween(8.9, 9.0);
    }

    private double daysToFirstExpiry() throws Exception {
        String seconds =
                server.get("/metrics", KEY).body().replaceFirst("(?s).*key_expiry_seconds\\{[^}]*} (\\S+).*", "$1");
        return Double.parseDouble(seconds) / 86_400;
    }

    @Test
    void a_restricted_key_is_refused() throws Exception {
        Value.Struct created = server.post(
                "/api/v5/keys",
                "{\"name\":\"few\",\"role\":\"read\",\"permissions\":{\"read\":{\"everything\":false,\"queriesByCollection\":{\"c\":[\"true\"]}}}}");
        assertThat(server.get("/metrics", ((Value.Text) created.get("key")).value())
                        .body())
                .contains("needs a key that may read all documents");
    }

    @Test
    void promtool_accepts_what_the_operator_and_a_key_see() throws Exception {
        String promtool = String.valueOf(Programs.require("promtool"));
        for (String key : List.of(server.key("demo", "read"), KEY)) {
            String scraped = server.get("/metrics", key).body();
            assertThat(scraped).contains("# TYPE ibid_server_commits_total counter");

            assertThat(Command.of(promtool, "check", "metrics").reading(scraped).output())
                    .isEmpty();
        }
    }

    @Test
    void promtool_accepts_the_alert_rules() throws Exception {
        String promtool = String.valueOf(Programs.require("promtool"));
        assertThat(Command.of(
                                promtool,
                                "check",
                                "rules",
                                ALERT_RULES.toAbsolutePath().toString())
                        .output())
                .contains("SUCCESS");
    }

    /** An alert on a metric that does not exist never fires. */
    @Test
    void the_alert_rules_name_only_metrics_of_the_manual() throws Exception {
        String manual = Files.readString(Path.of("../../docs/reference/metrics.md"));
        assertThat(Pattern.compile("ibid_server_(\\w+)")
                        .matcher(Files.readString(ALERT_RULES))
                        .results()
                        .map(metric -> "`" + metric.group(1) + "`"))
                .contains("`undelivered_age_seconds`", "`refused_changes`")
                .allSatisfy(name -> assertThat(manual).contains(name));
    }

    @Test
    void the_manual_lists_every_metric() throws Exception {
        server.get("/health", "");
        String manual = Files.readString(Path.of("../../docs/reference/metrics.md"));
        assertThat(awaitSamples("# TYPE ibid_server_http_requests_total counter")
                        .lines()
                        .filter(line -> line.startsWith("# TYPE ibid_server_"))
                        .map(line -> line.replaceFirst("# TYPE ibid_server_(\\w+?)(_max)? .*", "`$1`")))
                .allSatisfy(name -> assertThat(manual).contains(name));
    }
}
