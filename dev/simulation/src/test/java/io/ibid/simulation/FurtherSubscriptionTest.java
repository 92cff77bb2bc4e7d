package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.sync.wire.HeldStep;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.SimulatedPeer;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One more subscription costs what it selects, however many documents and subscriptions the device has. */
@Tag("slow")
class FurtherSubscriptionTest {
    private static final String HELD = "SELECT * FROM tasks WHERE k >= 0";
    private static final String OTHER = "SELECT * FROM tasks WHERE k = -1";

    private final Tuning.Scope tuning = Tuning.production()
            .with(SyncThreshold.INDEXED_BACKFILL_DOCUMENTS, 10)
            .with(SyncThreshold.ESTIMATE_DOCUMENTS, 20)
            .install();

    private record Cost(int bytes, long serverRows, long deviceRows, long allocatedBytes) {}

    /** A server with numbered tasks and one further task, and a connected device without subscriptions. */
    private static final class Tasks {
        private final Lab lab;
        private final SimulatedPeer server;
        private final SimulatedPeer device;
        private final ReadCounter serverReads = new ReadCounter();
        private final ReadCounter deviceReads = new ReadCounter();

        Tasks(Lab lab, int count, boolean isIndexed) {
            this.lab = lab;
            server = lab.peer(true);
            device = lab.peer(false);
            server.wrapStorage = serverReads::wrap;
            device.wrapStorage = deviceReads::wrap;
            lab.start(server, List.of());
            lab.start(device, List.of(server));
            IndexShape index = new IndexShape("tasks", "k", List.of(new IndexShape.Key(Path.of("k"), false)), true);
            for (SimulatedPeer peer : isIndexed ? lab.peers : List.<SimulatedPeer>of()) {
                Lab.process(peer)
                        .database()
                        .indexing()
                        .create(index, false, failure -> assertThat(failure).isNull());
            }
            lab.write(server, t -> IntStream.range(0, count).forEach(k -> Lab.insert(t, "tasks", "t" + k, "k", k)));
            lab.write(server, t -> Lab.insert(t, "tasks", "other", "k", -1));
        }

        Tasks holdingAll() {
            lab.subscribe(device, HELD);
            lab.run(3_000);
            return this;
        }

        void subscribeTo(int k) {
            Value.Struct arguments =
                    Value.Struct.builder().put("k", Value.of(k)).build();
            Lab.process(device)
                    .subscribe(SubscriptionQuery.prepare(
                            "SELECT * FROM tasks WHERE k = :k", StatementOptions.FLEXIBLE, arguments));
        }

        /** Measures a step after which the device has the further task. */
        Cost costOf(Runnable step) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            serverReads.take();
            deviceReads.take();
            long allocated = threads.getCurrentThreadAllocatedBytes();
            int bytes = lab.bytesWhile(() -> {
                step.run();
                lab.run(500);
            });
            Cost cost = new Cost(
                    bytes,
                    serverReads.take(),
                    deviceReads.take(),
                    threads.getCurrentThreadAllocatedBytes() - allocated);
            assertThat(Lab.knows(device, "tasks", "other")).isTrue();
            return cost;
        }

