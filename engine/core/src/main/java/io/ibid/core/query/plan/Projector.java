package io.ibid.core.query.plan;

import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the result row from the scope's current row. */
public sealed interface Projector {

    ResultRow project(Scope scope);

    /** {@code *}, and {@code alias.*} alone. */
    record Document(int term) implements Projector {
        @Override
        public ResultRow project(Scope scope) {
            Row row = scope.wholeRow(term);
            return row == null ? new ComputedRow(Value.Struct.EMPTY) : new DocumentRow(row);
        }
    }

    /**
     * {@code *} in a join: all documents, each under its alias. The aliases are sorted, and {@code terms} has the
     * number of each one's term.
     */
    record AllDocuments(String[] aliases, int[] terms) implements Projector {

        public static AllDocuments of(List<String> aliases) {
            List<String> sorted = aliases.stream().sorted(ValueOrder.KEYS).toList();
            return new AllDocuments(
                    sorted.toArray(new String[0]),
                    sorted.stream().mapToInt(aliases::indexOf).toArray());
        }

        @Override
        public ResultRow project(Scope scope) {
            Row[] documents = new Row[terms.length];
            for (int i = 0; i < terms.length; i++) {
                documents[i] = scope.wholeRow(terms[i]);
            }
            return new JoinedRow(aliases, documents);
        }
    }

    /** Adds the composite {@code _id} to the rows that another projector computes for a join. */
    record Identified(Projector projector, List<String> aliases) implements Projector {
        @Override
        public ResultRow project(Scope scope) {
            Value.Struct.Builder identity = Value.Struct.builder();
            for (int i = 0; i < aliases.size(); i++) {
                Row row = scope.rows[i];
                if (row != null) {
                    identity.put(aliases.get(i), row.id());
                }
            }
            return new IdentifiedRow(projector.project(scope), identity.build());
        }
    }

    /**
     * A list of columns. Of equal names, the last one wins.
     *
     * @param names the names of all columns, in their order; null if there is a wildcard or a duplicate name
     */
    record Columns(List<Column> columns, String @Nullable [] names) implements Projector {

        /**
         * Creates the projector. If all columns are named, they are sorted once here, because rows are built in the
         * order of their names.
         */
        public static Columns of(List<Column> columns) {
            if (!columns.stream().allMatch(column -> column instanceof Named)) {
                return new Columns(columns, null);
            }
            List<Column> sorted = new ArrayList<>(columns);
            sorted.sort((one, other) -> ValueOrder.KEYS.compare(((Named) one).name(), ((Named) other).name()));
            String[] names = sorted.stream()
                    .map(column -> ((Named) column).name())
                    .distinct()
                    .toArray(String[]::new);
            return new Columns(sorted, names.length == sorted.size() ? names : null);
        }

        @Override
        public ResultRow project(Scope scope) {
            return new ComputedRow(names == null ? struct(scope) : struct(names, scope));
        }

        /** Builds a row. All rows without a MISSING column share one array of names. */
        private Value.Struct struct(String[] shared, Scope scope) {
            Value[] values = new Value[shared.length];
            boolean whole = true;
            for (int i = 0; i < values.length; i++) {
                values[i] = ((Named) columns.get(i)).value().evaluate(scope);
                whole &= !(values[i] instanceof Value.Missing);
            }
            if (whole) {
                return Value.Struct.ofSorted(shared, values);
            }
            Value.Struct.Builder row = Value.Struct.builder(values.length);
            for (int i = 0; i < values.length; i++) {
                if (!(values[i] instanceof Value.Missing)) {
                    row.put(shared[i], values[i]);
                }
            }
            return row.build();
        }

        private Value.Struct struct(Scope scope) {
            Value.Struct.Builder row = Value.Struct.builder(columns.size());
            for (int i = 0; i < columns.size(); i++) {
                columns.get(i).put(row, scope);
            }
            return row.build();
        }
    }

    /** A part of a projection that adds fields to a result row. */
    sealed interface Column {
        void put(Value.Struct.Builder row, Scope scope);
    }

    /** One named value. A MISSING value is omitted, and does not remove an earlier column of the same name. */
    record Named(String name, Compiled value) implements Column {
        @Override
        public void put(Value.Struct.Builder row, Scope scope) {
            Value result = value.evaluate(scope);
            if (!(result instanceof Value.Missing)) {
                row.put(name, result);
            }
        }
    }

    /** All fields of a document but those excluded. */
    record Wildcard(int term, Exclusions excluded) implements Column {
        @Override
        public void put(Value.Struct.Builder target, Scope scope) {
            if (scope.document(term) instanceof Value.Struct document) {
                excluded.putOthers(document, target);
            }
        }
    }
}
