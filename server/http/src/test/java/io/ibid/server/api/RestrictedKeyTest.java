package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.Events;
import io.ibid.server.RealServer;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The responses that keys with roles and permissions get from the routes for queries, attachments and presence. */
class RestrictedKeyTest {
    private static RealServer server;
    private static String north;
    private static String south;
    private static String reader;

    @BeforeAll
    static void start(@TempDir Path folder) {
        server = new RealServer(folder);
        north = shopKey("north");
        south = shopKey("south");
        reader = field(server.call("POST", "/api/v5/keys", "{'name': 'reader', 'role': 'read'}"), "key");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String shopKey(String shop) {
        String rules = "{'queriesByCollection': {'" + shop + "': ['true']}}";
        String key = "{'name': '" + shop + "', 'role': 'write', 'permissions': {'read': " + rules + ", 'write': "
                + rules + "}}";
        return field(server.call("POST", "/api/v5/keys", key), "key");
    }

    private static String field(HttpResponse<String> response, String name) {
        return ((Value.Text) ((Value.Struct) Json.parse(response.body())).get(name)).value();
    }

    private static HttpResponse<String> upload(String key) throws Exception {
        return upload(key, "secret");
    }

    private static HttpResponse<String> upload(String key, String content) throws Exception {
        return server.client.send(
                HttpRequest.newBuilder(server.uri("/attachments/upload"))
                        .header("Authorization", key)
                        .POST(BodyPublishers.ofString(content))
                        .build(),
                BodyHandlers.ofString());
    }

    private static void refer(String key, String collection, String id) {
        String document = "{\"d\": {\"f\": {\"id\": \"" + id + "\", \"len\": 6, \"metadata\": {}}}}";
        String insert =
                RealServer.body("INSERT INTO COLLECTION " + collection + " (f ATTACHMENT) DOCUMENTS (:d)", document);
        assertThat(server.send("POST", "/execute", key, insert).statusCode()).isEqualTo(200);
    }

    private static int status(String path, String key) {
        return server.send("GET", path, key, null).statusCode();
    }

    @Test
    void knowing_the_id_of_an_attachment_gives_no_access() throws Exception {
        assertThat(upload(reader).statusCode()).isEqualTo(401);
        String id = field(upload(north), "id");
        refer(north, "north", id);
        assertThat(status("/attachments/" + id, north)).isEqualTo(200);
        assertThat(status("/attachments/" + id, reader)).isEqualTo(200);
        assertThat(status("/attachments/" + id, south)).isEqualTo(404);

        refer(south, "south", id);
        assertThat(status("/attachments/" + id, south)).isEqualTo(404);
    }

    @Test
    void a_subquery_reads_only_what_the_key_may_read() throws Exception {
        server.execute("INSERT INTO south DOCUMENTS ({'price': 7})");
        String prices = "SELECT [(SELECT COUNT(price) FROM north), (SELECT COUNT(price) FROM south)] AS n";
        assertThat(query(south, prices)).contains("[0,1]");
        assertThat(query(north, prices)).contains("[0,0]");
        assertThat(query(north, "INSERT INTO north DOCUMENTS ({'n': (" + prices + ")}) RETURNING n"))
                .contains("[0,0]");
        assertThat(query(north, "SELECT EXISTS (SELECT 1 FROM system:request_history)"))
                .contains("system:request_history needs");
        assertThat(query(reader, "SELECT EXISTS (SELECT 1 FROM system:revocations)"))
                .contains("role admin");
        try (Events live = new Events(server, north, prices)) {
            assertThat(live.next("items")).contains("[0,0]");
            server.execute("INSERT INTO north DOCUMENTS ({'price': 8})");
            assertThat(live.next("items")).contains("[1,0]");
        }
    }

    @Test
    void a_rule_may_have_no_subquery() {
        String rules = "{'queriesByCollection': {'north': ['_id IN (SELECT _id FROM south)']}}";
        String key = "{'name': 'nested', 'role': 'read', 'permissions': {'read': " + rules + "}}";
        assertThat(server.call("POST", "/api/v5/keys", key).body()).contains("A subquery is not supported");
    }

    private static String query(String key, String statement) {
        return server.send("POST", "/execute", key, RealServer.body(statement, "{}"))
                .body();
    }

    private static String newKey(String name, String role) {
        return field(server.call("POST", "/api/v5/keys", "{'name': '" + name + "', 'role': '" + role + "'}"), "key");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            delete | DELETE FROM %s WHERE true
            evicts | EVICT FROM %s WHERE true
            unsets | UPDATE COLLECTION %s (f ATTACHMENT) UNSET f
            rewrit | UPDATE COLLECTION %s (f ATTACHMENT) SET f = {'id': 'OTHER', 'len': 6, 'metadata': {}}
            """)
    void without_a_document_only_the_uploader_and_admins_get_an_attachment(String name, String removal)
            throws Exception {
        String collection = name + "_photos";
        String uploader = newKey(name + "-uploader", "write");
        String writer = newKey(name + "-writer", "write");
        String admin = newKey(name + "-admin", "admin");
        String id = field(upload(uploader, name), "id");
        String path = "/attachments/" + id;
        assertThat(status(path, uploader)).isEqualTo(200);
        assertThat(status(path, reader)).isEqualTo(404);
        refer(writer, collection, id);
        assertThat(status(path, reader)).isEqualTo(200);

        String other = field(upload(uploader, "others"), "id");
        assertThat(server.execute(removal.formatted(collection).replace("OTHER", other))
                        .statusCode())
                .isEqualTo(200);
        for (String key : List.of(reader, writer, north)) {
            assertThat(status(path, key)).isEqualTo(404);
            assertThat(server.send("HEAD", "/api/v4" + path, key, null).statusCode())
                    .isEqualTo(404);
        }
        for (String key : List.of(uploader, admin, RealServer.KEY)) {
            assertThat(server.send("GET", path, key, null).body()).isEqualTo(name);
        }
    }

    @Test
    void a_restricted_key_gets_its_own_upload_before_a_document_refers_to_it() throws Exception {
        String path = "/attachments/" + field(upload(north, "a draft"), "id");
        assertThat(status(path, north)).isEqualTo(200);
        assertThat(status(path, south)).isEqualTo(404);
    }

    @Test
    void presence_is_for_keys_that_read_everything() {
        assertThat(server.send("GET", "/presence", reader, null).body())
                .startsWith("{\"localPeer\":{\"peerKey\":\"" + server.database.peerKey())
                .endsWith("\"remotePeers\":[]}");
        assertThat(status("/presence", north)).isEqualTo(401);
        assertThat(status("/api/v5/mesh", reader)).isEqualTo(200);
        assertThat(status("/api/v5/mesh", north)).isEqualTo(401);
    }

    @Test
    void a_credential_without_a_write_rule_cannot_upload() throws Exception {
        String key = "{'name': 'screen', 'role': 'write', 'permissions': {'read': {'everything': true}}}";
        HttpResponse<String> refused = upload(field(server.call("POST", "/api/v5/keys", key), "key"));
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.body()).contains("needs a write permission");
    }
}
