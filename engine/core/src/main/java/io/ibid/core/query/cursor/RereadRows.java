package io.ibid.core.query.cursor;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rows of a system collection that a join or a subquery reads repeatedly. A collection may build each row when it is
 * read, so this list keeps them, and indexes them on demand. Confined to one execution.
 */
final class RereadRows extends AbstractList<Value.Struct> {
    private final List<Value.Struct> rows;
    private final SortedMap<Path, SortedMap<Integer, List<Value.Struct>>> indexes = new TreeMap<>();

    RereadRows(List<Value.Struct> rows) {
        this.rows = new ArrayList<>(rows);
    }

    /** Returns rows that include all whose field equals the value, in their order. */
    List<Value.Struct> candidates(Path field, Value value) {
        return indexes.computeIfAbsent(field, this::byHash).getOrDefault(ValueOrder.hash(value), List.of());
    }

    private SortedMap<Integer, List<Value.Struct>> byHash(Path field) {
        SortedMap<Integer, List<Value.Struct>> index = new TreeMap<>();
        for (Value.Struct row : rows) {
            index.computeIfAbsent(ValueOrder.hash(field.valueIn(row)), hash -> new ArrayList<>(1))
                    .add(row);
        }
        return index;
    }

    @Override
    public Value.Struct get(int index) {
        return rows.get(index);
    }

    @Override
    public int size() {
        return rows.size();
    }
}
