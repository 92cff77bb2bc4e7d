package io.ibid.core.query.cursor;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row that a sort has buffered: the state of the scope, and the values of the sort keys. */
record Tuple(
        @Nullable Row[] rows,
        Value[] groupKeys,
        Value[] aggregates,
        @Nullable ResultRow output,
        Value[] keys,
        long number) {

    /** @param first the value of the first key, or null if it must be evaluated */
    static Tuple of(Scope scope, List<Plan.SortKey> sortKeys, @Nullable Value first, long number) {
        Value[] keys = new Value[sortKeys.size()];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = i == 0 && first != null ? first : sortKeys.get(i).key().evaluate(scope);
        }
        return new Tuple(scope.rows.clone(), scope.groupKeys, scope.aggregates, scope.output, keys, number);
    }

    Tuple withRows(@Nullable Row[] others) {
        return new Tuple(others, groupKeys, aggregates, output, keys, number);
    }

    void restore(Scope scope) {
        System.arraycopy(rows, 0, scope.rows, 0, rows.length);
        scope.groupKeys = groupKeys;
        scope.aggregates = aggregates;
        scope.output = output;
    }

    long bytes() {
        long bytes = 2 * Sizes.OBJECT + Sizes.of(keys) + Sizes.of(groupKeys) + Sizes.of(aggregates);
        for (Row row : rows) {
            bytes += row == null ? 8 : row.memoryBytes();
        }
        return bytes;
    }

    /** Returns whether the leading sort keys of both tuples are equal. */
    boolean agrees(Tuple other, int first) {
        for (int i = 0; i < first; i++) {
            if (ValueOrder.compare(keys[i], other.keys[i]) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Compares by the sort keys. Ties between documents are ordered by id, and other ties by arrival. */
    int compareTo(Tuple other, List<Plan.SortKey> sortKeys) {
        for (int i = 0; i < keys.length; i++) {
            int order = DateOrder.compare(keys[i], other.keys[i]);
            if (order != 0) {
                return sortKeys.get(i).descending() ? -order : order;
            }
        }
        Row document = document();
        Row otherDocument = other.document();
        int order = document == null || otherDocument == null
                ? 0
                : document.documentId().compareTo(otherDocument.documentId());
        return order == 0 ? Long.compare(number, other.number) : order;
    }

    /** Returns the document that the row came from, or null if it did not come from a single document. */
    private @Nullable Row document() {
        return rows.length > 1 || groupKeys.length > 0 || aggregates.length > 0 ? null : rows[0];
    }
}
