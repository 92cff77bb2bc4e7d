package io.ibid.server.tls;

import static io.ibid.server.threshold.ListenerThreshold.HTTPS_HANDSHAKE_QUEUE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

public class HandshakeQueueTest {
    private final CompletableFuture<Void> isOccupied = new CompletableFuture<>();
    private final CompletableFuture<Void> mayLeave = new CompletableFuture<>();
    private final List<String> turns = new CopyOnWriteArrayList<>();

    /** The first connection keeps its slot until {@link #mayLeave}. */
    private final HandshakeQueue blocked = new HandshakeQueue(() -> {
        turns.add(Thread.currentThread().getName());
        isOccupied.complete(null);
        mayLeave.join();
        return 0;
    });

    private FutureTask<Boolean> occupy() {
        FutureTask<Boolean> turn = new FutureTask<>(blocked::awaitAdmission);
        Thread.ofPlatform().name("first").daemon().start(turn);
        isOccupied.join();
        return turn;
    }

    private FutureTask<Boolean> lineUp(String name) throws InterruptedException {
        FutureTask<Boolean> turn = new FutureTask<>(blocked::awaitAdmission);
        Thread thread = Thread.ofPlatform().name(name).daemon().start(turn);
        Wait.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return turn;
    }

    @Test
    void the_newest_connection_goes_first() throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(HTTPS_HANDSHAKE_QUEUE_MS, 60_000).install()) {
            List<FutureTask<Boolean>> all = List.of(occupy(), lineUp("older"), lineUp("newer"));
            mayLeave.complete(null);

            for (FutureTask<Boolean> turn : all) {
                assertThat(turn.get()).isTrue();
            }
            assertThat(turns).containsExactly("first", "newer", "older");
        }
    }

    @Test
    public void a_connection_that_waits_too_long_is_refused() throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(HTTPS_HANDSHAKE_QUEUE_MS, 1).install()) {
            FutureTask<Boolean> first = occupy();
            assertThat(blocked.awaitAdmission()).isFalse();

            mayLeave.complete(null);
            assertThat(first.get()).isTrue();
            assertThat(blocked.awaitAdmission()).isTrue();
        }
    }

    @Test
    public void a_backlog_delays_a_handshake_but_not_for_ever() throws InterruptedException {
        AtomicInteger backlog = new AtomicInteger(131);
        assertThat(new HandshakeQueue(backlog::decrementAndGet).awaitAdmission())
                .isTrue();
        assertThat(backlog).hasValue(128);

        assertThat(new HandshakeQueue(() -> Integer.MAX_VALUE).awaitAdmission()).isTrue();
    }
}
