package io.ibid.postgres.push;

import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads from the catalog what ties rows together. It serves one push, and runs each query once and only if needed. */
final class Constraints {
    /** The table and its partitions. Unlike pg_partition_tree, this waits for no lock. */
    private static final String PARTS = """
            WITH RECURSIVE parts AS (SELECT ?::oid AS part UNION SELECT inhrelid FROM pg_inherits JOIN parts ON part = inhparent)
            """;

    private static final String UNIQUE_KEYS = PARTS + """
            SELECT DISTINCT ARRAY(
              SELECT attname::text FROM pg_attribute WHERE attrelid = indrelid AND (
                attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1]) OR indexprs IS NOT NULL AND attnum IN (
                  SELECT refobjsubid FROM pg_depend
                  WHERE classid = 'pg_class'::regclass AND objid = indexrelid AND refobjid = indrelid))
              ORDER BY attnum DESC)
            FROM pg_index JOIN parts ON part = indrelid WHERE indisunique""";

    private static final String CASCADING = PARTS + """
            SELECT ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey))
            FROM pg_constraint JOIN parts ON part = conrelid WHERE contype = 'f' AND confdeltype IN ('c', 'n', 'd')""";

    private static final String REFERENCED_BY_CASCADE = PARTS + """
            SELECT ARRAY[]::text[] FROM pg_constraint JOIN parts ON part = confrelid
            WHERE contype = 'f' AND confdeltype IN ('c', 'n', 'd')""";

    private static final String REFERENCED = PARTS + """
            SELECT ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = confrelid AND attnum = ANY (confkey))
            FROM pg_constraint JOIN parts ON part = confrelid WHERE contype = 'f'""";

    private static final String REQUIRED = PARTS + """
            SELECT ARRAY[attname::text] FROM pg_attribute JOIN parts ON part = attrelid JOIN pg_type t ON t.oid = atttypid
            WHERE attnum > 0 AND (attnotnull OR typnotnull) AND NOT atthasdef AND attidentity = '' AND typdefault IS NULL""";

    private static final String TRIGGERS = PARTS + """
            SELECT ARRAY[]::text[] FROM pg_class c JOIN parts ON part = c.oid
            WHERE relhasrules OR relrowsecurity OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = part AND NOT tgisinternal)""";

    private static final String PARENT_KEYS = PARTS + """
            SELECT DISTINCT coalesce(pg_partition_root(confrelid)::oid, confrelid),
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey)
                ORDER BY array_position(conkey, attnum)),
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = confrelid AND attnum = ANY (confkey)
                ORDER BY array_position(confkey, attnum))
            FROM pg_constraint JOIN parts ON part = conrelid WHERE contype = 'f' ORDER BY 1, 2, 3""";

    /**
     * A foreign key, which may have columns of {@code _id} on either side.
     *
     * @param parent the oid of the referenced table
     */
    record ParentKey(long parent, List<String> childColumns, List<String> parentColumns) {}

    private record Query(String text, Table table) {}

    private final Connection sql;
    private final Map<Query, List<List<Column>>> results = new HashMap<>();
    private final Map<Table, List<ParentKey>> parentKeys = new HashMap<>();

    Constraints(Connection sql) {
        this.sql = sql;
    }

    /** Returns the fields of each unique index, without the columns of {@code _id}. */
    List<List<Column>> uniqueKeys(Table table) throws SQLException {
        return read(UNIQUE_KEYS, table);
    }

    List<ParentKey> parentKeys(Table child) throws SQLException {
        List<ParentKey> keys = parentKeys.get(child);
        if (keys == null) {
            keys = Sql.query(
                    sql,
                    PARENT_KEYS,
                    row -> new ParentKey(
                            row.getLong(1), List.of((String[]) row.getArray(2).getArray()), List.of((String[])
                                    row.getArray(3).getArray())),
                    child.oid());
            parentKeys.put(child, keys);
        }
        return keys;
    }

    /** Whether deleting a row of this table may delete or change other rows. */
    boolean cascadesFrom(Table table) throws SQLException {
        return !read(REFERENCED_BY_CASCADE, table).isEmpty();
    }

    /** Whether triggers, rules or policies could tell one statement for several rows from one for each. */
    boolean hasTriggers(Table table) throws SQLException {
        return !read(TRIGGERS, table).isEmpty();
    }

    boolean cascadesTo(Table table) throws SQLException {
        return !read(CASCADING, table).isEmpty();
    }

    /** Returns the fields through which a cascade reaches a row. */
    List<Column> cascadingColumns(Table table) throws SQLException {
        return flat(CASCADING, table);
    }

    List<Column> referencedColumns(Table table) throws SQLException {
        return flat(REFERENCED, table);
    }

    /** Returns the fields that are NOT NULL and have no default. */
    List<Column> requiredColumns(Table table) throws SQLException {
        return flat(REQUIRED, table);
    }

    private List<Column> flat(String text, Table table) throws SQLException {
        return read(text, table).stream().flatMap(List::stream).distinct().toList();
    }

    private List<List<Column>> read(String text, Table table) throws SQLException {
        Query query = new Query(text, table);
        if (!results.containsKey(query)) {
            results.put(
                    query,
                    Sql.query(
                            sql,
                            text,
                            row -> columns(table, (String[]) row.getArray(1).getArray()),
                            table.oid()));
        }
        return Objects.requireNonNull(results.get(query));
    }

    private static List<Column> columns(Table table, String[] names) {
        List<Column> columns = new ArrayList<>();
        for (String name : names) {
            Column column = table.column(name);
            if (column != null) {
                columns.add(column);
            }
        }
        return columns;
    }
}
