package io.ibid.core.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class MerkleSetTest {
    @Test
    void a_set_depends_only_on_its_members() {
        Random random = new Random(1);
        Set<Value> model = new TreeSet<>(ValueOrder.TOTAL);
        MerkleSet set = MerkleSet.EMPTY;
        for (int step = 0; step < 200; step++) {
            List<Value> some = random.ints(random.nextInt(1 + step), 0, 2 + step)
                    .<Value>mapToObj(n -> random.nextBoolean() ? Value.of(n) : Value.of((double) n))
                    .toList();
            MerkleSet before = set;
            if (random.nextBoolean()) {
                model.addAll(some);
                set = set.plus(MerkleSet.of(some));
            } else {
                some.forEach(model::remove);
                set = set.minus(MerkleSet.of(some));
            }
            assertThat(set)
                    .isEqualTo(MerkleSet.of(model))
                    .isEqualTo(before.minus(before.minus(set)).plus(set.minus(before)));
            assertThat(set.values())
                    .hasSize(model.size())
                    .doesNotHaveDuplicates()
                    .allMatch(model::contains);
            Value probe = Value.of(random.nextInt(2 + step));
            assertThat(set.contains(probe)).isEqualTo(model.contains(probe));
            assertThat(set.with(probe).without(probe)).isEqualTo(set.without(probe));
        }
    }
}
