package io.ibid.postgres.table;

import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Describes a connector's tables as they are now. A table comes after those to which its foreign keys refer. */
public final class Catalog {
    /** The view pg_publication_tables comes last, since in newer versions it waits for the lock of every published table. */
    private static final String PUBLICATION = """
            SELECT pubinsert AND pubupdate AND pubdelete AND pubtruncate AND pubviaroot
              AND ((SELECT count(*) FROM pg_catalog.pg_publication_rel JOIN pg_catalog.pg_class c ON c.oid = prrelid
                    JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
                    WHERE prpubid = p.oid AND nspname = 'ibid' AND relname IN ('positions', 'rejections')) = 2
                OR (SELECT count(*) FROM pg_catalog.pg_publication_tables t WHERE t.pubname = p.pubname
                    AND schemaname = 'ibid' AND tablename IN ('positions', 'rejections')) = 2), oid
            FROM pg_catalog.pg_publication p WHERE pubname = ?""";

    private static final String RELATION =
            "SELECT FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = ? AND relname = ?";

    private static final String REFERENCED =
            "SELECT confrelid FROM pg_catalog.pg_constraint WHERE contype = 'f' AND conrelid = ?::oid ORDER BY 1";

    /** A new key or collation replaces the index. REINDEX, which follows an update of a collation, replaces the file. */
    private static final String KEY_VERSION = """
            SELECT pg_catalog.concat(coalesce(k.oid, indexrelid), '/', pg_catalog.pg_relation_filenode(indexrelid))
            FROM pg_catalog.pg_index LEFT JOIN pg_catalog.pg_constraint k ON conindid = indexrelid AND contype = 'p'
            WHERE indrelid = ?::oid AND (indexrelid = ?::oid OR indisprimary AND ?)""";

    /** A default partition without siblings has no constraint. */
    private static final String PARTITION_CONSTRAINTS = """
            SELECT coalesce(pg_catalog.pg_get_partition_constraintdef(oid), 'true') FROM pg_catalog.pg_class
            WHERE relispartition AND relfilenode = ANY (?::text[]::oid[])""";

    private Catalog() {}

    /**
     * Checks all that a new connector needs, and returns its tables.
     *
     * @param needsWalLimit whether PostgreSQL must bound the WAL that it keeps for a slot
     * @throws io.ibid.core.error.IbidException {@code validation/invalid}, with a line for each problem and its remedy
     */
    public static List<Table> check(Connection connection, ConnectorSettings settings, boolean needsWalLimit)
            throws SQLException {
        List<String> problems = Prerequisites.unmet(connection, settings, needsWalLimit);
        if (!problems.isEmpty()) {
            throw Fields.invalid(String.join("\n", problems));
        }
        return read(connection, settings);
    }

    /** Returns what may go wrong with a connector that has passed {@link #check}, each with its remedy. */
    public static List<String> warnings(Connection connection, ConnectorSettings settings) throws SQLException {
        return Prerequisites.warnings(connection, settings);
    }

    /**
     * Returns the tables.
     *
     * @throws Halt if the connector can no longer follow one of them
     */
    public static List<Table> read(Connection connection, ConnectorSettings settings) throws SQLException {
        requirePublication(connection, settings);
        TableDefinitions definitions = new TableDefinitions(connection, settings);
        List<Table> tables = new ArrayList<>();
        for (TableChoice choice : settings.tables()) {
            tables.add(definitions.read(choice));
        }
        return parentsFirst(connection, tables);
    }

    /** Sorts tables so that each comes after those to which it refers, and otherwise by name. */
    public static List<Table> parentsFirst(Connection connection, Collection<Table> tables) throws SQLException {
        SequencedMap<Long, Table> unplaced = new LinkedHashMap<>();
        tables.stream().sorted(Comparator.comparing(Table::sqlName)).forEach(table -> unplaced.put(table.oid(), table));
        List<Table> ordered = new ArrayList<>();
        while (!unplaced.isEmpty()) {
            place(connection, unplaced.firstEntry().getKey(), unplaced, ordered);
        }
        return List.copyOf(ordered);
    }

