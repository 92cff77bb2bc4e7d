package io.ibid.postgres.wal;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.DeclaredType;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TableName;
import io.ibid.postgres.table.TableShape;
import io.ibid.postgres.table.UnreadableValue;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decodes version 1 of the messages of {@code pgoutput}, PostgreSQL's own plugin for logical replication. */
final class PgOutput implements AutoCloseable {
    /** PostgreSQL counts microseconds from this time. */
    static final long EPOCH_MS = Instant.parse("2000-01-01T00:00:00Z").toEpochMilli();

    private static final String PROTOCOL_VIOLATION = "08P01";

    /**
     * A table as the stream has last described it.
     *
     * @param logged the columns that a deletion has
     */
    private record Relation(
            long oid,
            TableName name,
            List<String> columns,
            SequencedMap<String, DeclaredType> types,
            Set<String> logged) {
        @Nullable
        String optional(String column, List<@Nullable String> row) {
            return row.get(columns.indexOf(column));
        }

        String text(String column, List<@Nullable String> row) {
            return Objects.requireNonNull(optional(column, row), column);
        }
    }

    /**
     * What becomes of a relation's rows, as long as the connector has these tables.
     *
     * @param table has the relation's columns; null if the rows are skipped
     * @param gap null unless the connector needs the rows, and they do not fit today's table
     */
    private record Mapping(
            Map<String, Table> tables, @Nullable Table table, WalMessage.@Nullable Gap gap) {}

    /** @param unknown the places of the unchanged large values that the table no longer has */
    private record Tuple(List<@Nullable String> values, BitSet unknown) {}

    private final ChangeStream.Tables tables;
    private final Connection sql;
    private final Map<Long, Mapping> mappings = new HashMap<>();
    private final Map<Long, Relation> relations = new HashMap<>();

    private final UnsentValues unsentValues;

    /** The id of the current transaction. */
    private long xid;

    private boolean isSkipping;

    PgOutput(ConnectorSettings settings, ChangeStream.Tables tables, Connection sql) {
        this.unsentValues = new UnsentValues(settings);
        this.tables = tables;
        this.sql = sql;
    }

    /** Ignores the remaining changes of the current transaction. */
    void skipTransaction() {
        isSkipping = true;
    }

    long unsentValuesRead() {
        return unsentValues.reads();
    }

    void decode(ByteBuffer in, Queue<WalMessage> out) throws SQLException {
        byte kind = in.get();
        if (isSkipping && kind != 'R' && kind != 'C') {
            return;
        }
        switch (kind) {
            case 'B' -> {
                long commitLsn = in.getLong();
                long commitTimeMs = EPOCH_MS + in.getLong() / 1_000;
                xid = oid(in);
                out.add(new WalMessage.Begin(commitLsn, commitTimeMs, xid));
            }
            case 'C' -> {
                isSkipping = false;
                in.get(); // flags
                in.getLong(); // the LSN of the commit
                out.add(new WalMessage.Commit(in.getLong()));
            }
            case 'R' -> describe(in);
            case 'I', 'U', 'D' -> change(kind, in, out);
            case 'T' -> truncate(in, out);
            case 'O', 'Y' -> {} // a transaction's origin, and the name of a type
            default -> throw unexpected(kind);
        }
    }

    private void describe(ByteBuffer in) throws SQLException {
        long oid = oid(in);
        TableName name = new TableName(string(in), string(in));
        boolean hasFullIdentity = in.get() == 'f';
        Set<String> logged = new HashSet<>();
        SequencedMap<String, DeclaredType> columns = new LinkedHashMap<>();
        for (int left = in.getShort(); left > 0; left--) {
            boolean isLogged = (in.get() & 1) != 0 || hasFullIdentity;
            String column = string(in);
            if (isLogged) {
                logged.add(column);
            }
            columns.put(column, new DeclaredType(oid(in), in.getInt()));
        }
        relations.put(oid, new Relation(oid, name, List.copyOf(columns.keySet()), columns, logged));
        mappings.remove(oid);
        tables.reload(sql); // the stream shows neither a table's key, nor what its types are
    }

    private Mapping mapping(Relation relation) throws SQLException {
        Map<String, Table> current = tables.current();
        Mapping mapping = mappings.get(relation.oid);
        if (mapping == null || !mapping.tables.equals(current)) {
            mapping = map(relation, current);
            mappings.put(relation.oid, mapping);
        }
        return mapping;
    }

    /** The rows of a table that is paused or replaced are skipped without a gap, since it is read again anyway. */
    private Mapping map(Relation relation, Map<String, Table> current) throws SQLException {
        for (Table table : current.values()) {
            if (table.oid() == relation.oid) {
                try {
                    if (!table.loggedColumns().stream().map(Column::name).allMatch(relation.logged::contains)) {
                        throw new Halt("it has not logged the ids of its rows for a time", "");
                    }
                    if (hasUnseenName(relation, table) || !table.hasColumnOrder(relation.columns)) {
                        throw new Halt("one of its columns had another name for a time", "");
                    }
                    return new Mapping(current, TableShape.asPublished(sql, table, relation.types), null);
                } catch (Halt unfit) {
                    return new Mapping(
                            current, null, new WalMessage.Gap(table.collection(), String.valueOf(unfit.getMessage())));
                }
            }
        }
        return new Mapping(current, null, null);
    }

    /** Whether a column may have been renamed, and renamed back before the connector looked at the catalog. */
    private boolean hasUnseenName(Relation relation, Table table) {
        return !table.columns().stream().map(Column::name).allMatch(relation.columns::contains)
                && !relation.columns.stream().allMatch(column -> tables.hasSeen(table, column));
    }

