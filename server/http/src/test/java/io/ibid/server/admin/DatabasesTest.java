package io.ibid.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Logs;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.TestServer;
import io.ibid.testkit.Wait;
import io.ibid.testkit.WindowsRules;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Many databases in one server, through their routes. */
@Tag("slow")
@ExtendWith(WindowsRules.class)
final class DatabasesTest {
    private static final String SELECT = "SELECT * FROM notes";

    @TempDir
    Path data;

    private RealServer server;

    @BeforeEach
    void start() {
        server = new RealServer(data, options -> options.databaseDomains(List.of("db.test")));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String create(String id) {
        return outcome(server.call("POST", "/api/v5/databases", "{'id': '" + id + "'}"));
    }

    private String drop(String id) {
        return outcome(server.call("DELETE", "/api/v5/databases/" + id, null));
    }

    private String list() {
        return server.call("GET", "/api/v5/databases", null).body();
    }

    private String run(String prefix, String statement) {
        return run(prefix, RealServer.KEY, statement);
    }

    private String run(String prefix, String key, String statement) {
        return outcome(server.send("POST", prefix + "/api/v5/store/execute", key, RealServer.body(statement, "{}")));
    }

    private String selectAt(String host, String prefix) throws IOException {
        String body = RealServer.body(SELECT, "{}");
        try (RawConnection connection = new RawConnection(server.http.port())) {
            return connection
                    .send("POST " + prefix + "/api/v5/store/execute HTTP/1.1\r\nHost: " + host + "\r\nAuthorization: "
                            + RealServer.KEY + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                    .response();
        }
    }

    private static String insert(String id) {
        return "INSERT INTO notes DOCUMENTS ({'_id': '" + id + "'})";
    }

    private static String outcome(HttpResponse<String> response) {
        return response.statusCode() + " " + response.body();
    }

    private String adminKey(String prefix) {
        HttpResponse<String> response =
                server.call("POST", prefix + "/api/v5/keys", "{'name': 'admin', 'role': 'admin'}");
        return ((Value.Text) TestServer.envelope(response).get("key")).value();
    }

    private OpenDatabase device(String databaseId, String prefix) {
        OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, databaseId));
        String url = server.uri(prefix).toString();
        device.subscribe(SELECT, Value.Struct.EMPTY);
        device.sync().logins().use(ServerAddress.parse(url), Logins.DEVELOPMENT, "any");
        device.sync().start(List.of(), List.of(url));
        return device;
    }

    private static String rows(OpenDatabase device, String statement) {
        try (Execution execution = device.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.rest().stream()
                    .map(row -> Json.write(row.value()))
                    .toList()
                    .toString();
        }
    }

    @Test
    void a_database_is_not_dropped_while_it_has_a_connector() throws InterruptedException {
        create("shop");
        FeedStore feeds = server.http.databases().require("shop").open().feeds();
        FeedDefinition.Source source = new FeedDefinition.Source(List.of("notes"));
        int feed = feeds.create(new FeedDefinition("connector:a", source, 1 << 20, 0, Value.Struct.EMPTY), false);
        assertThat(drop("shop")).startsWith("409").contains("delete its connectors first");

        feeds.delete(feed);
        assertThat(drop("shop")).startsWith("200").doesNotContain("warning");
    }

    @Test
    void a_request_names_its_database_by_path_or_else_by_host_name() throws IOException {
        create("shop");
        create("127");
        run("", insert("of-demo"));
        run("/shop", insert("of-shop"));
        assertThat(selectAt("Shop.db.test:443", "")).contains("of-shop").doesNotContain("of-demo");
        assertThat(selectAt("shop.example.com", "/demo")).contains("of-demo").doesNotContain("of-shop");
        assertThat(selectAt("www.example.com", "")).contains("of-demo");
        assertThat(selectAt("127.0.0.1:4080", "")).contains("of-demo");
    }

