package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import java.util.List;
import java.util.Set;

/** What the documents of a table depend on, besides the rows that the replication stream shows. Immutable. */
public final class TableShape {
    /**
     * What a table has gained, with values that the replication stream has not shown.
     *
     * @param partitions the file of each new partition
     */
    public record Additions(List<String> columns, List<Long> partitions) {
        public boolean isEmpty() {
            return columns.isEmpty() && partitions.isEmpty();
        }
    }

    private final Table table;
    private final Table.Storage storage;

    public TableShape(Table table) {
        this.table = table;
        this.storage = table.storage();
    }

    /** Returns what {@link #requireShape} compares. The connector stores it, so its form must stay readable. */
    public Value shape() {
        Value.Struct.Builder definitions = Value.Struct.builder();
        table.all().forEach(column -> definitions.put(column.name(), definition(column)));
        return Value.Struct.builder()
                .put("oid", Value.of(storage.oid()))
                .put("membership", Value.of(storage.membership()))
                .put("partitions", integers(storage.partitions()))
                .put("key", Value.of(table.keyNames()))
                .put("columns", definitions.build())
                .build();
    }

    /** Returns the {@link #shape} with the stored one's dropped columns, whose values the documents still have. */
    public Value shapeExtending(Value stored) {
        Value.Struct definitions = (Value.Struct) ((Value.Struct) stored).get("columns");
        for (Column column : table.all()) {
            definitions = definitions.with(column.name(), definition(column));
        }
        return ((Value.Struct) shape()).with("columns", definitions);
    }

    public Additions additionsSince(Value storedShape) {
        Value.Struct before = (Value.Struct) storedShape;
        Value.Struct definitions = (Value.Struct) before.get("columns");
        Set<Value> files = Set.copyOf(((Value.Array) before.get("partitions")).elements());
        return new Additions(
                table.columns().stream()
                        .map(Column::name)
                        .filter(column -> definitions.indexOf(column) < 0)
                        .toList(),
                storage.partitions().stream()
                        .filter(file -> !files.contains(Value.of(file)))
                        .toList());
    }

    private static Value definition(Column column) {
        DeclaredType type = column.declared();
        return integers(List.of((long) column.number(), type.oid(), (long) type.modifier()));
    }

    private static Value integers(List<Long> numbers) {
        return new Value.Array(numbers.stream().<Value>map(Value::of).toList());
    }

    /**
     * Checks that documents copied from a table of the stored {@link #shape} still describe this table's rows. Added
     * and dropped columns pass.
     *
     * @throws Halt if they do not
     */
    public void requireShape(Value stored) {
        Value.Struct before = (Value.Struct) stored;
        if (!before.get("oid").equals(Value.of(storage.oid()))) {
            throw changed("it was dropped and created again");
        }
        if (!before.get("membership").equals(Value.of(storage.membership()))) {
            throw changed("it was missing from the publication for a time");
        }
        if (!before.get("key").equals(Value.of(table.keyNames()))) {
            throw changed("its primary key is now " + table.keyNames());
        }
        for (Value partition : ((Value.Array) before.get("partitions")).elements()) {
            if (!storage.partitions().contains(((Value.Int) partition).value())) {
                throw changed("a partition was truncated, rewritten, detached or dropped");
            }
        }
        Value.Struct definitions = (Value.Struct) before.get("columns");
        for (int i = 0; i < definitions.size(); i++) {
            requireDefinition(definitions.name(i), (Value.Array) definitions.value(i));
        }
    }

    private void requireDefinition(String columnName, Value.Array definition) {
        for (Column column : table.all()) {
            if (column.name().equals(columnName)) {
                if (!definition(column).equals(definition)) {
                    throw redefined(column);
                }
            } else if (definition.elements().getFirst().equals(Value.of(column.number()))) {
                throw changed("its column " + Sql.identifier(columnName) + " was renamed to " + column.sqlName());
            }
        }
    }

    Halt redefined(Column column) {
        return changed("the type of its column " + column.sqlName() + " was redefined");
    }

    Halt changed(String how) {
        return new Halt("the table " + table.name() + " has changed: " + how, "");
    }
}
