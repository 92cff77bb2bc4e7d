package io.ibid.peer.transport;

import static io.ibid.core.threshold.SyncThreshold.DIAL_SHORT_BACKOFF_MS;
import static io.ibid.core.threshold.SyncThreshold.HANDSHAKE_TIMEOUT_MS;
import static io.ibid.core.threshold.SyncThreshold.KEEPALIVE_INTERVAL_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

/** A connection that cannot succeed gives one warning with its cause, and its address is listed with that cause. */
class ConnectionFailureTest {
    private final Tuning.Scope fastRetries =
            Tuning.production().with(DIAL_SHORT_BACKOFF_MS, 20).install();
    private final LogLines log = new LogLines("io.ibid");
    private final List<OpenDatabase> databases = new ArrayList<>();

    @AfterEach
    void close() {
        databases.reversed().forEach(OpenDatabase::close);
        log.close();
        fastRetries.close();
    }

    private OpenDatabase open(String id, @Nullable SharedKey key) {
        DatabaseOptions options = DatabaseOptions.peer(null, id);
        OpenDatabase database = OpenDatabase.open(key == null ? options : options.sharing(key));
        databases.add(database);
        return database;
    }

    private static SharedKey newKey() {
        return SharedKey.parse(TestKeys.shared(TestKeys.device()));
    }

    private String listener(String id, @Nullable SharedKey key) {
        OpenDatabase database = open(id, key);
        database.sync().start(List.of("127.0.0.1:0"), List.of());
        return database.sync().listening().getFirst();
    }

    private OpenDatabase dial(String address, @Nullable SharedKey key) {
        OpenDatabase device = open("shop", key);
        if (ServerAddress.isUrl(address)) {
            device.sync().logins().use(ServerAddress.parse(address), Logins.DEVELOPMENT, "token");
        }
        device.sync().start(List.of(), List.of(address));
        return device;
    }

    private static String closedPort() throws IOException {
        return "127.0.0.1:" + FreePort.choose();
    }

    private List<String> warnings(String part) {
        return log.lines().stream()
                .filter(line -> line.startsWith("WARN") && line.contains(part))
                .toList();
    }

    /** Waits for the cause and for some more attempts. */
    private void assertReportedOnce(OpenDatabase device, String cause) throws InterruptedException {
        Wait.until(() -> !warnings("cannot connect").isEmpty()
                && device.sync().remotePeers().toString().contains("last_error"));
        LogRouter.INSTANCE.setMinimum(Level.DEBUG);
        try (LogLines dialer = new LogLines("io.ibid.core.sync.connection.Dialer").withDebug()) {
            dialer.await("-> BackingOff", 2);
        } finally {
            LogRouter.INSTANCE.setMinimum(Level.INFO);
        }
        assertThat(warnings("cannot connect")).singleElement().asString().contains(cause);
        Wait.until(() -> device.sync().remotePeers().toString().contains(cause));
        Value.Struct row = device.sync().remotePeers().getFirst();
        assertThat(row.get("status")).isEqualTo(Value.of("Not Connected"));
        assertThat(warnings("cannot connect").getFirst()).contains(((Value.Text) row.get("address")).value());
        assertThat(warnings("broke the protocol")).isEmpty();
        device.close();
        log.lines().removeIf(line -> line.contains("cannot connect"));
    }

    @Test
    void a_closed_port_is_named_by_address_and_by_url() throws Exception {
        assertReportedOnce(dial(closedPort(), null), "connection refused");
        assertReportedOnce(dial("http://" + closedPort(), null), "connection refused");
    }

    @Test
    @Tag("slow")
    void the_response_of_a_proxy_or_a_server_is_named() throws Exception {
        String redirect = MockServer.response("308 Moved\r\nLocation: https://127.0.0.1:1/elsewhere", "");
        try (MockServer server = new MockServer(MockServer.afterLogin(MockServer.response("404 Not Found", "")))) {
            assertReportedOnce(dial(server.url(), null), "the WebSocket upgrade was refused with HTTP status 404");
            assertThat(server.requests).noneMatch(header -> header.contains("h2c"));
            server.responses = MockServer.afterLogin(redirect);
            assertReportedOnce(dial(server.url(), null), "308 and a redirect to https://127.0.0.1:1/elsewhere");
            server.responses = path -> redirect;
            assertReportedOnce(dial(server.url(), null), "308 and a redirect to https://127.0.0.1:1/elsewhere");
            server.responses = path -> MockServer.response("502 Bad Gateway", "<html>");
            assertReportedOnce(dial(server.url(), null), "HTTP status 502");
        }
    }

