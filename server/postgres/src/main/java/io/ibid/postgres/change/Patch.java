package io.ibid.postgres.change;

import io.ibid.core.list.StoredList;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.HashMap;
import java.util.Map;

/**
 * The effect of events on a row, a column or a member of JSON. Two patches combine into one, so the effect of many
 * events is known without the row. {@link Value#MISSING} stands for an absent row or member. Immutable.
 */
public sealed interface Patch {
    Value applyTo(Value current);

    /** Returns the patch that has the effect of this one followed by the next. */
    default Patch then(Patch next) {
        if (this instanceof Add(long first) && next instanceof Add(long second)) {
            return new Add(first + second);
        }
        if (this instanceof Members first && next instanceof Members second) {
            Map<String, Patch> both = new HashMap<>(first.patches());
            second.patches().forEach((name, patch) -> both.merge(name, patch, Patch::then));
            return new Members(first.isRow(), both, second.applyTo(first.otherwise()));
        }
        // One of the two is an assignment, or the second discards the type of value that the first makes.
        return new Assign(next.applyTo(applyTo(Value.NULL)));
    }

    /** Returns the change between two values. Of an object, only the changed members are written. */
    static Patch between(Value before, Value after) {
        if (!ColumnValues.isMap(after) || !(ColumnValues.isMap(before) || ColumnValues.isNull(before))) {
            return new Assign(after);
        }
        Value.Struct old = before instanceof Value.Struct fields ? fields : Value.Struct.EMPTY;
        Value.Struct wanted = (Value.Struct) after;
        Map<String, Patch> patches = new HashMap<>();
        for (String name : ColumnValues.names(old)) {
            if (wanted.indexOf(name) < 0) {
                patches.put(name, new Assign(Value.MISSING));
            }
        }
        for (String name : ColumnValues.names(wanted)) {
            if (ValueOrder.compare(old.get(name), wanted.get(name)) != 0) {
                patches.put(name, betweenMembers(name, old.get(name), wanted.get(name)));
            }
        }
        return new Members(false, patches, after);
    }

    /** An edit or a move of a list's element must not bring it back if PostgreSQL has removed it. */
    private static Patch betweenMembers(String name, Value before, Value after) {
        Patch patch = between(before, after);
        return patch instanceof Members members
                        && !members.patches().containsKey(StoredList.AT)
                        && StoredList.isEntry(name, before)
                ? new Members(false, members.patches(), Value.MISSING)
                : patch;
    }

    record Assign(Value value) implements Patch {
        @Override
        public Value applyTo(Value current) {
            return value;
        }
    }

    record Add(long increment) implements Patch {
        @Override
        public Value applyTo(Value current) {
            return Value.of((current instanceof Value.Int(long base) ? base : 0) + increment);
        }
    }

    /**
     * Changes some columns of a row, or some members of an object.
     *
     * @param isRow a row has members even if it looks like the token of an attachment
     * @param otherwise the result if the current value has no members
     */
    record Members(boolean isRow, Map<String, Patch> patches, Value otherwise) implements Patch {
        /** Leaves a row as it is. */
        public static final Patch NONE = new Members(true, Map.of(), Value.MISSING);

        @Override
        public Value applyTo(Value current) {
            if (!(current instanceof Value.Struct present) || !(isRow || ColumnValues.isMap(present))) {
                return otherwise;
            }
            Value.Struct.Builder patched = Value.Struct.builder();
            for (int i = 0; i < present.size(); i++) {
                patched.put(present.name(i), present.value(i));
            }
            patches.forEach((name, patch) -> patched.put(name, patch.applyTo(present.get(name))));
            return patched.build();
        }
    }
}
