package io.ibid.core.query.cursor;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.plan.NearDates;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Ranges;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the {@link DateOrder} of rows that no sort has compared, because an index has given their order. That includes
 * the rows just beyond a LIMIT.
 */
final class DateOrderCursor implements Cursor {
    private record Key(Path path, boolean descending) {}

    private final Cursor input;
    private final Plan plan;
    private final Plan.IndexScan scan;
    private final List<Key> keys = new ArrayList<>();
    private final Cursors cursors;
    private final Source source;
    private final Scope scope;
    private List<Value> previous = List.of();

    private DateOrderCursor(
            Plan plan, Plan.IndexScan scan, List<Plan.SortKey> sortKeys, Cursors cursors, Source source, Scope scope) {
        this.plan = plan;
        this.scan = scan;
        this.cursors = cursors;
        this.source = source;
        this.scope = scope;
        for (Plan.SortKey key : sortKeys) {
            if (!(key.key().expression() instanceof Expression.Field field) || field.term() != 0) {
                break;
            }
            keys.add(new Key(field.path(), key.descending()));
        }
        input = cursors.open(plan);
    }

    /** Opens a plan, with the check if it relies on the order of an index. */
    static Cursor over(Plan plan, List<Plan.SortKey> sortKeys, Cursors cursors, Source source, Scope scope) {
        Plan lowest = plan;
        int ordered = sortKeys.size();
        for (Plan step = plan; step != null && ordered > 0; step = inputOf(step)) {
            ordered = step instanceof Plan.Sort sort ? sort.presorted() : ordered;
            lowest = step;
        }
        return ordered > 0 && lowest instanceof Plan.IndexScan scan
                ? new DateOrderCursor(plan, scan, sortKeys.subList(0, ordered), cursors, source, scope)
                : cursors.open(plan);
    }

    /** Returns null unless the step keeps the order of its input. */
    private static @Nullable Plan inputOf(Plan step) {
        return switch (step) {
            case Plan.Project project -> project.input();
            case Plan.Slice slice -> slice.input();
            case Plan.Sort sort -> sort.input();
            case Plan.Distinct distinct -> distinct.input();
            case Plan.Filter filter -> filter.input();
            case Plan.Join join -> join.input();
            default -> null;
        };
    }

    @Override
    public boolean next() {
        if (!input.next()) {
            checkBeyondLimit();
            previous = List.of();
            return false;
        }
        previous = comparedWithPrevious();
        return true;
    }

    /** Returns the keys of the current row. */
    private List<Value> comparedWithPrevious() {
        Row row = scope.rows[0];
        if (row == null) {
            return previous;
        }
        List<Value> current = new ArrayList<>(keys.size());
        keys.forEach(key -> current.add(Navigation.field(row, key.path())));
        int key = 0;
        while (key < previous.size() && DateOrder.compare(previous.get(key), current.get(key)) == 0) {
            key++;
        }
        return current;
    }

    /** Reads the rows again up to the last that could precede the last result in time, unless all share its offset. */
    private void checkBeyondLimit() {
        int dated = 0;
        while (dated < previous.size() && !DateOrder.mayBeZoned(previous.get(dated))) {
            dated++;
        }
        Plan unlimited = dated == previous.size() ? null : belowLimit();
        if (unlimited == null || hasOneOffset(keys.get(dated).path(), previous.get(dated))) {
            return;
        }
        List<Value> end = new ArrayList<>(previous.subList(0, dated));
        Value last = previous.get(dated);
        end.add(keys.get(dated).descending() ? DateOrder.textBefore(last) : DateOrder.textAfter(last));
        input.close();
        try (Cursor rows = cursors.open(unlimited)) {
            while (rows.next() && !isAfter(comparedWithPrevious(), end)) {
                scope.limits.check();
            }
        }
    }

    /** Returns the rows from which a LIMIT chooses, or null if there is none. */
    private @Nullable Plan belowLimit() {
        Plan below = null;
        for (Plan step = plan; step != null; step = inputOf(step)) {
            if ((step instanceof Plan.Slice slice && slice.bounds().limit() != null)
                    || (step instanceof Plan.Sort && below != null)) {
                below = inputOf(step);
            }
        }
        return below;
    }

    private boolean hasOneOffset(Path path, Value date) {
        Integer minutes = DateOrder.offsetMinutes(date);
        if (minutes == null) {
            return true;
        }
        IndexShape index = scan.shape();
        Ranges.Range around = NearDates.around(date).list().getFirst();
        return scan.spans() instanceof Plan.Spans.Known(List<Span> spans)
                && spans.stream().allMatch(span -> {
                    int key = span.equal().size();
                    Span near = new Span(span.equal(), around.low(), around.high());
                    return key < index.keys().size()
                            && index.keys().get(key).path().equals(path)
                            && source.hasOnlyOffset(index, near, minutes, scope.limits);
                });
    }

    private boolean isAfter(List<Value> current, List<Value> end) {
        for (int i = 0; i < end.size(); i++) {
            int order = ValueOrder.compare(current.get(i), end.get(i));
            if (order != 0) {
                return order > 0 != keys.get(i).descending();
            }
        }
        return false;
    }

    @Override
    public void close() {
        input.close();
    }
}
