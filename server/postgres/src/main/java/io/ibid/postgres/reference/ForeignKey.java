package io.ibid.postgres.reference;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ReferencedKey;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TableChoice;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A foreign key between two tables of a connector. Immutable.
 *
 * @param name null for the key by which a write names its own row in a table with a sequence key
 * @param columns in the order of the parent's
 */
public record ForeignKey(@Nullable String name, String collection, List<String> columns, ReferencedKey parent) {
    /** It names the tables, since a paused one has no definition. */
    private static final String QUERY = """
            WITH connected AS (
              SELECT c.oid, place FROM unnest(?::text[], ?::text[]) WITH ORDINALITY t (space, name, place)
              JOIN pg_namespace n ON nspname = space::name JOIN pg_class c ON relnamespace = n.oid AND relname = t.name::name)
            SELECT conname, child.place, parent.place,
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey)
                ORDER BY array_position(conkey, attnum)),
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = confrelid AND attnum = ANY (confkey)
                ORDER BY array_position(confkey, attnum)),
              ARRAY(SELECT attname::text FROM pg_constraint p JOIN pg_attribute ON attrelid = p.conrelid AND attnum = ANY (p.conkey)
                WHERE p.conrelid = parent.oid AND p.contype = 'p')
            FROM pg_constraint JOIN connected parent ON parent.oid = confrelid
            JOIN connected child ON child.oid IN (conrelid, pg_partition_root(conrelid)::oid)
            WHERE contype = 'f' AND conparentid = 0 ORDER BY 2, 1""";

    public static List<ForeignKey> read(ConnectorSession session, Connection sql) throws SQLException {
        List<TableChoice> tables = session.settings().tables();
        List<ForeignKey> keys = new ArrayList<>(Sql.query(
                sql,
                QUERY,
                row -> {
                    TableChoice parent = tables.get(row.getInt(3) - 1);
                    List<String> id = parent.id().isEmpty() ? names(row, 6) : List.copyOf(parent.id());
                    return new ForeignKey(
                            row.getString(1),
                            tables.get(row.getInt(2) - 1).collection(),
                            names(row, 4),
                            new ReferencedKey(parent.collection(), names(row, 5), id.size() == 1 ? id.getFirst() : ""));
                },
                tables.stream().map(table -> table.name().schema()).toArray(String[]::new),
                tables.stream().map(table -> table.name().table()).toArray(String[]::new)));
        for (Table table : session.tables().values()) {
            if (table.hasSequenceKey()) {
                keys.add(new ForeignKey(null, table.collection(), List.of(), ReferencedKey.ofId(table.collection())));
            }
        }
        return keys;
    }

    private static List<String> names(ResultSet row, int column) throws SQLException {
        return List.of((String[]) row.getArray(column).getArray());
    }

    /** Whether two inserts into the parent's table may have the same referenced values, and yet mean different rows. */
    public boolean isAmbiguousIn(Table parentTable) {
        return name != null
                && (parentTable.hasSequenceKey()
                        || !parent.columns()
                                .containsAll(parentTable.key().stream()
                                        .map(Column::name)
                                        .toList()));
    }

    /** Whether the reference is part of the child's id, as in {@code (invoice, line)}. Every write of that child then makes it. */
    public boolean isInIdOf(Table child) {
        return columns.stream()
                .allMatch(each ->
                        child.key().stream().anyMatch(column -> column.name().equals(each)));
    }

    /** Returns the reference that a change writes, or null if it writes none. */
    @Nullable
    List<Value> valuesIn(RowChange change) {
        ConnectorEvent event = change.event();
        Value id = event.key().id().value();
        if (name == null) {
            return UnappliedInsert.isInsert(event) ? null : List.of(id);
        }
        if (!isInIdOf(change.table())
                && (event.after() == null
                        || (event.before() != null && writtenIn(change).isEmpty()))) {
            return null;
        }
        List<Value> values = new ArrayList<>();
        for (String each : columns) {
            Column column = change.table().column(each);
            if (column != null) {
                values.add(change.newValue(column));
            } else if (id instanceof Value.Struct members) {
                values.add(members.get(each));
            } else {
                values.add(change.table().key().getFirst().name().equals(each) ? id : Value.MISSING);
            }
        }
        return values.stream().anyMatch(ColumnValues::isNull) ? null : values;
    }

    private List<Column> writtenIn(RowChange change) {
        return change.writtenColumns().stream()
                .filter(column -> columns.contains(column.name()))
                .toList();
    }

    /** Returns the dots of the writes that have made the reference. */
    List<Dot> dotsIn(RowChange change) {
        ConnectorEvent event = change.event();
        Actor author = ConnectorEvents.authorOf(event);
        List<String> fields = writtenIn(change).stream().map(change::field).toList();
        boolean isMadeByAll = name == null || (!change.isInsert() && isInIdOf(change.table()));
        List<Dot> dots = event.writes().stream()
                .filter(write -> isMadeByAll
                        || (write.path().depth() > 0
                                && fields.contains(write.path().key(0))))
                .map(FieldWrite::dot)
                .distinct()
                .toList();
        return dots.isEmpty() || author.equals(Actor.ZERO)
                ? List.of(new Dot(ConnectorEvents.timeOf(event), author))
                : dots;
    }
}
