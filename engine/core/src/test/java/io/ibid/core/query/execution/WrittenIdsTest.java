package io.ibid.core.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrittenIdsTest {
    private final WrittenIds ids = new WrittenIds();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 255, 256, 257, 512, 3_000})
    void ids_of_any_type_come_back_in_their_order(int count) {
        List<Value> given = new SplittableRandom(count)
                .ints(count, 0, 300)
                .<Value>mapToObj(n -> switch (n % 3) {
                    case 0 -> Value.of(n);
                    case 1 -> Value.of("ä".repeat(n / 100) + n);
                    default -> Value.Struct.builder().put("n", Value.of(n)).build();
                })
                .toList();
        given.forEach(ids::append);
        assertThat(ids).isEqualTo(given);
        assertThat(ids.reversed()).isEqualTo(given.reversed());
    }

    @Test
    void neighbours_take_only_the_bytes_in_which_they_differ() {
        int bytes = IntStream.range(100_000, 200_000)
                .map(n -> ids.append(Value.of("order-of-the-day-" + n)))
                .sum();
        assertThat(bytes).isBetween(300_000, 400_000);
    }
}
