package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueKey;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Groups its input in memory, and returns the groups in the order of their keys, so that all access paths and observers
 * agree. Without keys there is one group, even for no rows.
 */
final class GroupCursor implements Cursor {
    private static final String REMEDY = "narrow the WHERE clause or group by fewer keys";

    private final Cursor input;
    private final Scope scope;
    private final Plan.Group plan;
    private @Nullable Iterator<Group> groups;

    GroupCursor(Cursor input, Scope scope, Plan.Group plan) {
        this.input = input;
        this.scope = scope;
        this.plan = plan;
    }

    @Override
    public boolean next() {
        if (groups == null) {
            List<Group> sorted = new ArrayList<>(collect().values());
            sorted.sort((a, b) -> compare(a.shown, b.shown));
            groups = sorted.iterator();
        }
        if (!groups.hasNext()) {
            return false;
        }
        Group group = groups.next();
        scope.groupKeys = group.shown;
        scope.aggregates = group.totals.results();
        return true;
    }

    private Map<Key, Group> collect() {
        Map<Key, Group> byKey = new LinkedHashMap<>();
        if (plan.keys().isEmpty()) {
            Key only = new Key(new Value[0]);
            byKey.put(only, open(only));
        }
        while (input.next()) {
            Value[] values = new Value[plan.keys().size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = plan.keys().get(i).evaluate(scope);
            }
            Key key = new Key(values);
            Group group = byKey.get(key);
            if (group == null) {
                group = open(key);
                byKey.put(key, group);
                scope.memory()
                        .grow(
                                4 * Sizes.OBJECT
                                        + Sizes.of(values)
                                        + 4L
                                                * Sizes.OBJECT
                                                * plan.aggregations().size(),
                                "GROUP BY",
                                REMEDY);
            } else {
                for (int i = 0; i < values.length; i++) {
                    group.shown[i] = Comparison.preferInteger(group.shown[i], values[i]);
                }
            }
            group.totals.add(scope);
            if (plan.sorted() && group.totals.isExtremeFinal()) {
                break;
            }
        }
        Arrays.fill(scope.rows, null); // a sort of the groups would count the last document once for each
        return byKey;
    }

    private static int compare(Value[] keys, Value[] others) {
        int order = 0;
        for (int i = 0; i < keys.length && order == 0; i++) {
            order = ValueOrder.compare(keys[i], others[i]);
        }
        return order;
    }

    private Group open(Key key) {
        return new Group(key.values.clone(), new Totals(plan.aggregations(), scope));
    }

    @Override
    public void close() {
        input.close();
    }

    private record Group(Value[] shown, Totals totals) {}

    /** The values of the group keys. NULL and MISSING are distinct values. */
    private static final class Key implements ValueKey {
        private final Value[] values;

        Key(Value[] values) {
            this.values = values;
        }

        @Override
        public Value value() {
            return values.length == 1 ? values[0] : new Value.Array(Arrays.asList(values));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && compare(values, that.values) == 0;
        }

        @Override
        public int hashCode() {
            int hash = 0;
            for (Value value : values) {
                hash = hash * 31 + ValueOrder.hash(value);
            }
            return hash;
        }
    }
}
