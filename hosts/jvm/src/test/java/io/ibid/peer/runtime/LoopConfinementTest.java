package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.core.database.Database;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.thread.DatabaseThreads;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Wait;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class LoopConfinementTest {
    @Test
    void neither_a_timer_nor_a_worker_runs_before_the_opening_has_ended() {
        Queue<String> events = new ConcurrentLinkedQueue<>();
        try (DatabaseThreads threads = DatabaseThreads.of("opening", 1, failure -> events.add(failure.toString()))) {
            threads.loop().beginOpening();
            threads.loop().runSoon(() -> events.add("task"));
            threads.workers().run(() -> events.add("work"), failure -> {});
            threads.timers().after(1, () -> events.add("timer"));
            Wait.until(() -> threads.loop().backlog() == 4); // the opening and the three tasks
            events.add("opened");
            threads.loop().endOpening();

            Wait.until(() -> events.size() == 4);
            assertThat(events).startsWith("opened", "task").contains("work", "timer");
        }
    }

    /** The opening adds listeners to the status, so it passes these assertions only while it owns the loop. */
    @Test
    void a_method_of_the_loop_rejects_another_thread() {
        assumeTrue(Loop.class.desiredAssertionStatus(), "the JVM runs without -ea");
        try (OpenDatabase database = open()) {
            Database core = database.engine().database();

            assertThatThrownBy(() -> core.sync().status().whenRefreshed(() -> {}))
                    .hasMessageContaining("has used the state of the loop");
            assertThatThrownBy(core.sync().status()::scheduleRefresh)
                    .hasMessageContaining("has used the state of the loop");
            assertThatThrownBy(database.engine().deliveries()::refresh)
                    .hasMessageContaining("has used the state of the loop");
        }
    }

    @Test
    void a_write_fails_if_its_publication_breaks_an_invariant() {
        try (OpenDatabase database = open()) {
            database.loop()
                    .execute(() -> database.engine().database().listen(commit -> {
                        if (commit.collections().contains("c")) {
                            throw new IllegalStateException();
                        }
                    }));

            assertThatThrownBy(() -> insert(database)).hasMessageContaining("the write is unconfirmed");
            Wait.until(database::isReadOnly);
            assertThatThrownBy(() -> insert(database)).hasMessageContaining("IllegalStateException");
        }
    }

    private static OpenDatabase open() {
        return OpenDatabase.open(DatabaseOptions.peer(null, "test"));
    }

    private static void insert(OpenDatabase database) {
        database.execute("INSERT INTO c DOCUMENTS ({'n': 1})", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                .close();
    }
}
