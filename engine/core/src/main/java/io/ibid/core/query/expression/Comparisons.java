package io.ibid.core.query.expression;

import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.value.Value;

/** The ways in which the comparison operators treat dates that are strings. See {@link DateOrder}. */
enum Comparisons {
    /** By their text, as every peer evaluates a subscription. */
    OF_FILTERS,
    /** By their text, unless their times contradict it. */
    OF_STATEMENTS,
    /** By their times. */
    WITH_CLOCK;

    Value equal(Value a, Value b) {
        return this == WITH_CLOCK
                ? Comparison.equal(DateOrder.comparableWith(b, a), DateOrder.comparableWith(a, b))
                : Comparison.equal(a, b);
    }

    Value less(Value a, Value b) {
        return switch (this) {
            case OF_FILTERS -> Comparison.less(a, b);
            case OF_STATEMENTS -> DateOrder.less(a, b);
            case WITH_CLOCK -> Comparison.less(DateOrder.comparableWith(b, a), DateOrder.comparableWith(a, b));
        };
    }

    Value lessOrEqual(Value a, Value b) {
        return switch (this) {
            case OF_FILTERS -> Comparison.lessOrEqual(a, b);
            case OF_STATEMENTS -> DateOrder.lessOrEqual(a, b);
            case WITH_CLOCK -> Comparison.lessOrEqual(DateOrder.comparableWith(b, a), DateOrder.comparableWith(a, b));
        };
    }
}
