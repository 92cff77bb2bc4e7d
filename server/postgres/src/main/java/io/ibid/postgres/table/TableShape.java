package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the documents of a table depend on, besides the rows that the replication stream shows. The connector stores it,
 * so its form must stay readable: release 0.4.0 has stored no file, labels, names or versions, and 0.5.0
 * no {@link ColumnHistory}. Immutable.
 */
public final class TableShape {
    /**
     * What has happened to a table without a trace in the replication stream.
     *
     * @param redefinition why any value may have changed; null if nothing suggests that
     * @param isReplaced whether another table has taken its name, or another file the bounds of a partition
     * @param addedPartitions the file of each partition that is new, or was detached for a time
     * @param hasLostPartition whether a partition was detached, dropped, truncated or rewritten
     */
    public record Change(
            @Nullable String redefinition,
            boolean isReplaced,
            List<String> addedColumns,
            List<Long> addedPartitions,
            boolean hasLostPartition) {}

    private record Label(long oid, String text) {}

    /** VACUUM FULL and ALTER TYPE both replace the file, but only the second also writes a row of pg_attribute. */
    private static final String FILE = """
            SELECT relfilenode, has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE'),
                   (SELECT md5(string_agg(xmin::text, ' ' ORDER BY attnum)) FROM pg_attribute
                    WHERE attrelid = c.oid AND attnum > 0)
            FROM pg_class c WHERE oid = ?::oid""";

    /** The labels of the enums and the members of the composite types within the types of a table's columns. */
    private static final String LABELS = """
            WITH RECURSIVE used (attname, type) AS (
              SELECT attname, atttypid FROM pg_attribute WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped
              UNION
              SELECT u.attname, part FROM used u JOIN pg_type t ON t.oid = u.type, unnest(%s) part
              WHERE part <> 0)
            SELECT attname, e.oid, enumlabel::text FROM used JOIN pg_enum e ON enumtypid = type
            UNION ALL
            SELECT u.attname, 0, concat(attrelid, '.', attnum) FROM used u JOIN pg_type t ON t.oid = u.type
            JOIN pg_attribute ON attrelid = typrelid AND attnum > 0 AND NOT attisdropped
            ORDER BY 2, 3""".formatted(DeclaredType.PARTS);

    /** The file of each partition, with the transactions that have attached it and its ancestors. */
    private static final String ATTACHMENTS = """
            WITH RECURSIVE parts (oid, version) AS (
              SELECT ?::oid, ''
              UNION ALL
              SELECT inhrelid, concat(version, '/', i.xmin) FROM parts JOIN pg_inherits i ON inhparent = oid)
            SELECT relfilenode::text, version FROM parts JOIN pg_class USING (oid) WHERE relispartition AND relkind = 'r'""";

    /** The file of each partition, by a hash of its bounds and those of its ancestors. */
    private static final String BOUNDS = """
            WITH RECURSIVE parts (oid, bounds) AS (
              SELECT ?::oid, '' COLLATE "C"
              UNION ALL
              SELECT inhrelid, md5(concat(bounds, pg_get_expr(relpartbound, 0)))
              FROM parts JOIN pg_inherits ON inhparent = parts.oid JOIN pg_class c ON c.oid = inhrelid)
            SELECT bounds, relfilenode::text FROM parts JOIN pg_class USING (oid) WHERE relispartition AND relkind = 'r'""";

    /** Changes with the publication's options, also if they are changed back, but not with its tables. */
    private static final String PUBLICATION_VERSION = "SELECT xmin::text FROM pg_publication WHERE pubname = ?";

    /** The oids of {@code text} and {@code varchar}, whose values look alike whatever their limit. */
    private static final Set<Long> STRING_TYPES = Set.of(25L, 1043L);

    private final Table table;

    /** The stored shape, or an empty one. */
    private final Fields before;

    /** The number of the column that last had each name, including the columns that do not sync. */
    private final Value.Struct names;

    private final ColumnHistory history;
    private final long file;
    private final String columnsVersion;
    private final String publicationVersion;

    /** By the file of each partition, a string that changes if it is detached and attached again. */
    private final Value.Struct attachments;

    /** See {@link #BOUNDS}. */
    private final Value.Struct filesByBounds;

    /** By column, in the order of their oids. */
    private final Map<String, List<Label>> labels = new HashMap<>();

