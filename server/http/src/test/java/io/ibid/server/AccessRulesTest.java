package io.ibid.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.runtime.statement.AccessRule;
import io.ibid.runtime.statement.AccessRules;
import io.ibid.server.routing.Role;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the table of rules with what a server does, and with the manual. */
@Tag("slow")
class AccessRulesTest {
    private static final Set<AccessRule> WITH_CONDITION =
            EnumSet.of(AccessRule.READ_ALL, AccessRule.DIAGNOSTICS, AccessRule.WRITE_SOME);

    /** For each rule of a collection, the weakest key that meets it. Each also meets the rules before it. */
    private static final Map<AccessRule, String> KEYS = new EnumMap<>(AccessRule.class);

    private static RealServer server;
    private static String writer;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = new RealServer(folder);
        KEYS.put(
                AccessRule.READ,
                key("shop", "'read', 'permissions': {'read': {'queriesByCollection': {'c': ['true']}}}"));
        KEYS.put(AccessRule.READ_ALL, key("reader", "'read'"));
        KEYS.put(
                AccessRule.DIAGNOSTICS,
                key("support", "'read', 'permissions': {'read': {'everything': true}, 'remoteQuery': true}"));
        KEYS.put(AccessRule.ADMIN, key("admin", "'admin'"));
        writer = key("writer", "'write'");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String key(String name, String role) {
        String created = server.call("POST", "/api/v5/keys", "{'name': '" + name + "', 'role': " + role + "}")
                .body();
        return ((Value.Text) ((Value.Struct) Json.parse(created)).get("key")).value();
    }

    private static HttpResponse<String> run(String key, String statement) {
        return server.send("POST", "/execute", key, RealServer.body(statement, "{}"));
    }

    @Test
    void the_table_has_exactly_the_routes_and_the_system_collections_of_a_server() {
        Map<String, AccessRule> listed = new TreeMap<>();
        AccessRules.routes()
                .forEach((route, rule) ->
                        List.of("v4", "v5").forEach(version -> listed.put(route.replace("v4|v5", version), rule)));
        listed.keySet().removeIf(route -> route.contains("/api/v5/demo"));
        Map<String, AccessRule> served = new TreeMap<>();
        server.http.routes().forEach(route -> served.put(route.method() + " " + route.path(), route.rule()));
        assertThat(listed).isEqualTo(served);

        String names = run(RealServer.KEY, "SELECT name FROM system:all_collections WHERE datasource = 'system'")
                .body();
        assertThat(Pattern.compile("\"name\":\"(\\w+)\"")
                        .matcher(names)
                        .results()
                        .map(name -> name.group(1)))
                .containsExactlyInAnyOrderElementsOf(
                        AccessRules.systemCollections().keySet());
    }

    @Test
    void the_manual_has_every_rule_of_the_table() throws IOException {
        Map<String, AccessRule> expected = new TreeMap<>(AccessRules.collections());
        AccessRules.systemCollections().forEach((name, rule) -> expected.put("system:" + name, rule));
        EnumSet.complementOf(EnumSet.of(StatementKind.PROFILED_MUTATION))
                .forEach(kind -> expected.put(kind.text(), AccessRules.of(kind)));
        List<String> routes = Files.readAllLines(Path.of("../../docs/reference/http.md")).stream()
                .dropWhile(line -> !line.startsWith("| Route | Least role |"))
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        AccessRules.routes().forEach((versioned, rule) -> {
            String route = versioned.replace("v4|v5", "v5");
            routes.stream()
                    .filter(row -> row.startsWith("| `") && row.split("\\|", 3)[1].contains("`" + route + "`"))
                    .forEach(row -> {
                        assertThat(row).contains("| `" + Role.of(rule).text() + "` |");
                        if (WITH_CONDITION.contains(rule)) {
                            expected.put(route, rule);
                        }
                    });
        });

        assertThat(documentedRules())
                .as("\"Who may do what\" in docs/reference/permissions.md")
                .isEqualTo(expected);
    }

