package io.ibid.core.query.plan;

import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.ClockTimes;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.function.LikePattern;
import io.ibid.core.query.function.Truth;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * A condition on one field that depends on no other field of its row, so that the matching values are known before a
 * row is read.
 *
 * @param operands the expressions that the field is compared with
 * @param constant whether the operands depend on no row at all, as opposed to the rows of earlier FROM terms
 */
public record FieldTest(Path path, Kind kind, List<Compiled> operands, boolean constant) {

    public enum Kind {
        EQUAL,
        NOT_EQUAL,
        LESS,
        LESS_EQUAL,
        GREATER,
        GREATER_EQUAL,
        /**
         * Not before the operand in the sort order, whatever its type, as {@code [field, …] > [operand, …]} requires.
         */
        FROM,
        /** Not after the operand in the sort order, whatever its type. */
        UP_TO,
        /** Equal to one of the operands. */
        LISTED,
        /** Equal to one of the elements of the only operand. */
        ELEMENT,
        BETWEEN,
        NOT_BETWEEN,
        NULL,
        NOT_NULL,
        MISSING,
        NOT_MISSING,
        /** Matches a pattern, which has an escape character. */
        LIKE;

        /** Estimates the share of documents that pass the test. */
        public double share() {
            return switch (this) {
                case EQUAL, NULL, MISSING -> 0.1;
                case LISTED, ELEMENT, BETWEEN, LIKE -> 0.25;
                case LESS, LESS_EQUAL, GREATER, GREATER_EQUAL, FROM, UP_TO -> 0.33;
                case NOT_EQUAL, NOT_BETWEEN, NOT_NULL, NOT_MISSING -> 0.9;
            };
        }

        /**
         * Returns whether the test allows only single values, so that the next key of an index can narrow the search.
         */
        public boolean namesValues() {
            return this == EQUAL || this == LISTED || this == ELEMENT || this == NULL || this == MISSING;
        }

        /** Returns the kind that is TRUE exactly where this one is FALSE, or this kind itself if there is none. */
        public Kind complement() {
            return switch (this) {
                case EQUAL -> NOT_EQUAL;
                case NOT_EQUAL -> EQUAL;
                case LESS -> GREATER_EQUAL;
                case LESS_EQUAL -> GREATER;
                case GREATER -> LESS_EQUAL;
                case GREATER_EQUAL -> LESS;
                case BETWEEN -> NOT_BETWEEN;
                case NOT_BETWEEN -> BETWEEN;
                case NULL -> NOT_NULL;
                case NOT_NULL -> NULL;
                case MISSING -> NOT_MISSING;
                case NOT_MISSING -> MISSING;
                case LISTED, ELEMENT, LIKE, FROM, UP_TO -> this;
            };
        }

        /** Returns the same comparison with its sides swapped. */
        public Kind mirrored() {
            return switch (this) {
                case LESS -> GREATER;
                case LESS_EQUAL -> GREATER_EQUAL;
                case GREATER -> LESS;
                case GREATER_EQUAL -> LESS_EQUAL;
                default -> this;
            };
        }
    }

    /**
     * Returns the values for which the test is TRUE. A list of more than {@code inListMax} values becomes one range.
     */
    Ranges ranges(Scope scope, int inListMax, NearDates near) {
        return switch (kind) {
            case NULL -> Ranges.of(Value.NULL);
            case MISSING -> Ranges.of(Value.MISSING);
            case NOT_MISSING -> Ranges.of(null, new Span.Bound(Value.MISSING, false));
            case NOT_NULL ->
                Ranges.of(null, new Span.Bound(Value.NULL, false))
                        .unite(Ranges.of(new Span.Bound(Value.NULL, false), null));
            case LISTED -> {
                List<Value> values = operands.stream()
                        .map(operand -> operand.evaluate(scope))
                        .toList();
                yield listed(values, inListMax);
            }
            case ELEMENT ->
                operands.getFirst().evaluate(scope) instanceof Value.Array(List<Value> values)
                        ? listed(values, inListMax)
                        : Ranges.NONE;
            case BETWEEN, NOT_BETWEEN ->
                ordered(operands.get(0).evaluate(scope), operands.get(1).evaluate(scope), near);
            case FROM, UP_TO -> acrossTypes(operands.getFirst().evaluate(scope));
            case LIKE -> like(operands.get(0).evaluate(scope), operands.get(1).evaluate(scope));
            case EQUAL, NOT_EQUAL, LESS, LESS_EQUAL, GREATER, GREATER_EQUAL -> {
                Value value = operands.getFirst().evaluate(scope);
                yield ordered(value, value, near);
            }
        };
    }

