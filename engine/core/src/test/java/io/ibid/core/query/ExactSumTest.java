package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.cursor.ExactSum;
import io.ibid.core.query.syntax.Expression.AggregateKind;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExactSumTest {
    private static final int ROUNDS = Boolean.getBoolean("ibid.long") ? 100_000 : 300;
    private static final double[] FLOATS = {
        0.0,
        1,
        0x1p53,
        0x1p-53,
        0x1p970,
        Double.MIN_VALUE,
        Double.MIN_NORMAL,
        Double.MAX_VALUE,
        Double.POSITIVE_INFINITY,
        Double.NaN
    };
    private static final long[] INTEGERS = {1, -1, (1L << 53) + 1, Long.MAX_VALUE, Long.MIN_VALUE};

    @Test
    void additions_and_subtractions_give_the_rounded_sum_of_the_remaining_numbers() {
        Random random = new Random(1);
        for (int round = 0; round < ROUNDS; round++) {
            ExactSum sum = new ExactSum();
            List<Value> numbers = new ArrayList<>();
            int kinds = 1 + random.nextInt(5);
            for (int step = 0; step < 12; step++) {
                if (!numbers.isEmpty() && random.nextInt(3) == 0) {
                    sum.add(numbers.remove(random.nextInt(numbers.size())), -1);
                } else {
                    numbers.add(number(random, (round + random.nextInt(kinds)) % 5));
                    sum.add(numbers.getLast(), 1);
                }
                // An infinity decides the sum, even if the finite numbers overflow in the other direction.
                List<Value> infinite = numbers.stream()
                        .filter(it -> it instanceof Value.Float(double x) && !Double.isFinite(x))
                        .toList();
                assertThat(sum.sum())
                        .as("%s", numbers)
                        .isEqualTo(NaiveAggregates.aggregate(
                                AggregateKind.SUM, false, infinite.isEmpty() ? numbers : infinite));
            }
        }
    }

    private static Value number(Random random, int kind) {
        return switch (kind) {
            case 0 -> Value.of(INTEGERS[random.nextInt(INTEGERS.length)]);
            case 1 -> Value.of(random.nextLong());
            case 2 -> Value.of(random.nextInt(-10_000, 10_000) / 100.0);
            case 3 -> Value.of(Double.longBitsToDouble(random.nextLong()));
            default -> Value.of(FLOATS[random.nextInt(FLOATS.length)] * (random.nextBoolean() ? 1 : -1));
        };
    }

    @Test
    void a_million_additions_leave_no_rounding_error() {
        ExactSum sum = new ExactSum();
        for (int i = 0; i < 1_000_000; i++) {
            sum.add(Value.of(0.1), 1);
        }
        assertThat(sum.sum()).isEqualTo(Value.of(100_000.0));
        for (int i = 1; i < 1_000_000; i++) {
            sum.add(Value.of(0.1), -1);
        }
        assertThat(sum.sum()).isEqualTo(Value.of(0.1));
    }
}