    private TableShape(Connection sql, ConnectorSettings settings, TableChoice choice, Value stored)
            throws SQLException {
        record File(long node, boolean isReadable, String columnsVersion) {}
        before = new Fields(stored instanceof Value.Struct shape ? shape : Value.Struct.EMPTY);
        List<CatalogColumn> present = CatalogColumn.read(sql, settings, choice.name());
        boolean isSameTable =
                present.stream().allMatch(column -> before.get("oid").equals(Value.of(column.table())));
        Value.Struct known = isSameTable ? namesIn(before) : Value.Struct.EMPTY;
        for (CatalogColumn column : present) {
            known = known.with(column.name(), Value.of(column.number()));
        }
        names = known;
        history = ColumnHistory.of(stored, choice, present).next(choice, present);
        requireUnsuspectedKey(settings, choice, present);
        table = new TableDefinitions(sql, settings)
                .read(history.applyTo(choice))
                .with(history);
        File found = Sql.query(
                        sql, FILE, row -> new File(row.getLong(1), row.getBoolean(2), row.getString(3)), table.oid())
                .stream()
                .findAny()
                .orElseThrow(() -> new Halt("the table " + table.name() + " does not exist", "create it"));
        if (!found.isReadable) {
            throw new Halt(
                    "the connector may not read the table " + table.name(),
                    "run the SQL that `ibid connectors setup " + settings.name() + "` prints");
        }
        file = found.node;
        columnsVersion = found.columnsVersion;
        publicationVersion = String.join("", Sql.strings(sql, PUBLICATION_VERSION, settings.publication()));
        attachments = readPairs(sql, ATTACHMENTS, table);
        filesByBounds = readPairs(sql, BOUNDS, table);
        for (Map.Entry<String, Label> label : Sql.query(
                sql,
                LABELS,
                row -> Map.entry(row.getString(1), new Label(row.getLong(2), row.getString(3))),
                table.oid())) {
            labels.computeIfAbsent(label.getKey(), any -> new ArrayList<>()).add(label.getValue());
        }
    }

    private void requireUnsuspectedKey(ConnectorSettings settings, TableChoice choice, List<CatalogColumn> present) {
        List<String> key = present.stream()
                .filter(CatalogColumn::isInPrimaryKey)
                .map(CatalogColumn::name)
                .toList();
        for (KnownColumn column : history.columns()) {
            if (choice.id().isEmpty() && key.contains(column.name()) && column.is(Exposure.State.HELD_BACK)) {
                NewColumn held = NewColumn.of(column, settings.name(), choice.name());
                throw new Halt(
                        held.message() + ", but _id needs it as part of the primary key",
                        "choose other columns with the option id, or run `"
                                + NewColumn.allowCommand(settings.name(), held.column()) + "`");
            }
        }
    }

    private static Value.Struct readPairs(Connection sql, String query, Table table) throws SQLException {
        Value.Struct.Builder pairs = Value.Struct.builder();
        Sql.query(sql, query, row -> Map.entry(row.getString(1), row.getString(2)), table.oid())
                .forEach(partition -> pairs.put(partition.getKey(), Value.of(partition.getValue())));
        return pairs.build();
    }

    /**
     * Reads a table from the catalog. Its options follow the columns that were renamed.
     *
     * @param stored an earlier result of {@link #encode}, or a missing value
     * @throws Halt if the connector cannot follow the table
     */
    public static TableShape read(Connection sql, ConnectorSettings settings, TableChoice choice, Value stored)
            throws SQLException {
        return new TableShape(sql, settings, choice, stored);
    }

    /** Whether a result of {@link #encode} knows this name of a column, which may be an earlier one. */
    public static boolean hasName(Value stored, String column) {
        return stored instanceof Value.Struct shape
                && shape.get("names") instanceof Value.Struct known
                && known.indexOf(column) >= 0;
    }

    /** Returns the options that {@link #read} would apply: they follow renames, and omit the columns that are held back. */
    public static TableChoice optionsInEffect(
            Connection sql, ConnectorSettings settings, TableChoice choice, Value stored) throws SQLException {
        List<CatalogColumn> present = CatalogColumn.read(sql, settings, choice.name());
        return ColumnHistory.of(stored, choice, present).next(choice, present).applyTo(choice);
    }

    /** Returns a stored shape that records the present columns of a table that is about to be connected. */
    public static Value ofPresentColumns(Connection sql, ConnectorSettings settings, TableChoice choice)
            throws SQLException {
        ColumnHistory first = ColumnHistory.NONE.next(choice, CatalogColumn.read(sql, settings, choice.name()));
        return Value.Struct.EMPTY.with(ColumnHistory.FIELD, first.encode());
    }

