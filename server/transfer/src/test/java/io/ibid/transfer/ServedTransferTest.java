package io.ibid.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.BlobDigest;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.audit.StatementAudit;
import io.ibid.server.http.Limits;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code /api/v5/import} and {@code /api/v5/export} with the formats of the command line. */
@Tag("slow")
class ServedTransferTest {
    private static final String KEY = "0123456789abcdef";
    private static final int ATTACHMENT_LIMIT = 400_000;
    private static OpenDatabase database;
    private static Server server;
    private static HttpClient client;

    @BeforeAll
    static void start(@TempDir Path folder) {
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("demo"), "demo"));
        server = Server.start(
                database,
                new ServerOptions("127.0.0.1", 0)
                        .operatorKey(KEY)
                        .limits(Limits.of(null, null, (long) ATTACHMENT_LIMIT, null)));
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    @AfterAll
    static void stop() {
        client.shutdownNow();
        server.close();
        database.close();
    }

    /** The status and the body. A request without a body is a GET. */
    private static String send(String key, String path, String body, String accept) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.port() + "/api/v5/" + path)
                                .normalize())
                .header("Authorization", key)
                .header("Accept", accept);
        if (!body.isEmpty()) {
            request.POST(BodyPublishers.ofString(body));
        }
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static String send(String path, String body) throws Exception {
        return send(KEY, path, body, "*/*");
    }

    @Test
    void the_route_converts_dates_once_their_order_is_known() throws Exception {
        String table = "_id,due,seen\na,02/11/2026,14.03.2026 10:30\n";
        assertThat(send("import?collection=dated&dry-run", table))
                .startsWith("200")
                .contains("--dates due", "--dates seen");
        assertThat(send("import?collection=dated&dates=due", table))
                .startsWith("400")
                .contains("due:dmy", "due:mdy");
        assertThat(send("import?collection=dated&dates=due:mdy,seen@Europe/Berlin", table))
                .startsWith("200");
        assertThat(send("export?collection=dated", "")).contains("\"2026-02-11\"", "2026-03-14T09:30:00.000Z");
    }

    @Test
    void a_stored_collection_with_a_reserved_name_is_exported_as_what_it_is() throws Exception {
        assertThat(send("import?collection=system:logs", "{\"_id\":1}"))
                .startsWith("400")
                .contains("are reserved");
        // An index is the one way left to give a database such a collection.
        database.execute("CREATE INDEX i ON `system:logs` (a)", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                .close();

        assertThat(send("export?format=ibid", "")).startsWith("200").contains("{\"collection\":\"system:logs\"}");
        assertThat(send("export?collection=system:dual", "")).isEqualTo("200 {\"_id\":\"dual\"}\n");

        String archive = send("export?format=ibid&collection=system:dual", "").substring("200 ".length());
        assertThat(send("import?name=a.ibid", archive)).startsWith("200").contains("is imported as system_dual");
        assertThat(send("export?collection=system_dual", "")).isEqualTo("200 {\"_id\":\"dual\"}\n");
    }

    @Test
    void an_export_has_the_reports_of_devices_only_for_a_key_that_may_read_them() throws Exception {
        for (String statement : List.of(
                "INSERT INTO __small_peer_info DOCUMENTS ({'_id': 'pk1'})",
                "CREATE INDEX i ON __small_peer_info (os)")) {
            database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                    .close();
        }
        String reader =
                send("keys", "{\"name\":\"exporter\",\"role\":\"read\"}").replaceFirst(".*\"key\":\"(\\w+)\".*", "$1");

        assertThat(send("export?collection=__small_peer_info", "")).contains("pk1");
        assertThat(send(reader, "export?collection=__small_peer_info", "", "*/*"))
                .startsWith("401");
        assertThat(send(reader, "export?format=ibid", "", "*/*"))
                .startsWith("200")
                .doesNotContain("pk1");
    }

    @Test
    void an_export_is_audited_once_by_its_route_or_by_the_statement_of_the_command() throws Exception {
        send("import?collection=audited", "{\"_id\":1}");
        send("export?collection=audited", "");
        assertThat(send("audit", "")).containsOnlyOnce("audited").contains("\"details\":{\"collection\":\"audited\"}");

        send("store/execute", "{\"statement\":\"SELECT 1 AS `" + StatementAudit.EXPORT_COLUMN + "` FROM audited\"}");
        assertThat(send("audit?limit=1", "")).contains("\"action\":\"export\"", "FROM audited");
    }

    @Test
    void a_request_declares_types_but_names_no_folder() throws Exception {
        assertThat(send("import?collection=counted&declare=n%20COUNTER", "{\"_id\":1,\"n\":40}"))
                .startsWith("200");
        assertThat(send("store/execute", "{\"statement\":\"UPDATE counted APPLY n INCREMENT BY 1 RETURNING n\"}"))
                .contains("{\"n\":41}");
        assertThat(send("import?collection=counted&attachments=contents", "{\"_id\":2}"))
                .startsWith("400")
                .contains("Unknown option");
    }

    @Test
    void served_transfers_take_the_options_of_the_commands() throws Exception {
        String table = "_id;price;note\n1;2,5;=1+1\n9007199254740993;3,5;x\n";
        assertThat(send("import?collection=a%2Bb&types&dry-run", table)).contains("would import 2 documents");
        assertThat(send("export?collection=a%2Bb", "")).startsWith("400").contains("there is no collection a+b");
        assertThat(send("import?collection=a%2Bb&types=true", table))
                .startsWith("200 {\"report\":[\"imported 2 documents");
        assertThat(send("export?collection=a%2Bb&format=csv", ""))
                .isEqualTo("200 _id,note,price\r\n1,'=1+1,2.5\r\n9007199254740993,x,3.5\r\n");
        assertThat(send("export?collection=a%2Bb&where=price+%3C+3", ""))
                .isEqualTo("200 {\"_id\":1,\"note\":\"=1+1\",\"price\":2.5}\n");
        assertThat(send("import?collection=a%2Bb&types&name=t.csv", table))
                .startsWith("400")
                .contains("t.csv", "line 2", "exists already");
    }

    @Test
    void the_response_suggests_parameters_that_improve_the_import() throws Exception {
        String table = "sku,score\na,11\n";
        assertThat(send("import?collection=stock&dry-run", table))
                .contains("the column score are imported as text; --types", "--id \\\"sku\\\"");
        assertThat(send("import?collection=stock&id=sku&types", table))
                .startsWith("200")
                .doesNotContain("--");
        assertThat(send("export?collection=stock", "")).isEqualTo("200 {\"_id\":\"a\",\"score\":11,\"sku\":\"a\"}\n");
    }

    @Test
    void an_archive_carries_types_and_attachments_to_another_database() throws Exception {
        String token = send("attachments/upload", "hello").substring(4).replace("}", ",\"metadata\":{}}");
        send("import?collection=kept", "{\"_id\":1,\"file\":" + token + "}");
        send("store/execute", "{\"statement\": \"UPDATE kept APPLY n INCREMENT BY 2\"}");
        String archive = send("export?collection=kept&format=ibid", "");
        assertThat(archive).contains("COUNTER", "ATTACHMENT", "aGVsbG8=");

        send("databases", "{\"id\": \"copy\"}");
        assertThat(send("../../copy/api/v5/import", archive.substring(4))).contains("1 document and 1 attachment");
        assertThat(send("../../copy/api/v5/export?collection=kept&format=ibid", ""))
                .isEqualTo(archive);
    }

    @Test
    void a_broken_file_or_option_imports_nothing() throws Exception {
        assertThat(send("import?collection=broken&name=b.jsonl", "{\"_id\":1}\n{\"_id\":"))
                .startsWith("400")
                .contains("b.jsonl", "line 2", "Nothing was imported");
        assertThat(send("import?collection=broken&data=/tmp", "{}"))
                .startsWith("400")
                .contains("Unknown option");
        assertThat(send("import?collection=a&collection=b", "{}"))
                .startsWith("400")
                .contains("more than once");
        assertThat(send("import", "{}")).startsWith("400").contains("missing --collection");
        assertThat(send("export?collection=broken", "")).contains("there is no collection broken");
    }

    @Test
    void events_carry_the_file_its_warnings_and_errors() throws Exception {
        send("import?collection=events", "{\"_id\":1,\"n\":null}");
        assertThat(send(KEY, "export?collection=events&format=csv", "", "text/event-stream"))
                .contains("data: {\"size\":11}", "data: {\"chunk\":\"X2lkLG4NCjEsDQo=\"}", "null in the field n");
        assertThat(send(KEY, "import?collection=events", "{\"_id\":1}", "text/event-stream"))
                .contains("data: {\"error\":{\"code\":", "exists already");
    }

    @Test
    void the_permissions_of_the_key_apply() throws Exception {
        send("import?collection=shops", "{\"_id\":\"north\"}{\"_id\":\"south\"}");
        String rules = "{\"queriesByCollection\": {\"shops\": [\"_id == 'north'\"]}}";
        String created = send(
                "keys",
                "{\"name\": \"north\", \"role\": \"write\", \"permissions\": {\"read\": %s, \"write\": %s}}"
                        .formatted(rules, rules));
        String key = ((Value.Text) ((Value.Struct) Json.parse(created.substring(4))).get("key")).value();
        assertThat(send(key, "export?collection=shops", "", "*/*")).isEqualTo("200 {\"_id\":\"north\"}\n");
        assertThat(send(key, "export", "", "*/*")).contains("north").doesNotContain("south");
        assertThat(send(key, "import?collection=shops", "{\"_id\":\"east\"}", "*/*"))
                .startsWith("401")
                .contains("query/permission-denied", "Nothing was imported");
    }

    private static String idOfZeros(int length) {
        BlobDigest digest = new BlobDigest();
        digest.update(new byte[length]);
        return digest.finish().toString();
    }

    /** Imports a compressed archive with a document for each length, whose attachment has that many zeros. */
    private static String importZeros(String key, String collection, int... lengths) throws Exception {
        StringBuilder lines = new StringBuilder(
                "{'ibid_archive':1,'collections':['%s']}\n{'collection':'%<s'}\n".formatted(collection));
        for (int length : lengths) {
            lines.append("{'attachment':'%s','len':%d}\n{'chunk':'%s'}\n"
                    .formatted(idOfZeros(length), length, Base64.getEncoder().encodeToString(new byte[length])));
            lines.append("{'document':{'_id':%d,'file':{'id':'%s','len':%1$d,'metadata':{}}}}\n"
                    .formatted(length, idOfZeros(length)));
        }
        lines.append("{'end':true,'documents':%d}\n".formatted(lengths.length));
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(archive)) {
            out.write(lines.toString().replace('\'', '"').getBytes(UTF_8));
        }
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.port() + "/api/v5/import?name=a.ibid.gz"))
                .header("Authorization", key)
                .POST(BodyPublishers.ofByteArray(archive.toByteArray()))
                .build();
        HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static boolean isStored(int zeros) throws Exception {
        return send("attachments/" + idOfZeros(zeros), "").startsWith("200");
    }

    @Test
    void the_limit_holds_for_each_attachment_of_an_archive() throws Exception {
        assertThat(importZeros(KEY, "limited", 7, ATTACHMENT_LIMIT + 1))
                .startsWith("413")
                .contains("line 6", "--max-attachment", "Nothing was imported");
        assertThat(isStored(7)).isFalse();

        assertThat(importZeros(KEY, "limited", 7, ATTACHMENT_LIMIT)).startsWith("200");
        assertThat(isStored(7) && isStored(ATTACHMENT_LIMIT)).isTrue();
    }

    @Test
    void a_refused_import_leaves_only_the_attachments_that_were_there() throws Exception {
        String rules = "{\"queriesByCollection\": {\"own\": [\"true\"]}}";
        String key = send(
                        "keys",
                        "{\"name\": \"own\", \"role\": \"write\", \"permissions\": {\"read\": %s, \"write\": %<s}}"
                                .formatted(rules))
                .replaceFirst(".*\"key\":\"(\\w+)\".*", "$1");
        send("attachments/upload", "\0".repeat(12));

        assertThat(importZeros(key, "foreign", 11, 12, 300_000))
                .startsWith("401")
                .contains("Nothing was imported");
        assertThat(List.of(isStored(11), isStored(12), isStored(300_000))).containsExactly(false, true, false);
        assertThat(database.directory().resolve("ditto_attachments/" + idOfZeros(300_000)))
                .doesNotExist();
    }

    @Test
    void a_schema_applies_to_statements_and_legacy_writes_but_not_to_transfers() throws Exception {
        String schema = "COLLECTION jobs (state STRING REQUIRED, n COUNTER, site (city STRING, zip STRING) REQUIRED)";
        assertThat(execute("ALTER SYSTEM SET schema = '" + schema + "'")).startsWith("200");
        try {
            String misfit = "{\"_id\":1,\"other\":true,\"state\":7}";
            assertThat(send("import?collection=jobs", misfit)).startsWith("200");
            assertThat(send("export?collection=jobs", "")).isEqualTo("200 " + misfit + "\n");
            assertThat(execute("SELECT other FROM jobs")).startsWith("400").contains("other is not declared");

            assertThat(execute("INSERT INTO jobs DOCUMENTS ({'_id': 2, 'state': 'a', 'site': {'zip': '1'}})"))
                    .startsWith("200");
            assertThat(legacyUpdate("set", "state", "7")).contains("state must be a STRING");
            assertThat(legacyUpdate("set", "stat", "7")).contains("did you mean state?");
            assertThat(legacyUpdate("increment", "n", "2")).startsWith("200");
            assertThat(legacyUpdate("set", "site", "{\"city\":\"Oslo\"}")).startsWith("200");
            assertThat(execute("SELECT * FROM jobs"))
                    .contains("[{\"_id\":2,\"n\":2,\"site\":{\"city\":\"Oslo\"},\"state\":\"a\"}]");
        } finally {
            execute("ALTER SYSTEM RESET schema");
        }
    }

    private static String execute(String statement) throws Exception {
        return send("store/execute", "{\"statement\":\"" + statement + "\"}");
    }

    private static String legacyUpdate(String method, String path, String value) throws Exception {
        return send("../v4/store/write", """
                {"commands": [{"method": "update", "collection": "jobs", "query": "_id == 2",
                  "commands": [{"method": "%s", "path": "%s", "value": %s}]}]}""".formatted(method, path, value));
    }
}