    private void change(byte kind, ByteBuffer in, Queue<WalMessage> out) throws SQLException {
        Relation relation = relation(in);
        Mapping mapping = mapping(relation);
        if (mapping.gap != null) {
            out.add(mapping.gap);
        }
        Table table = mapping.table;
        boolean isPosition = relation.name.equals(TableName.POSITIONS) && kind != 'D';
        boolean isRejection = relation.name.equals(TableName.REJECTIONS) && kind == 'I';
        if (table == null && !isPosition && !isRejection) {
            return;
        }
        List<@Nullable String> old = null;
        if (in.get() != 'N') {
            old = tuple(in, table, null, out).values;
            if (kind == 'D') {
                replace(Objects.requireNonNull(table), old, null, out);
                return;
            }
            in.get(); // the mark of the new tuple
        }
        Tuple tuple = tuple(in, table, old, out);
        List<@Nullable String> row = tuple.values;
        if (table == null) {
            out.add(isPosition ? position(relation, row) : rejected(relation, row));
            return;
        }
        RowImage image = table.hasId(row) ? table.imageWithout(row, tuple.unknown) : null;
        if (old != null || (kind == 'U' && !table.locator().isEmpty())) {
            // An update has no old tuple if it leaves the replica identity alone.
            replace(table, old == null ? row : old, table.hasId(row) ? table.id(row) : null, out);
        }
        if (image != null) {
            out.add(new WalMessage.Row(table, image));
        }
    }

    /** Deletes the document of an old row, unless the row keeps its id. */
    private static void replace(Table table, List<@Nullable String> old, @Nullable Value newId, Queue<WalMessage> out) {
        if (!table.locator().isEmpty()) {
            out.add(new WalMessage.Replaced(table, table.locatorOf(old), newId));
        } else if (table.hasId(old) && !table.id(old).equals(newId)) {
            out.add(new WalMessage.Row(table, new RowImage(table.id(old), null)));
        }
    }

    private static WalMessage position(Relation relation, List<@Nullable String> row) {
        return new WalMessage.Position(
                relation.text("connector", row),
                relation.text("generation", row),
                Long.parseLong(relation.text("sequence", row)));
    }

    private static WalMessage rejected(Relation relation, List<@Nullable String> row) {
        return new WalMessage.Rejected(
                relation.text("connector", row),
                Long.parseLong(relation.text("sequence", row)),
                relation.text("sql_state", row),
                relation.optional("constraint_name", row),
                relation.text("message", row));
    }

    /** An update omits a large (TOAST) value that it has not changed, so that comes from the old tuple or the table. */
    private Tuple tuple(
            ByteBuffer in, @Nullable Table table, @Nullable List<@Nullable String> old, Queue<WalMessage> out)
            throws SQLException {
        int count = in.getShort();
        List<@Nullable String> values = new ArrayList<>(count);
        BitSet unsent = new BitSet(0);
        for (int i = 0; i < count; i++) {
            byte kind = in.get();
            switch (kind) {
                case 'n' -> values.add(null);
                case 't' -> values.add(text(in, in.getInt()));
                case 'u' -> {
                    values.add(old == null ? null : old.get(i));
                    unsent.set(i, values.getLast() == null);
                }
                default -> throw unexpected(kind);
            }
        }
        for (int i = unsent.nextSetBit(0); i >= 0; i = unsent.nextSetBit(i + 1)) {
            if (Objects.requireNonNull(table).reads(i) && table.hasId(values)) {
                values.set(i, unsentValues.read(table, values, i, xid));
                unsent.set(i, values.get(i) == null);
                if (unsentValues.isUnreadable(table)) {
                    out.add(new WalMessage.Gap(table.collection(), "its large values could not be read for a time"));
                }
            }
        }
        return new Tuple(values, unsent);
    }

    private void truncate(ByteBuffer in, Queue<WalMessage> out) throws SQLException {
        int count = in.getInt();
        in.get(); // options
        for (int i = 0; i < count; i++) {
            Relation relation = relation(in);
            Mapping mapping = mapping(relation);
            if (mapping.table != null) {
                out.add(new WalMessage.Gap(mapping.table.collection(), "it was emptied by TRUNCATE", true));
            } else if (mapping.gap != null) {
                out.add(new WalMessage.Gap(mapping.gap.collection(), mapping.gap.reason(), true));
            } else if (relation.name.equals(TableName.POSITIONS)) {
                throw new Halt("the table " + relation.name + " was emptied by TRUNCATE", "");
            }
        }
    }

    private Relation relation(ByteBuffer in) throws SQLException {
        long oid = oid(in);
        Relation relation = relations.get(oid);
        if (relation == null) {
            throw new SQLException("PostgreSQL has sent a change of the unknown relation " + oid, PROTOCOL_VIOLATION);
        }
        return relation;
    }

    private static long oid(ByteBuffer in) {
        return Integer.toUnsignedLong(in.getInt());
    }

    /** Reads a string that ends with NUL. */
    private static String string(ByteBuffer in) {
        int length = 0;
        while (in.get(in.position() + length) != 0) {
            length++;
        }
        String string = text(in, length);
        in.get();
        return string;
    }

    private static String text(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return UnreadableValue.decode(bytes, 0, length);
    }

    @Override
    public void close() throws SQLException {
        unsentValues.close();
    }

    static SQLException unexpected(byte kind) {
        return new SQLException("the replication stream has the unknown tag " + (char) kind, PROTOCOL_VIOLATION);
    }
}
