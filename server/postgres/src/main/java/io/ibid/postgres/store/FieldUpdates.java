package io.ibid.postgres.store;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Row;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.server.http.Fields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The modifications that give a document's fields the values of their columns. Used once. */
final class FieldUpdates {
    private final Row present;
    private @Nullable Map<Value, String> specialTypes;
    private final List<Modification> removals = new ArrayList<>();
    private final List<Modification> writes = new ArrayList<>();

    FieldUpdates(Table table, Row present, Value.Struct wanted) {
        this.present = present;
        Value.Struct document = present.document();
        for (String name : table.omitted()) {
            if (!table.heldFields().contains(name)) {
                remove(Path.of(name), document.get(name));
            }
        }
        table.foreignScopeFields(present.id(), document).forEach(name -> remove(Path.of(name), document.get(name)));
        for (Column column : table.columns()) {
            Value want = wanted.get(column.name());
            set(column, column.name(), document.get(column.name()), want);
            // An older app keeps working on the documents that have its field, and its conflicts are resolved as ever.
            for (String former : table.formerNames(column)) {
                if (document.indexOf(former) >= 0) {
                    set(column, former, document.get(former), want);
                }
            }
        }
    }

    private void set(Column column, String field, Value have, Value want) {
        if (want instanceof Value.Missing || ColumnValues.areSame(have, want)) {
            return;
        }
        if (column.isCounter() && want instanceof Value.Int(long total)) {
            count(Path.of(field), have, total);
        } else {
            assign(Path.of(field), have, want);
        }
    }

    /** Returns the removals, which must be applied before the writes. */
    List<Modification> removals() {
        return removals;
    }

    List<Modification> writes() {
        return writes;
    }

    /** Increments a counter, so that the increments which devices have not yet sent still count. */
    private void count(Path path, Value have, long total) {
        Long difference = ColumnValues.difference(have, Value.of(total));
        String type = specialType(path);
        // A plain number becomes the start, as it does for the devices that increment it meanwhile.
        if (difference != null
                && (type.equals(FieldType.COUNTER.name()) || (type.isEmpty() && have instanceof Value.Int))) {
            writes.add(new Modification.Increment(path, difference));
        } else if (difference != null && type.equals(FieldType.PN_COUNTER.name())) {
            writes.add(new Modification.PnIncrement(path, Value.of((long) difference)));
        } else {
            remove(path, have);
            writes.add(new Modification.Increment(path, total));
        }
    }

    private void assign(Path path, Value have, Value want) {
        boolean isCounter = (have instanceof Value.Int || have instanceof Value.Float)
                && specialType(path).endsWith(FieldType.COUNTER.name());
        if (isCounter && want instanceof Value.Int(long total)) {
            count(path, have, total);
            return;
        }
        if (have instanceof Value.Struct old && want instanceof Value.Struct fields && isMap(path, old, fields)) {
            ColumnValues.names(old).stream()
                    .filter(name -> fields.indexOf(name) < 0)
                    .forEach(name -> remove(path.child(name), old.get(name)));
            for (String name : ColumnValues.names(fields)) {
                if (ValueOrder.compare(old.get(name), fields.get(name)) != 0) {
                    assign(path.child(name), old.get(name), fields.get(name));
                }
            }
            if (fields.isEmpty()) {
                writes.add(new Modification.Set(path, fields)); // a map would vanish with its last field
            }
            return;
        }
        // An object would be merged with a map that the field has, even a hidden one, and a counter takes only counts.
        if (have instanceof Value.Struct || want instanceof Value.Struct || isCounter) {
            remove(path, have);
        }
        writes.add(new Modification.Set(path, want));
    }

    private boolean isMap(Path path, Value.Struct have, Value.Struct want) {
        return !AttachmentToken.is(have)
                && !AttachmentToken.is(want)
                && specialType(path).isEmpty();
    }

    private void remove(Path path, Value have) {
        if (!(have instanceof Value.Missing)) {
            removals.add(new Modification.Unset(path));
        }
    }

    /** Returns the type of a field that its JSON does not show, or an empty string. */
    private String specialType(Path path) {
        if (specialTypes == null) {
            specialTypes = new HashMap<>();
            if (present.fieldTypes() instanceof Value.Array(List<Value> entries)) {
                for (Value entry : entries) {
                    Fields fields = new Fields((Value.Struct) entry);
                    specialTypes.put(fields.get("path"), fields.text("type"));
                }
            }
        }
        return specialTypes.getOrDefault(
                new Value.Array(path.keys().stream().<Value>map(Value::of).toList()), "");
    }
}
