package io.ibid.core.query.execution;

import io.ibid.core.query.access.Access;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.FieldTest;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The fields by which a subquery finds its documents: its ids, or the fields that it compares with its outer row by
 * {@code =} or IN. Their hash takes the upper half of a long, and leaves the lower half to the caller. Immutable.
 */
public final class CorrelationKey {
    /** At most one of them is an IN, so that the lookups of a run do not multiply. */
    private final List<FieldTest> keys = new ArrayList<>();

    public CorrelationKey(Access access) {
        Plan.Ids ids = access.ids();
        if (ids != null) {
            keys.add(ids.asTest());
        }
        for (Access.Condition condition : access.conditions()) {
            if (condition.restriction() instanceof Restriction.Test(FieldTest test)
                    && (test.kind() == FieldTest.Kind.EQUAL
                            || (isIn(test) && keys.stream().noneMatch(CorrelationKey::isIn)))
                    && test.operands().stream().anyMatch(operand -> Trees.hasOuterValue(operand.expression()))) {
                keys.add(test);
            }
        }
    }

    private static boolean isIn(FieldTest test) {
        return test.kind() == FieldTest.Kind.LISTED || test.kind() == FieldTest.Kind.ELEMENT;
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns the hashes of the documents that can match the scope's outer values. */
    public Set<Long> wantedHashes(Scope run) {
        Set<Long> hashes = Collections.singleton(0L);
        for (FieldTest key : keys) {
            Set<Long> extended = new TreeSet<>();
            for (Value value : wantedValues(key, run)) {
                hashes.forEach(hash -> extended.add(extend(hash, value)));
            }
            hashes = extended;
        }
        return hashes;
    }

    private static List<Value> wantedValues(FieldTest key, Scope run) {
        if (key.kind() != FieldTest.Kind.ELEMENT) {
            return key.operands().stream().map(operand -> operand.evaluate(run)).toList();
        }
        return key.operands().getFirst().evaluate(run) instanceof Value.Array(List<Value> values) ? values : List.of();
    }

    public long hashOf(Row row) {
        long hash = 0;
        for (FieldTest key : keys) {
            hash = extend(hash, Navigation.field(row, key.path()));
        }
        return hash;
    }

    /** Adds the value of one more key to a hash. */
    private static long extend(long hash, Value value) {
        return hash * 0x9e3779b1L + ((long) ValueOrder.hash(value) << 32);
    }
}
