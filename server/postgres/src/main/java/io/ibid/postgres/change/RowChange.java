package io.ibid.postgres.change;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.AuthorField;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an event means for a row. The push turns it into SQL, and the rebase replays it, so both follow one rule.
 * Immutable.
 */
public record RowChange(Table table, ConnectorEvent event) {
    /** Inserts of one sequence key mean different rows, even if devices have merged them. */
    public RowChange {
        event = table.hasSequenceKey() ? event.withoutLosingInserts() : event;
    }

    /** Whether the event changes the row. Otherwise it changes only fields that have no column. */
    public boolean concernsRow() {
        return event.before() == null
                || event.after() == null
                || isCollision()
                || forbiddenColumn() != null
                || table.columns().stream().anyMatch(column -> isChanged(field(column)));
    }

    public boolean isInsert() {
        return event.before() == null && event.after() != null;
    }

    /** Whether a device has inserted a key that a sequence, or another device, had given to another row. */
    public boolean isCollision() {
        return event.concurrentInsert() != null && table.hasSequenceKey();
    }

    /**
     * Returns a column that the event writes although it is read-only, left out or the tenant, or null. The event of a copy has a
     * whole document, and leaves such columns alone.
     */
    public @Nullable String forbiddenColumn() {
        Value.Struct after = event.after();
        if (after == null || event.commit() == ConnectorEvents.COPY_COMMIT) {
            return null;
        }
        for (Column column : table.readOnlyColumns()) {
            if (isChanged(field(column))) {
                return column.name();
            }
        }
        for (String name : table.omitted()) {
            if (isChanged(name) && !ColumnValues.isNull(after.get(name))) {
                return name;
            }
        }
        for (String name : table.foreignScopeFields(event.key().id().value(), after)) {
            if (isChanged(name)) {
                return name;
            }
        }
        return null;
    }

    /** Returns the {@link Table#heldFields} to which the event gives a value. */
    public List<String> writtenHeldFields() {
        return table.heldFields().stream()
                .filter(name -> isChanged(name)
                        && !ColumnValues.isNull(orEmpty(event.after()).get(name)))
                .toList();
    }

    /** Whether the event only reports values that have lost a conflict. */
    public boolean isLoss() {
        return event.origin() == ConnectorEvent.Origin.LOSS;
    }

    /** Returns the columns that an insert gives or an update changes. Generated and read-only ones are never written. */
    public List<Column> writtenColumns() {
        return table.columns().stream()
                .filter(column -> !column.isGenerated() && !column.isReadOnly())
                .filter(column -> event.before() == null
                        ? !(newValue(column) instanceof Value.Missing)
                        : isChanged(field(column)))
                .toList();
    }

    /**
     * Returns the values of the option {@code authorColumns}, in a fixed order. An unknown author clears them, since the
     * previous one has not made this change. A copy makes no change of its own, and leaves them alone.
     */
    public Map<Column, Value> authorValues() {
        Map<AuthorField, String> chosen = table.choice().authorColumns();
        if (chosen.isEmpty() || event.commit() == ConnectorEvents.COPY_COMMIT) {
            return Map.of();
        }
        Value.Struct fields = event.attribution() == null
                ? Value.Struct.EMPTY
                : event.attribution().describe();
        Map<Column, Value> values = new LinkedHashMap<>();
        for (AuthorField field : AuthorField.values()) {
            Column column = chosen.containsKey(field) ? table.column(chosen.get(field)) : null;
            if (column != null) {
                values.put(column, fields.get(field.text()));
            }
        }
        return values;
    }

    private boolean isChanged(String field) {
        return !ColumnValues.areSame(
                orEmpty(event.before()).get(field), orEmpty(event.after()).get(field));
    }

    /**
     * Returns the field that stands for a column: its own, or an earlier name if the event has written that later.
     * Removing such a field beside the new one only tidies the document.
     */
    public String field(Column column) {
        Value.Struct after = orEmpty(event.after());
        String field = column.name();
        for (String former : table.formerNames(column)) {
            boolean isTidying = after.indexOf(former) < 0 && after.indexOf(column.name()) >= 0;
            if (isChanged(former) && !isTidying && (!isChanged(field) || lastWriteTo(former) > lastWriteTo(field))) {
                field = former;
            }
        }
        return field;
    }

    private long lastWriteTo(String field) {
        return event.commit() == ConnectorEvents.COPY_COMMIT
                ? 0
                : event.writes().stream()
                        .filter(write ->
                                write.path().depth() > 0 && write.path().key(0).equals(field))
                        .mapToLong(write -> write.dot().hlc())
                        .max()
                        .orElse(0);
    }

    /** Returns the same change of the row, with each written column under its present name alone. */
    public RowChange withPresentNames() {
        Value.Struct before = event.before();
        Value.Struct after = event.after();
        for (Column column : writtenColumns()) {
            if (after != null && !table.formerNames(column).isEmpty()) {
                Long increment = increment(column);
                Value old = increment != null && newValue(column) instanceof Value.Int(long total)
                        ? Value.of(total - increment)
                        : oldValue(column);
                before = before == null ? null : renamed(before, column, old);
                after = renamed(after, column, ColumnValues.orNull(newValue(column)));
            }
        }
        return new RowChange(table, event.between(before, after));
    }

