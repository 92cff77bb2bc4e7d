package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.CONTENDED_TIME_SLICE_MS;
import static io.ibid.server.threshold.ServerThreshold.TIME_SLICE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.runtime.statement.ResourceShare.Permit;
import io.ibid.testkit.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class ReadSchedulerTest {
    private static final Client A = new Client("a", "k", Client.Kind.UNRESTRICTED);
    private static final Client B = new Client("b", "k", Client.Kind.UNRESTRICTED);

    private static Tuning.Scope slices(long ms) {
        return Tuning.production()
                .with(TIME_SLICE_MS, ms)
                .with(CONTENDED_TIME_SLICE_MS, ms)
                .install();
    }

    @Test
    void a_long_read_takes_the_processor_of_a_blocked_one() {
        ReadScheduler processors = new ReadScheduler(1);
        try (Tuning.Scope scope = slices(0);
                Permit blocked = processors.beginRead(A);
                Permit next = processors.beginRead(B)) {
            assertThat(blocked.tryProceed()).isTrue();
            long startNs = System.nanoTime();
            while (!next.tryProceed()) {
                assertThat(System.nanoTime() - startNs).isLessThan(60_000_000_000L);
            }
            try (Tuning.Scope longer = slices(60_000);
                    Permit lookup = processors.beginRead(A)) {
                assertThat(lookup.tryProceed()).isTrue();
            }
        }
    }

    @Test
    void tenants_alternate_however_many_reads_each_has() {
        FairQueue<String> queue = new FairQueue<>();
        List.of("a1", "a2", "a3").forEach(read -> queue.add(A, read));
        queue.add(new Client("a", "other", Client.Kind.RESTRICTED), "other");
        List.of("b1", "b2").forEach(read -> queue.add(B, read));
        List<String> order = new ArrayList<>();
        for (String next = queue.poll(any -> true); next != null; next = queue.poll(any -> true)) {
            order.add(next);
        }
        assertThat(order).containsExactly("a1", "b1", "other", "b2", "a2", "a3");
    }

    @Test
    void a_statement_starts_behind_at_most_one_of_a_flood() throws InterruptedException {
        StartQueue starts = new StartQueue(1);
        Lease first = starts.await(A);
        List<String> order = new CopyOnWriteArrayList<>();
        List<Thread> requests = new ArrayList<>();
        for (Client client : List.of(A, A, A, A, B)) {
            Thread request = Thread.ofPlatform().start(() -> {
                try (Lease permit = starts.await(client)) {
                    order.add(client.databaseId());
                } catch (InterruptedException e) {
                    order.add("interrupted");
                }
            });
            Wait.until(() -> request.getState() == Thread.State.WAITING);
            requests.add(request);
        }
        requests.getFirst().interrupt();
        requests.getFirst().join();
        first.close();
        first.close();
        for (Thread request : requests) {
            request.join();
        }
        assertThat(order).containsExactly("interrupted", "a", "b", "a", "a");
    }
}
