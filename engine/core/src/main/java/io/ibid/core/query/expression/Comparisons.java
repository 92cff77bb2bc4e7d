package io.ibid.core.query.expression;

import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.value.Value;

/** The ways in which the comparison operators treat dates that are strings. See {@link DateOrder}. */
enum Comparisons {
    /** By their text, as peers of all releases evaluate the canonical text of a subscription. */
    BY_TEXT,
    /** By their times if their offsets differ, and otherwise by their text. */
    ACROSS_OFFSETS,
    /** By their times. */
    WITH_CLOCK;

    Value equal(Value a, Value b) {
        return this == WITH_CLOCK
                ? Comparison.equal(DateOrder.comparableWith(b, a), DateOrder.comparableWith(a, b))
                : Comparison.equal(a, b);
    }

    Value less(Value a, Value b) {
        return switch (this) {
            case BY_TEXT -> Comparison.less(a, b);
            case ACROSS_OFFSETS -> DateOrder.less(a, b);
            case WITH_CLOCK -> Comparison.less(DateOrder.comparableWith(b, a), DateOrder.comparableWith(a, b));
        };
    }

    Value lessOrEqual(Value a, Value b) {
        return switch (this) {
            case BY_TEXT -> Comparison.lessOrEqual(a, b);
            case ACROSS_OFFSETS -> DateOrder.lessOrEqual(a, b);
            case WITH_CLOCK -> Comparison.lessOrEqual(DateOrder.comparableWith(b, a), DateOrder.comparableWith(a, b));
        };
    }
}
