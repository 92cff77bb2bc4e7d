package io.ibid.postgres.table;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A table and its collection. The key, which is the primary key unless the user has chosen other columns, is
 * {@code _id}, an object if it has several columns. Each other column that syncs is a field. Immutable.
 */
public final class Table {
    /**
     * Where PostgreSQL keeps a table. Rows come or go without a trace in the replication stream if one of these
     * changes.
     *
     * @param membership the oid of the table's entry in the publication; 0 if that covers a schema or all tables
     * @param partitions the file of each partition, since PostgreSQL does not publish the TRUNCATE of one
     */
    record Storage(long oid, long membership, boolean isPartitioned, List<Long> partitions) {}

    /**
     * Which rows and columns sync.
     *
     * @param uniqueKey the index that makes {@code _id} unique
     * @param omitted the columns that the user or the publication leaves out
     * @param locator see {@link #locator}
     */
    record Selection(UniqueKey uniqueKey, @Nullable TableFilter filter, Set<String> omitted, List<String> locator) {}

    /**
     * The fields that depend on the table's {@link ColumnHistory}.
     *
     * @param present the names of all columns in their order, including those that do not sync
     * @param former the earlier names of each renamed column
     * @param dropped see {@link Table#hasSyncedUntilDropped}
     */
    private record FieldNames(
            List<String> present,
            Map<String, List<String>> former,
            Set<String> hidden,
            Set<String> held,
            Set<String> withdrawn,
            Set<String> dropped) {}

    private final TableName name;
    private final Selection selection;
    private final Storage storage;
    private final TableChoice choice;

    /** All columns, in the order of a row's values. */
    private final List<Column> all;

    private final List<Column> key;
    private final List<Column> scope;
    private final List<Column> locator;
    private final boolean hasSequenceKey;
    private final List<Column> columns;
    private final List<Column> readOnlyColumns;
    private final Map<String, Column> byField = new HashMap<>();

    private final FieldNames fieldNames;

    Table(TableChoice choice, Storage storage, Selection selection, List<Column> all) {
        this(
                choice,
                storage,
                selection,
                all,
                new FieldNames(List.of(), Map.of(), selection.omitted, Set.of(), Set.of(), Set.of()));
    }

    private Table(TableChoice choice, Storage storage, Selection selection, List<Column> all, FieldNames fieldNames) {
        this.fieldNames = fieldNames;
        this.selection = selection;
        this.name = choice.name();
        this.storage = storage;
        this.choice = choice;
        this.all = List.copyOf(all);
        this.key = all.stream().filter(Column::isKey).toList();
        this.scope = key.stream()
                .filter(column -> !selection.uniqueKey.columns().contains(column.name()))
                .toList();
        List<Column> located = all.stream()
                .filter(column -> selection.locator.contains(column.name()))
                .toList();
        this.locator = located.size() == selection.locator.size() ? located : List.of();
        this.hasSequenceKey = key.stream().anyMatch(column -> column.sequence() != 0 && !scope.contains(column));
        this.columns = all.stream()
                .filter(column -> !column.isKey() && !column.isOmitted())
                .toList();
        this.readOnlyColumns = columns.stream().filter(Column::isReadOnly).toList();
        columns.forEach(column -> byField.put(column.name(), column));
    }

    public TableName name() {
        return name;
    }

    public long oid() {
        return storage.oid;
    }

    public String collection() {
        return choice.collection();
    }

    public String sqlName() {
        return name.toString();
    }

    public boolean isReadOnly() {
        return choice.isReadOnly();
    }

    /** Whether documents are only inserted, and reach PostgreSQL one at a time. */
    public boolean isLog() {
        return choice.isLog();
    }

    public TableChoice choice() {
        return choice;
    }

    public List<Column> key() {
        return key;
    }

    public boolean hasKeyColumn(String column) {
        return key.stream().anyMatch(each -> each.name().equals(column));
    }

    /** Returns the columns that make the key unique, in the order of their index. */
    public List<Column> uniqueColumns() {
        return selection.uniqueKey.columns().stream()
                .flatMap(unique -> key.stream().filter(column -> column.name().equals(unique)))
                .toList();
    }

    /** Returns the key's other columns, such as the tenant. A row with other values in them is another document's. */
    public List<Column> scope() {
        return scope;
    }

    /**
     * Returns the columns of the replica identity if that lacks a column of the key, and otherwise none. The stream names
     * an old row by these alone, as it does by the primary key {@code id} if {@code _id} also has the tenant.
     */
    public List<Column> locator() {
        return locator;
    }

