package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.NearDates;
import io.ibid.core.query.plan.Ranges;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of an index that contain all entries which meet some conditions. Index keys are used from the first on. As
 * long as a key is restricted to single values, the next key may narrow the search further. The first key with ranges
 * is the last that is used.
 *
 * @param spans disjoint spans, in the order of the index
 * @param keys the number of keys that are used
 * @param fixedKeys the number of leading keys that have the same single value in all spans
 * @param covered for each condition, whether the spans imply it
 * @param includeMissing whether the first key may be MISSING in the spans
 */
public record IndexSpans(List<Span> spans, int keys, int fixedKeys, boolean[] covered, boolean includeMissing) {

    /**
     * @param conditions the conditions, all of which must be met
     * @param scope the scope in which the conditions' operands are evaluated
     */
    public static IndexSpans of(
            IndexShape index, List<Restriction> conditions, Source source, Scope scope, Directives directives) {
        boolean[] covered = new boolean[conditions.size()];
        List<Ranges> used = new ArrayList<>();
        int fixed = 0;
        int count = 1;
        for (IndexShape.Key key : index.keys()) {
            NearDates near = (date, minutes) -> {
                List<Ranges> keys = new ArrayList<>(used);
                keys.add(NearDates.around(date));
                List<Span> around = new ArrayList<>();
                add(around, index, keys, 0, new ArrayList<>());
                return DateOrder.isDate(date)
                        && around.stream().allMatch(span -> source.hasOnlyOffset(index, span, minutes, scope.limits));
            };
            Ranges ranges = ranges(key.path(), conditions, scope, directives, near, covered, count);
            if (ranges == null) {
                break;
            }
            used.add(ranges);
            count *= Math.max(1, ranges.list().size());
            if (!ranges.arePoints()) {
                break;
            }
            if (count == 1 && fixed == used.size() - 1) {
                fixed++;
            }
        }
        List<Span> spans = new ArrayList<>(count);
        add(spans, index, used, 0, new ArrayList<>());
        boolean includeMissing = used.isEmpty() || used.getFirst().includeMissing();
        return new IndexSpans(List.copyOf(spans), used.size(), fixed, covered, includeMissing);
    }

    /**
     * Returns the allowed values of one key, or null if it is unrestricted. Marks the conditions that these values
     * imply.
     */
    private static @Nullable Ranges ranges(
            Path path,
            List<Restriction> conditions,
            Scope scope,
            Directives directives,
            NearDates near,
            boolean[] covered,
            int spansBefore) {
        List<Ranges> sets = new ArrayList<>();
        List<Integer> exact = new ArrayList<>();
        for (int i = 0; i < conditions.size(); i++) {
            Ranges ranges = conditions.get(i).ranges(path, scope, directives.inListMax(), near);
            if (ranges != null) {
                sets.add(ranges);
                if (ranges.exact()) {
                    exact.add(i);
                }
            }
        }
        if (sets.isEmpty()) {
            return null;
        }
        Ranges all = Ranges.intersection(sets);
        int most = all.arePoints() ? Math.max(directives.inListMax(), 1) : directives.rangesMax();
        Ranges limited = all.atMost(most / spansBefore);
        if (limited.list().size() == all.list().size()) {
            exact.forEach(i -> covered[i] = true);
        }
        return limited;
    }

    private static void add(List<Span> spans, IndexShape index, List<Ranges> keys, int at, List<Value> equal) {
        if (at == keys.size()) {
            spans.add(new Span(equal, null, null));
            return;
        }
        List<Ranges.Range> ranges = keys.get(at).list();
        boolean points = keys.get(at).arePoints();
        for (Ranges.Range range : index.keys().get(at).descending() ? ranges.reversed() : ranges) {
            if (points && range.low() != null) {
                equal.addLast(range.low().value());
                add(spans, index, keys, at + 1, equal);
                equal.removeLast();
            } else {
                spans.add(new Span(equal, range.low(), range.high()));
            }
        }
    }

    /** Ends the spans that hold all values of a field before NULL and MISSING, which sort last. */
    IndexSpans withoutAbsent(IndexShape index, Path field) {
        List<Span> present = new ArrayList<>(spans.size());
        for (Span span : spans) {
            int next = span.equal().size();
            boolean holdsAll = span.low() == null
                    && span.high() == null
                    && next < index.keys().size()
                    && index.keys().get(next).path().equals(field);
            present.add(holdsAll ? new Span(span.equal(), null, new Span.Bound(Value.NULL, false)) : span);
        }
        return new IndexSpans(present, keys, fixedKeys, covered, includeMissing);
    }

    /** Returns the number of leading keys that have a single value within each span. */
    int constantKeys() {
        return spans.stream().mapToInt(span -> span.equal().size()).min().orElse(0);
    }

    /** Returns whether a document has an entry in a span of an index. */
    public static boolean contains(Span span, IndexShape index, Row row) {
        int equal = span.equal().size();
        for (int i = 0; i < equal; i++) {
            if (ValueOrder.compare(span.equal().get(i), key(row, index, i)) != 0) {
                return false;
            }
        }
        if (equal == index.keys().size()) {
            return true;
        }
        Value next = key(row, index, equal);
        return isWithin(span.low(), next, 1) && isWithin(span.high(), next, -1);
    }

    static Value key(Row row, IndexShape index, int i) {
        Path path = index.keys().get(i).path();
        return FieldUse.isOfId(path) ? Navigation.follow(row.id(), path, 1) : row.field(path);
    }

    private static boolean isWithin(Span.@Nullable Bound bound, Value value, int sign) {
        if (bound == null) {
            return true;
        }
        int order = ValueOrder.compare(value, bound.value()) * sign;
        return order > 0 || (order == 0 && bound.included());
    }

    /** Returns the spans in the order in which they are read. */
    public List<Span> inDirection(boolean reverse) {
        return reverse ? spans.reversed() : spans;
    }
}
