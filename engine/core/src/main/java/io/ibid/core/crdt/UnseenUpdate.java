package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Adds an update that never reached a document to the cells that a mistaken DELETE has removed. The undo then restores it
 * like the edit of one more writer, at the time of the mistake. Used once.
 */
public final class UnseenUpdate {
    private final Mistake mistake;
    private final Predicate<Value.Struct> isToken;
    private final Document written = new Document();
    private final Edit edit;

    /** @param isToken recognizes the token of an attachment */
    public UnseenUpdate(Mistake mistake, Predicate<Value.Struct> isToken) {
        this.mistake = mistake;
        this.isToken = isToken;
        long hlc = mistake.ranges.maxHlc();
        this.edit = written.edit(new Dot(hlc, new Actor(0, hlc)));
    }

    /** Adds the difference between two versions of some fields. The mistake must have deleted its document. */
    public void add(Value.Struct before, Value.Struct after) {
        Dot deletion = Objects.requireNonNull(mistake.damages.get(SlotKey.EXIST)).lastEvent;
        changeMembers(Path.ROOT, before, after);
        Slots slots = written.slots.live();
        for (int i = 0; i < slots.size(); i++) {
            SlotDamage damage =
                    mistake.damages.computeIfAbsent(slots.key(i), key -> new SlotDamage(key, false, Dot.ZERO));
            damage.lastEvent = deletion;
            Amendment.cellsOf(slots.slot(i))
                    .forEach((dot, cell) -> damage.removed.put(dot, Amendment.inEpoch(cell, damage.lastEpoch)));
        }
    }

    private void changeMembers(Path path, Value.Struct before, Value.Struct after) {
        for (int i = 0; i < before.size(); i++) {
            if (after.indexOf(before.name(i)) < 0) {
                replace(path.child(before.name(i)), Value.MISSING);
            }
        }
        for (int i = 0; i < after.size(); i++) {
            if (!after.value(i).equals(before.get(after.name(i)))) {
                change(path.child(after.name(i)), before.get(after.name(i)), after.value(i));
            }
        }
    }

    private void change(Path path, Value before, Value after) {
        if (before instanceof Value.Int(long from) && after instanceof Value.Int(long to)) {
            if (had(path, FieldType.COUNTER)) {
                edit.increment(path, to - from);
            } else if (had(path, FieldType.PN_COUNTER)) {
                edit.pnIncrement(path, Value.of(to - from));
            } else {
                replace(path, after);
            }
        } else if (before instanceof Value.Struct old
                && after instanceof Value.Struct members
                && !(members.isEmpty()
                        || isToken.test(old)
                        || isToken.test(members)
                        || had(path, FieldType.REGISTER))) {
            changeMembers(path, old, members);
        } else {
            replace(path, after);
        }
    }

    private boolean had(Path path, FieldType type) {
        SlotDamage damage = mistake.damages.get(new SlotKey(path, type));
        return damage != null && !damage.removed.isEmpty();
    }

    private void replace(Path path, Value value) {
        mistake.damages.keySet().removeIf(key -> key.path().startsWith(path));
        write(path, value);
    }

    private void write(Path path, Value value) {
        if (value instanceof Value.Struct token && isToken.test(token)) {
            edit.attachment(path, token);
        } else if (value instanceof Value.Struct members) {
            edit.map(path);
            for (int i = 0; i < members.size(); i++) {
                write(path.child(members.name(i)), members.value(i));
            }
        } else if (!(value instanceof Value.Missing)) {
            edit.set(path, value);
        }
    }
}