    /**
     * Returns the ranges of a comparison or of BETWEEN, by the rules of {@link DateOrder}. They reach beyond the text of
     * a date only if a date near it may have another offset.
     */
    private Ranges ordered(Value low, Value high, NearDates near) {
        Ranges plain = byTotalOrder(low, high);
        if (meetsClock()) {
            Ranges dates = near.allHaveOffset(low, 0) && near.allHaveOffset(high, 0)
                    ? datesWithin(
                            DateOrder.minuteNear(low, 0, DateOrder.BEFORE_ALL),
                            DateOrder.minuteNear(high, 1, DateOrder.AFTER_ALL))
                    : datesWithin(DateOrder.textBefore(low), DateOrder.textAfter(high));
            return Ranges.union(List.of(
                    plain,
                    byTotalOrder(DateOrder.instantOf(low), DateOrder.instantOf(high)),
                    byTotalOrder(low, DateOrder.instantOf(high)),
                    byTotalOrder(DateOrder.instantOf(low), high),
                    dates));
        }
        if (kind == Kind.EQUAL || kind == Kind.NOT_EQUAL || (keepsOrder(low, near) && keepsOrder(high, near))) {
            return plain;
        }
        return plain.unite(datesWithin(DateOrder.textBefore(low), DateOrder.textAfter(high)));
    }

    private static boolean keepsOrder(Value bound, NearDates near) {
        Integer minutes = DateOrder.offsetMinutes(bound);
        return minutes == null || near.allHaveOffset(bound, minutes);
    }

    private boolean meetsClock() {
        for (Compiled operand : operands) {
            if (ClockTimes.CALLED.includes(operand.expression())) {
                return true;
            }
        }
        return false;
    }

    private Ranges byTotalOrder(Value low, Value high) {
        return kind == Kind.BETWEEN || kind == Kind.NOT_BETWEEN ? between(low, high) : compared(low);
    }

    /** Returns the strings among which are all dates whose time passes the test, given a text beyond each bound. */
    private Ranges datesWithin(Value before, Value after) {
        boolean isBetween = kind == Kind.EQUAL || kind == Kind.BETWEEN;
        boolean hasLow = isBetween || kind == Kind.GREATER || kind == Kind.GREATER_EQUAL;
        boolean hasHigh = isBetween || kind == Kind.LESS || kind == Kind.LESS_EQUAL;
        return Ranges.of(
                        new Span.Bound(hasLow ? before : DateOrder.BEFORE_ALL, true),
                        new Span.Bound(hasHigh ? after : DateOrder.AFTER_ALL, false))
                .inexact();
    }

    /**
     * Returns the range of FROM or UP_TO. Inside an array MISSING becomes NULL, so these two, which end the sort order,
     * count as one value.
     */
    private Ranges acrossTypes(Value value) {
        boolean isLast = Truth.isAbsent(value);
        Span.Bound bound = new Span.Bound(isLast ? Value.NULL : value, true);
        return (kind == Kind.FROM ? Ranges.of(bound, null) : Ranges.of(null, isLast ? null : bound)).inexact();
    }

    private static Ranges listed(List<Value> values, int inListMax) {
        return Ranges.points(
                        values.stream().filter(value -> !Truth.isAbsent(value)).toList())
                .atMost(inListMax);
    }

    private Ranges compared(Value value) {
        if (Truth.isAbsent(value)) {
            return Ranges.NONE;
        }
        return switch (kind) {
            case EQUAL -> Ranges.of(value);
            case LESS -> Ranges.below(value, false);
            case LESS_EQUAL -> Ranges.below(value, true);
            case GREATER -> Ranges.above(value, false);
            case GREATER_EQUAL -> Ranges.above(value, true);
            default -> Ranges.below(value, false).unite(Ranges.above(value, false));
        };
    }

    /**
     * Returns the ranges of BETWEEN or NOT BETWEEN. A NULL or MISSING bound makes its comparison unknown, so BETWEEN
     * can then only be FALSE, by the other bound.
     */
    private Ranges between(Value low, Value high) {
        if (kind == Kind.BETWEEN) {
            return Truth.isAbsent(low) || Truth.isAbsent(high)
                    ? Ranges.NONE
                    : Ranges.above(low, true).intersect(Ranges.below(high, true));
        }
        Ranges below = Truth.isAbsent(low) ? Ranges.NONE : Ranges.below(low, false);
        return Truth.isAbsent(high) ? below : below.unite(Ranges.above(high, false));
    }

    private static Ranges like(Value pattern, Value escape) {
        LikePattern compiled = pattern instanceof Value.Text(String text)
                        && escape instanceof Value.Text(String mark)
                        && !mark.isEmpty()
                        && mark.codePointCount(0, mark.length()) == 1
                ? LikePattern.compile(text, mark.codePointAt(0), false)
                : null;
        if (compiled == null) {
            // The pattern is invalid. The filter reports that when it tests the first string.
            return Ranges.above(Value.of(""), true).inexact();
        }
        LikePattern.Beginning beginning = compiled.beginning();
        Value prefix = Value.of(beginning.text());
        if (beginning.whole()) {
            return Ranges.of(prefix);
        }
        String after = beginning.after();
        Ranges ranges = Ranges.above(prefix, true);
        if (after != null) {
            ranges = ranges.intersect(Ranges.below(Value.of(after), false));
        }
        return beginning.any() ? ranges : ranges.inexact();
    }
}
