package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** Checks the {@link DateOrder} of rows that no sort has compared, because an index has given their order. */
final class DateOrderCursor implements Cursor {
    private final Cursor input;
    private final Scope scope;
    private final List<Path> keys;
    private List<Value> previous = List.of();

    private DateOrderCursor(Cursor input, Scope scope, List<Path> keys) {
        this.input = input;
        this.scope = scope;
        this.keys = keys;
    }

    /** Returns the input itself unless its plan relies on the order of an index. */
    static Cursor over(Cursor input, Plan plan, List<Plan.SortKey> sortKeys, Scope scope) {
        if (sortKeys.isEmpty() || !streamsFromIndex(plan)) {
            return input;
        }
        List<Path> keys = new ArrayList<>();
        for (Plan.SortKey key : sortKeys) {
            if (key.key().expression() instanceof Expression.Field field && field.term() == 0) {
                keys.add(field.path());
            }
        }
        return new DateOrderCursor(input, scope, keys);
    }

    private static boolean streamsFromIndex(Plan plan) {
        return switch (plan) {
            case Plan.IndexScan scan -> true;
            case Plan.Project project -> streamsFromIndex(project.input());
            case Plan.Slice slice -> streamsFromIndex(slice.input());
            case Plan.Distinct distinct -> streamsFromIndex(distinct.input());
            case Plan.Filter filter -> streamsFromIndex(filter.input());
            case Plan.Join join -> streamsFromIndex(join.input());
            default -> false;
        };
    }

    @Override
    public boolean next() {
        if (!input.next()) {
            return false;
        }
        Row row = scope.rows[0];
        if (row != null) {
            List<Value> current = new ArrayList<>(keys.size());
            keys.forEach(key -> current.add(Navigation.field(row, key)));
            int key = 0;
            while (key < previous.size() && DateOrder.compare(previous.get(key), current.get(key)) == 0) {
                key++;
            }
            previous = current;
        }
        return true;
    }

    @Override
    public void close() {
        input.close();
    }
}
