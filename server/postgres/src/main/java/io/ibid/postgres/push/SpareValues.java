package io.ibid.postgres.push;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * Frees a unique value, by giving its row a spare one. A device that has swapped two values has done the same, but its
 * spare value is overwritten. The caller must roll back unless the row then gets its final value, or is deleted.
 */
final class SpareValues {
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d(T.*)?");
    private static final int RANDOM_VALUES = 4;

    private final Connection sql;
    private final Attempts attempts;
    private final Constraints constraints;

    SpareValues(Connection sql, Attempts attempts, Constraints constraints) {
        this.sql = sql;
        this.attempts = attempts;
        this.constraints = constraints;
    }

    /** Changes one column of a key that the step will overwrite. It stays if PostgreSQL accepts no other value. */
    void free(RowWrite holder, List<Column> key) throws SQLException {
        for (Column column : key) {
            boolean isOverwritten = holder.isDeletion()
                    ? !column.isGenerated()
                    : holder.change().writtenColumns().contains(column)
                            && !holder.change().patchedColumns().contains(column)
                            && holder.change().increment(column) == null;
            for (Value spare : isOverwritten ? candidates(holder, column) : List.<Value>of()) {
                if (attempts.attempt(List.of(holder.assigning(column, spare)), () -> () -> null) == null) {
                    return;
                }
            }
        }
    }

    private List<Value> candidates(RowWrite holder, Column column) throws SQLException {
        List<Value> values = new ArrayList<>();
        // ON UPDATE CASCADE would pass a NULL on, and the referencing rows would not follow the next update.
        if (!constraints.referencedColumns(holder.table()).contains(column)) {
            values.add(Value.NULL);
        }
        Value old = holder.change().oldValue(column);
        if (old instanceof Value.Int || old instanceof Value.Float) {
            values.addAll(unusedNumbers(holder, column));
        } else if (old instanceof Value.Text(String text)) {
            for (int i = 0; i < RANDOM_VALUES; i++) {
                values.add(Value.of(
                        DATE.matcher(text).matches()
                                ? "2" + scramble(text.substring(1, 4)) + text.substring(4)
                                : scramble(text)));
            }
            values.add(Value.of(text + scramble("xxxxxxxx")));
        }
        return values;
    }

    private List<Value> unusedNumbers(RowWrite holder, Column column) throws SQLException {
        String query = "SELECT unnest(ARRAY[max(%1$s)::bigint + 1, min(%1$s)::bigint - 1]) FROM %2$s"
                .formatted(column.sqlOperand(), holder.table().sqlName());
        Savepoint savepoint = sql.setSavepoint();
        List<Value> numbers = List.of();
        try {
            numbers = Sql.query(sql, query, row -> Value.of(row.getLong(1)));
        } catch (SQLException noInteger) {
            // The column has no order, or its range exceeds bigint. The rollback throws if the connection has failed.
            sql.rollback(savepoint);
        }
        sql.releaseSavepoint(savepoint);
        return numbers;
    }

    /** Keeps the length, the punctuation and the class of each character, so a UUID or an address stays one. */
    private static String scramble(String text) {
        StringBuilder scrambled = new StringBuilder(text);
        for (int i = 0; i < text.length(); i++) {
            for (String range : List.of("09", "af", "gz", "AF", "GZ")) {
                if (text.charAt(i) >= range.charAt(0) && text.charAt(i) <= range.charAt(1)) {
                    scrambled.setCharAt(
                            i, (char) ThreadLocalRandom.current().nextInt(range.charAt(0), range.charAt(1) + 1));
                }
            }
        }
        return scrambled.toString();
    }
}
