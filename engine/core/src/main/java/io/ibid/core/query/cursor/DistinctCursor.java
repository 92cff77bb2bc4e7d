package io.ibid.core.query.cursor;

import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueKey;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Returns each result row once. It reads its whole input first, because of two rows that differ only as 1 and 1.0 do,
 * the one with the integer is returned, whichever came first.
 */
final class DistinctCursor implements Cursor {
    private static final String REMEDY = "narrow the WHERE clause or select fewer fields";

    private final Cursor input;
    private final Scope scope;
    private final KeptTuples memory;
    private @Nullable Iterator<Tuple> tuples;

    DistinctCursor(Cursor input, Scope scope, KeptTuples memory) {
        this.memory = memory;
        this.input = input;
        this.scope = scope;
    }

    @Override
    public boolean next() {
        if (tuples == null) {
            tuples = collect().iterator();
        }
        if (!tuples.hasNext()) {
            return false;
        }
        memory.restore(tuples.next());
        return true;
    }

    private List<Tuple> collect() {
        Map<Key, Tuple> firsts = new LinkedHashMap<>();
        long number = 0;
        while (input.next()) {
            ResultRow output = scope.output;
            if (output == null) {
                throw new AssertionError("DISTINCT before the projection");
            }
            Key key = new Key(output.value());
            Tuple first = firsts.get(key);
            if (first == null) {
                firsts.put(key, memory.keep(Tuple.of(scope, List.of(), null, number++), "DISTINCT", REMEDY));
                // The key of a row that is a document is a decoded copy of it.
                long copies = output.document() == null ? 1 : 2;
                scope.memory().grow(3 * Sizes.OBJECT + copies * Sizes.of(key.row), "DISTINCT", REMEDY);
            } else if (first.output() != null) {
                Value.Struct shown = first.output().value();
                Value preferred = Comparison.preferInteger(shown, key.row);
                if (preferred != shown) {
                    firsts.put(key, withOutput(first, (Value.Struct) preferred));
                }
            }
        }
        return new ArrayList<>(firsts.values());
    }

    private static Tuple withOutput(Tuple tuple, Value.Struct output) {
        return new Tuple(
                tuple.rows(),
                tuple.groupKeys(),
                tuple.aggregates(),
                new ComputedRow(output),
                tuple.keys(),
                tuple.number());
    }

    @Override
    public void close() {
        input.close();
    }

    /** A row as a hash key, with the equality of the total order. */
    private static final class Key implements ValueKey {
        private final Value.Struct row;

        Key(Value.Struct row) {
            this.row = row;
        }

        @Override
        public Value value() {
            return row;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && ValueOrder.compare(row, that.row) == 0;
        }

        @Override
        public int hashCode() {
            return ValueOrder.hash(row);
        }
    }
}