    @Test
    void databases_share_no_keys_settings_or_attachments() {
        assertThat(create("shop")).isEqualTo("201 {\"id\":\"shop\"}");
        String shopKey = adminKey("/shop");
        String demoKey = adminKey("");
        run("/shop", shopKey, insert("of-shop"));
        assertThat(run("/shop", "ALTER SYSTEM SET tombstone_ttl_hours = 4321")).startsWith("200");
        assertThat(run("", "SHOW tombstone_ttl_hours")).startsWith("200").doesNotContain("4321");
        try (HeldBlob photo = server.database.attachments().add(new ByteArrayInputStream(new byte[] {1}))) {
            assertThat(server.call("GET", "/api/v5/attachments/" + photo.id(), null)
                            .statusCode())
                    .isEqualTo(200);
            assertThat(server.call("GET", "/shop/api/v5/attachments/" + photo.id(), null)
                            .statusCode())
                    .isEqualTo(404);
        }

        stop();
        start();
        assertThat(run("/shop", shopKey, SELECT)).contains("of-shop");
        assertThat(run("", shopKey, SELECT)).startsWith("401");
        assertThat(run("/shop", demoKey, SELECT)).startsWith("401");
        assertThat(server.send("DELETE", "/shop/api/v5/databases/shop", shopKey, null)
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void a_device_reaches_its_database_until_it_is_dropped() throws InterruptedException {
        create("shop");
        run("", insert("of-demo"));
        run("/shop", insert("of-shop"));
        String key = adminKey("/shop");
        try (OpenDatabase byPath = device("shop", "/shop");
                OpenDatabase plain = device("shop", "");
                OpenDatabase ofMain = device("demo", "")) {
            rows(plain, insert("of-device"));
            Wait.until(() -> rows(byPath, SELECT).contains("of-device")
                    && rows(plain, SELECT).contains("of-shop")
                    && rows(ofMain, SELECT).contains("of-demo"));
            assertThat(rows(plain, SELECT)).doesNotContain("of-demo");
            assertThat(run("", SELECT)).doesNotContain("of-device");
            assertThatThrownBy(() -> ofMain.sync()
                            .logins()
                            .login(ServerAddress.parse(server.uri("/shop").toString()), Logins.DEVELOPMENT, "any"))
                    .hasMessageContaining("the URL names the database \"shop\"");

            assertThat(drop("shop")).startsWith("200");
            assertThat(data.resolve("shop")).doesNotExist();
            assertThat(run("/shop", SELECT)).startsWith("404");
            Wait.until(() -> byPath.sync().remotePeers().toString().contains("404"));
            rows(ofMain, insert("after-the-drop"));
            Wait.until(() -> run("", SELECT).contains("after-the-drop"));
        }
        assertThat(create("SHOP")).startsWith("409").contains("was dropped", "--restore");
        server.call("POST", "/api/v5/databases", "{'id': 'shop', 'restore': true}");
        assertThat(run("/shop", SELECT)).contains("\"items\":[]");
        assertThat(run("/shop", key, SELECT)).startsWith("401");
    }

    @Test
    void a_web_socket_that_never_names_its_database_is_closed() throws IOException {
        create("shop");
        try (Tuning.Scope scope = Tuning.production()
                        .with(SyncThreshold.HANDSHAKE_TIMEOUT_MS, 100)
                        .install();
                RawConnection silent = new RawConnection(server.http.port())) {
            silent.send("GET /_ditto HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
            assertThat(silent.awaitClose()).startsWith("HTTP/1.1 101 ");
        }
    }

    @Test
    void no_id_reaches_a_route_the_main_database_or_a_foreign_folder() throws IOException {
        OpenDatabase.open(DatabaseOptions.peer(data.resolve("foreign"), "foreign"))
                .close();
        Files.createSymbolicLink(data.resolve("link"), data.resolve("nowhere"));
        create("shop");
        for (String id : List.of("", "..", "a/b", "ready", "API", "openapi.json", "localhost", "x".repeat(65))) {
            assertThat(create(id)).as(id).startsWith("400");
        }
        for (String id : List.of("demo", "shop", "Shop", "foreign", "link")) {
            assertThat(create(id)).as(id).startsWith("409");
        }
        assertThat(drop("demo")).startsWith("409");
        assertThat(drop("DEMO")).startsWith("409");
        assertThat(drop("foreign")).startsWith("404");
        assertThat(drop("..%2Fdemo")).startsWith("404");
        assertThat(run("/foreign", SELECT)).startsWith("404");
        assertThat(data.resolve("foreign/ditto_store")).exists();
        assertThat(list()).contains("demo", "shop").doesNotContain("foreign");
    }

    @Test
    void the_next_start_completes_a_creation_and_a_drop_that_a_crash_interrupted() {
        create("old");
        server.database
                .localState()
                .update(new LocalState.Update()
                        .put("databases", "new", Value.of("creating"))
                        .remove("databases", "old")
                        .put("dropped_databases", "old", Value.TRUE));
        stop();
        start();
        assertThat(run("/new", SELECT)).startsWith("200");
        assertThat(run("/old", SELECT)).startsWith("404");
        assertThat(data.resolve("old")).doesNotExist();
    }

    @Test
    void a_database_that_cannot_be_opened_harms_no_other() throws IOException {
        create("lost");
        stop();
        Files.move(data.resolve("lost"), data.resolve("moved"));
        start();
        assertThat(run("", SELECT)).startsWith("200");
        assertThat(run("/lost", SELECT)).startsWith("503");
        assertThat(selectAt("lost.db.test", "")).startsWith("HTTP/1.1 503 ");
        assertThat(list()).contains("is missing");
        assertThat(drop("lost")).startsWith("200").contains("warning", "SELECT pg_drop_replication_slot(");
        assertThat(list()).doesNotContain("lost");
    }

    @Test
    void a_database_does_not_see_the_errors_of_another() {
        create("shop");
        Logs.of("io.ibid").error("The attachment RUGplanted cannot be read");
        for (String prefix : new String[] {"", "/shop"}) {
            assertThat(run(prefix, "SELECT value FROM system:system_info WHERE key = 'recent_errors'"))
                    .contains("[{\"value\":[]}]");
        }
    }
}
