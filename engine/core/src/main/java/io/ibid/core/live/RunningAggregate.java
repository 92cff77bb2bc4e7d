package io.ibid.core.live;

import io.ibid.core.query.cursor.ExactSum;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression.AggregateKind;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** One aggregate of one group, from which values can also be removed. */
final class RunningAggregate {
    private static final int OVERHEAD_BYTES = 192;

    private final AggregateKind kind;
    private final ExactSum sum = new ExactSum();

    /** All operands of MIN or MAX, since any of them may become the extreme. */
    private final ValueCounts values = new ValueCounts();

    private long count;

    RunningAggregate(AggregateKind kind) {
        this.kind = kind;
    }

    /** @param sign 1 to add the operand, and -1 to remove it */
    void add(Value operand, int sign) {
        if (Truth.isAbsent(operand)) {
            return;
        }
        switch (kind) {
            case COUNT -> count += Truth.isFalse(operand) ? 0 : sign;
            case SUM, AVG -> sum.add(operand, sign);
            case MIN, MAX -> values.add(operand, sign);
            case MEDIAN, MID, ARRAY_AGG -> throw new AssertionError(kind);
        }
    }

    /** Returns the aggregate's value, or null if that depends on the order of the rows. */
    @Nullable
    Value result() {
        return switch (kind) {
            case COUNT -> Value.of(count);
            case SUM -> sum.sum();
            case AVG -> sum.average();
            case MIN -> values.least();
            case MAX -> values.greatest();
            case MEDIAN, MID, ARRAY_AGG -> throw new AssertionError(kind);
        };
    }

    long bytes() {
        return OVERHEAD_BYTES + sum.digitBytes() + values.bytes();
    }
}
