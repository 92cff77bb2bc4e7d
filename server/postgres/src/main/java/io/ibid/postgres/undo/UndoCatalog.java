package io.ibid.postgres.undo;

import io.ibid.core.store.undo.ParentLink;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.store.TableRecords;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads from PostgreSQL's catalog what an undo must know about the connected tables. Confined to one thread. */
final class UndoCatalog {
    /** The table and its partitions. */
    private static final String PARTS = """
            WITH RECURSIVE parts AS (SELECT ?::oid AS part UNION SELECT inhrelid FROM pg_inherits JOIN parts ON part = inhparent)
            """;

    private static final String CHILDREN = PARTS + """
            SELECT coalesce(pg_partition_root(conrelid)::oid, conrelid), conrelid::regclass, confdeltype IN ('c', 'n', 'd'),
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey)
                ORDER BY array_position(conkey, attnum)),
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = confrelid AND attnum = ANY (confkey)
                ORDER BY array_position(confkey, attnum))
            FROM pg_constraint JOIN parts ON part = confrelid WHERE contype = 'f' AND conparentid = 0 ORDER BY conname""";

    private static final String TRIGGERS = PARTS + """
            SELECT FROM pg_class c JOIN parts ON part = c.oid WHERE relhasrules
              OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = part AND NOT tgisinternal AND tgenabled IN ('O', 'A'))""";

    /** The type 23 is that of a trigger BEFORE INSERT OR UPDATE, FOR EACH ROW. */
    private static final String STAMPS = PARTS + """
            SELECT FROM pg_trigger JOIN parts ON part = tgrelid WHERE tgtype & 23 = 23""";

    private static final String COLUMNS =
            "SELECT attname FROM pg_attribute WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped AND ";

    /** The oids of {@code text} and {@code varchar}. */
    private static final Set<Value> STRING_TYPES = Set.of(Value.of(25), Value.of(1043));

    private record ForeignKey(long child, String childName, boolean cascades, List<String> from, List<String> to) {}

    private final Connection sql;
    private final List<Table> tables;

    /** The connector's records before the mistake. */
    private final TableRecords archived;

    UndoCatalog(Connection sql, List<Table> tables, TableRecords archived) {
        this.sql = sql;
        this.tables = tables;
        this.archived = archived;
    }

    List<ParentLink> links() throws SQLException {
        List<ParentLink> links = new ArrayList<>();
        for (Table parent : tables) {
            for (ForeignKey key : keysTo(parent)) {
                ParentLink link = linkOf(parent, key);
                if (link != null) {
                    links.add(link);
                }
            }
        }
        return links;
    }

    private List<ForeignKey> keysTo(Table parent) throws SQLException {
        return Sql.query(
                sql,
                CHILDREN,
                row -> new ForeignKey(
                        row.getLong(1),
                        row.getString(2),
                        row.getBoolean(3),
                        List.of((String[]) row.getArray(4).getArray()),
                        List.of((String[]) row.getArray(5).getArray())),
                parent.oid());
    }

    /** Returns null unless the documents of both sides have the key's columns. */
    private @Nullable ParentLink linkOf(Table parent, ForeignKey key) {
        Table child = tables.stream()
                .filter(table -> table.oid() == key.child())
                .findAny()
                .orElse(null);
        if (child == null) {
            return null;
        }
        List<Path> from = pathsOf(child, key.from());
        List<Path> to = pathsOf(parent, key.to());
        return from.size() < key.from().size() || to.size() < key.to().size()
                ? null
                : new ParentLink(
                        child.collection(), from, parent.collection(), to, key.cascades(), parent.hasSequenceKey());
    }

    private List<Path> pathsOf(Table table, List<String> columns) {
        List<Path> paths = new ArrayList<>();
        for (String name : columns) {
            Column column = table.column(name);
            if (column != null) {
                paths.add(Path.of(Objects.requireNonNullElse(archivedName(table, column), name)));
            } else if (table.key().stream().anyMatch(part -> part.name().equals(name))) {
                Path id = Path.of(ColumnValues.ID);
                paths.add(table.key().size() == 1 ? id : id.child(name));
            }
        }
        return paths;
    }

