package io.ibid.simulation;

import static io.ibid.simulation.AgingLab.insertJobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.simulation.years.MeteredPeer;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Patterns of use for which users of other sync databases have reported growing costs. */
@Tag("long")
class RepeatedUseTest {
    private final AgingLab lab = new AgingLab();
    private final MeteredPeer device = lab.device();

    /** Asserts that the cost after three times as many steps is at most a fifth higher. */
    private void assertSteady(int steps, IntConsumer step, LongSupplier cost) {
        IntStream.range(0, steps).forEach(step);
        lab.pass(1);
        long early = cost.getAsLong();
        IntStream.range(steps, 3 * steps).forEach(step);
        lab.pass(1);
        assertThat(cost.getAsLong()).isPositive().isLessThanOrEqualTo(early + early / 5);
    }

    private static void save(MeteredPeer peer, int value) {
        peer.execute("INSERT INTO jobs DOCUMENTS ({'_id': 1, 'n': :a}) ON ID CONFLICT DO UPDATE", Value.of(value));
    }

    private static long sum(Map<String, Long> parts) {
        return parts.values().stream().mapToLong(Long::longValue).sum();
    }

    private long documentBytes() {
        return lab.server.diskBytes().get("D");
    }

    @Test
    void a_recreated_document_keeps_no_history() {
        assertSteady(
                200,
                i -> {
                    device.execute("DELETE FROM jobs WHERE true");
                    save(device, i);
                },
                this::documentBytes);
    }

    @Test
    void a_document_that_each_start_updates_stops_growing() {
        assertSteady(
                130,
                i -> {
                    lab.restart(device, 0);
                    save(device, i);
                },
                () -> device.diskBytes().get("D"));
    }

    @Test
    void conflicts_do_not_pile_up() {
        assertSteady(
                200,
                i -> {
                    device.database().sync().disconnect(lab.server.peer().address());
                    save(device, i);
                    save(lab.server, -i);
                    lab.connect(device);
                },
                this::documentBytes);
    }

    @Test
    void a_first_sync_does_not_carry_the_history() {
        assertSteady(
                500,
                i -> save(device, i),
                () -> lab.bytesWhile(() -> lab.device().peer().die(false)));
    }

    @Test
    void an_upload_does_not_depend_on_the_documents_before_it() {
        assertSteady(
                10,
                i -> insertJobs(device, 100),
                () -> lab.bytesWhile(() -> {
                    lab.restart(device, 0);
                    insertJobs(device, 10);
                    lab.connect(device);
                }));
    }

    @Test
    void an_opening_does_not_read_the_history() {
        assertSteady(500, i -> save(device, i), () -> {
            MeteredPeer copy = device.copy();
            copy.peer().start(List.of(), List.of());
            return sum(copy.takeReads());
        });
    }

    @Test
    void an_opening_without_a_write_stores_nothing() {
        save(device, 0);
        assertSteady(
                30,
                i -> {
                    lab.restart(device, 0);
                    lab.connect(device);
                },
                () -> sum(device.diskBytes()));
    }

    @Test
    void failing_dials_leave_nothing_in_the_heap() {
        lab.server.peer().die(false);
        assertSteady(24, hour -> lab.pass(3_600), () -> sum(device.heapBytes()));
    }

    @Test
    void short_syncs_with_changing_subscriptions_leave_nothing_in_the_heap() {
        save(device, 0);
        assertSteady(
                200,
                i -> {
                    SubscriptionQuery query = SubscriptionQuery.prepare(
                            "SELECT * FROM orders WHERE n = :n",
                            StatementOptions.FLEXIBLE,
                            Value.Struct.EMPTY.with("n", Value.of(i)));
                    Lab.process(device.peer()).subscribe(query);
                    device.database().sync().start();
                    lab.pass(2);
                    device.database().sync().stop();
                    Lab.process(device.peer()).unsubscribe(query);
                    lab.pass(600);
                },
                () -> sum(device.heapBytes()) + sum(lab.server.heapBytes()));
    }
}
