package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoQueryResult;
import io.ibid.DittoTransaction;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes that are larger than the heap. Each runs in a process of its own with 64 MB. */
@Tag("slow")
class SmallHeapWritesAcceptanceTest {
    private static final int KILLED = 137;
    private static final int KB = 1_000;
    private static final int MB = 1_000_000;

    @TempDir
    Path directory;

    enum Scenario {
        ONE_DOCUMENT_WRITTEN_OFTEN,
        DOCUMENTS_WRITTEN_TWICE,
        FAILED_STATEMENT_UNDONE,
        INDEX_READ_AFTER_MANY_WRITES,
        MANY_SMALL_DOCUMENTS,
        SMALL_UPSERT_INTO_LARGE_DOCUMENTS,
        INITIAL_OVER_EXISTING_DOCUMENTS,
        LARGEST_DOCUMENTS,
        IDS_RETURNED,
        COLLECTION_COPIED,
        LONG_VALUES_INDEXED,
        UNIT_RECEIVED,
        HEAP_FILLED_BY_THE_APP,
        KILLED_WHILE_WRITING,
        KILLED_AFTER_COMMIT_POINT,
        RECOVERED
    }

    @Test
    @Tag("long")
    void a_transaction_writes_more_than_the_heap_holds_twice() throws Exception {
        assertExits(Scenario.DOCUMENTS_WRITTEN_TWICE, 0);
    }

    @Test
    @Tag("long")
    void the_heap_that_was_killed_in_a_large_commit_recovers_it() throws Exception {
        assertExits(Scenario.KILLED_WHILE_WRITING, KILLED);
        assertExits(Scenario.KILLED_AFTER_COMMIT_POINT, KILLED);
        assertExits(Scenario.RECOVERED, 0);
    }

    /** With this collector only the large allocations fail. In G1 they may leave no region for the loop's small ones. */
    @Test
    @Tag("long")
    void a_write_on_a_full_heap_has_no_effect() throws Exception {
        assertExits(Scenario.HEAP_FILLED_BY_THE_APP, 0, "-XX:+UseSerialGC");
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {
                "DOCUMENTS_WRITTEN_TWICE",
                "KILLED_WHILE_WRITING",
                "KILLED_AFTER_COMMIT_POINT",
                "RECOVERED",
                "HEAP_FILLED_BY_THE_APP"
            })
    @Tag("long")
    void a_write_needs_no_memory_for_all_of_its_documents(Scenario scenario) throws Exception {
        assertExits(scenario, 0);
    }

    private void assertExits(Scenario scenario, int status, String... options)
            throws IOException, InterruptedException {
        Command.Result result = Command.java(
                        SmallHeapWritesAcceptanceTest.class,
                        Stream.concat(Stream.of("-Xmx64m"), Stream.of(options)).toArray(String[]::new))
                .arguments(directory, scenario.name())
                .run();
        assertThat(result.code()).as(result.output()).isEqualTo(status);
    }

    /** The other process. */
    public static void main(String[] args) throws Exception {
        try (Peers peers = new Peers(Path.of(args[0]))) {
            new Writer(peers, peers.open("a")).run(Scenario.valueOf(args[1]));
        }
    }

    private interface Statements {
        void run(DittoTransaction transaction) throws Exception;
    }

    private record Writer(Peers peers, Ditto ditto) {

