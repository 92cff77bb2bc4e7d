package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Statements that queue for the write lock. The thread that holds the lock runs them, and each caller still gets its
 * own outcome. A transaction that holds the lock makes them wait, in an order that the test knows.
 */
class SharedWritesTest {
    private static final int CALLERS = 12;

    @TempDir
    private Path folder;

    private final List<Caller> callers = new ArrayList<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @AfterEach
    void endThreads() throws Exception {
        mayEnd.countDown();
        for (Caller caller : callers) {
            caller.thread.join(Wait.LIMIT_MS);
            assertThat(caller.thread.isAlive()).isFalse();
        }
    }

    @Test
    void waiting_statements_commit_in_the_order_of_their_arrival() throws Exception {
        try (OpenDatabase database = open()) {
            hold(database);
            for (int i = 0; i < CALLERS; i++) {
                String id = "d" + i;
                enqueue(() -> insert(database, id));
            }
            mayEnd.countDown();
            for (int i = 0; i < CALLERS; i++) {
                assertThat(callers.get(i + 1).commit()).isEqualTo(i + 2);
            }
            assertThat(database.publishedCommit()).isEqualTo(CALLERS + 1);
        }
    }

    @Test
    void a_failing_statement_affects_only_its_own_caller() throws Exception {
        try (OpenDatabase database = open()) {
            hold(database);
            for (int i = 0; i < CALLERS; i++) {
                String id = "d" + i;
                if (i % 3 == 1) {
                    enqueue(() -> insert(database, "held"));
                } else {
                    enqueue(() -> insert(database, id));
                }
            }
            mayEnd.countDown();
            long commit = 1;
            for (int i = 0; i < CALLERS; i++) {
                Caller caller = callers.get(i + 1);
                if (i % 3 == 1) {
                    assertThat(caller.failure())
                            .isInstanceOfSatisfying(
                                    IbidException.class,
                                    e -> assertThat(e.code()).isEqualTo(ErrorCode.QUERY_EVALUATION));
                } else {
                    assertThat(caller.commit()).isEqualTo(++commit);
                }
            }
        }
    }

    @Test
    void a_transaction_runs_on_its_own_callers_thread_whoever_else_writes() throws Exception {
        try (OpenDatabase database = open()) {
            hold(database);
            List<Thread> ran = new ArrayList<>();
            List<Caller> transactions = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                String id = "d" + i;
                if (i % 3 == 1) {
                    transactions.add(enqueue(() -> database.transaction(scope -> {
                                ran.add(Thread.currentThread());
                                scope.execute(insertion(id), Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                                        .close();
                                return "done";
                            })
                            .commitId()));
                } else {
                    enqueue(() -> insert(database, id));
                }
            }
            mayEnd.countDown();
            for (int i = 0; i < CALLERS; i++) {
                assertThat(callers.get(i + 1).commit()).isEqualTo(i + 2);
            }
            assertThat(ran)
                    .containsExactlyElementsOf(
                            transactions.stream().map(caller -> caller.thread).toList());
        }
    }

    @Test
    void an_interrupted_caller_still_gets_its_answer() throws Exception {
        try (OpenDatabase database = open()) {
            hold(database);
            for (int i = 0; i < CALLERS; i++) {
                String id = "d" + i;
                enqueue(() -> insert(database, id));
            }
            for (int i = 1; i < CALLERS; i += 2) {
                callers.get(i).thread.interrupt();
            }
            mayEnd.countDown();
            for (int i = 1; i <= CALLERS; i++) {
                assertThat(callers.get(i).commit()).isEqualTo(i + 1);
                assertThat(callers.get(i).isInterrupted).isEqualTo(i < CALLERS && i % 2 == 1);
            }
        }
    }

    @Test
    void closing_waits_for_the_statements_that_wait() throws Exception {
        OpenDatabase database = open();
        hold(database);
        for (int i = 0; i < CALLERS; i++) {
            String id = "d" + i;
            enqueue(() -> insert(database, id));
        }
        Thread closing = Thread.ofPlatform().start(database::close);
        await(closing, Thread.State.TIMED_WAITING);
        assertThatThrownBy(() -> insert(database, "late"))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CLOSED));
        mayEnd.countDown();
        closing.join(Wait.LIMIT_MS);
        for (int i = 1; i <= CALLERS; i++) {
            assertThat(callers.get(i).commit()).isEqualTo(i + 1);
        }
        try (OpenDatabase again = open()) {
            assertThat(again.publishedCommit()).isEqualTo(CALLERS + 1);
        }
    }

    @Test
    void closing_fails_the_writers_behind_an_endless_transaction() throws Exception {
        OpenDatabase database = open();
        hold(database);
        Caller statement = enqueue(() -> insert(database, "d"));
        Caller transaction =
                enqueue(() -> database.transaction(scope -> "never").commitId());
        database.close(100);
        for (Caller waiting : List.of(statement, transaction)) {
            assertThat(waiting.failure())
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CLOSED));
        }
        mayEnd.countDown();
        assertThat(callers.getFirst().failure()).isNotNull();
        try (OpenDatabase again = open()) {
            assertThat(again.publishedCommit()).isZero();
        }
    }

    private OpenDatabase open() {
        return OpenDatabase.open(DatabaseOptions.peer(folder.resolve("first"), "test"));
    }

    /** Holds the write lock, with one document written, until {@code mayEnd}. */
    private Caller hold(OpenDatabase database) throws InterruptedException {
        CountDownLatch holds = new CountDownLatch(1);
        Caller holder = new Caller(() -> database.transaction(scope -> {
                    scope.execute(insertion("held"), Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                            .close();
                    holds.countDown();
                    awaitEnd();
                    return "held";
                })
                .commitId());
        callers.add(holder);
        assertThat(holds.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        return holder;
    }

    private void awaitEnd() {
        try {
            mayEnd.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Starts a caller, and waits until it is blocked. */
    private Caller enqueue(Call call) throws InterruptedException {
        Caller caller = new Caller(call);
        callers.add(caller);
        Wait.until(() -> String.valueOf(LockSupport.getBlocker(caller.thread)).contains("LocalWriter"));
        return caller;
    }

    private static void await(Thread thread, Thread.State state) {
        Wait.until(thread::getState, state::equals);
    }

    private static String insertion(String id) {
        return "INSERT INTO c DOCUMENTS ({'_id': '" + id + "'})";
    }

    private static long insert(OpenDatabase database, String id) {
        try (Execution execution = database.execute(insertion(id), Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.commitId();
        }
    }

    private interface Call {
        long commit();
    }

    private static final class Caller {
        private final Thread thread;
        private volatile long commit;
        private volatile @Nullable Throwable failure;
        private volatile boolean isInterrupted;

        Caller(Call call) {
            thread = Thread.ofPlatform().start(() -> {
                try {
                    commit = call.commit();
                } catch (Throwable e) {
                    failure = e;
                }
                isInterrupted = Thread.interrupted();
            });
        }

        long commit() throws InterruptedException {
            thread.join(Wait.LIMIT_MS);
            assertThat(failure).isNull();
            return commit;
        }

        @Nullable
        Throwable failure() throws InterruptedException {
            thread.join(Wait.LIMIT_MS);
            return failure;
        }
    }
}