    /** Returns the columns whose old values the stream must have. */
    public List<Column> loggedColumns() {
        return locator.isEmpty() ? key : locator;
    }

    /** Returns a row's values of the {@link #locator}, with the columns' numbers, so that no other key has the same. */
    public Value locatorOf(List<@Nullable String> row) {
        List<Value> parts = new ArrayList<>();
        for (Column column : locator) {
            String text = row.get(all.indexOf(column));
            parts.add(Value.of(column.number()));
            parts.add(text == null ? Value.NULL : Value.of(text));
        }
        return new Value.Array(parts);
    }

    /** Returns the names of a document's fields that contradict the {@link #scope} in its id. */
    public List<String> foreignScopeFields(Value id, Value.Struct document) {
        return scope.stream()
                .map(Column::name)
                .filter(name ->
                        !(document.get(name) instanceof Value.Missing || document.get(name) instanceof Value.Null)
                                && id instanceof Value.Struct members
                                && !members.get(name).equals(document.get(name)))
                .toList();
    }

    UniqueKey uniqueKey() {
        return selection.uniqueKey;
    }

    /** Whether a sequence gives out the keys, so that two inserts with the same key mean different rows. */
    public boolean hasSequenceKey() {
        return hasSequenceKey;
    }

    public boolean isFiltered() {
        return selection.filter != null;
    }

    /** Returns the present and former names of the columns that are left out. No device may write such a field. */
    public Set<String> omitted() {
        return fieldNames.hidden;
    }

    /**
     * Returns the {@link #omitted} fields of new columns that may still be allowed. Their values come from devices alone,
     * so documents and rejections keep them. They lose all other omitted fields.
     */
    public Set<String> heldFields() {
        return fieldNames.held;
    }

    /** Returns the {@link #omitted} fields that have synced earlier. */
    public Set<String> withdrawnFields() {
        return fieldNames.withdrawn;
    }

    /** Whether a column that only the stream still knows has certainly synced. */
    boolean hasSyncedUntilDropped(String column) {
        return fieldNames.dropped.contains(column);
    }

    public Value.Struct withoutOmitted(Value.Struct document) {
        Value.Struct rest = document;
        for (String column : fieldNames.hidden) {
            rest = fieldNames.held.contains(column) ? rest : rest.with(column, Value.MISSING);
        }
        return rest;
    }

    public List<Column> readOnlyColumns() {
        return readOnlyColumns;
    }

    /** Returns the columns outside the key that sync. */
    public List<Column> columns() {
        return columns;
    }

    /** Returns the column of a field, or null if there is none outside the key. */
    public @Nullable Column column(String field) {
        return byField.get(field);
    }

    List<Column> all() {
        return all;
    }

    Table withColumns(List<Column> others) {
        return new Table(choice, storage, selection, others, fieldNames);
    }

    Table with(ColumnHistory history) {
        Map<String, String> renamed = history.renamed();
        Set<String> hidden = new HashSet<>(selection.omitted);
        hidden.addAll(history.hiddenFields());
        return new Table(
                choice,
                storage,
                selection,
                all,
                new FieldNames(
                        history.present().map(KnownColumn::name).toList(),
                        renamed.keySet().stream().sorted().collect(Collectors.groupingBy(renamed::get)),
                        Set.copyOf(hidden),
                        history.heldFields(),
                        history.withdrawnFields(),
                        history.droppedFields()));
    }

    public Table withoutFormerNames() {
        return new Table(
                choice,
                storage,
                selection,
                all,
                new FieldNames(
                        fieldNames.present,
                        Map.of(),
                        fieldNames.hidden,
                        fieldNames.held,
                        fieldNames.withdrawn,
                        fieldNames.dropped));
    }

    /**
     * Returns whether the names that the table still has stand in this order. PostgreSQL never reorders columns, so
     * otherwise a name has meant another column, perhaps an omitted one.
     */
    public boolean hasColumnOrder(List<String> names) {
        List<String> common =
                names.stream().filter(fieldNames.present::contains).toList();
        return common.equals(fieldNames.present.stream().filter(names::contains).toList());
    }

    /** Returns the names that a column had earlier, under which an older app still reads and writes it. */
    public List<String> formerNames(Column column) {
        return fieldNames.former.getOrDefault(column.name(), List.of());
    }

