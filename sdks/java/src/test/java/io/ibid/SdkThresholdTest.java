package io.ibid;

import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_ABORT_MS;
import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_DRAIN_MS;
import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_WORKERS_MS;
import static io.ibid.runtime.threshold.SdkThreshold.LISTENER_WATCHDOG_IDLE_CHECKS;
import static io.ibid.runtime.threshold.SdkThreshold.LOG_CALLBACK_QUEUE_LINES;
import static io.ibid.runtime.threshold.SdkThreshold.LOG_COLLECTION_BYTES;
import static io.ibid.runtime.threshold.SdkThreshold.LOG_EXCERPT_CHARS;
import static io.ibid.runtime.threshold.SdkThreshold.LOG_EXPORT_BYTES;
import static io.ibid.runtime.threshold.SdkThreshold.LOG_EXPORT_TAIL_BYTES;
import static io.ibid.runtime.threshold.SdkThreshold.RECENT_ERRORS;
import static io.ibid.runtime.threshold.SdkThreshold.SLOW_CONTINUATION_NS;
import static io.ibid.runtime.threshold.SdkThreshold.SLOW_LISTENER_NS;
import static io.ibid.runtime.threshold.SdkThreshold.WARNED_STATEMENTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Logs;
import io.ibid.core.query.data.Warning;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.LogCollection;
import io.ibid.peer.logging.LogRotation;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.runtime.thread.DatabaseThreads;
import io.ibid.peer.runtime.thread.ObserverThreads;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.Work;
import io.ibid.runtime.device.DeviceName;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.statement.StatementOrder.Access;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.threshold.SdkThreshold;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;

/** Crosses every threshold of the SDK's threads, stages and logs. */
@Tag("slow")
class SdkThresholdTest {
    private static final int OBSERVERS = 4;
    private static final int WRITES = 60;

    private final ThresholdCoverage coverage = new ThresholdCoverage();
    private final Tuning production = Tuning.production().recordingTo(coverage);

    @TempDir
    Path directory;

    private int databases;

    @Test
    void both_sides_of_every_threshold_give_the_right_result() throws Exception {
        anIdleThreadEndsAndIsReplaced();
        aWriteBeyondThePipelineWaits();
        for (long seed = 1; seed <= 5; seed++) {
            writesKeepTheirOrderAndSlowObserversSeeTheLast(seed);
        }
        aBorrowedLoopKeepsTheOrderOfItsTasks();
        onlyASlowContinuationIsOvertaken();
        moreContinuationsThanThreadsMayWaitForLaterStages();
        aBlockedListenerAndABlockedWorkerStopNothingElse();
        aListenerThatIsNotSlowYetKeepsItsPlace();
        logFilesRotateInOrderAlsoAfterTheClockWasSetBack();
        aBlockedLogCallbackLosesLinesAndBlocksNobody();
        diagnosticsAndMetadataAreBounded();
        onlyRecentSupportBundlesCountTowardsTheRate();
        closingEndsWorkThatDoesNotEndByItself(); // last, since abandoned work may still log

        assertThat(coverage.gaps(SdkThreshold.values())).isEmpty();
    }

    private DittoConfig.Builder config() {
        return new DittoConfig.Builder("shop").persistenceDirectory(directory.resolve("database-" + databases++));
    }

    /** Tiny values for this area alone; the model-based test draws all areas together. */
    private Tuning tiny(Random random) {
        Tuning tuning = production;
        for (SdkThreshold threshold : SdkThreshold.values()) {
            tuning = tuning.with(
                    threshold,
                    random.nextLong(
                            threshold.range().tinyMin(), threshold.range().tinyMax() + 1));
        }
        return tuning;
    }

    private static long number(DittoQueryResult result) {
        Map<String, Object> row = result.getItems().getFirst().getValue();
        return (Long) row.get("n");
    }

