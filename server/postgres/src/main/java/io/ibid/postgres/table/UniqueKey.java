package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A unique index of plain columns that covers all rows, such as the primary key's.
 *
 * @param columns in the order of the index
 * @param isImmediate false if the constraint is deferrable
 * @param isReplicaIdentity whether a change logs the old values of these columns, and of no others
 */
record UniqueKey(long index, List<String> columns, boolean isPrimary, boolean isImmediate, boolean isReplicaIdentity) {
    private static final String QUERY = """
            SELECT indexrelid, indisprimary, indimmediate,
                   CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END AS is_identity,
                   ARRAY(SELECT attname::text FROM unnest(indkey::int2[]) WITH ORDINALITY k (number, place)
                         JOIN pg_attribute ON attrelid = indrelid AND attnum = number
                         WHERE place <= indnkeyatts ORDER BY place) AS names
            FROM pg_index JOIN pg_class t ON t.oid = indrelid
            WHERE indrelid = ?::oid AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
            ORDER BY indisprimary DESC, indnkeyatts, indexrelid""";

    /** Returns the keys of a table, with the primary key first. */
    static List<UniqueKey> of(Connection connection, long table) throws SQLException {
        return Sql.query(
                connection,
                QUERY,
                row -> new UniqueKey(
                        row.getLong("indexrelid"),
                        List.of((String[]) row.getArray("names").getArray()),
                        row.getBoolean("indisprimary"),
                        row.getBoolean("indimmediate"),
                        row.getBoolean("is_identity")),
                table);
    }

    /** Returns the first key that makes these columns unique at all times, or null. */
    static @Nullable UniqueKey within(List<UniqueKey> keys, Set<String> columns) {
        return keys.stream()
                .filter(key -> key.isImmediate && columns.containsAll(key.columns))
                .findFirst()
                .orElse(null);
    }
}