    /** Returns this table with only its key, these other columns, and what its filter reads. */
    public Table narrowedTo(List<Column> others) {
        List<Column> kept = new ArrayList<>(key);
        kept.addAll(others);
        for (Column column : all) {
            if (isFilteredBy(column) && !kept.contains(column)) {
                kept.add(column.omitted());
            }
        }
        return withColumns(kept);
    }

    private boolean isFilteredBy(Column column) {
        return selection.filter != null && selection.filter.columns().contains(column.name());
    }

    /** Whether {@link #image} needs the value at this place of a row. */
    public boolean reads(int place) {
        return !all.get(place).isOmitted() || isFilteredBy(all.get(place)) || locator.contains(all.get(place));
    }

    /** Returns the table for a FROM clause, without tables that inherit from it, whose changes are not published. */
    String source() {
        return (storage.isPartitioned ? "" : "ONLY ") + name;
    }

    /** Returns the query whose rows {@link #image} converts. */
    public String selectAll() {
        return all.stream().map(Column::sqlName).collect(Collectors.joining(", ", "SELECT ", " FROM " + source()));
    }

    /** Returns the query for the rows with these results of {@link #keyToSql}. It has no parameters, as COPY requires. */
    public String selectKeys(List<List<String>> keys) {
        return selectAll() + whereKeys(keys);
    }

    /** Returns the query for the present value at a place of this row. */
    public String selectValue(List<@Nullable String> row, int place) {
        return "SELECT " + all.get(place).sqlName() + " FROM " + source() + whereKeys(List.of(keyTexts(row)));
    }

    /** Returns the query for the texts of a row's hidden columns up to a length, or null if the table hides none. */
    @Nullable
    String selectHidden(List<String> keyTexts, int charsMax) {
        String texts = selection.omitted.stream()
                .map(column -> "concat(" + Sql.identifier(column) + ")")
                .collect(Collectors.joining(", "));
        return texts.isEmpty()
                ? null
                : "SELECT v FROM (SELECT unnest(ARRAY[" + texts + "]) FROM " + source() + whereKeys(List.of(keyTexts))
                        + ") hidden (v) WHERE length(v) <= " + charsMax;
    }

    private String whereKeys(List<List<String>> keys) {
        StringJoiner stored = new StringJoiner(", ");
        StringJoiner wanted = new StringJoiner(", ");
        for (int i = 0; i < key.size(); i++) {
            int part = i;
            String texts =
                    keys.stream().map(each -> Sql.literal(each.get(part))).collect(Collectors.joining(","));
            stored.add(key.get(i).sqlOperand());
            wanted.add("pg_catalog.unnest(ARRAY[" + texts + "]::text[]::"
                    + key.get(i).sqlType() + "[])");
        }
        return " WHERE (" + stored + ") IN (SELECT * FROM ROWS FROM (" + wanted + "))";
    }

    /**
     * Returns the query for the rows that meet a condition, sorted by these key columns.
     *
     * @param after the {@link #keyTexts} of the row after which the result begins, or none for all rows
     */
    public String selectAfter(String condition, List<Column> order, List<String> after) {
        String operands = order.stream().map(Column::sqlOperand).collect(Collectors.joining(", "));
        String start = after.isEmpty()
                ? ""
                : order.stream()
                        .map(column -> Sql.literal(after.get(key.indexOf(column))) + "::" + column.sqlType())
                        .collect(Collectors.joining(", ", " AND (" + operands + ") > (", ")"));
        String hasId = key.stream()
                .map(column -> " AND " + column.sqlName() + " IS NOT NULL")
                .collect(Collectors.joining());
        return selectAll() + " WHERE (" + condition + ")" + hasId + start + " ORDER BY " + operands;
    }

    /**
     * Returns PostgreSQL's input for each column of the {@link #key}.
     *
     * @throws UnfitValue also if the row would come back with another id. Permissions test the id, so a device could
     *     otherwise reach a forbidden row by another spelling
     */
    public List<String> keyToSql(Value id) throws UnfitValue {
        if (key.size() > 1 && !(id instanceof Value.Struct members && members.size() == key.size())) {
            throw new UnfitValue(UnfitValue.INVALID_VALUE, "_id must be an object of exactly " + keyNames());
        }
        List<String> texts = new ArrayList<>(key.size());
        for (Column column : key) {
            Value part = keyPart(id, column);
            String text = column.toSql(part);
            if (text == null) {
                throw new UnfitValue(UnfitValue.INVALID_VALUE, "_id lacks the key column " + column.sqlName());
            }
            Value canonical = column.fromSql(text);
            if (!canonical.equals(part)) {
                throw new UnfitValue(
                        UnfitValue.INVALID_VALUE,
                        "the key column " + column.sqlName() + " must be written as " + Json.write(canonical));
            }
            texts.add(text);
        }
        return texts;
    }

