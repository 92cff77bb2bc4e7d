package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * What the catalog shows of a column, as far as it decides whether the column may sync.
 *
 * @param table the table's oid
 * @param isFlagOrTime whether the type is one that holds no secret
 */
record CatalogColumn(
        long table,
        String name,
        int number,
        boolean isFlagOrTime,
        boolean isInPrimaryKey,
        boolean isGenerated,
        Listing listing) {
    /** Whether the publication has a list of the table's columns, and whether this column is in it. */
    enum Listing {
        NO_LIST,
        LISTED,
        UNLISTED
    }

    private static final String QUERY = """
            SELECT attrelid, attname, attnum, typcategory IN ('B', 'D'),
                   EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p' AND attnum = ANY (conkey)),
                   attgenerated <> '',
                   CASE WHEN to_jsonb(r) ->> 'prattrs' IS NULL THEN 'NO_LIST'
                        WHEN to_jsonb(r) -> 'prattrs' @> to_jsonb(attnum) THEN 'LISTED' ELSE 'UNLISTED' END
            FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
            JOIN pg_type t ON t.oid = atttypid
            LEFT JOIN pg_publication_rel r ON prrelid = c.oid AND prpubid = (SELECT oid FROM pg_publication WHERE pubname = ?)
            WHERE nspname = ? AND relname = ? AND attnum > 0 AND NOT attisdropped ORDER BY attnum""";

    /** Returns no columns if the table does not exist. */
    static List<CatalogColumn> read(Connection sql, ConnectorSettings settings, TableName table) throws SQLException {
        return Sql.query(
                sql,
                QUERY,
                row -> new CatalogColumn(
                        row.getLong(1),
                        row.getString(2),
                        row.getInt(3),
                        row.getBoolean(4),
                        row.getBoolean(5),
                        row.getBoolean(6),
                        Listing.valueOf(row.getString(7))),
                settings.publication(),
                table.schema(),
                table.table());
    }
}
