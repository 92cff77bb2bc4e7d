package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.server.Events;
import io.ibid.server.RealServer;
import io.ibid.server.TestServer;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the data routes show and allow to the key of one shop. It may read the orders of shop a, and write those with the number 1. */
@Timeout(120)
class RestrictedKeyTest {
    private static final String PERMISSIONS = """
            {"read": {"queriesByCollection": {"orders": ["_id.shop == 'a'"]}},
             "write": {"queriesByCollection": {"orders": ["_id.shop == 'a' && _id.n == 1"]}}}""";

    @TempDir
    Path directory;

    private RealServer server;
    private String key;

    @BeforeEach
    void start() {
        server = new RealServer(directory);
        key = createKey("shop", "write");
        insert("a", 1, "open");
        insert("a", 2, "open");
        insert("b", 1, "secret");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String createKey(String name, String role) {
        String body = "{\"name\":\"" + name + "\",\"role\":\"" + role + "\",\"permissions\":" + PERMISSIONS + "}";
        return ((Value.Text) TestServer.envelope(server.send("POST", "/api/v5/keys", RealServer.KEY, body))
                        .get("key"))
                .value();
    }

    private void insert(String shop, int number, String note) {
        server.execute("INSERT INTO orders DOCUMENTS ({'_id': {'shop': '%s', 'n': %d}, 'note': '%s'})"
                .formatted(shop, number, note));
    }

    private String post(String credential, String route, String body) {
        HttpResponse<String> response =
                server.send("POST", "/api/v4/store/" + route, credential, body.replace('\'', '"'));
        assertThat(response.body()).doesNotContain("secret");
        return response.statusCode() + " " + response.body().replace('"', '\'');
    }

    private String write(String command) {
        return post(key, "write", "{'commands':[" + command + "]}");
    }

    @Test
    void every_route_keeps_to_the_permissions() {
        assertThat(post(key, "execute", "{'statement':'SELECT COUNT(*) AS n FROM orders'}"))
                .contains("[{'n':2}]");
        assertThat(post(key, "execute", "{'statement':'DELETE FROM orders'}"))
                .contains("401 ", "query/permission-denied", "Cannot delete document");
        assertThat(post(key, "execute", "{'statement':'SELECT * FROM system:request_history'}"))
                .startsWith("401 ");
        String all = "'collection':'orders','query':'true'";
        assertThat(post(key, "find", "{" + all + "}")).contains("200 ", "'n':1", "'n':2");
        assertThat(post(key, "count", "{" + all + "}")).contains("'count':2");
        assertThat(post(key, "findbyid", "{'collection':'orders','id':{'shop':'b','n':1}}"))
                .contains("'fields':null");

        assertThat(write("{'method':'update'," + all + ",'commands':[{'method':'set','path':'x','value':1}]}"))
                .contains("'permissionDenied':1", "'updated':1");
        String remove = "{'method':'remove'," + all + "}";
        assertThat(write(remove + ",{'method':'upsert','collection':'orders','id':{'shop':'b','n':1},'value':{}}"))
                .startsWith("403 {'message':'Cannot insert document");
        assertThat(write(remove.replace("orders", "staff"))).startsWith("403 ");
        assertThat(post(createKey("reader", "read"), "write", "{'commands':[]}"))
                .startsWith("403 {'message':");
        assertThat(write(remove)).contains("'deleted':1", "'permissionDenied':1");
        assertThat(server.execute("SELECT note, x FROM orders ORDER BY note").body())
                .contains("[{\"note\":\"open\"},{\"note\":\"secret\"}]");
    }

    @Test
    void a_stream_shows_only_readable_documents_and_ends_with_its_key() throws Exception {
        try (Events events = new Events(server, key, "SELECT DISTINCT note FROM orders ORDER BY note")) {
            assertThat(events.next("items")).isEqualTo("[{'note':'open'}]");
            insert("b", 2, "secret");
            insert("a", 3, "paid");
            assertThat(events.next("items")).isEqualTo("[{'note':'open'},{'note':'paid'}]");
            server.call("DELETE", "/api/v5/keys/shop", null);
            insert("a", 4, "late");
            assertThat(events.next("error")).contains("revoked");
            assertThat(events.line()).isNull();
        }
    }

    @Test
    void a_stream_ends_with_its_database() throws Exception {
        server.call("POST", "/api/v5/databases", "{'id':'other'}");
        try (Events events = new Events(server, "/other", RealServer.KEY, "SELECT * FROM orders")) {
            assertThat(events.next("items")).isEqualTo("[]");
            server.call("DELETE", "/api/v5/databases/other", null);
            assertThat(events.next("error")).containsAnyOf("dropped", "revoked");
            assertThat(events.line()).isNull();
        }
    }
}
