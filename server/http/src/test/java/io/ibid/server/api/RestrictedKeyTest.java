package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The responses that keys with roles and permissions get from the routes for attachments and presence. */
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
        return server.client.send(
                HttpRequest.newBuilder(server.uri("/attachments/upload"))
                        .header("Authorization", key)
                        .POST(BodyPublishers.ofString("secret"))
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
