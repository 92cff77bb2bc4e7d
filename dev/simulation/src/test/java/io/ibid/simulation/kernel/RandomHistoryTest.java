package io.ibid.simulation.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Ablation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random histories of three to five replicas. After every step each replica must match the oracle, and replicas with
 * equal vectors must have equal states. At the end all replicas agree. {@code -Dibid.long=true} runs a hundred times
 * as many.
 */
@Tag("slow")
class RandomHistoryTest {

    static final int SCALE = Boolean.getBoolean("ibid.long") ? 10 : 1;

    @Test
    void a_replica_reuses_no_dot_after_repeated_evictions() {
        History history = new History(0, 3);
        Replica writer = history.replica(0);
        writer.run(Statement.insert(Statement.set("a", 1)));
        history.replica(1).pull(writer);
        writer.evict();
        writer.pull(history.replica(1));
        writer.run(Statement.update(Statement.set("a", 2)));
        history.replica(2).pull(writer);
        writer.evict();
        writer.pull(history.replica(1));
        writer.run(Statement.update(Statement.set("b", 3)));
        history.settle();

        assertThat(history.violations).isEmpty();
        assertThat(history.events.get(2).dot.actor())
                .isNotEqualTo(history.events.get(1).dot.actor());
    }

    @Test
    void replicas_agree_with_the_oracle_in_random_histories() {
        int reads = 0;
        int anomalies = 0;
        int rejections = 0;
        int histories = SCALE > 1 ? 30_000 : 300;
        long start = System.nanoTime();
        for (int seed = 0; seed < histories; seed++) {
            History history = Histories.run(seed, Ablation.NONE);
            assertThat(history.violations).as("seed %d", seed).isEmpty();
            reads += history.oracle.counterReads;
            anomalies += history.oracle.anomalies;
            rejections += history.rejections;
        }
        if (SCALE > 1) {
            System.out.printf(
                    "%d histories in %d ms, 0 violations; %d counter reads, %d with the accepted anomaly; %d deltas refused%n",
                    histories, (System.nanoTime() - start) / 1_000_000, reads, anomalies, rejections);
        }
        assertThat(anomalies)
                .as("the accepted anomaly is met, or the histories are too tame")
                .isPositive();
        assertThat(rejections)
                .as("floors are met, or the histories are too tame")
                .isPositive();
    }
}
