package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.syntax.Expression.AggregateKind;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The running state of one aggregate in one group. */
interface Accumulator {

    void add(Value value);

    /** Returns the aggregate's value. If no added value counts, that is 0 for COUNT and otherwise MISSING. */
    Value result();

    static Accumulator of(Plan.Aggregation aggregation, Scope scope) {
        Accumulator accumulator = switch (aggregation.kind()) {
            case COUNT -> new Count(aggregation, scope);
            case SUM, AVG -> new Sum(aggregation.kind(), scope);
            case MIN -> new Extreme(-1, scope);
            case MAX -> new Extreme(1, scope);
            case MEDIAN -> new Median(scope);
            case MID -> new Middle(scope);
            case ARRAY_AGG -> new ArrayAccumulator(aggregation, scope);
        };
        return aggregation.distinct() && !(accumulator instanceof ArrayAccumulator)
                ? new Once(accumulator, scope)
                : accumulator;
    }

    /** COUNT, which skips FALSE. */
    final class Count implements Accumulator {
        private final Plan.Aggregation aggregation;
        private final Scope scope;
        private long count;

        Count(Plan.Aggregation aggregation, Scope scope) {
            this.aggregation = aggregation;
            this.scope = scope;
        }

        @Override
        public void add(Value value) {
            if (Truth.isFalse(value)) {
                String warning = aggregation.warningAboutFalse();
                if (warning != null) {
                    scope.warnings().count(warning);
                }
            } else if (!Truth.isAbsent(value)) {
                count++;
            }
        }

        @Override
        public Value result() {
            return Value.of(count);
        }
    }

    /** SUM and AVG. */
    final class Sum implements Accumulator {
        private final ExactSum sum = new ExactSum();
        private final boolean isAverage;
        private final Scope scope;

        Sum(AggregateKind kind, Scope scope) {
            this.isAverage = kind == AggregateKind.AVG;
            this.scope = scope;
        }

        @Override
        public void add(Value value) {
            long bytes = sum.digitBytes();
            sum.add(value, 1);
            if (sum.digitBytes() > bytes) {
                scope.memory().grow(sum.digitBytes() - bytes, isAverage ? "AVG" : "SUM", "group by fewer keys");
            }
        }

        @Override
        public Value result() {
            return isAverage ? sum.average() : sum.sum();
        }
    }

    /** MIN and MAX in the total order, over all values but NULL and MISSING. */
    final class Extreme implements Accumulator {
        private final int sign;
        private final Scope scope;
        private Value extreme = Value.MISSING;
        /** The largest size that the value has had. The group has already accounted for the size of a number. */
        private long bytes = Sizes.OBJECT;

        private Value latest = Value.MISSING;
        /** The last value of a sorted input that can affect the result; null until the first one is known. */
        private @Nullable Value horizon;

        Extreme(int sign, Scope scope) {
            this.scope = scope;
            this.sign = sign;
        }

        @Override
        public void add(Value value) {
            if (Truth.isAbsent(value)) {
                return;
            }
            latest = value;
            int order = Truth.isMissing(extreme) ? 1 : DateOrder.compare(value, extreme) * sign;
            if (order > 0) {
                extreme = value;
                long more = Sizes.of(value) - bytes;
                if (more > 0) {
                    scope.memory().grow(more, sign < 0 ? "MIN" : "MAX", "group by fewer keys or use smaller values");
                    bytes += more;
                }
            } else if (order == 0) {
                extreme = Comparison.preferInteger(extreme, value);
            }
        }

        /**
         * Returns whether the result is known, given that the values come sorted with the extreme first. An equal value
         * may still replace a float by an integer, and a nearby date with another offset may contradict the order.
         */
        boolean isFinal() {
            if (Truth.isMissing(extreme)) {
                return false;
            }
            if (horizon == null) {
                if (DateOrder.isZoned(extreme)) {
                    horizon = sign > 0 ? DateOrder.textBefore(extreme) : DateOrder.textAfter(extreme);
                } else if (extreme instanceof Value.Float
                        || extreme instanceof Value.Array
                        || extreme instanceof Value.Struct) {
                    horizon = extreme;
                } else {
                    return true;
                }
            }
            return Integer.signum(ValueOrder.compare(horizon, latest)) == sign;
        }

        @Override
        public Value result() {
            return extreme;
        }
    }

    /** MEDIAN: the middle value, or the mean of the middle two. */
    final class Median implements Accumulator {
        private final List<Value> values = new ArrayList<>();
        private final Scope scope;

        Median(Scope scope) {
            this.scope = scope;
        }

        @Override
        public void add(Value value) {
            if (Arithmetic.isNumber(value)) {
                scope.memory().grow(Sizes.OBJECT + 8, "MEDIAN", "narrow the WHERE clause");
                values.add(value);
            }
        }

        @Override
        public Value result() {
            if (values.isEmpty()) {
                return Value.MISSING;
            }
            values.sort(DateOrder::compare);
            int half = values.size() / 2;
            return values.size() % 2 == 1
                    ? shown(half)
                    : Arithmetic.divide(
                            Arithmetic.toFloat(Arithmetic.add(values.get(half - 1), values.get(half))), Value.of(2));
        }

        /** Returns the value at an index, or an equal integer if there is one. */
        private Value shown(int index) {
            Value shown = values.get(index);
            for (int i = index; i >= 0 && ValueOrder.compare(values.get(i), shown) == 0; i--) {
                shown = Comparison.preferInteger(shown, values.get(i));
            }
            for (int i = index; i < values.size() && ValueOrder.compare(values.get(i), shown) == 0; i++) {
                shown = Comparison.preferInteger(shown, values.get(i));
            }
            return shown;
        }
    }

    /** MID: the mean of the least and the greatest number. */
    final class Middle implements Accumulator {
        private final Extreme least;
        private final Extreme greatest;

        Middle(Scope scope) {
            least = new Extreme(-1, scope);
            greatest = new Extreme(1, scope);
        }

        @Override
        public void add(Value value) {
            if (Arithmetic.isNumber(value)) {
                least.add(value);
                greatest.add(value);
            }
        }

        @Override
        public Value result() {
            return Truth.isMissing(least.result())
                    ? Value.MISSING
                    : Arithmetic.divide(
                            Arithmetic.toFloat(Arithmetic.add(least.result(), greatest.result())), Value.of(2));
        }
    }

    /**
     * DISTINCT: passes each value on once. It does so at the end, when it is known whether an equal integer replaces a
     * float.
     */
    final class Once implements Accumulator {
        private final Accumulator next;
        private final Scope scope;
        private final TreeMap<Value, Value> seen = new TreeMap<>(ValueOrder.TOTAL);

        Once(Accumulator next, Scope scope) {
            this.next = next;
            this.scope = scope;
        }

        @Override
        public void add(Value value) {
            Value shown = seen.putIfAbsent(value, value);
            if (shown == null) {
                scope.memory().grow(3 * Sizes.OBJECT + Sizes.of(value), "DISTINCT", "narrow the WHERE clause");
            } else if (!shown.equals(value)) {
                seen.put(value, Comparison.preferInteger(shown, value));
            }
        }

        @Override
        public Value result() {
            seen.values().forEach(next::add);
            seen.clear();
            return next.result();
        }
    }
}