    private static void place(Connection connection, long oid, Map<Long, Table> unplaced, List<Table> ordered)
            throws SQLException {
        Table table = unplaced.remove(oid);
        if (table != null) {
            for (long referenced : Sql.query(connection, REFERENCED, row -> row.getLong(1), oid)) {
                place(connection, referenced, unplaced, ordered);
            }
            ordered.add(table);
        }
    }

    /**
     * Returns a table with the columns that it had at some point of the replication stream.
     *
     * @throws Halt if the key or the type of a column differs
     */
    public static Table withColumns(Connection connection, Table table, SequencedMap<String, DeclaredType> published)
            throws SQLException {
        List<Column> columns = new ArrayList<>();
        for (Map.Entry<String, DeclaredType> entry : published.entrySet()) {
            DeclaredType type = entry.getValue();
            Column column = table.all().stream()
                    .filter(each -> each.name().equals(entry.getKey()))
                    .findAny()
                    .orElse(null);
            if (column == null) {
                // It may be hidden, or have gone before anybody could allow it. After a rename, the table is read
                // again.
                column = new Column(
                        entry.getKey(),
                        0,
                        type,
                        type.resolve(connection).with(table.choice().decimalsOf(entry.getKey())),
                        table.hasSyncedUntilDropped(entry.getKey()) ? Column.Role.REGISTER : Column.Role.OMITTED);
            } else if (!column.declared().equals(type)) {
                throw new Halt("its column " + column.sqlName() + " had another type", "");
            }
            columns.add(column);
        }
        if (!columns.containsAll(table.key()) || !columns.containsAll(table.locator())) {
            throw new Halt("it had another key", "");
        }
        return table.withColumns(columns);
    }

    /** Returns a string that changes whenever the order of a table's keys may have changed. */
    public static String keyVersion(Connection connection, Table table) throws SQLException {
        return String.join(
                "",
                Sql.strings(
                        connection,
                        KEY_VERSION,
                        table.oid(),
                        table.uniqueKey().index(),
                        table.uniqueKey().isPrimary()));
    }

    /** Returns the SQL, as PostgreSQL spells it, that selects the rows of the partitions with these files. */
    public static String partitionCondition(Connection connection, List<Long> files) throws SQLException {
        Object oids = files.stream().map(String::valueOf).toArray(String[]::new);
        List<String> constraints = Sql.strings(connection, PARTITION_CONSTRAINTS, oids);
        return constraints.isEmpty() ? "false" : "(" + String.join(") OR (", constraints) + ")";
    }

    public static boolean isEmpty(Connection connection, Table table) throws SQLException {
        SearchPath.planIndexes(connection, table);
        return !Sql.exists(connection, "SELECT FROM " + table.source() + " LIMIT 1");
    }

    public static boolean exists(Connection connection, TableName name) throws SQLException {
        return Sql.exists(connection, RELATION, name.schema(), name.table());
    }

    static void requirePublication(Connection connection, ConnectorSettings settings) throws SQLException {
        publicationOid(connection, settings);
    }

    /** @throws Halt if the publication is missing or incomplete */
    public static long publicationOid(Connection connection, ConnectorSettings settings) throws SQLException {
        List<Long> oids = Sql.query(
                connection, PUBLICATION, row -> row.getBoolean(1) ? row.getLong(2) : 0, settings.publication());
        if (oids.isEmpty() || oids.getFirst() == 0) {
            throw new Halt(
                    "the publication " + settings.publication()
                            + (oids.isEmpty() ? " does not exist" : " omits changes that the connector needs"),
                    "run the SQL that `ibid connectors setup " + settings.name() + "` prints");
        }
        return oids.getFirst();
    }
}
