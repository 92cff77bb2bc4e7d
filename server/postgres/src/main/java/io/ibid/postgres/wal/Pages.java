package io.ibid.postgres.wal;

import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads rows in the order of their key. Each page has its own snapshot, and the limits of a {@link Copy}'s batch. */
public final class Pages {
    private final Connection sql;
    private final Table table;
    private final String condition;
    private final List<Column> order;
    private String keyVersion;
    private List<String> lastKey;

    /** Follows the size of the last page, since rows beyond the limit of bytes are transferred in vain. */
    private int rowsMax = 16;

    /**
     * @param condition the SQL that selects the rows
     * @param position an earlier {@link #position}, or none for all rows
     */
    public Pages(Connection sql, Table table, String condition, List<String> position) throws SQLException {
        this.sql = sql;
        this.table = table;
        this.condition = condition;
        this.order = table.uniqueColumns();
        this.keyVersion = Catalog.keyVersion(sql, table);
        this.lastKey = Copy.keyToResumeAfter(position, keyVersion);
    }

    /** Returns the last key that was read, and then the version of its order. */
    public List<String> position() {
        return Stream.concat(lastKey.stream(), Stream.of(keyVersion)).toList();
    }

    /** Returns the next rows, or none at the end. The rows begin again if the order of the keys may have changed. */
    public List<RowImage> next() throws SQLException {
        String query = table.selectAfter(condition, order, lastKey) + " LIMIT " + rowsMax;
        CopyReader lines = Copy.lines(sql, table, query);
        List<RowImage> rows = new ArrayList<>();
        long bytes = 0;
        for (byte[] line = lines.read(true); line != null; line = lines.read(true)) {
            if (bytes < Copy.BATCH_BYTES) {
                List<@Nullable String> values = Copy.values(line);
                rows.add(table.image(values));
                lastKey = table.keyTexts(values);
                bytes += line.length;
            }
        }
        String version = Catalog.keyVersion(sql, table);
        if (!version.equals(keyVersion)) {
            keyVersion = version;
            lastKey = List.of();
            return next();
        }
        rowsMax = Math.clamp(2L * rows.size(), 1, Copy.BATCH_ROWS);
        return rows;
    }
}