    String keyNames() {
        return key.stream().map(Column::sqlName).collect(Collectors.joining(", "));
    }

    /** Returns a key column's value in an id that {@link #keyToSql} accepts. */
    public Value keyPart(Value id, Column column) {
        return key.size() > 1 ? ((Value.Struct) id).get(column.name()) : id;
    }

    /** Whether no column of the key is NULL. Other rows do not sync. */
    public boolean hasId(List<@Nullable String> row) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).isKey() && row.get(i) == null) {
                return false;
            }
        }
        return true;
    }

    /** Returns the id of a row, given PostgreSQL's output for all its columns. */
    public Value id(List<@Nullable String> row) {
        Value.Struct members = convert(row, true);
        return key.size() == 1 ? members.value(0) : members;
    }

    /** Returns PostgreSQL's output for the columns of the {@link #key}, given that for all columns. */
    public List<String> keyTexts(List<@Nullable String> row) {
        return key.stream()
                .map(column -> Objects.requireNonNull(row.get(all.indexOf(column))))
                .toList();
    }

    /** Converts a row, given PostgreSQL's output for all its columns. A row outside the filter counts as absent. */
    public RowImage image(List<@Nullable String> row) {
        Value id = id(row);
        return new RowImage(
                id, isSelected(id, row) ? convert(row, false) : null, locator.isEmpty() ? null : locatorOf(row));
    }

    /** Like {@link #image}, but leaves out the values at these places. Returns null if the filter needs one of them. */
    public @Nullable RowImage imageWithout(List<@Nullable String> row, BitSet unknown) {
        if (unknown.isEmpty()) {
            return image(row);
        }
        List<Column> lacking = unknown.stream().mapToObj(all::get).toList();
        if (lacking.stream().anyMatch(this::isFilteredBy)) {
            return null;
        }
        RowImage image = image(row);
        Value.Struct fields = image.fields();
        for (int i = 0; fields != null && i < lacking.size(); i++) {
            fields = fields.with(lacking.get(i).name(), Value.MISSING);
        }
        return new RowImage(image.id(), fields, image.locator());
    }

    private boolean isSelected(Value id, List<@Nullable String> row) {
        TableFilter filter = selection.filter;
        if (filter == null) {
            return true;
        }
        Value.Struct.Builder values = Value.Struct.builder().put("_id", id);
        for (int i = 0; i < all.size(); i++) {
            if (isFilteredBy(all.get(i))) {
                values.put(all.get(i).name(), convert(all.get(i), row.get(i)));
            }
        }
        return filter.matches(values.build());
    }

    private Value.Struct convert(List<@Nullable String> row, boolean ofKey) {
        if (row.size() != all.size()) {
            throw new AssertionError("a row of " + name + " has " + row.size() + " values for " + all.size());
        }
        Value.Struct.Builder values = Value.Struct.builder(ofKey ? key.size() : columns.size());
        for (int i = 0; i < all.size(); i++) {
            Column column = all.get(i);
            if (column.isKey() == ofKey && !column.isOmitted()) {
                values.put(column.name(), convert(column, row.get(i)));
            }
        }
        return values.build();
    }

    /** @throws Halt at an unreadable key, since nothing could name its row, or resume a copy after it */
    private Value convert(Column column, @Nullable String text) {
        if (!UnreadableValue.TEXT.equals(text)) {
            return column.fromSql(text);
        }
        if (column.isKey()) {
            throw new Halt(
                    "the key of a row of " + name + " is too large, or is not UTF-8", "correct or delete that row");
        }
        return UnreadableValue.VALUE;
    }

    /** Returns the first column whose value in a row is the {@link UnreadableValue}, or null. */
    public @Nullable Column unreadableIn(Value.Struct fields) {
        for (int i = 0; i < fields.size(); i++) {
            if (UnreadableValue.VALUE.equals(fields.value(i)) && column(fields.name(i)) != null) {
                return column(fields.name(i));
            }
        }
        return null;
    }

    Storage storage() {
        return storage;
    }
}