        Cost costOf(String query) {
            return costOf(() -> lab.subscribe(device, query));
        }
    }

    @AfterEach
    void restoreThresholds() {
        tuning.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {OTHER, "SELECT * FROM tasks WHERE k BETWEEN -1 AND 20"})
    void the_cost_does_not_grow_with_the_documents_of_other_subscriptions(String query) {
        Cost small = new Tasks(new Lab(), 200, true).holdingAll().costOf(query);
        Cost large = new Tasks(new Lab(), 2_000, true).holdingAll().costOf(query);

        assertThat(large.bytes).isLessThan(small.bytes + 50);
        assertThat(large.serverRows).isLessThan(small.serverRows + 20);
        assertThat(large.deviceRows).isLessThan(small.deviceRows + 20);
    }

    @Test
    void without_indexes_the_bytes_do_not_grow_either() {
        assertThat(new Tasks(new Lab(), 2_000, false).holdingAll().costOf(OTHER).bytes)
                .isLessThan(300);
    }

    @Test
    void what_another_backfill_has_staged_is_not_listed() {
        Tasks tasks = new Tasks(Lab.slow(10_000), 10_000, true);
        tasks.lab.subscribe(tasks.device, HELD);
        while (!tasks.lab.labels().contains("CREDIT")) {
            tasks.lab.run(100);
        }
        assertThat(Lab.knows(tasks.device, "tasks", "t0")).isFalse();
        tasks.lab.sent.clear();
        tasks.lab.subscribe(tasks.device, OTHER);
        tasks.lab.run(60_000);

        assertThat(Lab.knows(tasks.device, "tasks", "other")).isTrue();
        assertThat(heldSteps(tasks.lab).getFirst()).isInstanceOf(HeldStep.AskOfQueries.class);
        assertThat(heldSteps(tasks.lab).get(1))
                .isInstanceOfSatisfying(
                        HeldStep.Filter.class,
                        filter -> assertThat(filter.held().size()).isZero());
    }

    /** The resume token names every subscription, and is written again. Nothing is compared with each of them. */
    @Test
    void each_other_subscription_costs_only_its_entry_in_the_token() {
        Tasks tasks = new Tasks(new Lab(), 1_000, true);
        IntStream.range(0, 1_000).forEach(tasks::subscribeTo);
        tasks.lab.run(30_000);
        assertThat(Lab.knows(tasks.device, "tasks", "t999")).isTrue();

        Cost cost = tasks.costOf(() -> tasks.subscribeTo(-1));

        assertThat(cost.bytes).isLessThan(300);
        assertThat(cost.serverRows + cost.deviceRows).isLessThan(200);
        assertThat(cost.allocatedBytes / 1_000).isLessThan(6_000);
    }

    @Test
    void a_document_leaves_one_of_many_subscriptions() {
        Tasks tasks = new Tasks(new Lab(), 40, true);
        IntStream.range(0, 40).forEach(tasks::subscribeTo);
        tasks.lab.run(5_000);

        tasks.lab.write(tasks.server, t -> Lab.set(t, "tasks", "t7", "k", -2));
        tasks.lab.run(5_000);

        assertThat(Lab.field(tasks.device, "tasks", "t7", "k")).isEqualTo("-2");
    }

    @Test
    void a_copy_that_only_the_returning_subscription_selects_is_still_corrected() {
        Tasks tasks = new Tasks(new Lab(), 200, true).holdingAll();
        Lab lab = tasks.lab;
        tasks.costOf(OTHER);
        lab.unsubscribe(tasks.device, OTHER);
        lab.run(500);
        lab.write(tasks.server, t -> Lab.set(t, "tasks", "other", "k", -2));

        tasks.costOf(OTHER);

        assertThat(heldSteps(lab)).hasAtLeastOneElementOfType(HeldStep.AskOfQueries.class);
        assertThat(Lab.field(tasks.device, "tasks", "other", "k")).isEqualTo("-2");
    }

    @Test
    void a_peer_that_cannot_answer_by_query_gets_the_plain_request() {
        Tasks tasks = new Tasks(new Lab(), 200, true);
        tasks.device.die(false);
        tasks.device.capabilities = OptionalCapabilities.WITHOUT_HELD_BY_QUERY;
        tasks.lab.start(tasks.device, List.of(tasks.server));

        tasks.holdingAll().costOf(OTHER);

        assertThat(heldSteps(tasks.lab))
                .startsWith(new HeldStep.Ask(1), new HeldStep.ListRequest(), HeldStep.Listing.ofNoCandidates())
                .doesNotHaveAnyElementsOfTypes(HeldStep.AskOfQueries.class);
    }

    private static List<HeldStep> heldSteps(Lab lab) {
        return lab.sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Held.class::isInstance)
                .map(message -> ((Message.Held) message).step())
                .toList();
    }
}
