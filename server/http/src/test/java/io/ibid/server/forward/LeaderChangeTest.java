package io.ibid.server.forward;

import static io.ibid.server.RealServer.KEY;
import static io.ibid.server.auth.JobsWebhook.awaitJobs;
import static io.ibid.server.auth.JobsWebhook.remove;
import static io.ibid.server.auth.JobsWebhook.share;
import static io.ibid.server.forward.FakeCluster.count;
import static io.ibid.server.forward.FakeCluster.field;
import static io.ibid.server.threshold.ForwardingThreshold.FORMER_LEADER_SILENCE_MS;
import static io.ibid.server.threshold.ForwardingThreshold.IDLE_MEMBER_CONNECTIONS;
import static io.ibid.server.threshold.ForwardingThreshold.IDLE_MEMBER_CONNECTION_MS;
import static io.ibid.server.threshold.ForwardingThreshold.LEADER_RELEASE_MS;
import static io.ibid.server.threshold.ForwardingThreshold.LEADER_WAIT_MS;
import static io.ibid.server.threshold.ForwardingThreshold.MEMBER_TIMEOUT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_TRANSFERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.helidon.http.Method;
import io.helidon.http.WritableHeaders;
import io.ibid.Ditto;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.http.Response;
import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.auth.JobsWebhook;
import io.ibid.server.auth.TestDevice;
import io.ibid.server.forward.FakeCluster.Node;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;
import io.ibid.server.threshold.ForwardingThreshold;
import io.ibid.server.tls.ClusterTls;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients and devices see when a leader is missing, mistaken, paused or replaced. */
@Tag("slow")
class LeaderChangeTest {
    private static final String INSERT = "INSERT INTO orders DOCUMENTS ({'n': 1})";
    private static final String SELECT = "SELECT * FROM orders";

    @TempDir
    Path data;

    private final ThresholdCoverage coverage = new ThresholdCoverage();
    private Tuning.Scope patient;
    private FakeCluster cluster;
    private Node leader;
    private Node front;

    @BeforeEach
    void start() throws IOException {
        patient = FakeCluster.patient().recordingTo(coverage).install();
        cluster = new FakeCluster(data);
        leader = cluster.start(options -> {});
        front = cluster.start(options -> {});
        cluster.lead("demo", leader);
    }

    @AfterEach
    void stop() throws IOException {
        try (Tuning.Scope scope = patient) {
            cluster.close();
        }
    }

    private Tuning.Scope with(Threshold threshold, long value) {
        return FakeCluster.patient()
                .with(threshold, value)
                .recordingTo(coverage)
                .install();
    }

    private long orders() {
        return count(cluster.database("demo"), "orders");
    }

    private static void assertUnavailable(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
        assertThat(response.headers().firstValue("Retry-After")).isPresent();
        assertThat(response.body()).contains("cluster/unavailable");
    }

    private static void assertUnknown(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(504);
        assertThat(response.headers().firstValue("Retry-After")).isEmpty();
        assertThat(response.body()).contains("cluster/outcome-unknown");
    }

    /** Leaves one idle connection to the leader, since a new one would wait in its handshake. */
    private void openConnection() throws InterruptedException {
        assertThat(front.execute(SELECT).statusCode()).isEqualTo(200);
        Wait.until(
                "the connection's return to the pool",
                () -> front.get("/metrics").body().contains("ibid_cluster_forwarded_connections 0"));
    }

    @Test
    void a_device_follows_its_memberships_across_leaders() throws IOException {
        try (JobsWebhook webhook = new JobsWebhook()) {
            front.call(
                    "POST",
                    "/api/v5/auth/providers",
                    "{'type': 'webhook', 'name': 'shops', 'url': '" + webhook.url() + "'}");
            front.execute("INSERT INTO jobs DOCUMENTS ({'_id': 'a'}), ({'_id': 'b'})");
            front.execute(share("a", "ann"));
            try (Ditto device = JobsWebhook.device(data, front.member.url(), "ann")) {
                awaitJobs(device, "a");
                front.execute(share("b", "ann"));
                awaitJobs(device, "a", "b");
                cluster.lead("demo", front);
                leader.execute(remove("a", "ann"));
                awaitJobs(device, "b");
                assertThat(webhook.logins()).isOne();
            }
        }
    }

