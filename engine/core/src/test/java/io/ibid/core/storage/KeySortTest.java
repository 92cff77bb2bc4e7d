package io.ibid.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeySortTest {
    private static final byte[] LETTERS = {0, 0, 1, 0x7f, (byte) 0x80, (byte) 0xff};

    /** The keys repeat, share long prefixes, and differ in trailing zeros. */
    @Test
    void the_order_is_that_of_a_stable_sort_by_unsigned_bytes() {
        Random random = new Random(1);
        for (int round = 0; round < 120; round++) {
            List<Batch.Operation> operations = new ArrayList<>();
            for (int i = 0; i < 3 * round; i++) {
                int prefix = random.nextBoolean() ? round : 0;
                byte[] key = new byte[prefix + random.nextInt(8)];
                for (int at = prefix; at < key.length; at++) {
                    key[at] = LETTERS[random.nextInt(LETTERS.length)];
                }
                operations.add(new Batch.Put(key, new byte[] {(byte) (i >> 8), (byte) i}));
            }
            List<Batch.Operation> sorted = KeySort.sorted(operations);
            operations.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
            assertThat(sorted).isEqualTo(operations);
        }
    }
}
