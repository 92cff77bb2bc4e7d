package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.failover.History.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HistoryTest {
    @Test
    void a_stale_read_is_rejected() {
        History history = new History().write(1, 0, 10).write(2, 20, 30).read(1, 40, 50);

        assertThat(history.violation()).get().asString().contains("stale read", "value=1, start=40");
    }

    @Test
    void a_read_during_a_write_sees_either_value_but_never_goes_back() {
        History history =
                new History().write(1, 0, 10).write(2, 20, 90).read(1, 30, 40).read(2, 50, 60);

        assertThat(history.violation()).isEmpty();
        assertThat(history.read(1, 70, 80).violation()).isPresent();
    }

    @Test
    void a_write_of_unknown_outcome_may_take_effect_late_or_never_but_not_twice() {
        History history =
                new History().write(1, 0, History.NEVER).write(2, 10, 20).read(2, 30, 40);

        assertThat(history.violation()).isEmpty();
        assertThat(history.read(1, 50, 60).write(3, 70, 80).violation()).isEmpty();
        assertThat(history.read(1, 90, 100).violation()).isPresent();
    }

    @Test
    void a_value_of_a_refused_or_later_write_is_rejected() {
        assertThat(new History().write(1, 0, 10).read(2, 20, 30).violation()).isPresent();
        assertThat(new History().read(1, 0, 10).write(1, 20, 30).violation()).isPresent();
    }

    @Test
    void the_verdict_is_that_of_a_search_through_all_orders() {
        SplittableRandom random = new SplittableRandom(1);
        int linearizable = 0;
        for (int round = 0; round < 5_000; round++) {
            History history = new History();
            int writes = 1 + random.nextInt(4);
            for (int i = 0; i < 7; i++) {
                long start = random.nextInt(i < writes ? 12 : 24);
                long end = start + random.nextInt(10);
                if (i < writes) {
                    history.write(i, start, random.nextInt(5) == 0 ? History.NEVER : end);
                } else {
                    history.read(random.nextInt(writes), start, end);
                }
            }
            boolean expected = hasOrder(history.operations(), -1);
            assertThat(history.violation().isEmpty())
                    .as("%s", history.operations())
                    .isEqualTo(expected);
            linearizable += expected ? 1 : 0;
        }
        assertThat(linearizable).isBetween(1_000, 4_000);
    }

    /** The definition of linearizability. */
    private static boolean hasOrder(List<Operation> remaining, long value) {
        for (Operation next : remaining) {
            List<Operation> rest = new ArrayList<>(remaining);
            rest.remove(next);
            if (rest.stream().noneMatch(other -> other.end() < next.start())
                    && (next.isWrite() || next.value() == value)
                    && hasOrder(rest, next.value())) {
                return true;
            }
        }
        return remaining.isEmpty();
    }
}