        void run(Scenario scenario) throws Exception {
            switch (scenario) {
                case ONE_DOCUMENT_WRITTEN_OFTEN -> {
                    fill(1, 100 * KB);
                    transact(tx -> {
                        for (int i = 0; i < 3_000; i++) {
                            execute(tx, "UPDATE c SET n = n + 1 WHERE _id = 'k0'");
                        }
                    });
                    assertThat(count("n = 3000")).isEqualTo(1);
                }
                case DOCUMENTS_WRITTEN_TWICE -> {
                    fill(400, 100 * KB);
                    transact(tx -> {
                        execute(tx, "UPDATE c SET n = 1");
                        execute(tx, "UPDATE c SET n = n + 1");
                    });
                    assertThat(count("n = 2")).isEqualTo(400);
                }
                case FAILED_STATEMENT_UNDONE -> {
                    fill(800, 100 * KB);
                    execute("UPDATE c SET n = 'text' WHERE _id = 'k99'");
                    transact(tx -> {
                        execute(tx, "UPDATE c SET h = 7");
                        assertThatThrownBy(() -> execute(tx, "UPDATE c APPLY h PN_INCREMENT BY n"))
                                .hasMessageContaining("to be a number");
                    });
                    assertThat(count("h = 7")).isEqualTo(800);
                }
                case INDEX_READ_AFTER_MANY_WRITES -> readIndexAfterWriting(800, 100 * KB);
                case MANY_SMALL_DOCUMENTS -> readIndexAfterWriting(150_000, 20);
                case SMALL_UPSERT_INTO_LARGE_DOCUMENTS -> {
                    fill(16, 3 * MB);
                    execute("INSERT INTO c DOCUMENTS (:docs) ON ID CONFLICT DO UPDATE", withH(16, 9));
                    assertThat(count("h = 9")).isEqualTo(16);
                }
                case INITIAL_OVER_EXISTING_DOCUMENTS -> {
                    fill(80, MB);
                    execute("INSERT INTO c INITIAL DOCUMENTS (:docs)", withH(80, 9));
                    assertThat(count("h < 4")).isEqualTo(80);
                }
                case LARGEST_DOCUMENTS -> {
                    fill(16, 5 * MB);
                    execute("CREATE INDEX i ON c (n)");
                    transact(tx -> {
                        execute(tx, "UPDATE c SET h = 5");
                        execute(tx, "UPDATE c SET more = 1 WHERE n >= 0");
                    });
                    assertThat(count("h = 5 AND more = 1")).isEqualTo(16);
                    execute("DELETE FROM c WHERE n < 8");
                    execute("EVICT FROM c WHERE n >= 8");
                    assertThat(count("true")).isZero();
                }
                case IDS_RETURNED -> {
                    fill(800, 100 * KB);
                    try (DittoQueryResult ids = ditto.store.execute("UPDATE c SET h = 1 RETURNING _id, n");
                            DittoQueryResult sum =
                                    ditto.store.execute("DELETE FROM c WHERE true RETURNING SUM(h) AS h")) {
                        assertThat(ids.getItems()).hasSize(800);
                        assertThat(sum.getItems().getFirst().getValue().get("h").asInt())
                                .isEqualTo(800);
                    }
                }
                case COLLECTION_COPIED -> {
                    fill(500_000, 1);
                    execute("INSERT INTO d SELECT _id, n FROM c");
                    assertThat(Peers.count(ditto, "d")).isEqualTo(500_000);
                }
                case LONG_VALUES_INDEXED -> {
                    fill(24, MB);
                    execute("CREATE INDEX i ON c (blob)");
                    transact(tx -> {
                        execute(tx, "UPDATE c SET h = 5");
                        execute(tx, "UPDATE c SET h = 6 WHERE blob > 'a'");
                    });
                    assertThat(count("h = 6")).isEqualTo(24);
                }
                case UNIT_RECEIVED -> {
                    fill(80, MB);
                    Ditto receiver = peers.open("b");
                    Peers.connect(ditto, receiver);
                    receiver.getSync().registerSubscription("SELECT * FROM c");
                    ditto.getSync().start();
                    receiver.getSync().start();
                    Wait.until(() -> Peers.count(receiver, "c") == 80);
                    execute("UPDATE c SET h = 5");
                    Wait.until(() -> Peers.count(receiver, "c WHERE h = 5") == 80);
                }
                case HEAP_FILLED_BY_THE_APP -> writeIntoShrinkingHeap();
                case KILLED_WHILE_WRITING -> {
                    fill(100, MB);
                    haltOnceThisThreadIsIn(".ChangeWrite", "flushIfFull");
                    execute("UPDATE c SET h = 4");
                }
                case KILLED_AFTER_COMMIT_POINT -> {
                    assertThat(count("h < 4")).isEqualTo(100);
                    haltOnceThisThreadIsIn(".Parts", "applyRemaining");
                    execute("UPDATE c SET h = 5");
                    Runtime.getRuntime().halt(KILLED); // only RocksDB has parts to apply
                }
                case RECOVERED -> assertThat(count("h = 5")).isEqualTo(100);
            }
        }