    /**
     * The table has a row for each rule but the first and the last, in their order. Its last column names what the rule
     * covers.
     */
    private static Map<String, AccessRule> documentedRules() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../../docs/reference/permissions.md")).stream()
                .dropWhile(line -> !line.startsWith("| Least role |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .toList();
        Map<String, AccessRule> documented = new TreeMap<>();
        int next = 0;
        for (AccessRule rule : EnumSet.range(AccessRule.READ, AccessRule.ADMIN)) {
            String[] cells = rows.get(next++).split("\\|", 4);
            assertThat(cells[1].strip()).isEqualTo("`" + Role.of(rule).text() + "`");
            Pattern.compile("`([^`]+)`")
                    .matcher(cells[3])
                    .results()
                    .forEach(name -> documented.put(name.group(1), rule));
        }
        return documented;
    }

    @Test
    void a_collection_is_readable_with_the_keys_that_meet_its_rule() {
        Map<String, AccessRule> rules = new TreeMap<>(AccessRules.collections());
        AccessRules.systemCollections().forEach((name, rule) -> rules.put("system:" + name, rule));
        rules.keySet().removeAll(List.of("system:logs", "system:data_sync_info")); // a server has neither
        rules.forEach((name, rule) -> KEYS.forEach(
                (met, key) -> assertThat(run(key, "SELECT * FROM " + name).statusCode())
                        .as("a key for %s reads %s", met, name)
                        .isEqualTo(met.compareTo(rule) >= 0 ? 200 : 401)));
        assertThat(run(KEYS.get(AccessRule.READ_ALL), "SELECT * FROM system:logs")
                        .body())
                .contains("role admin", "remoteQuery");
    }

    @Test
    void only_an_admin_changes_a_system_collection() {
        for (String name : List.of("request_history", "completed_requests", "undelivered", "sync_subscriptions")) {
            String delete = "DELETE FROM system:" + name + " WHERE true";
            assertThat(run(writer, delete).body()).contains("query/permission-denied", "needs a key of the role admin");
            assertThat(run(writer, "PROFILE " + delete).body()).contains("needs a key of the role admin");
            assertThat(run(KEYS.get(AccessRule.ADMIN), delete).statusCode()).isEqualTo(200);
        }
        assertThat(run(writer, "INSERT INTO copies SELECT _id FROM system:dual").statusCode())
                .isEqualTo(200);
    }

    @Test
    void no_path_leads_a_plain_key_to_the_reports_of_devices() {
        for (String statement : List.of(
                "UPDATE __small_peer_info SET log_requests.device_logs.requested_at = 'now'",
                "INSERT INTO copies SELECT * FROM __small_peer_info",
                "SELECT * FROM c JOIN default:`__small_peer_info` i ON i._id = c._id",
                "PROFILE SELECT * FROM __small_peer_info")) {
            assertThat(run(writer, statement).statusCode()).as(statement).isEqualTo(401);
        }
        Map.of(
                        "v5/store/observe", "{'statement': 'SELECT * FROM __small_peer_info'}",
                        "v4/store/find", "{'collection': '__small_peer_info', 'query': 'true'}",
                        "v4/store/findbyid", "{'collection': '__small_peer_info', 'id': 'pk'}",
                        "v4/store/count", "{'collection': '__small_peer_info', 'query': 'true'}",
                        "v4/store/write",
                                "{'commands': [{'method': 'upsert', 'collection': '__small_peer_info', 'id': 'pk', 'value': {}}]}")
                .forEach((path, body) -> assertThat(server.send("POST", "/api/" + path, writer, body.replace('\'', '"'))
                                .body())
                        .as(path)
                        .contains("remoteQuery"));

        String keys = "SELECT key FROM system:system_info";
        assertThat(run(writer, keys).body()).contains("fs_usage_store").doesNotContain("recent_errors");
        assertThat(run(KEYS.get(AccessRule.DIAGNOSTICS), keys).body()).contains("recent_errors");
    }

    @Test
    void a_copied_token_does_not_change_who_may_read_an_attachment() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(archive)) {
            out.write("a line of a log".getBytes(UTF_8));
        }
        try (HeldBlob log = server.database.attachments().add(new ByteArrayInputStream(archive.toByteArray()));
                HeldBlob bundle = server.database
                        .attachments()
                        .add(new ByteArrayInputStream("config_snapshot.json\0".getBytes(UTF_8)));
                HeldBlob photo = server.database.attachments().add(new ByteArrayInputStream("photo".getBytes(UTF_8)))) {
            refer(RealServer.KEY, "__small_peer_info", log);
            refer(RealServer.KEY, "__small_peer_info", photo);
            assertThat(download(KEYS.get(AccessRule.DIAGNOSTICS), log)).isEqualTo(200);
            assertThat(download(KEYS.get(AccessRule.READ_ALL), log)).isEqualTo(404);
            assertThat(download(writer, photo)).isEqualTo(404);

            refer(writer, "copies", log);
            refer(writer, "copies", photo);
            refer(RealServer.KEY, "__small_peer_info", bundle);
            refer(writer, "copies", bundle);
            assertThat(download(writer, bundle)).isEqualTo(404);
            assertThat(download(writer, log)).isEqualTo(404);
            assertThat(download(writer, photo)).isEqualTo(200);
        }
    }

    private static void refer(String key, String collection, HeldBlob content) {
        String token = "{'id': '" + content.id() + "', 'len': " + content.length() + ", 'metadata': {}}";
        assertThat(run(key, "INSERT INTO COLLECTION " + collection + " (f ATTACHMENT) DOCUMENTS ({'f': " + token + "})")
                        .statusCode())
                .isEqualTo(200);
    }

    private static int download(String key, HeldBlob content) {
        return server.send("GET", "/attachments/" + content.id(), key, null).statusCode();
    }

    @Test
    void no_write_creates_a_collection_with_a_reserved_name() {
        String upsert = "{'commands': [{'method': 'upsert', 'collection': 'system:logs', 'id': 1, 'value': {}}]}";
        assertThat(server.call("POST", "/api/v4/store/write", upsert).body()).contains("are reserved");
        assertThat(run(writer, "INSERT INTO `system:x` DOCUMENTS ({'_id': 1})").body())
                .contains("are reserved");
        assertThat(run(writer, "SELECT name FROM system:collections").body()).doesNotContain("system:");
    }
}
