package io.ibid.core.query.plan;

import io.ibid.core.query.data.Span;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of values as ranges of the total order. The ranges are sorted and not empty, and neither overlap nor touch.
 * Immutable.
 *
 * @param exact whether the condition holds for exactly these values, as opposed to only some of them
 */
public record Ranges(List<Range> list, boolean exact) {
    static final Ranges ALL = new Ranges(List.of(new Range(null, null)), true);
    static final Ranges NONE = new Ranges(List.of(), true);

    /** A contiguous range of values. A null bound is open. */
    public record Range(Span.@Nullable Bound low, Span.@Nullable Bound high) {
        boolean isPoint() {
            return low != null
                    && high != null
                    && low.included()
                    && high.included()
                    && ValueOrder.compare(low.value(), high.value()) == 0;
        }

        private boolean isEmpty() {
            if (low == null || high == null) {
                return false;
            }
            int order = ValueOrder.compare(low.value(), high.value());
            return order > 0 || (order == 0 && !(low.included() && high.included()));
        }
    }

    static Ranges of(Value value) {
        Span.Bound bound = new Span.Bound(value, true);
        return new Ranges(List.of(new Range(bound, bound)), true);
    }

    static Ranges of(Span.@Nullable Bound low, Span.@Nullable Bound high) {
        Range range = new Range(low, high);
        return range.isEmpty() ? NONE : new Ranges(List.of(range), true);
    }

    /** Returns the set of these values, which may be in any order and have duplicates. */
    static Ranges points(List<Value> values) {
        List<Value> sorted = new ArrayList<>(values);
        sorted.sort(ValueOrder.TOTAL);
        List<Range> points = new ArrayList<>(sorted.size());
        Value last = null;
        for (Value value : sorted) {
            if (last == null || ValueOrder.compare(last, value) != 0) {
                Span.Bound bound = new Span.Bound(value, true);
                points.add(new Range(bound, bound));
                last = value;
            }
        }
        return new Ranges(points, true);
    }

    /** Returns the values of the same type as the given one that are less than it. */
    static Ranges below(Value value, boolean included) {
        return of(Kind.of(value).low(), new Span.Bound(value, included));
    }

    /** Returns the values of the same type as the given one that are greater than it. */
    static Ranges above(Value value, boolean included) {
        return of(new Span.Bound(value, included), Kind.of(value).high());
    }

    boolean isEmpty() {
        return list.isEmpty();
    }

    public boolean arePoints() {
        return list.stream().allMatch(Range::isPoint);
    }

    /** Returns whether MISSING is one of the values. */
    public boolean includeMissing() {
        if (list.isEmpty()) {
            return false;
        }
        Span.Bound high = list.getLast().high;
        return high == null || (high.included() && high.value() instanceof Value.Missing);
    }

    Ranges inexact() {
        return exact ? new Ranges(list, false) : this;
    }

    /**
     * Returns these ranges if there are at most {@code count}, and otherwise one inexact range that covers them all.
     */
    public Ranges atMost(int count) {
        return list.size() <= Math.max(1, count)
                ? this
                : new Ranges(List.of(new Range(list.getFirst().low, list.getLast().high)), false);
    }

    /**
     * Intersects one or more sets. It works by halves, so that many small sets are not each compared with one that
     * grows.
     */
    public static Ranges intersection(List<Ranges> sets) {
        int half = sets.size() / 2;
        return half == 0
                ? sets.getFirst()
                : intersection(sets.subList(0, half)).intersect(intersection(sets.subList(half, sets.size())));
    }

    Ranges intersect(Ranges other) {
        List<Range> common = new ArrayList<>();
        int i = 0;
        int j = 0;
        while (i < list.size() && j < other.list.size()) {
            Range a = list.get(i);
            Range b = other.list.get(j);
            Range both = new Range(
                    compareLows(a.low, b.low) >= 0 ? a.low : b.low,
                    compareHighs(a.high, b.high) <= 0 ? a.high : b.high);
            if (!both.isEmpty()) {
                common.add(both);
            }
            if (compareHighs(a.high, b.high) <= 0) {
                i++;
            } else {
                j++;
            }
        }
        return new Ranges(common, exact && other.exact);
    }

