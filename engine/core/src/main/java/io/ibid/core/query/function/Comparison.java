package io.ibid.core.query.function;

import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The comparison operators. Two values are comparable if they have the same type, where integers and floats count as
 * one. Values of different types are neither equal nor unequal, so the result is MISSING. Inside arrays and objects all
 * values compare, by the total order.
 */
public final class Comparison {

    /** The result for two values that are not comparable: their types differ, or one is NULL or MISSING. */
    public static final int NONE = Integer.MIN_VALUE;

    private Comparison() {}

    /** Returns a negative number, zero or a positive number, or {@link #NONE} if the values are not comparable. */
    public static int order(Value a, Value b) {
        return comparable(a, b) ? ValueOrder.compare(a, b) : NONE;
    }

    /** Returns TRUE or FALSE, or NULL or MISSING if the values are not comparable. */
    public static Value equal(Value a, Value b) {
        if (a instanceof Value.Text x && b instanceof Value.Text y) {
            return Value.of(x.value().equals(y.value()));
        }
        if (a instanceof Value.Int x && b instanceof Value.Int y) {
            return Value.of(x.value() == y.value());
        }
        return comparable(a, b) ? Value.of(ValueOrder.compare(a, b) == 0) : incomparable(a, b);
    }

    public static Value less(Value a, Value b) {
        return comparable(a, b) ? Value.of(ValueOrder.compare(a, b) < 0) : incomparable(a, b);
    }

    public static Value lessOrEqual(Value a, Value b) {
        return comparable(a, b) ? Value.of(ValueOrder.compare(a, b) <= 0) : incomparable(a, b);
    }

    /** Returns whether two values are equal in the total order, as IN, GROUP BY and DISTINCT compare them. */
    public static boolean same(Value a, Value b) {
        return ValueOrder.compare(a, b) == 0;
    }

    /**
     * Of two values that are equal in the total order, returns the one to show: an integer rather than a float, also
     * inside containers.
     */
    public static Value preferInteger(Value shown, Value other) {
        return switch (shown) {
            case Value.Float number when other instanceof Value.Int -> other;
            case Value.Array(List<Value> elements)
            when !shown.equals(other) -> {
                List<Value> preferred = new ArrayList<>(elements.size());
                for (int i = 0; i < elements.size(); i++) {
                    preferred.add(preferInteger(
                            elements.get(i), ((Value.Array) other).elements().get(i)));
                }
                yield new Value.Array(preferred);
            }
            case Value.Struct struct
            when !shown.equals(other) -> {
                Value.Struct.Builder preferred = Value.Struct.builder();
                for (int i = 0; i < struct.size(); i++) {
                    preferred.put(struct.name(i), preferInteger(struct.value(i), ((Value.Struct) other).value(i)));
                }
                yield preferred.build();
            }
            default -> shown;
        };
    }

    private static boolean comparable(Value a, Value b) {
        return switch (a) {
            case Value.Int number -> b instanceof Value.Int || b instanceof Value.Float;
            case Value.Float number -> b instanceof Value.Int || b instanceof Value.Float;
            case Value.Text text -> b instanceof Value.Text;
            case Value.Bool bool -> b instanceof Value.Bool;
            case Value.Binary binary -> b instanceof Value.Binary;
            case Value.Array array -> b instanceof Value.Array;
            case Value.Struct struct -> b instanceof Value.Struct;
            case Value.Null none -> false;
            case Value.Missing missing -> false;
        };
    }

    private static Value incomparable(Value a, Value b) {
        if (Truth.isMissing(a) || Truth.isMissing(b)) {
            return Value.MISSING;
        }
        return Truth.isNull(a) || Truth.isNull(b) ? Value.NULL : Value.MISSING;
    }

    /** Returns whether both values are strings that name the same millisecond, in whichever offset and precision. */
    public static boolean areSameDate(Value one, Value other) {
        Moment first = one instanceof Value.Text ? Moment.of(one) : null;
        Moment second = first != null && other instanceof Value.Text ? Moment.of(other) : null;
        return first != null && second != null && first.time().isEqual(second.time());
    }
}
