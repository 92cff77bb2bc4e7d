package io.ibid.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HotSpot loses no lock, so these tests hold one themselves. */
@Tag("slow")
class LostLocksTest {
    private static final long SAMPLE_MS = 1;
    private static final String REMEDY = "Restart the process";

    @Test
    void a_wait_for_a_lost_lock_fails_after_an_overflow() throws Exception {
        AtomicInteger stops = new AtomicInteger();
        LostLocks locks = new LostLocks(SAMPLE_MS, stops::incrementAndGet);
        LostLocks.TimedLock lock = locks.newLock();
        Thread.ofPlatform().start(lock::acquire).join();
        locks.onOverflow();

        assertThatThrownBy(lock::acquire).hasMessageContaining(REMEDY);
        assertThatThrownBy(locks::check).hasMessageContaining(REMEDY);
        assertThat(stops).hasPositiveValue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT * FROM cars", "DELETE FROM cars WHERE _id = 1"})
    void a_blocking_statement_leaves_the_callers_thread_after_an_overflow(String query, @TempDir Path folder) {
        Library library = new Library(Limits.ofHeap(256 << 20), SAMPLE_MS);
        JsonClient client = new JsonClient(library);
        long handle = Long.parseLong(
                client.call("database.open", JsonClient.options(folder)).field("database"));
        SharedDatabase database = library.databases().attach(handle, new CallQueue(library, 0));
        Object monitor = new Object();
        CompletableFuture<Boolean> released = new CompletableFuture<>();

        synchronized (monitor) {
            database.host().execute(calls -> {
                synchronized (monitor) {
                    released.complete(true);
                }
            });
            library.locks().onOverflow();

            assertThat(client.call("store.execute", "{\"query\": \"" + query + "\"}")
                            .error())
                    .contains(REMEDY);
        }
        released.join();
        database.host().database().close();
    }

    @Test
    void calls_and_the_closing_fail_while_the_loop_waits_for_a_lost_monitor(@TempDir Path folder) {
        Library library = new Library(Limits.ofHeap(256 << 20), SAMPLE_MS);
        JsonClient client = new JsonClient(library);
        long handle = Long.parseLong(
                client.call("database.open", JsonClient.options(folder)).field("database"));
        CallQueue owner = new CallQueue(library, 0);
        SharedDatabase database = library.databases().attach(handle, owner);
        Object monitor = new Object();
        CompletableFuture<Boolean> released = new CompletableFuture<>();

        synchronized (monitor) {
            database.host().execute(calls -> {
                synchronized (monitor) {
                    released.complete(true);
                }
            });
            client.send(1, "transaction.begin", "{}");
            library.locks().onOverflow();

            assertThat(client.call("device.get", "{}").error()).contains(REMEDY);
            assertThat(client.next().error()).contains(REMEDY);
            assertThat(client.call("database.close", "{}").error()).contains(REMEDY);
            client.leave();
            assertThat(client.next().status()).isEqualTo(Status.CLOSED);
        }
        released.join();
        database.host().database().close();
    }
}