    /** Returns the present name for each former name of a column in a stored shape. */
    public static Map<String, String> renamedIn(Value stored, TableChoice choice) {
        return ColumnHistory.of(stored, choice, List.of()).renamed();
    }

    /** Returns what must outlive a table's removal, so that adding it again releases no suspect column; or a missing value. */
    public static Value suspicionsIn(Value stored, TableChoice choice) {
        ColumnHistory known = ColumnHistory.of(stored, choice, List.of());
        return known.present()
                        .anyMatch(
                                column -> column.isHidden() && column.exposure().isSuspect())
                ? historyIn(stored, choice)
                : Value.MISSING;
    }

    /** Returns a stored shape with only the history of its columns, for a collection that has not been read. */
    public static Value historyIn(Value stored, TableChoice choice) {
        return Value.Struct.EMPTY.with(
                ColumnHistory.FIELD, ColumnHistory.of(stored, choice, List.of()).encode());
    }

    /** Returns the fields that documents have received, and whose columns have become hidden since the stored shape. */
    public List<String> withdrawnFields() {
        return table.withdrawnFields().stream()
                .filter(name -> stored("columns").indexOf(name) >= 0)
                .filter(name ->
                        table.all().stream().noneMatch(column -> column.name().equals(name)))
                .sorted()
                .toList();
    }

    public Table table() {
        return table;
    }

    /** Whether the table has taken the place of another, and has no column that the publication had left out of that one. */
    boolean isFaithfulReplacement() {
        return isReplacement()
                && history.present()
                        .noneMatch(column -> column.is(Exposure.State.HELD_BACK)
                                && column.exposure().suspicion().equals(ExposureRule.LIST_IS_GONE));
    }

    private boolean isReplacement() {
        return before.has("oid") && !before.get("oid").equals(Value.of(table.oid()));
    }

    private Value.Struct stored(String part) {
        return before.get(part) instanceof Value.Struct members ? members : Value.Struct.EMPTY;
    }

    /** Returns the number of each name in a stored shape. */
    static Value.Struct namesIn(Fields shape) {
        if (shape.get("names") instanceof Value.Struct names) {
            return names;
        }
        Value.Struct known = Value.Struct.EMPTY;
        Value.Struct definitions = shape.has("columns") ? shape.object("columns") : Value.Struct.EMPTY;
        for (int i = 0; i < definitions.size(); i++) {
            known = known.with(
                    definitions.name(i), Value.of(numbers(definitions.value(i)).getFirst()));
        }
        return known;
    }

    /** Returns the shape to store. It keeps the dropped columns, whose values the documents still have. */
    public Value encode() {
        Value.Struct definitions = stored("columns");
        for (String withdrawn : withdrawnFields()) {
            definitions = definitions.with(withdrawn, Value.MISSING);
        }
        Value.Struct.Builder digests = Value.Struct.builder();
        for (Column column : table.all()) {
            definitions = definitions.with(column.name(), integers(definition(column)));
            List<Label> own = labels.get(column.name());
            if (own != null) {
                long lastOid = own.getLast().oid;
                digests.put(column.name(), integers(List.of(lastOid, digest(column, lastOid))));
            }
        }
        return Value.Struct.builder()
                .put("oid", Value.of(table.oid()))
                .put("membership", Value.of(table.storage().membership()))
                .put("partitions", integers(table.storage().partitions()))
                .put("attachments", attachments)
                .put("filesByBounds", filesByBounds)
                .put("publicationVersion", Value.of(publicationVersion))
                .put("key", Value.of(table.keyNames()))
                .put("locator", locator())
                .put("columns", definitions)
                .put("names", names)
                .put(
                        "formerNames",
                        TableOptions.texts(new TreeSet<>(history.renamed().keySet())))
                .put(ColumnHistory.FIELD, history.encode())
                .put("file", Value.of(file))
                .put("columnsVersion", Value.of(columnsVersion))
                .put("labels", digests.build())
                .build();
    }

    private Value locator() {
        return integers(
                table.locator().stream().map(column -> (long) column.number()).toList());
    }

    /** Hashes the labels up to an oid, since an added label changes no value. */
    private long digest(Column column, long lastOid) {
        long hash = 0;
        for (Label label : labels.getOrDefault(column.name(), List.of())) {
            if (label.oid <= lastOid) {
                hash = (label.text + '\0').chars().asLongStream().reduce(hash, (sum, unit) -> sum * 1_000_003 + unit);
            }
        }
        return hash;
    }

