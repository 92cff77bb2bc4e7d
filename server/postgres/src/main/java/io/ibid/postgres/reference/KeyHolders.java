package io.ibid.postgres.reference;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.postgres.store.ReferencedKey;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.UnfitValue;
import io.ibid.postgres.wal.BriefRead;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Finds the rows that have referenced keys, and reads each once. Confined to one thread at a time. */
final class KeyHolders {
    /**
     * The result for one key.
     *
     * @param document null if no row has the key, or if that row has no id
     */
    record Holder(
            boolean mayExist, boolean isKnown, @Nullable DocumentKey document) {
        static final Holder NONE = new Holder(false, true, null);

        /** The table is paused or locked. */
        static final Holder UNKNOWN = new Holder(true, false, null);
    }

    private final Connection sql;
    private final Map<String, Table> readable;
    private final Map<UUID, Holder> found = new HashMap<>();

    KeyHolders(Connection sql, Map<String, Table> tables) {
        this.sql = sql;
        this.readable = new HashMap<>(tables);
    }

    /** Returns what {@link #read} has found. */
    Holder get(UUID hash) {
        return found.getOrDefault(hash, Holder.UNKNOWN);
    }

    /** Lets a row count as absent, since its insert will be rolled back. */
    void withdraw(UUID hash) {
        found.put(hash, Holder.NONE);
    }

    void read(ReferencedKey key, List<Value> values) throws SQLException {
        Table table = readable.get(key.collection());
        UUID hash = key.hash(values);
        if (table == null || found.containsKey(hash)) {
            return;
        }
        Savepoint savepoint = sql.getAutoCommit() ? null : sql.setSavepoint();
        try {
            found.put(hash, select(table, key, values));
        } catch (UnfitValue noRowHasIt) {
            found.put(hash, Holder.NONE);
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith("22")) {
                found.put(hash, Holder.NONE);
            } else if (BriefRead.isOfMigration(e)) {
                readable.remove(key.collection());
            } else {
                throw e;
            }
            if (savepoint != null) {
                sql.rollback(savepoint);
            }
        }
        if (savepoint != null) {
            sql.releaseSavepoint(savepoint);
        }
    }

    private Holder select(Table table, ReferencedKey key, List<Value> values) throws SQLException, UnfitValue {
        Table ids = table.narrowedTo(List.of());
        String query = key.isId()
                ? ids.selectKeys(List.of(table.keyToSql(values.getFirst())))
                : ids.selectAll() + where(table, key, values);
        try (Statement statement = sql.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            if (!row.next()) {
                return Holder.NONE;
            }
            List<@Nullable String> texts = new ArrayList<>();
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                texts.add(row.getString(i));
            }
            return new Holder(true, true, ids.hasId(texts) ? documentOf(table, ids.id(texts)) : null);
        }
    }

    private static @Nullable DocumentKey documentOf(Table table, Value id) {
        try {
            return new DocumentKey(table.collection(), DocumentId.of(id));
        } catch (IbidException tooLong) {
            return null; // the pull has listed this row
        }
    }

    private static String where(Table table, ReferencedKey key, List<Value> values) throws UnfitValue {
        StringJoiner condition = new StringJoiner(" AND ", " WHERE ", " LIMIT 1");
        for (int i = 0; i < values.size(); i++) {
            String name = key.columns().get(i);
            Column column = table.key().stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElse(table.column(name));
            String text = column == null
                    ? ReferencedKey.textOf(values.get(i)).replace("\0", "")
                    : Objects.requireNonNull(column.toSql(values.get(i)));
            condition.add((column == null ? Sql.identifier(name) : column.sqlOperand()) + " = " + Sql.literal(text));
        }
        return condition.toString();
    }
}
