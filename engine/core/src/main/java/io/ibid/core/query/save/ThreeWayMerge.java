package io.ibid.core.query.save;

import static io.ibid.core.query.save.CopyValues.areEqual;
import static io.ibid.core.query.save.CopyValues.elementsOf;
import static io.ibid.core.query.save.CopyValues.fieldsOf;
import static io.ibid.core.query.save.CopyValues.isAbsent;
import static io.ibid.core.query.save.CopyValues.isStillStored;
import static io.ibid.core.query.save.CopyValues.namesOf;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.ListReplay;
import io.ibid.core.query.data.UnreadValues;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.schema.AttachmentTokenShape;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the value that a stored field has with the changes between a read copy and an edited one. It follows the
 * merge rules of peers, so the result is the same as if the other writes had arrived after the save. Used once.
 */
final class ThreeWayMerge {
    private static final Value ZERO = Value.of(0);
    private static final String REMOVES_CHANGE = "this save removes it with that change";

    private final SaveReport report = new SaveReport();
    private final Map<Path, Copies> replacedFields = new TreeMap<>();

    /** The replaced fields that another write has changed since the read. */
    private final Set<Path> changedFields = new TreeSet<>();

    private final Set<String> movedIds = new TreeSet<>();

    /** Null until it is needed, which is rare. */
    private @Nullable ToLongFunction<Path> counterBases;

    /** The concurrent values of the stored document by their path. Null until a removal needs them. */
    private @Nullable Map<Value, List<Value>> conflicts;

    /** The values that the user has seen in one field. */
    private record Copies(Value read, Value edited) {
        boolean lack(Value stored) {
            return !isStillStored(read, stored) && !areEqual(edited, stored);
        }
    }

    SaveReport report() {
        return report;
    }

    /** Returns what the writes of the merged fields must keep. */
    UnreadValues unread() {
        return new UnreadValues(changedFields, (path, sibling) -> {
            Copies copies = replacedFields.get(path);
            return copies != null && copies.lack(sibling);
        });
    }

    /** Returns the ids of the elements that the user has moved. */
    Set<String> movedIds() {
        return movedIds;
    }

