package io.ibid.server.admission;

import static io.ibid.server.RealServer.KEY;
import static io.ibid.server.admission.Tenant.SLOW_JOIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.threshold.ListenerThreshold;
import io.ibid.server.threshold.ServerThreshold;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One credential uses all the resources that it can get, while another tenant, another shop and the operator use the
 * server.
 */
@Tag("slow")
public final class NeighboursTest {
    private static final String ANNOUNCE = "Expect: 100-continue\r\nContent-Length: ";
    private static final String SLOW_INSERT =
            "INSERT INTO orders SELECT {'shop': 'north', 'n': COUNT(*)} AS _id " + SLOW_JOIN;

    private static RealServer server;
    private static Tenant neighbour;
    private static String neighbourKey;

    private final List<RawConnection> held = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) {
        try (Tuning.Scope scope = Tuning.production()
                .with(ServerThreshold.HTTP_OBSERVE_STREAMS, 8)
                .with(ServerThreshold.HTTP_BODY_BUDGET_BYTES, 32 << 20)
                .install()) {
            server = new RealServer(folder);
        }
        neighbour = Tenant.create(server, "neighbour");
        neighbourKey = neighbour.key("admin", "admin");
    }

    @AfterEach
    void letGo() throws IOException {
        for (RawConnection connection : held) {
            connection.close();
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** Opens requests that stay open until one is rejected with 429, and returns their number. */
    private int takeAll(Callable<RawConnection> request) throws Exception {
        for (int count = 0; count < 100; count++) {
            held.add(request.call());
            if (held.getLast().read(12).endsWith("429")) {
                assertThat(held.getLast().response()).contains("Retry-After", "has used up its share");
                return count;
            }
        }
        throw new AssertionError("no request was refused");
    }

    private String statusOf(RawConnection request) throws IOException {
        held.add(request);
        return request.read(12).substring(9);
    }

    @Test
    void slow_joins_delay_only_each_other() {
        Tenant tenant = Tenant.create(server, "joins").withOrders();
        String north = tenant.shopKey("north");
        List<CompletableFuture<HttpResponse<String>>> joins = Stream.generate(
                        () -> tenant.start(tenant.request(north, "SELECT COUNT(*) " + SLOW_JOIN)))
                .limit(32)
                .toList();
        tenant.awaitMetric("held", "waiting_statements", 16);
        assertThat(neighbour.run(neighbourKey, "SELECT 1 FROM system:dual").statusCode())
                .isEqualTo(200);
        assertThat(tenant.run(
                                tenant.key("reports", "read"),
                                "SELECT COUNT(*) AS n FROM orders a JOIN orders b ON b.k = a.k")
                        .body())
                .contains("\"n\":90000");
        assertThat(joins).noneMatch(CompletableFuture::isDone);
        tenant.revoke("north");
        assertThat(joins).map(join -> join.join().statusCode()).containsOnly(401);
        assertThat(tenant.used("runningStatements") + tenant.used("statementMemoryBytes"))
                .isZero();
    }

    @Test
    void streams_go_to_neighbours_and_the_operator_when_one_key_has_its_share() throws Exception {
        Tenant tenant = Tenant.create(server, "streams");
        String admin = tenant.key("admin", "admin");
        String north = tenant.shopKey("north");
        byte[] large = new byte[12 << 20];
        new Random(1).nextBytes(large);
        Objects.requireNonNull(server.http.databases().hosted("streams"))
                .open()
                .attachments()
                .add(new ByteArrayInputStream(large))
                .close();

        assertThat(takeAll(() -> tenant.observe(north))).isEqualTo(4);
        assertThat(takeAll(() -> tenant.observe(admin))).isEqualTo(5);
        assertThat(statusOf(neighbour.observe(neighbourKey))).isEqualTo("200");

        assertThat(takeAll(() -> tenant.open(north, "POST", "import?collection=orders", ANNOUNCE + "9\r\n\r\n")))
                .isEqualTo(2);
        assertThat(statusOf(tenant.open(admin, "GET", "export", "\r\n"))).isEqualTo("200");
        assertThat(statusOf(neighbour.open(neighbourKey, "GET", "export", "\r\n")))
                .isEqualTo("200");

        assertThat(takeAll(() -> tenant.open(admin, "POST", "sync/remote_execute", ANNOUNCE + "9\r\n\r\n")))
                .isEqualTo(4);
        assertThat(statusOf(neighbour.open(neighbourKey, "POST", "sync/remote_execute", ANNOUNCE + "9\r\n\r\n")))
                .isEqualTo("100");

        assertThat(takeAll(() -> tenant.open(admin, "GET", "backup", "\r\n"))).isEqualTo(2);
        assertThat(statusOf(tenant.open(KEY, "GET", "backup", "\r\n"))).isEqualTo("200");
        assertThat(statusOf(neighbour.open(neighbourKey, "GET", "backup", "\r\n")))
                .isEqualTo("200");
        tenant.awaitMetric("rejections_total", "backups", 1);
    }

    @Test
    void slow_bodies_leave_memory_for_those_of_others() throws Exception {
        Tenant tenant = Tenant.create(server, "bodies");
        String north = tenant.shopKey("north");
        try (Tuning.Scope scope = Tuning.production()
                .with(ServerThreshold.HTTP_BODY_BUDGET_WAIT_MS, 20)
                .install()) {
            String large = "Content-Length: 16000000\r\n\r\n";
            held.add(tenant.open(north, "POST", "store/execute", large));
            Wait.until(() ->
                    server.call("GET", "/metrics", null).body().contains("resource=\"body_memory\"} 1.6000001E7"));
            assertThat(statusOf(tenant.open(north, "POST", "store/execute", large)))
                    .isEqualTo("429");
            String insert = "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'south'}})" + " ".repeat(1_000_000);
            assertThat(neighbour.run(neighbourKey, insert).statusCode()).isEqualTo(200);
            assertThat(tenant.run(tenant.shopKey("south"), insert).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void a_body_of_twice_the_largest_limit_gets_its_413() throws Exception {
        String mebibyte = " ".repeat(1 << 20);
        try (RawConnection upload = neighbour.open(
                neighbourKey, "POST", "attachments/upload", "Content-Length: " + (200 << 20) + "\r\n\r\n")) {
            for (int i = 0; i < 200; i++) {
                upload.send(mebibyte);
            }
            assertThat(upload.response()).startsWith("HTTP/1.1 413").contains("limit of 100 MiB");
        }
    }

    @Test
    void a_restricted_key_gives_up_the_write_lock_for_others() {
        writeLockIsShared(server);
    }

    /** Also run by the test of the server's thresholds. */
    public static void writeLockIsShared(RealServer server) {
        Tenant tenant = Tenant.create(server, "lock").withOrders();
        String north = tenant.shopKey("north");
        String south = tenant.shopKey("south");
        tenant.setLimits("{'writeLockMs': 60000}");
        assertThat(tenant.run(north, "UPDATE orders SET seen = true").statusCode())
                .isEqualTo(200);
        tenant.setLimits("{'writeLockMs': 100}");
        List<CompletableFuture<HttpResponse<String>>> slow = Stream.generate(
                        () -> tenant.start(tenant.request(north, SLOW_INSERT)))
                .limit(12)
                .toList();
        tenant.awaitMetric("held", "running_statements", 12);
        assertThat(slow).as("nobody else writes").noneMatch(CompletableFuture::isDone);
        assertThat(tenant.run(south, "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'south'}})")
                        .statusCode())
                .isEqualTo(200);
        Wait.until(() -> slow.stream().anyMatch(CompletableFuture::isDone));
        assertThat(slow)
                .filteredOn(CompletableFuture::isDone)
                .singleElement()
                .satisfies(cancelled -> assertThat(
                                cancelled.join().statusCode() + cancelled.join().body())
                        .contains("429", "may hold the write lock for only 100 ms"));
        tenant.revoke("north");
        assertThat(slow).map(insert -> insert.join().statusCode()).containsOnly(401, 429);
        assertThat(tenant.run(KEY, "SELECT COUNT(*) AS n FROM orders").body()).contains("\"n\":301");
    }

    @Test
    void only_the_operator_raises_the_memory_of_a_database_above_the_shared_budget() {
        String raise = "ALTER SYSTEM SET dql_total_memory_mb = ";
        long budgetMb = Runtime.getRuntime().maxMemory() / 4 >> 20;
        assertThat(neighbour.run(neighbourKey, raise + (budgetMb + 1)).body()).contains("Only the operator key");
        assertThat(neighbour.run(KEY, raise + (budgetMb + 1)).statusCode()).isEqualTo(200);
        assertThat(neighbour.run(neighbourKey, raise + budgetMb).statusCode()).isEqualTo(200);
    }

    @Test
    void the_limits_of_a_database_bind_its_own_keys() throws Exception {
        Tenant tenant = Tenant.create(server, "limited").withOrders();
        String admin = tenant.key("admin", "admin");
        String other = tenant.key("other", "read");
        assertThat(server.send("POST", tenant.path("limits"), admin, "{}").statusCode())
                .isEqualTo(401);
        assertThat(Stream.of("{'disk': 1}", "{'diskBytes': 0}", "{'keyRate': 'fast'}"))
                .allSatisfy(bad -> assertThat(
                                server.call("POST", tenant.path("limits"), bad).body())
                        .contains("cannot set the limits"));

        tenant.setLimits("{'liveQueries': 1, 'statementMemoryBytes': 200000}");
        assertThat(takeAll(() -> tenant.observe(admin))).isEqualTo(1);
        assertThat(statusOf(tenant.observe(other))).isEqualTo("503");
        String distinct = "SELECT DISTINCT a._id AS x, b._id AS y FROM orders a JOIN orders b ON b.k = a.k LIMIT 9000";
        assertThat(tenant.run(admin, distinct).body())
                .contains("more memory than this credential's share", "\"tooLarge\":true");
        assertThat(tenant.run(KEY, distinct).statusCode()).isEqualTo(200);
        assertThat(tenant.used("statementMemoryBytes")).isZero();

        tenant.setLimits("{'keyRate': '2/h', 'requestRate': '3/h'}");
        assertThat(Stream.of(other, other, other, admin, admin, KEY)
                        .map(key -> tenant.run(key, "SELECT 1 FROM system:dual").statusCode()))
                .containsExactly(200, 200, 429, 200, 429, 200);
        assertThat(neighbour.run(neighbourKey, "SELECT 1 FROM system:dual").statusCode())
                .isEqualTo(200);
        tenant.setLimits("{'keyRate': null}");
        assertThat(server.send("GET", tenant.path("limits"), admin, null).body())
                .contains("\"keyRate\":null", "\"requestRate\":\"3/h\"");
    }

    @Test
    void reads_refused_writes_and_the_ids_of_others_displace_no_request_id() {
        Tenant tenant = Tenant.create(server, "ids");
        String quiet = tenant.key("quiet", "write");
        String busy = tenant.key("busy", "write");
        String insert = "INSERT INTO notes DOCUMENTS ({})";
        try (Tuning.Scope scope = Tuning.production()
                .with(ListenerThreshold.REMEMBERED_REQUEST_IDS, 3)
                .install()) {
            tenant.setLimits("{'diskBytes': 1}");
            assertThat(withId(tenant, quiet, insert, "first")).isEqualTo(507);
            tenant.setLimits("{'diskBytes': null}");
            assertThat(withId(tenant, quiet, insert, "first")).isEqualTo(200);
            for (int i = 0; i < 4; i++) {
                assertThat(withId(neighbour, neighbourKey, insert, "id" + i)).isEqualTo(200);
                assertThat(withId(tenant, busy, insert, "id" + i)).isEqualTo(200);
                assertThat(withId(tenant, quiet, "SELECT * FROM notes", "id" + i / 2))
                        .isEqualTo(200);
            }
            assertThat(withId(tenant, quiet, insert, "first")).isEqualTo(409);
        }
    }

    private static int withId(Tenant tenant, String key, String statement, String id) {
        return tenant.start(tenant.request(key, statement).header("X-Ibid-Request-Id", id))
                .join()
                .statusCode();
    }

    @Test
    void slow_clients_hold_only_their_share_of_results_and_attachments(@TempDir Path folder) throws Exception {
        slowClientsHoldFewFiles(folder, Tuning.production());
    }

    /** Also run by the test of the server's thresholds. */
    public static void slowClientsHoldFewFiles(Path folder, Tuning tuning) throws Exception {
        NeighboursTest test = new NeighboursTest();
        Tuning few =
                tuning.with(ServerThreshold.HTTP_LARGE_RESULTS, 4).with(ServerThreshold.HTTP_ATTACHMENT_STREAMS, 4);
        try (Tuning.Scope scope = few.install();
                RealServer small = new RealServer(folder)) {
            Tenant tenant = new Tenant(small, "demo").withOrders();
            String slow = tenant.key("slow", "write");
            String other = tenant.key("other", "write");
            String select = "SELECT '" + "x".repeat(40_000) + "' AS x FROM orders"; // more than a socket buffers
            String body = RealServer.body(select, "{}");
            String rest = "Content-Length: " + body.length() + "\r\n\r\n" + body;
            assertThat(test.takeAll(() -> tenant.open(slow, "POST", "store/execute", rest)))
                    .isEqualTo(2);
            assertThat(tenant.run(slow, select + " LIMIT 1").statusCode()).isEqualTo(200);
            assertThat(tenant.run(other, select + " LIMIT 9").statusCode()).isEqualTo(200);

            String upload = "Content-Length: 2\r\n\r\n";
            for (int i = 0; i < 4; i++) {
                test.held.add(tenant.open(slow, "POST", "attachments/upload", upload));
            }
            tenant.awaitMetric("held", "attachment_streams", 4);
            assertThat(test.statusOf(tenant.open(other, "POST", "attachments/upload", upload + "hi")))
                    .isEqualTo("200");
            try (Tuning.Scope impatient =
                    few.with(ServerThreshold.HTTP_REQUEST_TIMEOUT_MS, 20).install()) {
                assertThat(test.statusOf(tenant.open(slow, "GET", "attachments/any", "\r\n")))
                        .isEqualTo("429");
            }
            try (RawConnection waiting = tenant.open(slow, "POST", "attachments/upload", upload + "ho")) {
                test.letGo();
                assertThat(waiting.response()).startsWith("HTTP/1.1 200");
            }
            tenant.awaitMetric("held", "attachment_streams", 0);
            tenant.awaitMetric("held", "large_results", 0);
        } finally {
            test.letGo();
        }
    }

    @Test
    void the_operator_connects_to_a_full_port(@TempDir Path folder) throws Exception {
        connectionsAreShared(folder, Tuning.production());
    }

    /** Also run by the test of the server's thresholds. */
    public static void connectionsAreShared(Path folder, Tuning tuning) throws Exception {
        NeighboursTest test = new NeighboursTest();
        try (Tuning.Scope scope =
                        tuning.with(ServerThreshold.HTTP_CONNECTIONS, 44).install();
                RealServer full = new RealServer(folder)) {
            Tenant tenant = new Tenant(full, "demo");
            String reader = tenant.key("reader", "read");
            int streams = test.takeAll(() -> tenant.observe(reader));
            assertThat(streams).isEqualTo(28);
            for (int i = 0; i < 60; i++) {
                test.held.add(new RawConnection(full.http.port()));
            }
            assertThat(test.statusOf(tenant.open(KEY, "GET", "backup", "\r\n"))).isEqualTo("200");
            assertThat(test.statusOf(tenant.open(KEY, "DELETE", "keys/reader", "Connection: close\r\n\r\n")))
                    .isEqualTo("200");
            for (RawConnection stream : test.held.subList(0, streams)) {
                assertThat(stream.awaitClose()).as("no stream was evicted").contains("was revoked");
            }
        } finally {
            test.letGo();
        }
    }
}
