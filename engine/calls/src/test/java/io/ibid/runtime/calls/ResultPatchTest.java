package io.ibid.runtime.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.live.Differ;
import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ResultPatchTest {
    @Test
    void aPatchGivesTheNextResultAndHasOnlyItsNewRows() {
        Random random = new Random(1);
        Differ differ = new Differ();
        List<ResultRow> last = List.of();
        for (int round = 0; round < 2_000; round++) {
            List<ResultRow> next = changed(last, random);
            ResultPatch patch = ResultPatch.of(last.size(), next, differ.difference(next));

            List<ResultRow> pool = new ArrayList<>(last);
            pool.addAll(patch.rows());
            List<ResultRow> patched = new ArrayList<>();
            for (int i = 0; i < patch.runs().size(); i += 2) {
                patched.addAll(pool.subList(number(patch, i), number(patch, i) + number(patch, i + 1)));
            }
            assertThat(patched).isEqualTo(next);
            assertThat(patch.rows()).noneMatch(last::contains);
            last = next;
        }
    }

    private static int number(ResultPatch patch, int index) {
        return (int) ((Value.Int) patch.runs().get(index)).value();
    }

    private static List<ResultRow> changed(List<ResultRow> last, Random random) {
        List<ResultRow> next = new ArrayList<>(last);
        for (int changes = random.nextInt(5); changes > 0; changes--) {
            Value id = Value.of(random.nextInt(12));
            ResultRow row = new ComputedRow(Value.Struct.EMPTY.with("_id", id).with("n", Value.of(random.nextInt(2))));
            if (random.nextInt(3) == 0) {
                next.replaceAll(old -> old.identity().equals(id) ? row : old);
            } else if (!next.removeIf(old -> old.identity().equals(id)) || random.nextBoolean()) {
                next.add(random.nextInt(next.size() + 1), row);
            }
        }
        return next;
    }
}