    @Test
    void a_request_waits_for_a_leader_but_not_for_ever() {
        cluster.lead("demo", null);
        try (Tuning.Scope scope = with(LEADER_WAIT_MS, 50)) {
            assertUnavailable(front.execute(INSERT));
        }
        assertThat(front.get("/ready").body()).contains("no-leader");
        for (String path : List.of("/health", "/metrics", "/api/v5/databases", "/api/v5/audit", "/")) {
            assertThat(front.get(path).statusCode()).as(path).isEqualTo(200);
        }

        List<CompletableFuture<HttpResponse<String>>> waiting = List.of(front.begin(INSERT), leader.begin(INSERT));
        cluster.lead("demo", front);
        assertThat(waiting)
                .allSatisfy(response -> assertThat(response.join().statusCode()).isEqualTo(200));
        assertThat(orders()).isEqualTo(2);
        assertThat(leader.get("/ready").statusCode()).isEqualTo(200);
    }

    @Test
    void servers_that_take_each_other_for_the_leader_do_not_forward_in_a_circle() {
        cluster.lead("demo", null);
        front.believedLeader = leader;
        leader.believedLeader = front;
        try (Tuning.Scope scope = with(LEADER_WAIT_MS, 200)) {
            assertUnavailable(front.execute(INSERT));
        }
        assertThat(front.link.accepted).hasValue(0);
    }

    @Test
    void a_large_body_turns_to_the_next_leader() throws InterruptedException {
        cluster.lead("demo", null);
        front.believedLeader = leader;
        CompletableFuture<HttpResponse<String>> large = front.begin(INSERT + " ".repeat(100_000));
        Wait.until("two refused attempts", () -> leader.link.accepted.get() >= 2);
        cluster.lead("demo", leader);
        assertThat(large.join().statusCode()).isEqualTo(200);
        assertThat(orders()).isEqualTo(1);
    }

    @Test
    void a_deposed_leader_serves_nothing_that_depends_on_its_data() {
        leader.execute("INSERT INTO orders DOCUMENTS ({'_id': 1})");
        leader.failsBarriers = true;
        for (Node node : List.of(leader, front)) {
            assertUnavailable(node.execute(SELECT));
            assertUnavailable(node.execute("INSERT INTO orders DOCUMENTS ({'_id': 1})"));
            assertUnavailable(node.send(node.statement("a key that the next leader may know", SELECT))
                    .join());
            assertUnavailable(node.get("/api/v5/keys"));
            assertUnavailable(node.call("POST", "/api/v5/store/observe", "{'statement':'" + SELECT + "'}"));
            assertThat(node.call("POST", "/api/v5/store/count", "{'collection':'orders','query':'true'}")
                            .statusCode())
                    .isEqualTo(503);
            assertUnknown(node.execute("DELETE FROM orders WHERE _id = 2"));
        }
    }

    @Test
    void a_write_whose_response_is_lost_is_not_repeated() throws InterruptedException {
        openConnection();
        leader.link.holdsResponses = true;
        CompletableFuture<HttpResponse<String>> write = front.begin(INSERT);
        Wait.until("the write", () -> orders() == 1);
        leader.link.cut();
        assertUnknown(write.join());
        assertThat(orders()).isEqualTo(1);
    }

    @Test
    void an_idle_connection_that_the_leader_has_closed_is_recognised() throws Exception {
        try (MemberConnection connection = new MemberConnection(leader.link.address())) {
            connection.connect(new ClusterTls(leader.secret("internal TLS")));
            connection.send(new RequestHead("GET", "/health")
                    .add("Host", "a")
                    .add("Ibid-Client", "server")
                    .bytes());
            Response.read(connection.in()).readBody(connection.in(), OutputStream.nullOutputStream());
            assertThat(connection.isStale()).isFalse();
            leader.link.cut();
            Wait.until("the end of the connection", connection::isStale);
        }
    }

    @Test
    void a_request_to_a_silent_server_fails_with_the_reason() throws InterruptedException {
        openConnection();
        leader.link.holdsRequests = true;
        try (Tuning.Scope scope = with(MEMBER_TIMEOUT_MS, 50)) {
            for (String connection : List.of("from the pool", "new")) {
                assertThatThrownBy(() -> front.member.get(leader.link.address(), "/health", Duration.ofMillis(50)))
                        .as(connection)
                        .hasMessageEndingWith("no response within 50 ms");
            }
        }
    }