    @Test
    @Tag("long")
    void a_login_that_the_application_ignores_is_reported_with_the_reason_of_the_server() throws Exception {
        String refusal = MockServer.response("401 No", "{\"error\":{\"description\":\"the token has expired\"}}");
        try (MockServer server = new MockServer(path -> refusal)) {
            OpenDatabase device = open("shop", null);
            device.sync().start(List.of(), List.of(server.url()));
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() ->
                                device.sync().logins().login(ServerAddress.parse(server.url()), "provider", "token"))
                        .hasMessageContaining("the token has expired");
            }
            assertReportedOnce(device, "the server rejected the login: the token has expired");
        }
    }

    @Test
    @Tag("slow")
    void a_security_mismatch_is_reported_once_with_its_cause() throws Exception {
        String secured = listener("shop", newKey());
        assertReportedOnce(dial(secured, newKey()), "wrong shared key");
        assertReportedOnce(dial(secured, null), "this peer has no shared key");
        assertReportedOnce(dial("https://" + secured, null), "connect to it by HOST:PORT");
        Wait.until(() -> !warnings("the remote side is no peer").isEmpty());
        assertThat(warnings("rejected a connection"))
                .as("one for the key, one for no TLS, one for the web client")
                .hasSize(3);
        OpenDatabase withKey = dial(listener("shop", null), newKey());
        // Windows drops the unread bytes of a connection that is reset, so the listener may miss the first attempts.
        Wait.until(() -> !warnings("the remote peer uses TLS").isEmpty());
        assertReportedOnce(withKey, "both peers need the same shared key");
        assertThat(warnings("the remote peer uses TLS")).hasSize(1);
    }

    @Test
    void a_wrong_database_is_named() throws Exception {
        assertReportedOnce(dial(listener("demo", null), null), "this is database \"shop\", not \"demo\"");
    }

    @Test
    @Tag("slow")
    void a_remote_peer_that_is_too_slow_for_the_handshake_is_not_accused() throws Exception {
        Tuning impatient = Tuning.production().with(HANDSHAKE_TIMEOUT_MS, 30).with(KEEPALIVE_INTERVAL_MS, 30);
        try (Tuning.Scope scope = impatient.install();
                MockServer silent = new MockServer(path -> "")) {
            assertReportedOnce(dial(silent.address(), null), "no HELLO within 30 ms");
        }
    }

    /**
     * The relay passes on the dialer's first bytes, the challenge and the listener's certificate, and then closes, as a
     * peer that has given up does.
     */
    @Test
    @Tag("slow")
    void an_abandoned_handshake_blames_no_key_on_either_side() throws Exception {
        SharedKey key = newKey();
        PeerAddress target = PeerAddress.parse(listener("shop", key));
        OpenDatabase listener = databases.getLast();
        try (ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            OpenDatabase dialer = dial("127.0.0.1:" + relay.getLocalPort(), key);
            abandonHandshake(relay, target);
            try (Socket second = relay.accept()) {
                assertThat(warnings("")).isEmpty();
                assertThat(findings(dialer)).contains("still connecting").doesNotContain("cannot connect");
            }
            while (warnings("").isEmpty()) {
                abandonHandshake(relay, target);
            }
            assertThat(warnings("")).singleElement().asString().contains("was closed during the TLS handshake");
            assertThat(findings(dialer) + warnings("")).doesNotContain(" key", "login");
            assertThat(findings(listener)).doesNotContain("cannot connect");
        }
    }

    @Test
    void the_log_names_the_side_that_has_stopped_sync() throws Exception {
        String address = closedPort();
        open("shop", null).sync().start(List.of(address), List.of());
        OpenDatabase device = dial(address, null);
        Wait.until(() -> device.sync().remotePeers().stream()
                .anyMatch(row -> Value.of("Connected").equals(row.get("status"))));
        try (LogLines ends = new LogLines("io.ibid.core.sync.connection.DisconnectLog").withDebug()) {
            device.sync().stop();
            ends.await("Sync was stopped on this peer", 1);
            assertThat(ends.lines()).noneMatch(line -> line.contains("ended: the peer is stopping"));
        }
    }

    private static void abandonHandshake(ServerSocket relay, PeerAddress target) throws IOException {
        try (Socket dialer = relay.accept();
                Socket listener = new Socket(InetAddress.getLoopbackAddress(), target.port())) {
            byte[] buffer = new byte[16 << 10];
            listener.getOutputStream().write(buffer, 0, dialer.getInputStream().read(buffer));
            dialer.getOutputStream().write(buffer, 0, listener.getInputStream().read(buffer));
            listener.getOutputStream().write(buffer, 0, dialer.getInputStream().read(buffer));
            dialer.getOutputStream().write(listener.getInputStream().readNBytes(700));
        }
    }

    private static String findings(OpenDatabase database) {
        try (Execution rows = database.execute(
                "SELECT message, detail FROM system:sync_diagnosis", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return rows.rest().stream()
                    .map(row -> row.value().toString())
                    .toList()
                    .toString();
        }
    }

    @Test
    @Tag("slow")
    void the_same_cause_is_reported_again_after_a_success() throws Exception {
        String address = closedPort();
        OpenDatabase device = dial(address, null);
        Wait.until(() -> warnings("connection refused").size() == 1);
        OpenDatabase remote = open("shop", null);
        remote.subscribe("SELECT * FROM orders", Value.Struct.EMPTY);
        device.execute("INSERT INTO orders DOCUMENTS ({'n': 1})", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                .close();
        remote.sync().start(List.of(address), List.of());
        Wait.until(() -> !device.sync().remotePeers().isEmpty()
                && !device.sync()
                        .remotePeers()
                        .getFirst()
                        .get("last_commit_acked")
                        .equals(Value.of(0)));
        assertThat(device.sync().remotePeers()).singleElement().satisfies(row -> {
            assertThat(row.get("_id")).isEqualTo(Value.of(remote.peerKey()));
            assertThat(row.get("last_error")).isEqualTo(Value.NULL);
        });

        remote.sync().stop();
        Wait.until(() -> warnings("connection refused").size() == 2);
        Wait.until(
                () -> device.sync().remotePeers().getFirst().get("last_error").equals(Value.of("connection refused")));
        assertThat(device.sync().remotePeers())
                .singleElement()
                .extracting(row -> row.get("address"))
                .isEqualTo(Value.of(address));
    }

    @Test
    @Tag("slow")
    void a_close_during_the_tls_handshake_with_a_server_is_not_blamed_on_tls() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            OpenDatabase device = dial("https://127.0.0.1:" + server.getLocalPort(), null);
            while (warnings("cannot connect").isEmpty()) {
                try (Socket accepted = server.accept()) {
                    accepted.shutdownOutput();
                    accepted.getInputStream().readAllBytes();
                }
            }
            assertThat(warnings("cannot connect")).singleElement().asString().contains(NetworkErrors.CLOSED_DURING_TLS);
            device.close();
        }
    }

    @Test
    void host_names_that_cannot_work_are_named() {
        assertThat(NetworkErrors.describe(new ConnectException().initCause(new UnresolvedAddressException())))
                .isEqualTo("unknown host");
        assertThatThrownBy(() -> ServerAddress.parse("https://sync_server:4080"))
                .hasMessageContaining("underscore");
    }

    @Test
    void a_login_ends_by_the_wall_clock_too() {
        SystemClock clock = new SystemClock();
        ServerLogin.Lifetime afterSleep =
                new ServerLogin.Lifetime(clock, 3_600_000, clock.monotonicMs() + 3_600_000, clock.wallMs() - 1);
        assertThat(new ServerLogin("j", "u", null, null, true, "", afterSleep, null, null).left())
                .isZero();
    }
}
