package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a statement requires of the rows of a FROM term, beyond its conditions.
 *
 * @param order the requested order; empty if any order will do, and null if no index could provide it
 * @param use the fields that the statement reads of each row, not counting its conditions
 * @param bounds how many rows are needed if they come in the requested order; null for all
 * @param changed the fields that the statement changes while it reads
 * @param ranking the requested order if it is by rank, and otherwise null
 * @param extreme whether the statement needs only the first value of that order but for NULL and MISSING, as a lone MIN
 *     or MAX does. Rows in another order are then all read, and not sorted
 */
public record RowRequirements(
        @Nullable List<OrderKey> order,
        FieldUse use,
        Plan.@Nullable Bounds bounds,
        SortedSet<Path> changed,
        Plan.@Nullable Ranking ranking,
        boolean extreme) {
    public RowRequirements(
            @Nullable List<OrderKey> order, FieldUse use, Plan.@Nullable Bounds bounds, SortedSet<Path> changed) {
        this(order, use, bounds, changed, null, false);
    }

    /** Requires all rows in full, in any order. */
    static final RowRequirements ALL = new RowRequirements(List.of(), FieldUse.WHOLE, null, new TreeSet<>());

    /** One field to sort by. */
    public record OrderKey(Path path, boolean descending) {}

    /** Returns the sort keys as fields of a term, or null if one of the keys is not such a field. */
    public static @Nullable List<OrderKey> order(List<Plan.SortKey> keys, int term) {
        List<OrderKey> order = new ArrayList<>(keys.size());
        for (Plan.SortKey key : keys) {
            if (!(key.key().expression() instanceof Expression.Field field) || field.term() != term) {
                return null;
            }
            order.add(new OrderKey(field.path(), key.descending()));
        }
        return order;
    }

    /** Returns whether the rows may come in any order. */
    boolean takesAnyOrder() {
        return order != null && order.isEmpty();
    }

    /** Returns whether a change by the statement can move a document within the index. */
    boolean moves(IndexShape index) {
        return changed.stream()
                .anyMatch(path -> index.keys().stream()
                        .anyMatch(
                                key -> path.startsWith(key.path()) || key.path().startsWith(path)));
    }
}