    private void writesKeepTheirOrderAndSlowObserversSeeTheLast(long seed) throws Exception {
        Random random = new Random(seed);
        try (Tuning.Scope scope = tiny(random).install();
                Ditto ditto = DittoFactory.create(config().build())) {
            ditto.store.execute("INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 0})").close();
            CountDownLatch sawTheLast = new CountDownLatch(OBSERVERS);
            List<List<Long>> observed = new ArrayList<>();
            for (int i = 0; i < OBSERVERS; i++) {
                List<Long> seen = new CopyOnWriteArrayList<>();
                observed.add(seen);
                long delayNs = random.nextInt(3_000_000);
                ditto.getStore().registerObserver("SELECT n FROM c", result -> {
                    seen.add(number(result));
                    LockSupport.parkNanos(delayNs);
                    if (seen.getLast() == WRITES) {
                        sawTheLast.countDown();
                    }
                });
            }
            List<CompletableFuture<Long>> reads = new ArrayList<>();
            List<Long> expected = new ArrayList<>();
            for (long n = 1; n <= WRITES; n++) {
                // Has an effect only directly after the write before it.
                ditto.getStore().execute("UPDATE c SET n = :n WHERE n = :n - 1", Map.of("n", n));
                if (random.nextInt(6) == 0) {
                    expected.add(n);
                    reads.add(ditto.getStore()
                            .execute("SELECT n FROM c", SdkThresholdTest::number)
                            .toCompletableFuture());
                }
                if (random.nextInt(20) == 0) {
                    Thread.sleep(30); // lets idle threads end
                }
            }
            assertThat(reads.stream().map(CompletableFuture::join))
                    .as("seed " + seed)
                    .isEqualTo(expected);
            sawTheLast.await();
            assertThat(observed).allSatisfy(seen -> assertThat(seen).isSorted().doesNotHaveDuplicates());
        }
    }

    private void anIdleThreadEndsAndIsReplaced() throws InterruptedException {
        try (Tuning.Scope scope =
                        production.with(SdkThreshold.IDLE_THREAD_MS, 1).install();
                ObserverThreads threads = new ObserverThreads("test-")) {
            BlockingQueue<Thread> used = new LinkedBlockingQueue<>();
            threads.execute(() -> used.add(Thread.currentThread()));
            Thread first = used.take();
            Wait.until("the end of the idle thread", () -> !first.isAlive());
            threads.execute(() -> used.add(Thread.currentThread()));
            assertThat(used.take()).isNotSameAs(first);
        }
    }

    private void aWriteBeyondThePipelineWaits() throws InterruptedException {
        try (Tuning.Scope scope =
                        production.with(SdkThreshold.PIPELINED_WRITES, 1).install();
                Stages stages = new Stages("test", IllegalStateException::new, error -> error)) {
            BlockingQueue<Runnable> begun = new LinkedBlockingQueue<>();
            Work<Integer> write =
                    stages.statements().inTurn(Access.WRITE, ended -> begun.add(() -> ended.accept(1, null)));
            List<CompletableFuture<Integer>> writes =
                    List.of(stages.submit(write, n -> n), stages.submit(write, n -> n));
            Wait.until(() -> coverage.wasCrossed(SdkThreshold.PIPELINED_WRITES));
            assertThat(begun).hasSize(1);
            begun.take().run();
            begun.take().run();
            assertThat(writes).map(CompletableFuture::join).containsOnly(1);
        }
    }

    private void aBorrowedLoopKeepsTheOrderOfItsTasks() throws InterruptedException {
        BlockingQueue<Integer> order = new LinkedBlockingQueue<>();
        try (Tuning.Scope scope = production.install();
                DatabaseThreads threads = DatabaseThreads.of("test", 1, Throwable::printStackTrace)) {
            threads.loop()
                    .runSoon(() -> CompletableFuture.runAsync(() -> IntStream.range(0, 40)
                                    .forEach(i -> threads.loop().runSoon(() -> order.add(i))))
                            .join());
            for (int i = 0; i < 40; i++) {
                assertThat(order.take()).isEqualTo(i);
            }
        }
    }