    @Test
    void a_paused_leader_holds_no_client_once_it_is_replaced() throws InterruptedException {
        for (String statement : List.of(INSERT, SELECT)) {
            openConnection();
            leader.link.holdsRequests = true;
            CompletableFuture<HttpResponse<String>> sent = front.begin(statement);
            Wait.until("the request", () -> leader.link.hasHeldRequest);
            int connections = leader.link.accepted.get();
            CompletableFuture<HttpResponse<String>> unsent = front.begin(INSERT);
            Wait.until("a handshake", () -> leader.link.accepted.get() > connections);
            cluster.lead("demo", front);
            if (statement.equals(INSERT)) {
                assertUnknown(sent.join());
            } else {
                assertThat(sent.join().statusCode()).isEqualTo(200);
            }
            assertThat(unsent.join().statusCode()).isEqualTo(200);
            leader.link.cut();
            cluster.lead("demo", leader);
        }
        assertThat(orders()).isEqualTo(2);
    }

    @Test
    void planned_moves_and_a_drain_fail_no_write() throws InterruptedException {
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicInteger acknowledged = new AtomicInteger();
        List<String> failures = new CopyOnWriteArrayList<>();
        Runnable writer = () -> {
            while (!isDone.get()) {
                HttpResponse<String> response = front.execute(INSERT);
                if (response.statusCode() == 200) {
                    acknowledged.incrementAndGet();
                } else {
                    failures.add(response.body());
                }
            }
        };
        List<Thread> writers = Stream.generate(() -> Thread.startVirtualThread(writer))
                .limit(4)
                .toList();
        List<Runnable> changes = List.of(
                () -> cluster.lead("demo", front),
                () -> cluster.lead("demo", leader),
                () -> leader.server.drain(Duration.ZERO, Duration.ofSeconds(60)),
                () -> isDone.set(true));
        try (Tuning.Scope scope = with(FORMER_LEADER_SILENCE_MS, 60_000)) {
            for (Runnable change : changes) {
                int before = acknowledged.get();
                Wait.until("more writes", () -> acknowledged.get() > before + 10);
                change.run();
            }
            for (Thread thread : writers) {
                thread.join();
            }
        }
        assertThat(failures).isEmpty();
        assertThat(orders()).isEqualTo(acknowledged.get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "text/event-stream"})
    void an_interrupted_import_has_an_unknown_outcome(String accepted) throws InterruptedException {
        CompletableFuture<HttpResponse<String>> imported = front.send(front.request("/api/v5/import?endless", KEY)
                .header("Accept", accepted)
                .POST(BodyPublishers.ofString("first")));
        Wait.until("its first commit", () -> count(cluster.database("demo"), "lines") == 1);
        try (Tuning.Scope scope = with(LEADER_RELEASE_MS, 0)) {
            leader.member.release("demo");
        }
        assertThat(imported.join().body()).contains("cluster/outcome-unknown");
    }

