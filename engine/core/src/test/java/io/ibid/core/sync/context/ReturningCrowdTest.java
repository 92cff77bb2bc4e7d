package io.ibid.core.sync.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.Timers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A connected device waits no longer for a hundred returning ones than for one. */
class ReturningCrowdTest {

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<String> served = new ArrayList<>();

    private Timers.Timer post(long delayMs, Runnable task) {
        assertThat(delayMs).isZero();
        loop.add(task);
        return () -> loop.remove(task);
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    @Test
    void scans_leave_the_loop_after_each_full_step() {
        ScanTurns turns = new ScanTurns(this::post);
        Runnable step = () -> {
            served.add("returning");
            IntStream.range(0, 1_000).forEach(entry -> turns.countEntry());
        };
        for (int session = 0; session < 100; session++) {
            if (turns.takeOrAwait(step)) {
                step.run();
            }
        }
        loop.add(() -> served.add("connected"));

        runLoop();

        assertThat(served).hasSize(101).startsWith("returning", "returning", "connected");
    }

    @Test
    void the_listing_of_a_connected_device_passes_those_that_wait() {
        ListingQueue listings = new ListingQueue(this::post);
        for (int session = 0; session < 100; session++) {
            listings.add(listing("returning"), ListingQueue.Requester.RETURNING);
        }
        loop.add(() -> listings.add(listing("connected"), ListingQueue.Requester.CONNECTED));

        runLoop();

        assertThat(served).hasSize(101).startsWith("returning", "returning", "connected");
    }

    private ListingQueue.QueuedListing listing(String name) {
        return done -> {
            served.add(name);
            loop.add(done);
        };
    }
}