    private void onlyASlowContinuationIsOvertaken() {
        for (long slowNs : new long[] {0, Long.MAX_VALUE}) {
            try (Tuning.Scope scope =
                            production.with(SLOW_CONTINUATION_NS, slowNs).install();
                    Stages stages = new Stages("test", IllegalStateException::new, error -> error)) {
                CompletableFuture<Integer> released = new CompletableFuture<>();
                CompletableFuture<Integer> first = stages.submit(Work.blocking(() -> 1), result -> released.join());
                CompletableFuture<Boolean> overtook = stages.submit(Work.blocking(() -> 2), result -> !first.isDone());
                if (slowNs == 0) {
                    overtook.join();
                }
                released.complete(1);
                assertThat(overtook.join()).isEqualTo(slowNs == 0);
            }
        }
    }

    private void moreContinuationsThanThreadsMayWaitForLaterStages() {
        try (Tuning.Scope scope = production.with(SdkThreshold.STAGE_THREADS, 2).install();
                Stages stages = new Stages("test", IllegalStateException::new, error -> error)) {
            CompletableFuture<Integer> last = new CompletableFuture<>();
            List<CompletableFuture<Integer>> waiting = IntStream.range(0, 6)
                    .mapToObj(i -> stages.<Integer, Integer>submit(Work.blocking(() -> i), result -> last.join()))
                    .toList();
            assertThat(stages.submit(Work.blocking(() -> 7), last::complete)).succeedsWithin(Wait.LIMIT);
            assertThat(waiting).map(CompletableFuture::join).containsOnly(7);
        }
    }

    private void aBlockedListenerAndABlockedWorkerStopNothingElse() throws InterruptedException {
        int listeners = Runtime.getRuntime().availableProcessors() + 1;
        CountDownLatch begun = new CountDownLatch(listeners + 1);
        CountDownLatch interrupted = new CountDownLatch(1);
        Tuning tuning = production
                .with(CLOSE_WORKERS_MS, 10)
                .with(LISTENER_WATCHDOG_IDLE_CHECKS, 1)
                .with(SLOW_LISTENER_NS, 20_000_000);
        try (Tuning.Scope scope = tuning.install();
                DatabaseThreads threads = DatabaseThreads.of("test", 1, Throwable::printStackTrace)) {
            for (int i = 0; i < listeners; i++) {
                threads.observers().execute(() -> {
                    begun.countDown();
                    Uninterruptibly.await(interrupted::await);
                });
            }
            threads.workers()
                    .run(
                            () -> {
                                begun.countDown();
                                while (!Thread.interrupted()) {
                                    LockSupport.park();
                                }
                                interrupted.countDown();
                            },
                            failure -> {});
            begun.await();
            Wait.until(() -> coverage.wasCrossed(LISTENER_WATCHDOG_IDLE_CHECKS));
        }
        interrupted.await();
    }

    private void aListenerThatIsNotSlowYetKeepsItsPlace() throws InterruptedException {
        CountDownLatch released = new CountDownLatch(1);
        try (Tuning.Scope scope =
                        production.with(SLOW_LISTENER_NS, Wait.LIMIT.toNanos()).install();
                ObserverThreads threads = new ObserverThreads("test-")) {
            int sharedThreads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
            CountDownLatch begun = new CountDownLatch(sharedThreads);
            for (int i = 0; i < sharedThreads; i++) {
                threads.execute(() -> {
                    begun.countDown();
                    Uninterruptibly.await(released::await);
                });
            }
            begun.await();
            CompletableFuture<Long> next = CompletableFuture.supplyAsync(released::getCount, threads);
            Wait.until(() -> coverage.gaps(SLOW_LISTENER_NS), List::isEmpty);
            released.countDown();
            assertThat(next.join()).isZero();
        }
    }