    @Test
    void an_import_that_finds_no_place_has_certainly_written_nothing() throws IOException {
        try (Tuning.Scope scope = with(HTTP_TRANSFERS, 0)) {
            cluster.lead("demo", cluster.start(options -> {}));
        }
        HttpResponse<String> refused = front.call("POST", "/api/v5/import", "first");
        assertThat(refused.statusCode()).as(refused.body()).isEqualTo(503);
        assertThat(refused.body()).contains("imports and exports");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_route_that_the_end_of_the_term_fails_after_a_commit_has_an_unknown_outcome(boolean isReleased)
            throws IOException {
        AtomicReference<Node> node = new AtomicReference<>();
        Route twoSteps = Route.database(Method.POST, "/two-steps", Role.WRITE, exchange -> {
            exchange.database()
                    .open()
                    .execute(INSERT, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                    .close();
            node.get().failsBarriers = true;
            if (isReleased) {
                node.get().member.release("demo");
            }
            throw new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "deposed");
        });
        node.set(cluster.start(options -> options.extraRoutes(List.of(twoSteps))));
        cluster.lead("demo", node.get());
        try (Tuning.Scope scope = with(LEADER_RELEASE_MS, 0)) {
            assertUnknown(node.get().call("POST", "/two-steps", ""));
        }
    }

    @Test
    void a_forwarder_that_lacks_a_new_database_cannot_send_its_writes_to_the_main_one() throws IOException {
        leader.call("POST", "/api/v5/databases", "{'id':'shop'}");
        front.knowsOnlyMain = true;
        String body = RealServer.body(INSERT, "{}");
        try (RawConnection client = new RawConnection(front.server.port())) {
            client.send("POST /api/v5/store/execute HTTP/1.1\r\nHost: shop.example.test\r\nAuthorization: " + KEY
                    + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
            assertThat(client.response()).startsWith("HTTP/1.1 404").contains("no database shop");
        }
        assertThat(orders()).isZero();
    }

    @Test
    void the_leader_of_the_main_database_looks_up_a_host_name_that_it_does_not_know() throws IOException {
        leader.call("POST", "/api/v5/databases", "{'id':'shop'}");
        leader.knowsOnlyMain = true;
        leader.catchesUp = true;
        String body = RealServer.body(INSERT, "{}");
        String request = "POST /api/v5/store/execute HTTP/1.1\r\nHost: shop.example.test\r\nAuthorization: " + KEY
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try (RawConnection client = new RawConnection(leader.server.port())) {
            assertThat(client.send(request).response()).startsWith("HTTP/1.1 404");
        }
        assertThat(orders()).isZero();
    }

    @Test
    void the_metrics_key_gets_only_the_metrics_of_the_asked_server() throws IOException {
        String key = "a-key-for-metrics-only";
        Node node = cluster.start(options -> options.metricsKey(key));
        assertThat(node.send(node.statement(key, SELECT)).join().statusCode()).isEqualTo(401);
        assertThat(node.send(node.request("/api/v5/audit", key)).join().statusCode())
                .isEqualTo(401);
        assertThat(node.send(node.request("/metrics", key + "x")).join().statusCode())
                .isEqualTo(401);
        assertThat(node.send(node.request("/metrics", key)).join().body()).doesNotContain("ibid_server_commits_total");

        cluster.lead("demo", null);
        assertThat(node.send(node.request("/metrics", key)).join().body())
                .contains("ibid_cluster_forwarded_requests_total 3.0", "jvm_");
        cluster.lead("demo", node);
        assertThat(node.send(node.request("/demo/metrics", key)).join().body()).contains("ibid_server_commits_total");
    }

    @Test
    void a_new_leader_revokes_a_key_with_those_that_it_created_under_the_former_one() throws Exception {
        String parent = field(front.call("POST", "/api/v5/keys", "{'name':'parent','role':'admin'}"), "key");
        HttpRequest create = front.request("/api/v5/keys", parent)
                .POST(BodyPublishers.ofString("{\"name\":\"child\",\"role\":\"read\"}"))
                .build();
        String child = field(cluster.client.send(create, BodyHandlers.ofString()), "key");
        cluster.lead("demo", front);

        assertThat(leader.call("DELETE", "/api/v5/keys/parent", "").body()).contains("\"alsoRevoked\":[\"child\"]");

        cluster.lead("demo", leader);
        HttpRequest whoami = front.request("/api/v5/whoami", child).build();
        assertThat(cluster.client.send(whoami, BodyHandlers.ofString()).statusCode())
                .isEqualTo(401);
    }

    @Test
    void a_leader_change_ends_a_live_query_with_store_closed() throws Exception {
        String key = field(front.call("POST", "/api/v5/keys", "{'name':'reader','role':'read'}"), "key");
        HttpRequest observe = front.request("/api/v5/store/observe", key)
                .POST(BodyPublishers.ofString(RealServer.body(SELECT, "{}")))
                .build();
        HttpResponse<InputStream> events = cluster.client.send(observe, BodyHandlers.ofInputStream());
        leader.member.release("demo");
        assertThat(new String(events.body().readAllBytes(), UTF_8)).contains("store/closed");
    }

    @Test
    void a_forwarded_live_query_ends_with_an_error_when_the_leader_is_lost_or_the_forwarder_drains() throws Exception {
        for (Runnable end :
                List.<Runnable>of(leader.link::cut, () -> front.server.drain(Duration.ZERO, Duration.ofDays(1)))) {
            HttpRequest observe = front.request("/api/v5/store/observe", KEY)
                    .POST(BodyPublishers.ofString(RealServer.body(SELECT, "{}")))
                    .build();
            BufferedReader events = new BufferedReader(new InputStreamReader(
                    cluster.client.send(observe, BodyHandlers.ofInputStream()).body(), UTF_8));
            assertThat(List.of(events.readLine(), events.readLine())).endsWith("");
            end.run();
            assertThat(events.lines().filter(line -> line.startsWith("data: ")))
                    .singleElement()
                    .asString()
                    .contains("cluster/unavailable");
        }
    }

    @Test
    void an_upload_that_loses_its_leader_half_way_has_certainly_written_nothing() throws Exception {
        try (RawConnection client = new RawConnection(front.server.port())) {
            client.send("POST /api/v5/store/execute HTTP/1.1\r\nHost: a\r\nAuthorization: " + KEY
                    + "\r\nExpect: 100-continue\r\nContent-Length: 10000000\r\n\r\n");
            assertThat(client.response()).startsWith("HTTP/1.1 100");
            leader.link.cut();
            client.send(" ".repeat(10_000_000));
            assertThat(client.response()).startsWith("HTTP/1.1 503").contains("Retry-After");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"websocket", "tcp", "tls"})
    void a_forwarded_device_redials_when_its_leader_is_paused_and_replaced(String transport) throws Exception {
        String peerPort = front.server.listenForPeers("127.0.0.1:0");
        if (transport.equals("tls")) {
            cluster.sharedKey = SharedKey.parse(SharedKey.generatePem());
            cluster.lead("demo", leader);
        }
        try (OpenDatabase device =
                OpenDatabase.open(DatabaseOptions.peer(null, "demo").sharing(cluster.sharedKey))) {
            connect(device, transport.equals("websocket") ? front.member.url() : peerPort);
            front.execute("INSERT INTO orders DOCUMENTS ({'large': '"
                    + new BigInteger(1_000_000, new Random(1)).toString(16) + "'})");
            device.execute(INSERT, Value.Struct.EMPTY, ExecuteOptions.STANDARD).close();
            Wait.until("sync through the forwarder", () -> orders() == 2 && count(device, "orders") == 2);

            leader.link.holdsRequests = true;
            leader.link.holdsResponses = true;
            cluster.lead("demo", front);
            device.execute(INSERT, Value.Struct.EMPTY, ExecuteOptions.STANDARD).close();
            Wait.until(
                    "the end of the tunnel",
                    () -> front.get("/metrics").body().contains("ibid_cluster_forwarded_connections 0"));
            Wait.until("sync with the new leader", () -> orders() == 3);
        }
    }

    @Test
    void a_device_reaches_the_leader_of_its_own_database() throws Exception {
        leader.call("POST", "/api/v5/databases", "{'id':'shop'}");
        for (Node entry : List.of(leader, front)) {
            try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "shop"))) {
                long before = count(cluster.database("shop"), "orders");
                device.execute(INSERT, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                        .close();
                connect(device, entry.member.url());
                Wait.until("the device's write", () -> count(cluster.database("shop"), "orders") == before + 1);
            }
        }
        assertThat(orders()).isZero();
    }

