package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Tells cheaply whether a table's entries in the catalog have changed. Only a superuser could have PostgreSQL report
 * that, by an event trigger. The query locks no table of the application, so it never waits for a migration.
 */
public final class CatalogVersions {
    /** A row's xmin changes with each ALTER, but not when VACUUM stores its statistics. 16384 is the first oid of a user. */
    @SuppressWarnings("InlineFormatString") // it would hide the method
    private static final String QUERY = """
            SELECT collection, concat_ws('/', c.oid, c.xmin, p.xmin, row_security_active(c.oid),
              has_table_privilege(c.oid, 'SELECT'), has_schema_privilege(n.oid, 'USAGE'),
              (SELECT concat(count(*), ':', sum(xmin::text::bigint)) FROM pg_enum),
              (SELECT string_agg(concat(a.xmin, CASE WHEN atttypid >= 16384 THEN
                  (WITH RECURSIVE used (type) AS (
                     SELECT a.atttypid
                     UNION SELECT part FROM used, unnest((SELECT %s FROM pg_type t WHERE t.oid = type)) part WHERE part >= 16384)
                   SELECT sum((SELECT sum(m.xmin::text::bigint) FROM pg_type t JOIN pg_attribute m ON m.attrelid = typrelid
                               WHERE t.oid = type)) FROM used) END), ' ' ORDER BY attnum)
               FROM pg_attribute a WHERE attrelid = c.oid AND attnum > 0),
              (SELECT sum(xmin::text::bigint) FROM pg_index WHERE indrelid = c.oid AND indisunique),
              CASE WHEN relrowsecurity THEN (SELECT sum(xmin::text::bigint) FROM pg_policy WHERE polrelid = c.oid) END,
              (SELECT r.oid FROM pg_publication_rel r WHERE prrelid = c.oid AND prpubid = p.oid),
              CASE WHEN relhassubclass THEN
                (WITH RECURSIVE parts (oid) AS (SELECT c.oid UNION SELECT inhrelid FROM parts JOIN pg_inherits ON inhparent = oid)
                 SELECT md5(string_agg((SELECT concat(oid, ':', xmin) FROM pg_class WHERE oid = parts.oid), ' ' ORDER BY oid))
                 FROM parts) END)
            FROM (VALUES %s) chosen (collection, schema_name, table_name)
            LEFT JOIN pg_namespace n ON nspname = schema_name
            LEFT JOIN LATERAL (SELECT oid, xmin, relhassubclass, relrowsecurity FROM pg_class
                               WHERE relnamespace = n.oid AND relname = table_name LIMIT 1) c ON true
            LEFT JOIN pg_publication p ON pubname = %s""";

    private CatalogVersions() {}

    /** Returns, by collection, a string that changes whenever {@link TableShape#read} may give another result. */
    public static Map<String, String> read(Connection sql, ConnectorSettings settings, List<TableChoice> tables)
            throws SQLException {
        Map<String, String> versions = new HashMap<>();
        if (tables.isEmpty()) {
            return versions;
        }
        // With parameters, PostgreSQL would plan the query for each push, which takes longer than running it.
        String rows = tables.stream()
                .map(table -> "(%s, %s::name, %s::name)"
                        .formatted(
                                Sql.literal(table.collection()),
                                Sql.literal(table.name().schema()),
                                Sql.literal(table.name().table())))
                .sorted()
                .collect(Collectors.joining(", "));
        Sql.query(
                        sql,
                        QUERY.formatted(DeclaredType.PARTS, rows, Sql.literal(settings.publication())),
                        row -> Map.entry(row.getString(1), row.getString(2)))
                .forEach(version -> versions.put(version.getKey(), version.getValue()));
        return versions;
    }
}
