package io.ibid.postgres.waiting;

import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the tables that cannot even be read, as during a migration. Stateless. */
public final class LockedTables {
    static final Refusal REFUSAL = new Refusal("55P03", null, "another transaction has locked the table", true);

    /** A lock that is only requested blocks later readers too, and so does one on an index or a partition. */
    private static final String LOCKED = """
            SELECT coalesce(pg_partition_root(locked), locked)::oid
            FROM pg_locks LEFT JOIN pg_index ON indexrelid = relation, coalesce(indrelid, relation) AS locked
            WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock'
                AND database = (SELECT oid FROM pg_database WHERE datname = current_database())""";

    private LockedTables() {}

    /** Returns the collections of the locked ones among these tables. */
    public static Set<String> find(Connection sql, Collection<Table> tables) throws SQLException {
        List<Long> locked = Sql.query(sql, LOCKED, row -> row.getLong(1));
        return tables.stream()
                .filter(table -> locked.contains(table.oid()))
                .map(Table::collection)
                .collect(Collectors.toSet());
    }
}