    /** Compares the table with its stored shape. */
    public Change change() {
        if (!before.has("oid")) {
            return new Change("it has not been read yet", false, List.of(), List.of(), false);
        }
        List<Long> earlier = numbers(before.get("partitions"));
        List<Long> partitions = table.storage().partitions();
        Set<Long> kept = partitions.stream()
                .filter(each -> earlier.contains(each) && !wasDetached(each))
                .collect(Collectors.toSet());
        return new Change(
                redefinition(),
                isReplacement() || hasReplacedPartition(),
                table.columns().stream()
                        .map(Column::name)
                        .filter(name -> stored("columns").indexOf(name) < 0)
                        .toList(),
                partitions.stream().filter(each -> !kept.contains(each)).toList(),
                !kept.containsAll(earlier));
    }

    /** A partition that is only dropped or detached does not count, since that is how a backend deletes old rows. */
    private boolean hasReplacedPartition() {
        return IntStream.range(0, filesByBounds.size())
                .anyMatch(i -> stored("filesByBounds").get(filesByBounds.name(i)) instanceof Value.Text earlier
                        && !earlier.equals(filesByBounds.value(i)));
    }

    private boolean wasDetached(long partition) {
        String name = Long.toString(partition);
        return before.has("attachments") && !stored("attachments").get(name).equals(attachments.get(name));
    }

    private @Nullable String redefinition() {
        if (isReplacement()) {
            return "it was dropped and created again";
        }
        if (!before.get("membership").equals(Value.of(table.storage().membership()))) {
            return "it was missing from the publication for a time";
        }
        if (before.has("publicationVersion")
                && !before.text("publicationVersion").equals(publicationVersion)) {
            return "the options of its publication have changed";
        }
        if (!before.get("key").equals(Value.of(table.keyNames()))) {
            return "its primary key is now " + table.keyNames();
        }
        if (!table.locator().isEmpty() && !before.get("locator").equals(locator())) {
            return "it has another replica identity";
        }
        for (Column column : table.all()) {
            String how = redefinition(column);
            if (how != null) {
                return "its column " + column.sqlName() + " " + how;
            }
        }
        boolean isConverted = before.has("file")
                && !before.get("file").equals(Value.of(file))
                && !before.get("columnsVersion").equals(Value.of(columnsVersion));
        return isConverted ? "it was rewritten" : null;
    }

    private @Nullable String redefinition(Column column) {
        Value stored = stored("columns").get(column.name());
        if (stored instanceof Value.Missing) {
            return table.formerNames(column).isEmpty() ? null : "has a new name";
        }
        List<Long> earlier = numbers(stored);
        if (earlier.getFirst() != column.number()) {
            return "was replaced";
        }
        boolean isHarmless = before.has("file")
                && areStrings(earlier.get(1), column.declared().oid());
        if (!earlier.equals(definition(column)) && !isHarmless) {
            return "has a new type";
        }
        if (before.texts("formerNames").contains(column.name())) {
            return "has an earlier name again";
        }
        if (stored("labels").get(column.name()) instanceof Value.Array digest
                && digest(column, numbers(digest).getFirst()) != numbers(digest).getLast()) {
            return "has a type whose labels or members have changed";
        }
        return null;
    }

    private static boolean areStrings(long type, long other) {
        return STRING_TYPES.contains(type) && STRING_TYPES.contains(other);
    }

    /**
     * Returns a table with the columns that it had at some point of the replication stream.
     *
     * @throws Halt if the rows of that time do not fit today's documents
     */
    public static Table asPublished(Connection sql, Table table, SequencedMap<String, DeclaredType> published)
            throws SQLException {
        SequencedMap<String, DeclaredType> widened = new LinkedHashMap<>(published);
        for (Column column : table.all()) {
            widened.computeIfPresent(
                    column.name(),
                    (name, type) -> areStrings(type.oid(), column.declared().oid()) ? column.declared() : type);
        }
        return Catalog.withColumns(sql, table, widened);
    }

    private static List<Long> definition(Column column) {
        DeclaredType type = column.declared();
        return List.of((long) column.number(), type.oid(), (long) type.modifier());
    }

    private static Value integers(List<Long> numbers) {
        return new Value.Array(numbers.stream().<Value>map(Value::of).toList());
    }

    private static List<Long> numbers(Value integers) {
        return ((Value.Array) integers)
                .elements().stream().map(each -> ((Value.Int) each).value()).toList();
    }
}
