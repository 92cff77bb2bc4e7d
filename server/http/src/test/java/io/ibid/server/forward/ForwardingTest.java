package io.ibid.server.forward;

import static io.ibid.server.RealServer.KEY;
import static io.ibid.server.forward.FakeCluster.field;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.Tuning;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.admission.Rate;
import io.ibid.server.filter.Network;
import io.ibid.server.filter.TrafficPolicy;
import io.ibid.server.forward.FakeCluster.Node;
import io.ibid.server.http.Limits;
import io.ibid.server.tls.ClusterTls;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of request works through a server that does not lead. */
@Tag("slow")
class ForwardingTest {
    private static Tuning.Scope patient;
    private static FakeCluster cluster;
    private static Node leader;
    private static Node front;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        patient = FakeCluster.patient().install();
        cluster = new FakeCluster(data);
        Limits limits = Limits.of(1L << 20, null, 4L << 20, null);
        TrafficPolicy proxied = new TrafficPolicy(List.of("*"), List.of(Network.parse("127.0.0.1/32")), null, null);
        leader = cluster.start(options -> options.limits(limits));
        front = cluster.start(options -> options.limits(limits).traffic(proxied));
        cluster.lead("demo", leader);
    }

    @AfterAll
    static void stop() throws IOException {
        try (Tuning.Scope scope = patient) {
            cluster.close();
        }
    }

    @Test
    void a_statement_has_the_response_that_the_leader_gives() {
        assertThat(front.execute("INSERT INTO cars DOCUMENTS ({'_id': 'ä'})").statusCode())
                .isEqualTo(200);
        for (String statement :
                List.of("SELECT * FROM cars", "SELECT FROM", "INSERT INTO cars DOCUMENTS ({'_id': 'ä'})")) {
            HttpResponse<String> direct = leader.send(
                            leader.statement(KEY, statement).header("Origin", "https://a.test"))
                    .join();
            HttpResponse<String> forwarded = front.send(
                            front.statement(KEY, statement).header("Origin", "https://a.test"))
                    .join();
            assertThat(forwarded.statusCode()).isEqualTo(direct.statusCode());
            assertThat(forwarded.body()).isEqualTo(direct.body());
            for (String name : List.of("Content-Type", "Vary", "Access-Control-Allow-Origin", "X-DITTO-TXN-ID")) {
                assertThat(forwarded.headers().allValues(name))
                        .as(name)
                        .isEqualTo(direct.headers().allValues(name));
            }
        }
    }

    @Test
    void connections_to_the_leader_are_reused() {
        int before = leader.link.accepted.get();
        for (int i = 0; i < 30; i++) {
            assertThat(front.get("/api/v5/whoami").statusCode()).isEqualTo(200);
        }
        assertThat(leader.link.accepted.get() - before).isLessThan(15);
    }

    @Test
    void compressed_bodies_pass_in_both_directions() throws Exception {
        String text = "x".repeat(200_000);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(body)) {
            gzip.write(RealServer.body("INSERT INTO texts DOCUMENTS (:d)", "{\"d\":{\"t\":\"" + text + "\"}}")
                    .getBytes(UTF_8));
        }
        HttpRequest.Builder insert = front.request("/api/v5/store/execute", KEY)
                .header("Content-Encoding", "gzip")
                .POST(BodyPublishers.ofByteArray(body.toByteArray()));
        assertThat(front.send(insert).join().statusCode()).isEqualTo(200);

        HttpResponse<InputStream> compressed = cluster.client.send(
                front.statement(KEY, "SELECT * FROM texts")
                        .header("Accept-Encoding", "gzip")
                        .build(),
                BodyHandlers.ofInputStream());
        assertThat(new String(new GZIPInputStream(compressed.body()).readAllBytes(), UTF_8))
                .contains(text);
        assertThat(front.execute("SELECT * FROM texts").body()).contains(text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_attachment_is_streamed_up_and_down(boolean isChunked) throws Exception {
        byte[] content = new byte[3 << 20];
        new Random(isChunked ? 1 : 2).nextBytes(content);
        String path = "/api/v5/attachments/" + field(upload(KEY, content, isChunked), "id");

        assertThat(cluster.client
                        .send(front.request(path, KEY).build(), BodyHandlers.ofByteArray())
                        .body())
                .isEqualTo(content);
        HttpResponse<byte[]> range = cluster.client.send(
                front.request(path, KEY).header("Range", "bytes=5-9").build(), BodyHandlers.ofByteArray());
        assertThat(range.statusCode()).isEqualTo(206);
        assertThat(range.body()).isEqualTo(Arrays.copyOfRange(content, 5, 10));
        HttpResponse<String> head = front.send(front.request(path, KEY).HEAD()).join();
        assertThat(head.headers().firstValueAsLong("Content-Length")).hasValue(content.length);
        String etag = head.headers().firstValue("ETag").orElseThrow();
        assertThat(front.send(front.request(path, KEY).header("If-None-Match", etag))
                        .join()
                        .statusCode())
                .isEqualTo(304);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_refused_upload_gets_the_reason(boolean isChunked) {
        assertThat(upload("a wrong key", new byte[200_000], isChunked).statusCode())
                .isEqualTo(401);
        // Beyond the greatest limit, the forwarder's web server would close the connection before the leader sees
        // anything.
        assertThat(post("/api/v5/store/execute", "application/json", KEY, new byte[2 << 20], isChunked)
                        .body())
                .contains("http/body-too-large");
    }

    private static HttpResponse<String> upload(String key, byte[] content, boolean isChunked) {
        return post("/api/v5/attachments/upload", "application/octet-stream", key, content, isChunked);
    }

    private static HttpResponse<String> post(String path, String type, String key, byte[] content, boolean isChunked) {
        return front.send(front.request(path, key)
                        .header("Content-Type", type)
                        .POST(
                                isChunked
                                        ? BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(content))
                                        : BodyPublishers.ofByteArray(content)))
                .join();
    }

    @Test
    void a_forwarded_stream_runs_until_its_client_leaves() throws Exception {
        HttpRequest observe = front.request("/api/v5/store/observe", KEY)
                .POST(BodyPublishers.ofString(RealServer.body("SELECT * FROM live", "{}")))
                .build();
        try (BufferedReader events = new BufferedReader(new InputStreamReader(
                cluster.client.send(observe, BodyHandlers.ofInputStream()).body(), UTF_8))) {
            assertThat(events.readLine()).startsWith("data: ");
            front.execute("INSERT INTO live DOCUMENTS ({'_id': 'seen'})");
            assertThat(events.lines().anyMatch(line -> line.contains("seen"))).isTrue();
        }
        Wait.until(
                "the end of the stream on the leader",
                () -> leader.get("/metrics").body().contains("route=\"/api/v5/store/observe\""));
        Wait.until(
                "the end of the forwarded connection",
                () -> front.get("/metrics").body().contains("ibid_cluster_forwarded_connections 0"));
    }

    @Test
    void keys_and_roles_are_checked_by_the_leader() {
        String reader = field(front.call("POST", "/api/v5/keys", "{'name':'reader','role':'read'}"), "key");
        assertThat(front.send(front.statement(reader, "SELECT * FROM cars"))
                        .join()
                        .statusCode())
                .isEqualTo(200);
        assertThat(front.send(front.statement(reader, "DELETE FROM cars WHERE true"))
                        .join()
                        .statusCode())
                .isEqualTo(401);
        assertThat(front.send(front.request("/api/v5/databases", reader)).join().body())
                .contains("operator key");
        assertThat(front.send(front.request("/metrics", reader)).join().statusCode())
                .isEqualTo(200);
        assertThat(front.call("DELETE", "/api/v5/keys/reader", "").statusCode()).isEqualTo(200);
        assertThat(front.send(front.statement(reader, "SELECT * FROM cars"))
                        .join()
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void the_audit_log_has_the_clients_address_and_the_entries_of_every_server() {
        HttpRequest.Builder create = front.request("/api/v5/keys", KEY)
                .header("X-Forwarded-For", "192.0.2.7")
                .POST(BodyPublishers.ofString("{\"name\":\"audited\",\"role\":\"read\"}"));
        assertThat(front.send(create).join().statusCode()).isEqualTo(201);
        assertThat(front.call("DELETE", "/api/v5/databases/absent", "").statusCode())
                .isEqualTo(404);
        for (Node node : List.of(front, leader)) {
            for (String path : List.of("/api/v5/audit", "/demo/api/v5/audit?limit=50")) {
                assertThat(node.get(path).body())
                        .containsOnlyOnce("192.0.2.7")
                        .containsOnlyOnce("absent")
                        .doesNotContain("unreachableServers");
            }
        }
    }

    @Test
    void a_client_cannot_pose_as_a_server_or_as_another_client() {
        for (Node node : List.of(front, leader)) {
            for (String client : List.of("server", "192.0.2.99:1")) {
                HttpRequest.Builder forged =
                        node.statement("a wrong key", "SELECT * FROM cars").header("ibid-client", client);
                assertThat(node.send(forged).join().statusCode()).isEqualTo(401);
            }
        }
        assertThat(front.get("/api/v5/audit").body())
                .contains("invalid API key")
                .doesNotContain("192.0.2.99");
    }

    @Test
    void only_a_holder_of_the_cluster_key_can_use_the_internal_port() throws Exception {
        byte[] secret = leader.secret("internal TLS");
        assertThat(askInternalPort(new ClusterTls(secret)::secure)).startsWith("HTTP/1.1 200");

        SSLContext withoutKey = SSLContext.getInstance("TLS");
        withoutKey.init(null, new TrustManager[] {new TrustingEveryServer()}, null);
        assertThatThrownBy(() -> askInternalPort(
                        plain -> withoutKey.getSocketFactory().createSocket(plain, "127.0.0.1", 0, true)))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> askInternalPort(new ClusterTls(new byte[32])::secure))
                .isInstanceOf(IOException.class);
        assertThat(askInternalPort(plain -> plain)).startsWith("HTTP/1.1 400");
    }

    private interface Layer {
        Socket over(Socket plain) throws IOException;
    }

    private static String askInternalPort(Layer layer) throws IOException {
        try (Socket plain = new Socket(
                InetAddress.getLoopbackAddress(),
                PeerAddress.parse(leader.member.address()).port())) {
            Socket socket = layer.over(plain);
            socket.getOutputStream()
                    .write("GET /api/v5/keys HTTP/1.1\r\nHost: a\r\nIbid-Client: server\r\n\r\n".getBytes(UTF_8));
            byte[] status = new byte[12];
            new DataInputStream(socket.getInputStream()).readFully(status);
            return new String(status, UTF_8);
        }
    }

    private static final class TrustingEveryServer implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    @Test
    void any_server_manages_databases() {
        assertThat(leader.call("POST", "/api/v5/databases", "{'id':'Shop'}").statusCode())
                .isEqualTo(201);
        assertThat(front.call("POST", "/api/v5/databases", "{'id':'shop'}").statusCode())
                .isEqualTo(409);
        for (Node node : List.of(front, leader)) {
            assertThat(node.get("/api/v5/databases").body()).contains("Shop", "demo");
            assertThat(node.get("/shop/api/v5/whoami").body()).contains("Shop");
            assertThat(node.get("/shop/ready").statusCode()).isEqualTo(200);
            assertThat(node.get("/api/v5/backup").body()).contains("Shop");
            assertThat(node.get("/demo/api/v5/backup").statusCode()).isEqualTo(200);
        }
        assertThat(front.call("DELETE", "/api/v5/databases/demo", "").statusCode())
                .isEqualTo(409);
        assertThat(leader.call("DELETE", "/api/v5/databases/shop", "").statusCode())
                .isEqualTo(200);
        assertThat(leader.get("/shop/api/v5/whoami").statusCode()).isEqualTo(404);
    }

    @Test
    void the_host_name_names_the_database() throws IOException {
        leader.call("POST", "/api/v5/databases", "{'id':'named'}");
        try (RawConnection connection = new RawConnection(leader.server.port())) {
            connection.send("GET /api/v5/whoami HTTP/1.1\r\nHost: named.db.test\r\nAuthorization: " + KEY + "\r\n\r\n");
            assertThat(connection.response()).contains("\"named\"");
        }
        leader.call("DELETE", "/api/v5/databases/named", "");
    }

    @Test
    void all_servers_share_one_operator_key(@TempDir Path data) throws IOException {
        try (FakeCluster other = new FakeCluster(data)) {
            Node first = other.start(options -> options.operatorKey(null));
            Node second = other.start(options -> options.operatorKey(null));
            String generated = first.server.generatedApiKey();
            assertThat(second.server.generatedApiKey()).isNull();
            assertThat(second.send(second.request("/api/v5/databases", generated))
                            .join()
                            .statusCode())
                    .isEqualTo(200);

            other.lead("demo", other.start(options -> {}));
            assertThat(first.get("/api/v5/databases").statusCode()).isEqualTo(200);
            assertThat(first.send(first.request("/api/v5/databases", generated))
                            .join()
                            .statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    void the_websocket_of_an_allowed_page_reaches_the_leader(@TempDir Path data) throws IOException {
        String page = "https://app.example.com";
        TrafficPolicy policy = new TrafficPolicy(List.of(page), List.of(), null, null);
        try (FakeCluster other = new FakeCluster(data);
                HttpClient client = HttpClient.newHttpClient()) {
            other.lead("demo", other.start(options -> options.traffic(policy)));
            URI route = other.start(options -> options.traffic(policy))
                    .request("/demo/_ditto", KEY)
                    .build()
                    .uri();
            URI uri = URI.create(route.toString().replaceFirst("http", "ws"));
            CompletableFuture<Boolean> greeted = new CompletableFuture<>();
            WebSocket.Listener listener = new WebSocket.Listener() {
                @Override
                public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer frame, boolean isLast) {
                    greeted.complete(true);
                    return null;
                }
            };
            WebSocket socket = client.newWebSocketBuilder()
                    .header("Origin", page)
                    .buildAsync(uri, listener)
                    .join();
            try {
                assertThat(greeted).succeedsWithin(Wait.LIMIT);
            } finally {
                socket.abort();
            }
            assertThatThrownBy(client.newWebSocketBuilder()
                            .header("Origin", page + ".org")
                            .buildAsync(uri, listener)::join)
                    .hasCauseInstanceOf(WebSocketHandshakeException.class);
        }
    }

    @Test
    void a_client_gains_no_requests_by_using_several_servers(@TempDir Path data) throws IOException {
        TrafficPolicy limited =
                new TrafficPolicy(List.of(), List.of(Network.parse("127.0.0.1/32")), Rate.parse("2/h"), null);
        try (FakeCluster other = new FakeCluster(data)) {
            Node first = other.start(options -> options.traffic(limited));
            Node second = other.start(options -> options.traffic(limited));
            other.lead("demo", first);
            BiFunction<Node, String, Integer> status = (node, client) -> node.send(
                            node.request("/api/v5/whoami", KEY).header("X-Forwarded-For", client))
                    .join()
                    .statusCode();
            assertThat(List.of(
                            status.apply(first, "192.0.2.1"),
                            status.apply(second, "192.0.2.1"),
                            status.apply(second, "192.0.2.1"),
                            status.apply(second, "192.0.2.2")))
                    .containsExactly(200, 200, 429, 200);
        }
    }
}
