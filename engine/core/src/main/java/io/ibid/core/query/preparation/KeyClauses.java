package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** The meaning of a constant in ORDER BY and GROUP BY: an integer names a column, and any other is a mistake. */
public final class KeyClauses {
    private KeyClauses() {}

    /** Returns the index of the column that a written key names by its position, or -1 if it names none. */
    static int columnIndex(Expression key, Command.Select select) {
        return key instanceof Expression.Literal(int at, Value.Int(long position))
                        && position >= 1
                        && position <= select.projections().size()
                        && select.projections().get((int) position - 1) instanceof Command.Projection.Column
                ? (int) position - 1
                : -1;
    }

    /** Returns the written expression of the column that a key names by its position, or null if it names none. */
    public static @Nullable Expression column(Expression key, Command.Select select) {
        int index = columnIndex(key, select);
        return index < 0
                ? null
                : ((Command.Projection.Column) select.projections().get(index)).expression();
    }

    /** Fails a mutation, and warns in a query, if a bound key has the same value for all rows. */
    static void check(String clause, Expression key, Preparation preparation) {
        if (Trees.any(key, KeyClauses::readsRow)) {
            return;
        }
        String mistake = switch (key) {
            case Expression.Literal(int at, Value.Int(long position)) ->
                clause + " " + position + " names no column that can be a key, so it is a constant;"
                        + " write the name of a field";
            case Expression.Literal(int at, Value.Text text) ->
                clause + " has a string as a key, which is a constant;"
                        + " write the name of a field without quotes, or in backticks";
            case Expression.Parameter(int at, String name) ->
                clause + " :" + name + " is a constant; to name a field by an argument, write c[:" + name
                        + "], where c is the name or alias of the collection";
            default -> clause + " has a constant key, which is the same for all rows; write the name of a field";
        };
        if (preparation.isWriting()) {
            throw preparation.error(ErrorCode.QUERY_INVALID, mistake, key.at());
        }
        preparation.warnings().add(mistake);
    }

    private static boolean readsRow(Expression node) {
        return node instanceof Expression.Field
                || node instanceof Expression.Unqualified
                || node instanceof Expression.WholeDocument
                || node instanceof Expression.Aggregate;
    }
}