    private Value.Struct renamed(Value.Struct document, Column column, Value value) {
        Value.Struct result = document.with(column.name(), value);
        for (String former : table.formerNames(column)) {
            result = result.with(former, Value.MISSING);
        }
        return result;
    }

    public Value oldValue(Column column) {
        return orEmpty(event.before()).get(field(column));
    }

    public Value newValue(Column column) {
        return orEmpty(event.after()).get(field(column));
    }

    /** Returns the columns of which an update writes only some members, so that the result depends on the row. */
    public List<Column> patchedColumns() {
        return event.before() == null
                ? List.of()
                : writtenColumns().stream()
                        .filter(column -> ColumnValues.isMap(newValue(column)))
                        .toList();
    }

    /** Returns what a column of this row gets, unless it is incremented. */
    public Value newValueIn(Value.Struct row, Column column) {
        return assignment(column).applyTo(row.get(column.name()));
    }

    private Patch assignment(Column column) {
        Value.Struct before = event.before();
        Value value = ColumnValues.orNull(newValue(column));
        return before == null ? new Patch.Assign(value) : Patch.between(oldValue(column), value);
    }

    /** Returns what an update adds to a counter, or null if it sets the column. */
    public @Nullable Long increment(Column column) {
        Value.Struct before = event.before();
        if (before == null || !column.isCounter()) {
            return null;
        }
        Value old = oldValue(column);
        Long increment = ColumnValues.difference(ColumnValues.isNull(old) ? Value.of(0) : old, newValue(column));
        return increment == null || table.formerNames(column).isEmpty()
                ? increment
                : Long.valueOf(increment + incrementsOfOtherNames(column));
    }

    /**
     * Like {@link #increment}, but also for the event of a husk, where null may mean that the amount is unknown.
     * A writer's share includes its
     * increments from before the deletion, which has removed their sum.
     */
    public @Nullable Long intendedIncrement(Column column) {
        if (!event.isHusk() || event.before() != null) {
            return increment(column);
        }
        Long sum = null;
        for (FieldWrite write : event.writes()) {
            FieldWrite.CounterShare share = write.share();
            if (write.path().equals(Path.of(field(column)))) {
                if (!column.isCounter()
                        || share == null
                        || share.epochHlc() != 0
                        || (share.knownHlc() != 0 && share.before() == 0)) {
                    return null;
                }
                sum = (sum == null ? 0 : sum) + share.after() - share.before();
            }
        }
        return sum;
    }

    /** One merge may bring the increments of apps that know a counter by different names. */
    private long incrementsOfOtherNames(Column counter) {
        return Stream.concat(Stream.of(counter.name()), table.formerNames(counter).stream())
                .filter(name -> !name.equals(field(counter)) && event.commit() != ConnectorEvents.COPY_COMMIT)
                .map(name -> ColumnValues.difference(
                        orEmpty(event.before()).get(name),
                        orEmpty(event.after()).get(name)))
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .sum();
    }

    /** Returns what happens to the row if PostgreSQL accepts the change. */
    public Patch patch() {
        if (event.isHusk() || isLoss() || table.isReadOnly() || isCollision() || forbiddenColumn() != null) {
            return Patch.Members.NONE;
        }
        if (event.after() == null) {
            return new Patch.Assign(Value.MISSING);
        }
        Map<String, Patch> columns = new HashMap<>();
        for (Column column : writtenColumns()) {
            Long increment = increment(column);
            columns.put(column.name(), increment == null ? assignment(column) : new Patch.Add(increment));
        }
        Patch update = new Patch.Members(true, columns, Value.MISSING);
        Map<String, Patch> onExistingRow = table.hasSequenceKey() ? Map.of() : columns;
        return isInsert() ? new Patch.Members(true, onExistingRow, update.applyTo(Value.Struct.EMPTY)) : update;
    }

    /** Returns the event as a rejection shows it: as its author meant it, and without the columns that are left out. */
    ConnectorEvent listedEvent(Refusal refusal) {
        boolean isOtherRow = isCollision()
                || (event.concurrentInsert() != null
                        && Refusal.ORPHANED.equals(refusal.sqlState())
                        && refusal.part() == null);
        Value.Struct before = isOtherRow ? null : event.before();
        Value.Struct after = isOtherRow ? event.concurrentInsert() : event.after();
        return event.between(
                before == null ? null : table.withoutOmitted(before),
                after == null ? null : table.withoutOmitted(after));
    }

    /** Returns the values that are lost if the change is rejected. */
    Value.Struct attemptedValues() {
        Value.Struct after = orEmpty(event.after());
        if (event.before() == null || event.after() == null) {
            return after.with(ColumnValues.ID, Value.MISSING);
        }
        Value.Struct.Builder changed = Value.Struct.builder();
        table.columns().stream()
                .filter(column -> isChanged(field(column)))
                .forEach(column -> changed.put(column.name(), ColumnValues.orNull(newValue(column))));
        table.foreignScopeFields(event.key().id().value(), after).forEach(name -> changed.put(name, after.get(name)));
        writtenHeldFields().forEach(name -> changed.put(name, after.get(name)));
        return changed.build();
    }

    private static Value.Struct orEmpty(Value.@Nullable Struct document) {
        return document == null ? Value.Struct.EMPTY : document;
    }
}
