package io.ibid.simulation.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.Topology;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** How far the oracle exempts a device from causal order after it has started under a new store id. */
class GuaranteesTest {
    private static final int SENDER = 0;
    private static final int DEVICE = 1;
    private static final StoreId SENDERS_STORE = new StoreId(1, 1);
    private static final SimulatedQuery CARS = SimulatedQuery.whole("cars");
    private static final SimulatedQuery BOATS = SimulatedQuery.whole("boats");
    private static final DocumentKey CAR = new DocumentKey("cars", DocumentId.of(Value.of("t0-1")));

    private final Guarantees guarantees = new Guarantees(new Population(
            Topology.CHAIN,
            List.of(SENDER, SENDER),
            List.of(List.of(), List.of(SENDER)),
            List.of(false, false),
            Collections.nCopies(2, new TreeSet<>(List.of(CARS))),
            false));

    GuaranteesTest() {
        backfill(Set.of(CARS));
        guarantees.startedWithNewId(DEVICE);
    }

    @Test
    void a_new_store_id_alone_exempts_nothing() {
        assertThat(guarantees.isInOrder(DEVICE, CAR)).isTrue();
    }

    @Test
    void a_further_subscription_exempts_only_that_device_until_its_first_subscriptions_are_complete() {
        guarantees.added(DEVICE, BOATS);
        backfill(Set.of(BOATS));

        assertThat(guarantees.isInOrder(DEVICE, CAR)).isFalse();
        assertThat(guarantees.isInOrder(SENDER, CAR)).isTrue();

        backfill(Set.of(BOATS, CARS));

        assertThat(guarantees.isInOrder(DEVICE, CAR)).isTrue();
    }

    @Test
    void a_subscription_after_the_backfill_exempts_nothing() {
        backfill(Set.of(CARS));
        guarantees.added(DEVICE, BOATS);

        assertThat(guarantees.isInOrder(DEVICE, CAR)).isTrue();
    }

    private void backfill(Set<SimulatedQuery> complete) {
        guarantees.backfilled(DEVICE, SENDERS_STORE, complete, Set.of());
    }
}
