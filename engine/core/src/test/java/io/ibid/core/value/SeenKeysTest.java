package io.ibid.core.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SeenKeysTest {

    /** "Aa" and "BB" have the same hash code. */
    @Test
    @Tag("slow")
    void the_last_position_of_a_document_is_found_also_among_equal_hashes() {
        List<DocumentKey> keys = new SplittableRandom(1)
                .ints(3_000, 0, 1_000)
                .mapToObj(n -> new DocumentKey(n % 2 == 0 ? "Aa" : "BB", DocumentId.of(Value.of(n / 2))))
                .toList();
        SeenKeys<DocumentKey> seen =
                new SeenKeys<>(keys::get, key -> SeenKeys.hash(key.collection().hashCode(), key.id()));
        for (int i = 0; i < keys.size(); i++) {
            assertThat(seen.put(keys.get(i), i)).isEqualTo(keys.subList(0, i).lastIndexOf(keys.get(i)));
        }
    }
}