    @Test
    void the_providers_of_a_database_follow_it_to_a_new_leader() throws Exception {
        String definition = "{'type':'development','token':'own'}";
        assertThat(front.call("POST", "/api/v5/auth/providers", definition).statusCode())
                .isEqualTo(200);
        cluster.lead("demo", front);
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            BlockingLogins logins = device.sync().logins();
            ServerAddress entry = ServerAddress.parse(leader.member.url());
            assertThatThrownBy(() -> logins.login(entry, Logins.DEVELOPMENT, "any"))
                    .hasMessageContaining("does not match");
            assertThat(logins.login(entry, Logins.DEVELOPMENT, "own").userId()).isEqualTo("development");
        }
    }

    @Test
    void a_new_leader_learns_the_permissions_of_a_user_whose_device_reconnects() {
        String path = "/api/v5/auth/permissions?user=development&collection=orders&id=a%2Bb%20%26%2541";
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            connect(device, front.member.url());
            Wait.until(() -> front.get(path).body().contains("\"isConnected\":true"));
            String before = front.get(path).body();
            assertThat(before).contains("\"isAllowed\":true", "a+b &%41");

            cluster.lead("demo", front);
            Wait.until("the same answer", () -> leader.get(path).body().equals(before));
        }
    }

    private static void connect(OpenDatabase device, String address) {
        if (ServerAddress.isUrl(address)) {
            device.sync().logins().use(ServerAddress.parse(address), Logins.DEVELOPMENT, "any");
        }
        device.subscribe(SELECT, Value.Struct.EMPTY);
        device.sync().start(List.of(), List.of(address));
    }

    @Test
    void a_used_challenge_is_not_valid_on_the_next_leader() throws Exception {
        TestDevice device = new TestDevice();
        String challenge = field(front.get("/_ditto/auth/cert"), "challenge");
        long issuedBy = System.currentTimeMillis();
        String login =
                "{'databaseID':'demo','provider':'%s','token':'any','challenge':'%s','signature':'%s','peerKey':'%s'}"
                        .formatted(Logins.DEVELOPMENT, challenge, device.sign(challenge), device.peerKey);
        assertThat(front.call("POST", "/_ditto/auth/login", login).statusCode()).isEqualTo(200);
        assertThat(front.call("POST", "/_ditto/auth/login", login).statusCode()).isEqualTo(401);
        Wait.until("the next millisecond", () -> System.currentTimeMillis() > issuedBy);
        cluster.lead("demo", front);
        assertThat(front.call("POST", "/_ditto/auth/login", login).statusCode()).isEqualTo(503);
    }

    @Test
    void an_exposed_forwarder_marks_its_requests_so_that_they_get_no_development_login() {
        BiFunction<Boolean, String, String> head = (isExposed, host) -> new String(
                new ForwardedHeaders(isExposed)
                        .head("GET", "/", WritableHeaders.create(), new PeerAddress(host, 1), "demo")
                        .bytes(),
                UTF_8);
        assertThat(head.apply(true, "192.0.2.1")).contains("\r\nVia: ");
        assertThat(head.apply(false, "127.0.0.1")).doesNotContain("Via");
    }

    @Test
    void both_sides_of_every_threshold_are_reached() throws Exception {
        a_request_waits_for_a_leader_but_not_for_ever();
        cluster.lead("demo", leader);
        try (Tuning.Scope scope = with(IDLE_MEMBER_CONNECTIONS, 0)) {
            openConnection();
        }
        openConnection();
        assertThat(front.execute(SELECT + " ".repeat(100_000)).statusCode()).isEqualTo(200);
        Wait.until(
                "a look at the idle connection",
                () -> !coverage.gaps(IDLE_MEMBER_CONNECTION_MS).toString().contains("never asked"));
        try (Tuning.Scope scope = with(IDLE_MEMBER_CONNECTION_MS, 0)) {
            Wait.until(
                    "its expiry", () -> coverage.gaps(IDLE_MEMBER_CONNECTION_MS).isEmpty());
        }

        leader.link.holdsRequests = true;
        try (Tuning.Scope scope = with(MEMBER_TIMEOUT_MS, 50)) {
            // Only a handshake records the timeout, so pooled connections must be used up first.
            do {
                assertThat(front.get("/api/v5/audit").body()).contains("unreachableServers");
            } while (coverage.gaps(MEMBER_TIMEOUT_MS).toString().contains("never crossed"));
        }
        int connections = leader.link.accepted.get();
        CompletableFuture<HttpResponse<String>> read = front.begin(SELECT);
        Wait.until("a handshake", () -> leader.link.accepted.get() > connections);
        try (Tuning.Scope scope = FakeCluster.patient()
                .with(LEADER_RELEASE_MS, 0)
                .with(FORMER_LEADER_SILENCE_MS, 60_000)
                .recordingTo(coverage)
                .install()) {
            cluster.lead("demo", front);
            Wait.until(
                    "a look at the silent server",
                    () -> !coverage.gaps(FORMER_LEADER_SILENCE_MS).toString().contains("never asked"));
        }
        assertThat(new LeaderWait().hasExpired()).isFalse();
        assertThat(read.join().statusCode()).isEqualTo(200);
        // ApiClientRetryTest has both sides of the last one.
        assertThat(coverage.gaps(ForwardingThreshold.values())).containsExactly("CLIENT_RETRY_MS was never asked");
    }
}
