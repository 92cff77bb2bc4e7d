package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.helidon.webserver.WebServer;
import io.helidon.webserver.websocket.WsRouting;
import io.helidon.websocket.WsSession;
import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.link.Wire;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Departure;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncOverWebSocketTest {
    private static final String TOKEN = "open sesame";

    @TempDir
    Path directory;

    private OpenDatabase server;
    private HttpServer http;
    private OpenDatabase device;

    @BeforeEach
    void open() {
        server = OpenDatabase.open(DatabaseOptions.server(directory.resolve("server"), "shop"));
        http = HttpListener.find().start(server, new HttpOptions("127.0.0.1", 0, "a key for these tests", TOKEN));
        server.sync().start(List.of(), List.of());
        device = OpenDatabase.open(DatabaseOptions.peer(directory.resolve("device"), "shop"));
    }

    @AfterEach
    void close() {
        device.close();
        http.close();
        server.close();
    }

    private String url() {
        return "http://127.0.0.1:" + http.port();
    }

    private ServerAddress address() {
        return ServerAddress.parse(url());
    }

    private static void run(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD).close();
    }

    private static long count(OpenDatabase database, String collection) {
        try (Execution result = database.execute(
                "SELECT COUNT(*) AS n FROM " + collection, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return ((Value.Int) result.next().value().get("n")).value();
        }
    }

    private static void await(OpenDatabase database, String collection, long documents) {
        Wait.explained(() -> "documents of " + collection)
                .untilValue(() -> count(database, collection), found -> found == documents);
    }

    @Test
    @Tag("slow")
    void two_way_sync_resumes_after_an_interruption() throws Exception {
        device.sync().logins().use(address(), Logins.DEVELOPMENT, TOKEN);
        device.subscribe("SELECT * FROM orders", Value.Struct.EMPTY);
        run(server, "INSERT INTO orders DOCUMENTS ({'_id': 's'})");
        run(device, "INSERT INTO orders DOCUMENTS ({'_id': 'd'})");
        device.sync().start(List.of(), List.of(url()));
        await(device, "orders", 2);
        await(server, "orders", 2);
        device.sync().stop();
        run(server, "INSERT INTO orders DOCUMENTS ({'_id': 'later'})");
        device.sync().start(List.of(), List.of(url()));
        await(device, "orders", 3);
    }

    @Test
    @Tag("slow")
    void documents_larger_than_a_frame_pass() throws Exception {
        device.sync().logins().use(address(), Logins.DEVELOPMENT, TOKEN);
        device.subscribe("SELECT * FROM big", Value.Struct.EMPTY);
        device.sync().start(List.of(), List.of(url()));
        for (OpenDatabase from : List.of(server, device)) {
            Value.Struct arguments = Value.Struct.builder(1)
                    .put("text", Value.of("x".repeat(3 << 20)))
                    .build();
            from.execute("INSERT INTO big DOCUMENTS ({'text': :text})", arguments, ExecuteOptions.STANDARD)
                    .close();
        }
        await(device, "big", 2);
        await(server, "big", 2);
    }

    @Test
    @Tag("slow")
    void a_device_with_a_wrong_token_syncs_nothing() throws Exception {
        assertThatThrownBy(() -> device.sync().logins().login(address(), Logins.DEVELOPMENT, "wrong"))
                .isInstanceOf(IbidException.class)
                .hasMessage("the server rejected the login: the token does not match the server's --dev-token")
                .extracting(e -> ((IbidException) e).code())
                .isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
        assertThatThrownBy(() -> device.sync().logins().login(address(), "my-provider", TOKEN))
                .hasMessageContaining("unknown authentication provider \"my-provider\"");
        device.sync().logins().use(address(), Logins.DEVELOPMENT, "wrong");
        device.subscribe("SELECT * FROM orders", Value.Struct.EMPTY);
        run(device, "INSERT INTO orders DOCUMENTS ({'_id': 'd'})");
        device.sync().start(List.of(), List.of(url()));
        Wait.until(() -> device.sync().remotePeers().toString(), peers -> peers.contains("the token does not match"));
        assertThat(count(server, "orders")).isZero();
        device.sync().logins().use(address(), Logins.DEVELOPMENT, TOKEN);
        await(server, "orders", 1);
    }

    @Test
    @Tag("slow")
    void a_login_of_seven_days_is_current_until_the_logout() throws IOException {
        ServerLogin login = device.sync().logins().login(address(), Logins.DEVELOPMENT, TOKEN);
        assertThat(login.left()).isBetween(Duration.ofDays(7).minusMinutes(2), Duration.ofDays(7));
        assertThat(login.toString()).doesNotContain(login.credential());
        assertThat(device.sync().logins().current(address())).isEqualTo(login);
        device.sync().logins().leave(address(), Departure.LOGOUT);
        assertThat(device.sync().logins().current(address())).isNull();
    }

    @Test
    void a_device_cannot_announce_itself_as_a_server() {
        byte[] key = PeerKey.parse(device.peerKey()).bytes();
        assertThat(socket(wire -> {}).authenticate(key, false, new byte[0])).isEqualTo(Grant.UNRESTRICTED);
        assertThatThrownBy(() -> socket(wire -> {}).authenticate(key, true, new byte[0]))
                .hasMessage("a peer that logged in as a device announced itself as a server");
    }

    /**
     * Starts a thread like the one in which the web server reads a connection. It ends when the latch opens, or when it
     * is interrupted.
     */
    private static Thread reading(SyncSocket socket, CountDownLatch end) throws InterruptedException {
        WsSession connection = (WsSession) Proxy.newProxyInstance(
                WsSession.class.getClassLoader(), new Class<?>[] {WsSession.class}, (proxy, method, arguments) -> {
                    throw new AssertionError("nothing is written to the connection");
                });
        CountDownLatch opened = new CountDownLatch(1);
        Thread thread = Thread.ofVirtual().start(() -> {
            socket.onOpen(connection);
            opened.countDown();
            try {
                end.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        opened.await();
        return thread;
    }

    private static SyncSocket socket(Consumer<Wire> opened) {
        return new SyncSocket((peer, credential) -> Grant.UNRESTRICTED, opened);
    }

    @Test
    @Tag("slow")
    void to_write_to_a_device_that_has_gone_fails_as_with_any_socket() throws Exception {
        CompletableFuture<Wire> opened = new CompletableFuture<>();
        WebServer web = WebServer.builder()
                .shutdownHook(false)
                .addRouting(WsRouting.builder().endpoint("/", () -> socket(opened::complete)))
                .build()
                .start();
        try (HttpClient client = HttpClient.newHttpClient()) {
            client.newWebSocketBuilder()
                    .buildAsync(URI.create("ws://127.0.0.1:" + web.port() + "/"), new WebSocket.Listener() {})
                    .join()
                    .abort();
            Wire wire = opened.join();
            assertThatThrownBy(() -> {
                        while (!Thread.interrupted()) {
                            wire.write(List.of(new byte[1000]));
                        }
                    })
                    .isInstanceOf(IOException.class);
        } finally {
            web.stop();
        }
    }

    @Test
    void a_connection_that_breaks_without_a_word_has_ended() throws Exception {
        SyncSocket socket = socket(wire -> {});
        CountDownLatch end = new CountDownLatch(1);
        reading(socket, end);
        end.countDown();
        assertThat(socket.read()).isNull();
    }

    @Test
    void a_device_that_does_not_read_is_cut_without_writing_to_it() throws Exception {
        SyncSocket socket = socket(wire -> {});
        Thread thread = reading(socket, new CountDownLatch(1));
        socket.close();
        thread.join();
        assertThat(socket.read()).isNull();
    }

    @Test
    @Tag("slow")
    void what_is_no_login_gets_a_reason() throws Exception {
        assertThat(post("{")).startsWith("400 ").contains("the body is not a JSON object");
        assertThat(post("{}")).startsWith("401 ").contains("this server has no database");
        assertThat(post("{\"appID\": \"shop\"}")).startsWith("401 ").contains("peerKey is missing");
        assertThat(post("{\"databaseID\": \"shop\", \"peerKey\": \"" + device.peerKey() + "\"}"))
                .startsWith("401 ")
                .contains("the challenge was not issued by this server");
        HttpResponse<String> asked = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(url() + "/_ditto/auth/login"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(asked.statusCode()).isEqualTo(405);
        assertThat(asked.body()).contains("HTTP method not allowed");
    }

    private String post(String body) throws IOException, InterruptedException {
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(url() + "/_ditto/auth/login"))
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(Json.parse(answer.body())).isInstanceOf(Value.Struct.class);
        return answer.statusCode() + " " + answer.body();
    }

    /** A WebSocket client that is not an Ibid peer. */
    private static final class Stranger implements WebSocket.Listener {
        final CompletableFuture<String> ended = new CompletableFuture<>();

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            ended.complete("closed");
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            ended.complete("error");
        }
    }

    private Stranger connect(Consumer<WebSocket> does) {
        Stranger stranger = new Stranger();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(address().uri(), stranger)
                .join();
        does.accept(socket);
        return stranger;
    }

    @Test
    @Tag("slow")
    void cutting_off_strangers_does_not_disturb_devices() throws Exception {
        Stranger text = connect(socket -> socket.sendText("hello", true).join());
        Stranger garbage = connect(socket ->
                socket.sendBinary(ByteBuffer.wrap(new byte[100]), true).join());
        Stranger tiny = connect(
                socket -> socket.sendBinary(ByteBuffer.wrap(new byte[1]), true).join());
        assertThat(text.ended.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
        assertThat(garbage.ended.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
        assertThat(tiny.ended.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isNotNull();
        two_way_sync_resumes_after_an_interruption();
    }

    @Test
    void a_server_on_another_machine_is_reached_by_tls_only() {
        assertThatThrownBy(() -> device.sync()
                        .logins()
                        .login(ServerAddress.parse("http://192.0.2.1:4080"), Logins.DEVELOPMENT, TOKEN))
                .isInstanceOf(IbidException.class)
                .hasMessageContaining("requires https or wss");
    }
}
