package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoConnectionType;
import io.ibid.DittoFactory;
import io.ibid.DittoSmallPeerInfoSyncScope;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of a login that a device stores, and the information that a server receives about the device. */
@Tag("slow")
class DeviceTest {
    private static final String KEY = "a key for these tests";

    @TempDir
    Path directory;

    private final BlockingQueue<Duration> asked = new LinkedBlockingQueue<>();
    private int port;
    private OpenDatabase server;
    private HttpServer http;

    @BeforeEach
    void open() throws IOException {
        port = FreePort.choose();
        serve("server");
    }

    @AfterEach
    void close() {
        http.close();
        server.close();
    }

    private void serve(String name) {
        server = OpenDatabase.open(DatabaseOptions.server(directory.resolve(name), "tasks"));
        http = HttpListener.find().start(server, new HttpOptions("127.0.0.1", port, KEY, "token"));
        server.sync().start(List.of(), List.of());
    }

    private Ditto app() {
        return app("app");
    }

    private Ditto app(String name) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("tasks")
                .serverConnect("http://127.0.0.1:" + port)
                .persistenceDirectory(directory.resolve(name))
                .build());
        ditto.getAuth().setExpirationHandler((instance, left) -> {
            asked.add(left);
            return instance.getAuth()
                    .login("token", DittoAuthenticationProvider.development())
                    .thenRun(() -> {});
        });
        return ditto;
    }

    private String atServer(String query) {
        try (Execution result = server.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return result.rest().stream()
                    .map(row -> Json.write(row.value()))
                    .toList()
                    .toString();
        }
    }

    @Test
    void a_device_tells_the_server_about_itself() throws Exception {
        try (Ditto ditto = app()) {
            ditto.setDeviceName("till-1");
            ditto.smallPeerInfo.setMetadata(Map.of("shop", 7, "old", true));
            ditto.getSync().registerSubscription("SELECT * FROM tasks WHERE open");
            ditto.getSync().start();
            String query = "SELECT device_name, metadata, local_subscriptions FROM __small_peer_info WHERE _id = '"
                    + ditto.presence.getGraph().getLocalPeer().getPeerKey() + "'";
            Wait.until(() -> atServer(query).contains("till-1"));
            assertThat(atServer(query)).contains("\"shop\":7", "FROM `tasks`");
            assertThat(atServer("SELECT device_disk_usage.ditto_store AS bytes FROM __small_peer_info"))
                    .containsPattern("\\{\"bytes\":[1-9]");
            ditto.smallPeerInfo.setMetadata(Map.of("shop", 8));
            Wait.until(() -> atServer(query).contains("\"metadata\":{\"shop\":8}"));
            ditto.smallPeerInfo.setSyncScope(DittoSmallPeerInfoSyncScope.LocalPeerOnly);
            ditto.smallPeerInfo.setMetadata(Map.of("shop", 10));
            awaitReportOfAnotherDevice("second");
            assertThat(atServer(query)).contains("\"shop\":8");
            ditto.smallPeerInfo.setSyncScope(DittoSmallPeerInfoSyncScope.BigPeerOnly);
            Wait.until(() -> atServer(query).contains("\"shop\":10"));
            ditto.smallPeerInfo.setEnabled(false);
            ditto.smallPeerInfo.setMetadata(Map.of("shop", 9));
            awaitReportOfAnotherDevice("third");
            assertThat(atServer(query)).contains("\"shop\":10");
            assertThat(atServer("SELECT name FROM system:collections")).doesNotContain("small_peer_info");
        }
    }

    @Test
    void a_login_outlives_the_process_also_without_a_network() throws Exception {
        try (Ditto ditto = app()) {
            ditto.getSync().start();
            Wait.until(() -> ditto.getAuth().getStatus().isAuthenticated());
        }
        assertThat(asked).hasSize(1);
        Path kept = directory.resolve("app/ditto_auth/logins");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kept)))
                .isEqualTo("rw-------");
        http.close();
        server.close();
        try (Ditto ditto = app()) {
            assertThat(ditto.getAuth().getStatus().isAuthenticated()).isTrue();
            assertThat(ditto.getAuth().getStatus().getUserId()).isEqualTo("development");
            ditto.getSync().start();
            ditto.store
                    .execute("INSERT INTO tasks DOCUMENTS ({'title': 'milk'})")
                    .close();
            serve("server");
            Wait.until(() -> atServer("SELECT title FROM tasks").contains("milk"));
            assertThat(asked).as("asked once, by the first process").hasSize(1);
            ditto.getAuth().logout();
        }
        try (Ditto ditto = app()) {
            assertThat(ditto.getAuth().getStatus().isAuthenticated()).isFalse();
        }
    }

    @Test
    void a_login_that_the_server_does_not_know_any_more_is_asked_for_again() throws Exception {
        try (Ditto ditto = app()) {
            ditto.getSync().start();
            Wait.until(() -> ditto.getAuth().getStatus().isAuthenticated());
            http.close();
            server.close();
            serve("another server");
            ditto.store
                    .execute("INSERT INTO tasks DOCUMENTS ({'title': 'milk'})")
                    .close();
            Wait.until(() -> atServer("SELECT title FROM tasks").contains("milk"));
            assertThat(asked).hasSizeBetween(2, 4);
        }
    }

    @Test
    void a_small_peer_lets_others_sync_over_web_sockets_when_it_is_told_to() throws Exception {
        int own = FreePort.choose();
        try (Ditto listening = peer("listening");
                Ditto dialling = peer("dialling")) {
            listening.updateTransportConfig(config -> config.listen()
                    .http()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(own)
                    .websocketSync(true));
            dialling.updateTransportConfig(config -> config.connect().addWebsocketUrls("ws://127.0.0.1:" + own));
            dialling.sync.registerSubscription("SELECT * FROM tasks");
            listening
                    .store
                    .execute("INSERT INTO tasks DOCUMENTS ({'title': 'milk'})")
                    .close();
            listening.sync.start();
            dialling.sync.start();
            Wait.until(() ->
                    !dialling.store.execute("SELECT * FROM tasks").getItems().isEmpty());
            assertThat(dialling.presence
                            .getGraph()
                            .getRemotePeers()
                            .getFirst()
                            .getConnections()
                            .getFirst()
                            .getConnectionType())
                    .isEqualTo(DittoConnectionType.WEBSOCKET);
            listening.updateTransportConfig(config -> config.listen().http().isEnabled(false));
            Wait.until(() -> dialling.presence.getGraph().getRemotePeers().isEmpty());
        }
    }

    private Ditto peer(String name) {
        return DittoFactory.create(new DittoConfig.Builder("tasks")
                .persistenceDirectory(directory.resolve(name))
                .build());
    }

    /** A device that starts now reports later than one that is connected would. */
    private void awaitReportOfAnotherDevice(String name) throws Exception {
        try (Ditto other = app(name)) {
            other.setDeviceName(name);
            other.getSync().start();
            Wait.until(() -> atServer("SELECT device_name FROM __small_peer_info"), names -> names.contains(name));
        }
    }
}
