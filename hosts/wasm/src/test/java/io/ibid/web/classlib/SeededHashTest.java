package io.ibid.web.classlib;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The seed differs in each run, so the bounds leave a margin that chance does not cross. */
class SeededHashTest {
    private static final int BITS = 12;
    private static final int KEYS = 1 << BITS;

    /** "Aa" and "BB" have the same {@code hashCode}, and so have all texts of equally many of them. */
    private static String collidingText(int number) {
        StringBuilder text = new StringBuilder();
        for (int bit = 0; bit < BITS; bit++) {
            text.append((number >> bit & 1) == 0 ? "Aa" : "BB");
        }
        return text.toString();
    }

    private static long collidingLong(int number) {
        return (long) number << 32 | number;
    }

    @Test
    void keys_with_one_hash_code_spread_over_the_buckets() {
        List<IntFunction<Object>> kinds = List.of(
                SeededHashTest::collidingText,
                SeededHashTest::collidingLong,
                i -> Path.of("map", collidingText(i)),
                i -> Value.Struct.EMPTY.with(collidingText(i), Value.NULL),
                i -> DocumentId.of(Value.of(collidingLong(i))),
                i -> new DocumentKey("c", DocumentId.of(Value.of(collidingText(i)))),
                i -> new DocumentKey(collidingText(i), DocumentId.of(Value.of(1))));
        for (IntFunction<Object> kind : kinds) {
            List<Object> keys = IntStream.range(0, KEYS).mapToObj(kind).toList();

            assertThat(keys.stream().map(Object::hashCode).distinct()).hasSize(1);
            assertThat(keys.stream()
                            .map(key -> SeededHash.of(key) % KEYS)
                            .distinct()
                            .count())
                    .as("%s", keys.getFirst())
                    .isGreaterThan(KEYS / 4);
        }
    }

    @Test
    void equal_keys_share_their_hash() {
        ValueKey integer = () -> Value.of(2);
        ValueKey floating = () -> Value.of(2.0);

        assertThat(SeededHash.of(integer)).isEqualTo(SeededHash.of(floating));
        assertThat(SeededHash.of(List.of("a", 1L))).isEqualTo(SeededHash.of(new ArrayList<>(List.of("a", 1L))));
    }
}