        /** The heap shrinks in steps, so that the large write runs out of memory at one place after another. */
        private void writeIntoShrinkingHeap() {
            fill(1, 5 * MB);
            List<byte[]> ballast = new ArrayList<>();
            int written = 0;
            for (int failures = 0; failures < 12; ) {
                try {
                    execute("UPDATE c SET n = n + 1");
                    written++;
                } catch (DittoException | OutOfMemoryError e) {
                    assertThat(e).hasStackTraceContaining("OutOfMemoryError");
                    failures++;
                }
                execute("INSERT INTO small DOCUMENTS ({'n': 1})");
                ballast.add(new byte[MB]);
            }
            int steps = ballast.size();
            ballast.clear();
            execute("UPDATE c SET n = n + 1");
            assertThat(count("n = " + (written + 1))).isEqualTo(1);
            assertThat(Peers.count(ditto, "small")).isEqualTo(steps);
        }

        private static void haltOnceThisThreadIsIn(String type, String method) {
            Thread writer = Thread.currentThread();
            Peers.startThread(() -> {
                while (Arrays.stream(writer.getStackTrace())
                        .noneMatch(frame -> frame.getClassName().endsWith(type)
                                && frame.getMethodName().equals(method))) {
                    LockSupport.parkNanos(2_000_000);
                }
                Runtime.getRuntime().halt(KILLED);
            });
        }

        private void readIndexAfterWriting(int documents, int length) throws Exception {
            fill(documents, length);
            execute("CREATE INDEX i ON c (n)");
            transact(tx -> {
                execute(tx, "UPDATE c SET n = n + 1");
                try (DittoQueryResult result = Peers.await(tx.executeRaw("SELECT _id FROM c WHERE n = 7"))) {
                    assertThat(result.getItems())
                            .extracting(item -> item.getValue().get("_id").asString())
                            .containsExactly("k6");
                }
            });
        }

        /** Inserts documents with a text of this length, about a megabyte at a time. */
        private void fill(int documents, int length) {
            String blob = "x".repeat(length);
            List<Map<String, ?>> batch = new ArrayList<>();
            for (int i = 0; i < documents; i++) {
                batch.add(Map.of("_id", "k" + i, "h", i % 4, "n", i, "blob", blob));
                if (batch.size() * (length + 500L) >= MB || i == documents - 1) {
                    execute("INSERT INTO c DOCUMENTS (:docs)", Map.of("docs", batch));
                    batch.clear();
                }
            }
        }

        private static Map<String, ?> withH(int documents, int h) {
            return Map.of(
                    "docs",
                    IntStream.range(0, documents)
                            .mapToObj(i -> Map.of("_id", "k" + i, "h", h))
                            .toList());
        }

        private void transact(Statements statements) throws Exception {
            ditto.getStore()
                    .transaction(tx -> {
                        statements.run(tx);
                        return CompletableFuture.completedFuture(DittoTransaction.Result.commit(1));
                    })
                    .toCompletableFuture()
                    .get(10, TimeUnit.MINUTES);
        }

        private static void execute(DittoTransaction transaction, String statement) throws Exception {
            transaction.executeRaw(statement).toCompletableFuture().get().close();
        }

        private void execute(String statement) {
            execute(statement, Map.of());
        }

        private void execute(String statement, Map<String, ?> arguments) {
            ditto.store.execute(statement, arguments).close();
        }

        private int count(String condition) {
            return Peers.count(ditto, "c WHERE " + condition);
        }
    }
}