    /** Returns the name under which a column synced before the mistake, or null if it did not. */
    @Nullable
    String archivedName(Table table, Column column) {
        Value columns = member(archived.shape(table.collection()), "columns");
        return Stream.concat(Stream.of(column.name()), table.formerNames(column).stream())
                .filter(name -> !(member(columns, name) instanceof Value.Missing))
                .findFirst()
                .orElse(null);
    }

    /** @param shape the table's stored one at present */
    UndoSafety.TableFacts factsOf(Table table, Value shape) throws SQLException {
        List<String> lostChildren = new ArrayList<>();
        for (ForeignKey key : keysTo(table)) {
            boolean isFiltered = tables.stream().anyMatch(child -> child.oid() == key.child() && child.isFiltered());
            if (key.cascades() && (isFiltered || linkOf(table, key) == null)) {
                lostChildren.add(key.childName());
            }
        }
        UndoSafety.Mode writable = table.isLog() ? UndoSafety.Mode.LOG : UndoSafety.Mode.WRITABLE;
        return new UndoSafety.TableFacts(
                table.isReadOnly() ? UndoSafety.Mode.READ_ONLY : writable,
                Sql.exists(sql, TRIGGERS, table.oid()),
                lostColumns(table),
                lostChildren,
                migration(table, shape));
    }

    /** PostgreSQL computes a generated column again, and a column that is newer than the mistake has lost nothing. */
    private List<String> lostColumns(Table table) throws SQLException {
        Value shape = archived.shape(table.collection());
        long lastNumber = Long.MAX_VALUE;
        if (member(shape, "names") instanceof Value.Struct numbers
                && member(shape, "oid").equals(Value.of(table.oid()))) {
            lastNumber = IntStream.range(0, numbers.size())
                    .mapToLong(i -> ((Value.Int) numbers.value(i)).value())
                    .max()
                    .orElse(lastNumber);
        }
        List<String> lost = new ArrayList<>();
        for (String name : columns(table, "attgenerated = '' AND attnum <= " + lastNumber)) {
            Column column = table.column(name);
            boolean isLost = column == null
                    ? table.key().stream().noneMatch(part -> part.name().equals(name))
                    : column.isGenerated() || (TableShape.hasName(shape, name) && archivedName(table, column) == null);
            if (isLost) {
                lost.add(name);
            }
        }
        return lost;
    }

    private @Nullable String migration(Table table, Value now) {
        Value before = archived.shape(table.collection());
        Predicate<String> differs = part -> !(member(before, part) instanceof Value.Missing)
                && !member(before, part).equals(member(now, part));
        for (Column column : table.columns()) {
            String name = archivedName(table, column);
            // A definition begins with the column's number and its type.
            if (name != null
                    && member(member(before, "columns"), name) instanceof Value.Array(List<Value> old)
                    && member(member(now, "columns"), column.name()) instanceof Value.Array(List<Value> present)) {
                if (!old.get(1).equals(present.get(1))
                        && !STRING_TYPES.containsAll(List.of(old.get(1), present.get(1)))) {
                    return "the column " + column.name() + " has got another type";
                }
                if (!old.getFirst().equals(present.getFirst()) && !differs.test("oid")) {
                    return "the column " + column.name() + " has been replaced";
                }
            }
        }
        if (differs.test("key")) {
            return "the table has got another key";
        }
        return !differs.test("oid") && differs.test("file") && differs.test("columnsVersion")
                ? "a migration has rewritten the table"
                : null;
    }

    List<String> timestampColumns(Table table) throws SQLException {
        return columns(table, "atttypid IN ('timestamp'::regtype, 'timestamptz'::regtype)");
    }

    /** Whether one trigger may stamp both inserts and updates with their time. */
    boolean stampsEachWrite(Table table) throws SQLException {
        return Sql.exists(sql, STAMPS, table.oid());
    }

    /** Returns the columns by which one row's update can let another's pass. */
    List<String> uniqueColumns(Table table) throws SQLException {
        return columns(
                table,
                "EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND (indisunique OR indisexclusion)"
                        + " AND (attnum = ANY (indkey) OR indexprs IS NOT NULL OR indpred IS NOT NULL))");
    }

    private List<String> columns(Table table, String condition) throws SQLException {
        return Sql.strings(sql, COLUMNS + condition, table.oid());
    }

    private static Value member(Value object, String name) {
        return object instanceof Value.Struct members ? members.get(name) : Value.MISSING;
    }
}