    Value merge(SavedField field, Value read, Value edited) {
        if (areEqual(read, edited)) {
            return field.stored();
        }
        if (field.isUndeclaredList(read)) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION, field.name() + " holds a list. Declare the field as LIST");
        }
        ShapeKind kind = field.kind(isAbsent(edited) ? read : edited);
        if (!fits(kind, read) || !fits(kind, edited)) {
            return replace(field, kind, read, edited);
        }
        return switch (kind) {
            case MAP -> map(field, read, edited);
            case LIST -> list(field, read, edited);
            case COUNTER, PN_COUNTER -> counter(field, kind, read, edited);
            default -> replace(field, kind, read, edited);
        };
    }

    private static boolean fits(ShapeKind kind, Value value) {
        return isAbsent(value) || (kind.accepts(value) && !AttachmentTokenShape.matches(value));
    }

    /** Replaces only the value that was read. Another one stays as a sibling, and wins over a removal. */
    private Value replace(SavedField field, ShapeKind kind, Value read, Value edited) {
        Copies copies = new Copies(read, edited);
        boolean isStorable = edited instanceof Value.Null && kind.storedAs() == FieldType.REGISTER;
        boolean isRemoval = isAbsent(edited) && !isStorable;
        if (!(field.stored() instanceof Value.Missing) && copies.lack(field.stored())) {
            if (isRemoval) {
                report.staysChanged(field, field.stored());
                return field.stored();
            }
            changedFields.add(field.path());
        } else if (isRemoval) {
            losingValues(field).filter(copies::lack).findFirst().ifPresent(next -> report.staysChanged(field, next));
        }
        replacedFields.put(field.path(), copies);
        return edited;
    }

    /** Returns the siblings that the stored value hides in its slot, the newest first. */
    private Stream<Value> losingValues(SavedField field) {
        if (conflicts == null) {
            conflicts = new TreeMap<>(ValueOrder.TOTAL);
            for (Value conflict : elementsOf(field.row().conflicts())) {
                conflicts.put(
                        fieldsOf(conflict).get("path"),
                        elementsOf(fieldsOf(conflict).get("values")));
            }
        }
        Value path = new Value.Array(
                field.path().keys().stream().<Value>map(Value::of).toList());
        List<Value> siblings = conflicts.getOrDefault(path, List.of());
        return siblings.stream()
                .skip(1)
                .filter(sibling -> fieldsOf(sibling)
                        .get("type")
                        .equals(fieldsOf(siblings.getFirst()).get("type")))
                .map(sibling -> fieldsOf(sibling).get("value"));
    }

    private Value counter(SavedField field, ShapeKind kind, Value read, Value edited) {
        if (field.isInAddedElement()) {
            return addedCounter(field, edited);
        }
        if (isAbsent(edited) && isAbsent(field.stored())) {
            return edited;
        }
        boolean isExact = !isAbsent(edited) && areEqual(read, field.stored());
        return isExact ? edited : difference(kind, difference(kind, edited, read), field.stored());
    }

    /** Both sides have added the counter's element. Their numbers are starts, which do not add up. */
    private Value addedCounter(SavedField field, Value edited) {
        if (isAbsent(field.stored()) || areEqual(edited, field.stored())) {
            return edited;
        }
        if (field.storedType() == FieldType.COUNTER && areEqual(edited, baseOf(field))) {
            report.staysChanged(
                    field, field.stored()); // the start is there already, and the counts since then must stay
            return field.stored();
        }
        report.warn(field, "this save replaces that count, since it adds the element");
        return edited;
    }

    private Value baseOf(SavedField counter) {
        if (counterBases == null) {
            counterBases = counter.row().counterBases();
        }
        return Value.of(counterBases.applyAsLong(counter.path()));
    }

    /** Returns {@code to - from} for two values of a counter. An absent one is 0, and a COUNTER wraps at 64 bits. */
    static Value difference(ShapeKind kind, Value from, Value to) {
        Value start = isAbsent(from) ? ZERO : Arithmetic.wholeAsInteger(from);
        Value end = isAbsent(to) ? ZERO : Arithmetic.wholeAsInteger(to);
        return kind == ShapeKind.COUNTER
                ? Value.of(((Value.Int) end).value() - ((Value.Int) start).value())
                : Arithmetic.subtract(end, start);
    }

    private Value map(SavedField field, Value read, Value edited) {
        if (field.isIndivisible() && (isAbsent(edited) || isAbsent(field.stored()))) {
            return indivisible(field, read, edited);
        }
        Value.Struct before = fieldsOf(read);
        Value.Struct after = fieldsOf(edited);
        Value.Struct.Builder fields = Value.Struct.builder();
        boolean isEmpty = true;
        for (String name : namesOf(before, after, fieldsOf(field.stored()))) {
            Value merged = merge(field.child(name), before.get(name), after.get(name));
            boolean isRemovedKey = !isAbsent(before.get(name))
                    && isAbsent(after.get(name))
                    && (isAbsent(edited) || field.hasArbitraryKeys());
            if (isRemovedKey && areEqual(merged, ZERO)) {
                merged = Value.MISSING; // a counter to which nobody has added since
            }
            fields.put(name, merged);
            isEmpty &= isAbsent(merged);
        }
        return isEmpty ? emptied(field, read, edited, fields.build()) : fields.build();
    }

    /**
     * Merges an object that one side has removed. Between peers, only the fields that the other side has changed would
     * be left, so the object stays if these include all REQUIRED ones.
     */
    private Value indivisible(SavedField field, Value read, Value edited) {
        Value left = isAbsent(edited) ? field.stored() : edited;
        if (isAbsent(read) || isAbsent(left) || (isAbsent(edited) && isStillStored(read, left))) {
            return edited;
        }
        boolean stays = field.allRequired(
                name -> !isStillStored(fieldsOf(read).get(name), fieldsOf(left).get(name)));
        if (isAbsent(edited) && stays) {
            report.staysChanged(field, field.stored());
            return field.stored();
        }
        if (isAbsent(edited)) {
            report.warn(field, REMOVES_CHANGE);
        } else if (!stays) {
            report.staysRemoved(field, edited);
            return field.stored();
        }
        return edited;
    }

    /** The class of the copies has dropped the ids if all stored elements have one, but none of the read objects. */
    private static void requireIds(SavedField list, List<Value> read) {
        List<Value> stored = elementsOf(list.stored());
        if (!read.isEmpty()
                && !stored.isEmpty()
                && read.stream().allMatch(element -> element instanceof Value.Struct && !CopyValues.hasId(element))
                && stored.stream().allMatch(CopyValues::hasId)) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "The elements of " + list.name()
                            + " have an _id, which the read copy lacks. Give their class that field");
        }
    }

    private Value list(SavedField field, Value read, Value edited) {
        requireIds(field, elementsOf(read));
        List<Value> elements =
                ListReplay.of(elementsOf(read), elementsOf(edited), elementsOf(field.stored()), new Elements(field));
        return elements.isEmpty() ? emptied(field, read, edited, Value.Array.EMPTY) : new Value.Array(elements);
    }

    /** A map or a list that ends up empty is absent if either side has removed it. */
    private static Value emptied(SavedField field, Value read, Value edited, Value empty) {
        if (isAbsent(edited)) {
            return edited;
        }
        return isAbsent(field.stored()) && !isAbsent(read) ? field.stored() : empty;
    }

    /** The rules for the elements of one list. A removal wins over an edit, as it does between peers. */
    private final class Elements implements ListReplay.ElementRules {
        private final SavedField list;

        Elements(SavedField list) {
            this.list = list;
        }

        @Override
        public Value againstStored(Value element) {
            return CopyValues.withoutZeros(element);
        }

        @Override
        public Value betweenCopies(Value element) {
            return CopyValues.withoutNulls(element);
        }

        @Override
        public Value merge(Value read, Value edited, Value stored) {
            if (read instanceof Value.Missing && stored instanceof Value.Missing) {
                return edited;
            }
            Value known = read instanceof Value.Missing ? edited : read;
            if (fieldsOf(known).get(FieldShape.ID) instanceof Value.Text(String id)) {
                return identified(list.element(id, stored, read instanceof Value.Missing), read, edited);
            }
            if (read instanceof Value.Struct && edited instanceof Value.Missing && stored instanceof Value.Missing) {
                report.warn(list, "lacks an element without an _id that this save edits or removes");
            }
            return edited instanceof Value.Missing ? edited : stored;
        }

        private Value identified(SavedField element, Value read, Value edited) {
            if (edited instanceof Value.Missing) {
                if (!isAbsent(element.stored()) && !isStillStored(read, element.stored())) {
                    report.warn(element, REMOVES_CHANGE);
                }
                return edited;
            }
            if (element.stored() instanceof Value.Missing && !areEqual(read, edited)) {
                report.staysRemoved(element, edited);
                return Value.MISSING;
            }
            return ThreeWayMerge.this.merge(element, read, edited);
        }

        @Override
        public void moved(String id) {
            movedIds.add(id);
        }
    }
}
