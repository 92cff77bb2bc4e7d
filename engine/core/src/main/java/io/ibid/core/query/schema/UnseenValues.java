package io.ibid.core.query.schema;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.StoredList;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.core.value.View;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Rejects a write that would drop a stored value which its statement cannot see. Stateless. */
public final class UnseenValues {
    private UnseenValues() {}

    /**
     * A stored element of an ARRAY or a LIST.
     *
     * @param seen what the statement sees of it, or MISSING
     * @param isKept whether the write keeps it with its hidden parts
     */
    public record FormerElement(Supplier<Value> stored, Value seen, boolean isKept) {}

    /**
     * Fails if an element with hidden parts is not kept, unless the write certainly removes that very element. It does
     * not if an added element may be its edited form, or if a different element that looks the same stays.
     */
    public static void requireCertainRemovals(String path, List<FormerElement> former, List<Value> added) {
        Set<Value> addedIds = new TreeSet<>(ValueOrder.TOTAL);
        added.forEach(element -> addedIds.add(idOf(element)));
        Map<Value, Set<Value>> removedBySeen = new TreeMap<>(ValueOrder.TOTAL);
        for (int i = 0; i < former.size(); i++) {
            FormerElement element = former.get(i);
            if (!element.isKept) {
                Value id = idOf(element.seen);
                boolean mayBeEdited = id instanceof Value.Missing
                        ? !added.isEmpty()
                        : addedIds.contains(id) || addedIds.contains(Value.MISSING);
                Value stored = element.stored.get();
                if (mayBeEdited || element.seen instanceof Value.Missing) {
                    requireNone(path + "[" + i + "]", stored, element.seen);
                }
                removedBySeen
                        .computeIfAbsent(element.seen, seen -> new TreeSet<>(ValueOrder.TOTAL))
                        .add(stored);
            }
        }
        Set<Value> ambiguous = new TreeSet<>(ValueOrder.TOTAL);
        for (FormerElement element : former) {
            Set<Value> removed = element.isKept ? removedBySeen.get(element.seen) : null;
            if (removed != null && (removed.size() > 1 || !removed.contains(element.stored.get()))) {
                ambiguous.add(element.seen);
            }
        }
        for (int i = 0; i < former.size(); i++) {
            FormerElement element = former.get(i);
            if (ambiguous.contains(element.seen)) {
                requireNone(path + "[" + i + "]", element.stored.get(), element.seen);
            }
        }
    }

    /** Fails with the path of the first part of a stored value that the statement does not see. */
    public static void requireNone(String path, Value stored, Value seen) {
        String hidden = firstUnseen(path, stored, seen);
        if (hidden != null) {
            throw wouldDrop(hidden);
        }
    }

    private static @Nullable String firstUnseen(String path, Value stored, Value seen) {
        String hidden = null;
        if (seen instanceof Value.Missing && !(stored instanceof Value.Missing)) {
            hidden = path;
        } else if (stored instanceof Value.Struct fields && seen instanceof Value.Struct visible) {
            for (int i = 0; hidden == null && i < fields.size(); i++) {
                hidden = firstUnseen(path + "." + fields.name(i), fields.value(i), visible.get(fields.name(i)));
            }
        } else if (stored instanceof Value.Struct map && seen instanceof Value.Array) {
            hidden = firstUnseen(path, StoredList.of(map).toArray(View::toValue), seen);
        } else if (stored instanceof Value.Array(List<Value> all) && seen instanceof Value.Array(List<Value> visible)) {
            hidden = all.size() > visible.size() ? "an element of " + path : null;
            for (int i = 0; hidden == null && i < all.size(); i++) {
                hidden = firstUnseen(path + "[" + i + "]", all.get(i), visible.get(i));
            }
        }
        return hidden;
    }

    /** Fails if a changed register would keep a part that its statement cannot see, and has therefore not adjusted. */
    public static void requireNoneInRegister(String path, Value written, Value given) {
        String hidden = firstUnseen(path, written, given);
        if (hidden != null) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "The register " + path + " is written as a whole, but this statement cannot see " + hidden
                            + ". Declare that value, or read and write with the directive #undeclared");
        }
    }

    /** Returns the {@code _id} of an element, or MISSING if that is absent or NULL. */
    public static Value idOf(Value element) {
        Value id = element instanceof Value.Struct fields ? fields.get(FieldShape.ID) : Value.MISSING;
        return id instanceof Value.Null ? Value.MISSING : id;
    }

    private static IbidException wouldDrop(String what) {
        return new IbidException(
                ErrorCode.QUERY_EVALUATION,
                "The write would drop " + what
                        + ", which this statement cannot see. Declare that value, declare and store"
                        + " an _id in each element, or read and write with the directive #undeclared");
    }
}