    private void closingEndsWorkThatDoesNotEndByItself() throws Exception {
        Tuning impatient = production.with(CLOSE_DRAIN_MS, 20);
        DittoConfig config = config().build();
        CompletableFuture<?> transaction;
        try (Tuning.Scope scope = impatient.with(CLOSE_ABORT_MS, 60_000).install();
                Ditto ditto = DittoFactory.create(config)) {
            CountDownLatch written = new CountDownLatch(1);
            transaction = ditto.getStore()
                    .<Void>transaction(open -> open.execute("INSERT INTO c DOCUMENTS ({'n': 1})")
                            .thenCompose(done -> {
                                written.countDown();
                                return new CompletableFuture<DittoTransaction.Result<Void>>();
                            }))
                    .toCompletableFuture();
            written.await();
        }
        assertThatThrownBy(transaction::join).hasCauseInstanceOf(DittoException.class);
        try (Ditto ditto = DittoFactory.create(config);
                DittoQueryResult count = ditto.store.execute("SELECT COUNT(*) AS n FROM c")) {
            assertThat(number(count)).isZero();
        }

        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletionStage<DittoAuthenticator.LoginResult> login;
            Socket accepted;
            try (Tuning.Scope scope = impatient.with(CLOSE_ABORT_MS, 20).install();
                    Ditto ditto =
                            DittoFactory.create(config().serverConnect("http://127.0.0.1:" + silent.getLocalPort())
                                    .build())) {
                login = ditto.getAuth().login("token", "provider");
                accepted = silent.accept();
            }
            assertThat(login.toCompletableFuture().join().exception()).isNotNull();
            accepted.close();
        }
    }

    private void onlyRecentSupportBundlesCountTowardsTheRate() {
        String request = "EXECUTE FUNCTION system_request_support_bundle()";
        Map<String, ?> one = Map.of("support_bundle_request_rate", 1, "support_bundle_retention_limit", 1);
        try (Ditto ditto = DittoFactory.create(config().systemParameters(one).build())) {
            try (Tuning.Scope scope = production.install()) {
                ditto.store.execute(request);
                assertThatThrownBy(() -> ditto.store.execute(request)).hasMessageContaining("rate exceeded");
            }
            try (Tuning.Scope scope = production
                    .with(SdkThreshold.SUPPORT_BUNDLE_RATE_WINDOW_MS, 0)
                    .install()) {
                ditto.store.execute(request);
            }
            assertThat(number(ditto.store.execute("SELECT COUNT(*) AS n FROM __support_bundles")))
                    .isOne();
        }
    }

    private static void log(String message) {
        LogRouter.INSTANCE.log("test", Level.DEBUG, message, null);
    }

    private List<Integer> exportedNumbers(Tuning tuning) throws IOException {
        Path export = directory.resolve("export.gz");
        try (Tuning.Scope scope = tuning.install()) {
            Files.deleteIfExists(export);
            LogRouter.INSTANCE.export(export);
        }
        try (InputStream in = new GZIPInputStream(Files.newInputStream(export))) {
            return Pattern.compile("line (\\d+)")
                    .matcher(new String(in.readAllBytes(), UTF_8))
                    .results()
                    .map(match -> Integer.valueOf(match.group(1)))
                    .toList();
        }
    }

    private void logFilesRotateInOrderAlsoAfterTheClockWasSetBack() throws IOException {
        Path folder = Files.createDirectory(directory.resolve("logs"));
        new GZIPOutputStream(Files.newOutputStream(folder.resolve("ibid-29990101T000000.000Z.log.gz"))).close();
        AtomicReference<LogRotation> rotation = new AtomicReference<>(new LogRotation(400, Long.MAX_VALUE, 4));
        LogRouter.INSTANCE.open(folder, rotation::get, DataCipher.NONE);
        try {
            IntStream.range(0, 50).forEach(i -> log("line " + i));
            rotation.set(new LogRotation(Long.MAX_VALUE, 0, 4));
            log("line 50");
            try (Stream<Path> files = Files.list(folder)) {
                assertThat(files).hasSize(4).noneMatch(file -> file.toString().contains("000000.000Z"));
            }
            List<Integer> kept = exportedNumbers(production);
            assertThat(kept)
                    .hasSizeGreaterThan(3)
                    .isEqualTo(
                            IntStream.rangeClosed(51 - kept.size(), 50).boxed().toList());
            assertThat(exportedNumbers(production.with(LOG_EXPORT_BYTES, 1))).containsExactly(50);

            rotation.set(new LogRotation(Long.MAX_VALUE, Long.MAX_VALUE, 4));
            long before = Files.size(folder.resolve("ibid.log"));
            log("line 51");
            log("line 52");
            long twoLines = Files.size(folder.resolve("ibid.log")) - before;
            assertThat(exportedNumbers(production.with(LOG_EXPORT_TAIL_BYTES, twoLines)))
                    .containsExactly(51, 52);
            assertThat(exportedNumbers(production.with(LOG_EXPORT_TAIL_BYTES, twoLines - 1)))
                    .containsExactly(52);
            assertThat(latestMessages(production)).containsExactly("line 50", "line 51", "line 52");
            assertThat(latestMessages(production.with(LOG_COLLECTION_BYTES, twoLines)))
                    .containsExactly("line 51", "line 52");
            assertThat(latestMessages(production.with(LOG_COLLECTION_BYTES, twoLines - 1)))
                    .containsExactly("line 52");
        } finally {
            LogRouter.INSTANCE.close(folder);
        }
    }

    private static List<String> latestMessages(Tuning tuning) {
        try (Tuning.Scope scope = tuning.install()) {
            return new LogCollection()
                    .rows().stream()
                            .map(row -> ((Value.Text) row.get("message")).value())
                            .toList();
        }
    }

    private void aBlockedLogCallbackLosesLinesAndBlocksNobody() throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        CountDownLatch released = new CountDownLatch(1);
        Level minimum = LogRouter.INSTANCE.minimum();
        LogRouter.INSTANCE.setMinimum(Level.DEBUG);
        LogRouter.INSTANCE.setCallback((level, message) -> {
            heard.add(message);
            released.await();
        });
        try (Tuning.Scope scope = production.with(LOG_CALLBACK_QUEUE_LINES, 2).install()) {
            log("first");
            assertThat(heard.take()).isEqualTo("first");
            Stream.of("second", "third", "lost").forEach(SdkThresholdTest::log);
            released.countDown();
            assertThat(List.of(heard.take(), heard.take())).containsExactly("second", "third");
            log("last");
            assertThat(heard.take()).isEqualTo("last");
        } finally {
            released.countDown();
            LogRouter.INSTANCE.setCallback(null);
            LogRouter.INSTANCE.setMinimum(minimum);
        }
    }

    private void diagnosticsAndMetadataAreBounded() throws Exception {
        try (Tuning.Scope scope = production
                        .with(WARNED_STATEMENTS, 2)
                        .with(RECENT_ERRORS, 2)
                        .with(LOG_EXCERPT_CHARS, 6)
                        .install();
                Ditto ditto = DittoFactory.create(config().build());
                LogLines log = new LogLines("io.ibid.statements")) {
            StatementWarnings warnings = new StatementWarnings();
            Stream.of("a", "a", "b", "c", "a")
                    .forEach(text -> warnings.log(text, List.of(new Warning(null, "warning"))));
            assertThat(log.lines())
                    .extracting(line -> line.substring(line.length() - 1))
                    .containsExactly("a", "b", "c", "a");

            Stream.of("first", "second", "third😀 error").forEach(Logs.of("test")::error);
            try (DittoQueryResult errors =
                    ditto.store.execute("SELECT value FROM system:system_info WHERE key = 'recent_errors'")) {
                assertThat(errors.getItems().getFirst().getJsonString())
                        .contains("\"second\"", "\"third...\"")
                        .doesNotContain("first");
            }

            assertThat(DeviceName.shortened("x".repeat(253) + "é")).isEqualTo("x".repeat(253));
            assertThat(DeviceName.shortened("till")).isEqualTo("till");
            ditto.getPresence().setPeerMetadata(Map.of("a", "b"));
            ditto.getSmallPeerInfo().setMetadata(Map.of("a", "b"));
            Map<String, String> large = Map.of("a", "x".repeat(128 << 10));
            assertThatThrownBy(() -> ditto.getPresence().setPeerMetadata(large))
                    .hasMessageContaining("limit of 4096 bytes");
            assertThatThrownBy(() -> ditto.getSmallPeerInfo().setMetadata(large))
                    .hasMessageContaining("limit of 131072 bytes");
        }
    }
}
