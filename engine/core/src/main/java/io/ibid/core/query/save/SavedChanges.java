package io.ibid.core.query.save;

import static io.ibid.core.query.save.CopyValues.areEqual;
import static io.ibid.core.query.save.CopyValues.fieldsOf;
import static io.ibid.core.query.save.CopyValues.isAbsent;
import static io.ibid.core.query.save.CopyValues.namesOf;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.ListIntent;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.schema.AttachmentTokenShape;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The modifications that give one stored document the changes between a read copy and an edited one. */
public final class SavedChanges {
    private final Typing declared;
    private final ThreeWayMerge merge = new ThreeWayMerge();
    private final List<Modification> modifications = new ArrayList<>();

    /** The undeclared fields that would lose their stored type unless the write declares it. */
    private final SortedMap<Path, ShapeKind> storedKinds = new TreeMap<>();

    private SavedChanges(Typing declared) {
        this.declared = declared;
    }

    /**
     * Throws {@code query/evaluation} if a copy has the id of another document.
     *
     * @param row the whole stored document
     */
    public static SavedChanges of(Value.Struct read, Value.Struct edited, Row row, Typing typing) {
        requireCommonField(read, edited);
        Value.Struct before = withoutId(read, "read", row);
        Value.Struct after = withoutId(edited, "edited", row);
        SavedChanges changes = new SavedChanges(typing);
        SavedField document = SavedField.root(row, typing);
        changes.findUndeclaredLists(document, before, after);
        if (!changes.storedKinds.isEmpty()) {
            Typing withLists = changes.typing();
            document = SavedField.root(row.withTyping(withLists), withLists);
        }
        for (String name : namesOf(before, after)) {
            SavedField field = document.child(name);
            changes.write(field, changes.merge.merge(field, before.get(name), after.get(name)));
        }
        return changes;
    }

    public List<Modification> modifications() {
        return modifications;
    }

    /** Returns the typing with which the modifications must be written. */
    public Typing typing() {
        return declared.declaring(storedKinds);
    }

    public SaveReport report() {
        return merge.report();
    }

    /** A document against a wrapper of one, such as a result item, would add its counters again or remove its fields. */
    private static void requireCommonField(Value.Struct read, Value.Struct edited) {
        Set<String> names = namesOf(read, edited);
        if (names.contains(FieldShape.ID)
                && !read.isEmpty()
                && !edited.isEmpty()
                && names.size() == read.size() + edited.size()) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "The read and the edited copy have no field in common, and only one has an _id. Pass the document's value for both, and not an object that contains it");
        }
    }

    private static Value.Struct withoutId(Value.Struct copy, String role, Row row) {
        Value id = copy.get(FieldShape.ID);
        if (!isAbsent(id) && !areEqual(id, row.id())) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "The " + role + " copy has the _id " + Json.write(id) + ", but the statement selects the document "
                            + Json.write(row.id()) + ". Select it with WHERE _id = :id; an id cannot be modified");
        }
        return copy.with(FieldShape.ID, Value.MISSING);
    }

    private void findUndeclaredLists(SavedField field, Value read, Value edited) {
        if (field.isUndeclaredList(isAbsent(read) ? edited : read)) {
            storedKinds.put(field.path(), ShapeKind.LIST);
        } else if (field.stored() instanceof Value.Struct) {
            Value.Struct before = fieldsOf(read);
            Value.Struct after = fieldsOf(edited);
            namesOf(before, after)
                    .forEach(name -> findUndeclaredLists(field.child(name), before.get(name), after.get(name)));
        }
    }

    /** Adds the modifications after which the field shows this value. */
    private void write(SavedField field, Value value) {
        if (ValueOrder.compare(value, field.stored()) == 0 || (isAbsent(value) && isAbsent(field.stored()))) {
            return;
        }
        ShapeKind kind = field.kind(value);
        Path path = field.path();
        if (isAbsent(value)) {
            remove(field, kind, value);
        } else if (!kind.accepts(value) || AttachmentTokenShape.matches(value)) {
            replaceType(field, kind, value);
        } else if (kind == ShapeKind.MAP) {
            writeKeys(field, fieldsOf(value));
        } else if (kind == ShapeKind.LIST) {
            modifications.add(
                    new Modification.Set(path, value, false, ListIntent.ofSave(merge.movedIds()), merge.unread()));
        } else if (kind == ShapeKind.COUNTER) {
            Value.Int amount = (Value.Int) ThreeWayMerge.difference(kind, field.stored(), value);
            modifications.add(new Modification.Increment(path, amount.value()));
        } else if (kind == ShapeKind.PN_COUNTER) {
            modifications.add(new Modification.PnIncrement(path, finiteDifference(field, value)));
        } else {
            if (value instanceof Value.Struct && !field.isDeclared()) {
                storedKinds.put(path, ShapeKind.REGISTER);
            }
            set(field, value);
        }
    }

    private void set(SavedField field, Value value) {
        modifications.add(new Modification.Set(field.path(), value, true, ListIntent.NONE, merge.unread()));
    }

    private static Value finiteDifference(SavedField counter, Value value) {
        Value amount = ThreeWayMerge.difference(ShapeKind.PN_COUNTER, counter.stored(), value);
        if (amount instanceof Value.Float(double number) && !Double.isFinite(number)) {
            throw new IbidException(ErrorCode.QUERY_EVALUATION, "The change of " + counter.name() + " is too large");
        }
        return amount;
    }

    private void writeKeys(SavedField map, Value.Struct fields) {
        namesOf(fields, fieldsOf(map.stored())).forEach(name -> write(map.child(name), fields.get(name)));
        if (namesOf(fields).stream().map(fields::get).allMatch(CopyValues::isAbsent)) {
            // Otherwise the map would vanish with its last key.
            modifications.add(new Modification.Set(map.path(), Value.Struct.EMPTY));
        }
    }

    /** @param absent NULL or MISSING. Only a register can hold NULL */
    private void remove(SavedField field, ShapeKind kind, Value absent) {
        if (kind.storedAs() == FieldType.MAP && !field.isIndivisible() && field.hasHiddenEntries()) {
            write(field, kind == ShapeKind.LIST ? Value.Array.EMPTY : Value.Struct.EMPTY);
        } else if (absent instanceof Value.Null && kind.storedAs() == FieldType.REGISTER) {
            set(field, absent);
        } else {
            modifications.add(new Modification.Unset(field.path(), merge.unread()));
        }
    }

    /** The store rejects the value unless it fits a declared field. A fraction never turns a counter into a register. */
    private void replaceType(SavedField field, ShapeKind kind, Value value) {
        if (!field.isDeclared() && kind == ShapeKind.COUNTER && Arithmetic.isNumber(value)) {
            storedKinds.put(field.path(), kind);
        } else if (!field.isDeclared() && !merge.unread().shown().contains(field.path())) {
            modifications.add(new Modification.Unset(field.path()));
        }
        set(field, value);
    }
}
