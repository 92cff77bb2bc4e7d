package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_CLIENT_WATCH_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_INLINE_BODY_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_INLINE_READ_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_INLINE_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RUNNING_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_SHUTDOWN_DRAIN_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Issuer;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.statement.WriteDelegate;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.server.RealServer;
import io.ibid.server.TestServer;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Summary;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Statements that run on the connection's thread. */
public final class InlineStatementsTest {
    private static final String EXECUTE = "/api/v5/store/execute";
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    @TempDir
    Path directory;

    private TestServer server(Tuning tuning) {
        return new TestServer(directory, tuning.with(HTTP_INLINE_READ_MS, Wait.LIMIT_MS));
    }

    private static boolean runsInline(TestServer server, String statement) throws IOException, InterruptedException {
        assertThat(server.execute(statement).statusCode()).isEqualTo(200);
        return server.database.thread.isVirtual();
    }

    /** Starts an endless run of a statement that the server considers short, and returns once it is running. */
    private static Socket beginLongRead(TestServer server) throws IOException {
        int before = server.database.waiting.get();
        String body = "{\"statement\":\"WAIT_IF_ARGUMENTS\",\"args\":{\"a\":1}}";
        String request = "POST " + EXECUTE + " HTTP/1.1\r\nHost: a\r\nAuthorization: " + TestServer.KEY
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.endpoint.port());
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        Wait.until(() -> server.database.waiting.get() > before);
        return socket;
    }

    private static void learnShortRead(TestServer server) throws IOException, InterruptedException {
        assumeTrue(PROCESSORS > 1, "no read runs inline on a single processor");
        assertThat(runsInline(server, "WAIT_IF_ARGUMENTS")).isFalse();
    }

    @Test
    void the_cache_of_learned_placements_is_bounded() {
        placementsAreLearnedAndBounded(Tuning.production());
    }

    public static void placementsAreLearnedAndBounded(Tuning tuning) {
        try (Tuning.Scope scope = tuning.with(HTTP_INLINE_STATEMENTS, 2).install()) {
            Placements placements = new Placements();
            Placements.Key read = new Placements.Key("a", "read");
            Placements.Key write = new Placements.Key("a", "write");
            Placements.Key other = new Placements.Key("b", "read");
            Summary rows = summary(QueryType.SELECT, 1, List.of());

            placements.onFinished(read, rows, HTTP_INLINE_READ_MS.value() - 1);
            assertThat(placements.of(read)).isEqualTo(Placement.INLINE_READ);
            assertThat(placements.of(other)).isEqualTo(Placement.POOL);
            placements.onFinished(read, rows, HTTP_INLINE_READ_MS.value());
            assertThat(placements.of(read)).isEqualTo(Placement.POOL);

            placements.onFinished(write, summary(QueryType.MUTATION, 0, List.of()), 0);
            placements.onFinished(write, summary(QueryType.MUTATION, 1, List.of(Value.of(1))), 0);
            assertThat(placements.of(write)).isEqualTo(Placement.POOL);
            placements.onFinished(write, summary(QueryType.MUTATION, 0, List.of(Value.of(1))), 1_000);
            placements.onFinished(read, rows, 0);
            assertThat(placements.of(write)).isEqualTo(Placement.INLINE_WRITE);

            placements.onFinished(other, rows, 0);
            assertThat(List.of(read, write, other))
                    .map(placements::of)
                    .containsExactly(Placement.POOL, Placement.POOL, Placement.INLINE_READ);
        }
    }

    private static Summary summary(QueryType type, int rows, List<Value> ids) {
        return new Summary(type, 1L, rows, ids, null, List.of(), 0);
    }

    @Test
    void a_known_write_runs_inline_unless_its_body_is_large() throws Exception {
        try (TestServer server = server(Tuning.production())) {
            assertThat(runsInline(server, "INSERT a")).isFalse();
            assertThat(runsInline(server, "INSERT a")).isTrue();
            assertThat(server.database.terms.delegate()).isNotNull();

            String large = "{\"statement\":\"INSERT a\"}" + " ".repeat(HTTP_INLINE_BODY_BYTES.intValue());
            assertThat(server.send(server.request(EXECUTE).POST(BodyPublishers.ofString(large)))
                            .statusCode())
                    .isEqualTo(200);
            assertThat(server.database.thread.isVirtual()).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void reads_that_turn_out_long_leave_a_processor_to_the_other_connections() throws Exception {
        List<Socket> clients = new ArrayList<>();
        try (TestServer server = server(
                Tuning.production().with(HTTP_SHUTDOWN_DRAIN_MS, 10).with(HTTP_RUNNING_STATEMENTS, PROCESSORS))) {
            learnShortRead(server);
            for (int i = 1; i <= PROCESSORS; i++) {
                clients.add(beginLongRead(server));
                assertThat(server.database.thread.isVirtual()).isEqualTo(i < PROCESSORS);
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @Test
    @Tag("slow")
    void a_disconnect_cancels_an_inline_statement() throws Exception {
        try (TestServer server = server(Tuning.production().with(HTTP_CLIENT_WATCH_MS, 0))) {
            learnShortRead(server);
            beginLongRead(server).close();
            assertThat(server.database.thread.isVirtual()).isTrue();
            assertThat(server.database.cancelled.await(Wait.LIMIT_MS, TimeUnit.MILLISECONDS))
                    .isTrue();
        }
    }

    @Test
    @Tag("slow")
    void a_shutdown_cancels_an_inline_statement() throws Exception {
        try (TestServer server = server(Tuning.production().with(HTTP_SHUTDOWN_DRAIN_MS, 10))) {
            learnShortRead(server);
            try (Socket client = beginLongRead(server)) {
                assertThat(server.database.thread.isVirtual()).isTrue();
                server.endpoint.close();
                assertThat(server.database.cancelled.getCount()).isZero();
            }
        }
    }

    @Test
    @Tag("slow")
    void concurrent_inline_writes_each_get_their_own_outcome() throws Exception {
        try (RealServer server = new RealServer(directory);
                ExecutorService clients = Executors.newFixedThreadPool(8)) {
            List<Future<Integer>> statuses = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                String arguments = "{\"id\":" + i / 2 + "}"; // one write of each pair must fail
                statuses.add(
                        clients.submit(() -> server.execute("v5", "INSERT INTO c DOCUMENTS ({'_id': :id})", arguments)
                                .statusCode()));
            }
            for (int i = 0; i < statuses.size(); i += 2) {
                assertThat(List.of(statuses.get(i).get(), statuses.get(i + 1).get()))
                        .containsExactlyInAnyOrder(200, 400);
            }
            assertThat(server.execute("SELECT COUNT(*) AS n FROM c").body()).contains("{\"n\":50}");
        }
    }

    @Test
    void the_caller_runs_a_write_only_if_the_delegate_rejects_it() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(directory, "demo"))) {
            Executor accepting = work -> new Thread(work, "delegate").start();
            Executor rejecting = work -> {
                throw new RejectedExecutionException();
            };
            Thread caller = Thread.currentThread();

            // A thread that holds the write lock already, such as a worker after the opening, runs the write instead.
            Wait.until(() -> writingThread(database, accepting).getName().equals("delegate"));
            Wait.until(() -> writingThread(database, rejecting).equals(caller));
        }
    }

    private static Thread writingThread(OpenDatabase database, Executor threads) {
        AtomicReference<Thread> writing = new AtomicReference<>();
        ResourceShare share = new ResourceShare() {
            @Override
            public void onAwaitingDurability() {
                writing.set(Thread.currentThread());
            }
        };
        WriteDelegate delegate = new WriteDelegate() {
            @Override
            public void execute(Runnable work) {
                threads.execute(work);
            }

            @Override
            public void park() {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        };
        ExecuteOptions options = new ExecuteOptions(
                false,
                0,
                () -> false,
                ExecuteOptions.FLEXIBLE.caller(),
                Permissions.ALL,
                share,
                state -> {},
                Issuer.NONE);
        long fsyncs = database.syncs();
        database.executeThrough(delegate, "INSERT INTO c DOCUMENTS ({'a': 1})", Value.Struct.EMPTY, options)
                .close();
        assertThat(database.syncs()).isGreaterThan(fsyncs);
        return writing.get();
    }
}