    Ranges unite(Ranges other) {
        return union(List.of(this, other));
    }

    /** Unites all sets at once, because generated statements may have thousands of them. */
    static Ranges union(List<Ranges> sets) {
        List<Range> all = new ArrayList<>();
        boolean exact = true;
        for (Ranges set : sets) {
            all.addAll(set.list);
            exact &= set.exact;
        }
        all.sort(Comparator.comparing(Range::low, Ranges::compareLows));
        List<Range> united = new ArrayList<>(all.size());
        for (Range range : all) {
            Range last = united.isEmpty() ? null : united.getLast();
            if (last == null || !touch(last.high, range.low)) {
                united.add(range);
            } else if (compareHighs(range.high, last.high) > 0) {
                united.set(united.size() - 1, new Range(last.low, range.high));
            }
        }
        return new Ranges(united, exact);
    }

    /** Returns whether no value lies between the end of one range and the beginning of the next. */
    private static boolean touch(Span.@Nullable Bound high, Span.@Nullable Bound low) {
        if (high == null || low == null) {
            return true;
        }
        int order = ValueOrder.compare(high.value(), low.value());
        return order > 0 || (order == 0 && (high.included() || low.included()));
    }

    private static int compareLows(Span.@Nullable Bound a, Span.@Nullable Bound b) {
        if (a == null || b == null) {
            return Boolean.compare(a != null, b != null);
        }
        int order = ValueOrder.compare(a.value(), b.value());
        return order != 0 ? order : Boolean.compare(b.included(), a.included());
    }

    private static int compareHighs(Span.@Nullable Bound a, Span.@Nullable Bound b) {
        if (a == null || b == null) {
            return Boolean.compare(a == null, b == null);
        }
        int order = ValueOrder.compare(a.value(), b.value());
        return order != 0 ? order : Boolean.compare(a.included(), b.included());
    }

    /** Returns whether a bound merely restricts the values to one type. */
    public static boolean isEndOfKind(Span.Bound bound) {
        return Kind.ALL.stream().anyMatch(kind -> bound.equals(kind.low) || bound.equals(kind.high));
    }

    /** The range of the values of one type, which are comparable with each other. NaN is the least number. */
    private record Kind(Span.Bound low, Span.Bound high) {
        private static final Kind BOOLEAN = new Kind(Value.FALSE, Value.TRUE, true);
        private static final Kind NUMBER = new Kind(Value.of(Double.NaN), Value.of(Double.POSITIVE_INFINITY), true);
        private static final Kind BINARY = new Kind(new Value.Binary(new byte[0]), Value.of(""), false);
        private static final Kind TEXT = new Kind(Value.of(""), Value.Array.EMPTY, false);
        private static final Kind ARRAY = new Kind(Value.Array.EMPTY, Value.Struct.EMPTY, false);
        private static final Kind STRUCT = new Kind(Value.Struct.EMPTY, Value.NULL, false);
        private static final List<Kind> ALL = List.of(BOOLEAN, NUMBER, BINARY, TEXT, ARRAY, STRUCT);

        Kind(Value low, Value high, boolean highIncluded) {
            this(new Span.Bound(low, true), new Span.Bound(high, highIncluded));
        }

        static Kind of(Value value) {
            return switch (value) {
                case Value.Bool bool -> BOOLEAN;
                case Value.Int number -> NUMBER;
                case Value.Float number -> NUMBER;
                case Value.Binary binary -> BINARY;
                case Value.Text text -> TEXT;
                case Value.Array array -> ARRAY;
                case Value.Struct struct -> STRUCT;
                case Value.Null none -> throw new AssertionError("NULL compares with nothing");
                case Value.Missing missing -> throw new AssertionError("MISSING compares with nothing");
            };
        }
    }
}
