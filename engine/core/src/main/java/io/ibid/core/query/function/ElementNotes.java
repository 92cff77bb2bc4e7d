package io.ibid.core.query.function;

import io.ibid.core.list.ListIntent;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects what the array functions of an UPDATE have done, where their result does not show it. Confined to one thread. */
public final class ElementNotes {
    private final @Nullable Path list;
    private final Set<String> moved = new TreeSet<>();
    private final Set<Value> put = new TreeSet<>(ValueOrder.TOTAL);

    /** @param list the LIST whose value is computed; null for any other field, for which nothing is collected */
    public ElementNotes(@Nullable Path list) {
        this.list = list;
    }

    /** Notes which element {@code array_move} moves. Of two swapped neighbours, it could be either. */
    void noteMove(Value id) {
        if (hasRoom(moved) && id instanceof Value.Text(String text)) {
            moved.add(text);
        }
    }

    /** Notes a value that {@code array_put} adds unless it is present. */
    void notePut(Value element) {
        if (hasRoom(put)) {
            put.add(element);
        }
    }

    private boolean hasRoom(Set<?> notes) {
        return list != null && !StoreThreshold.LIST_ELEMENTS.isReachedBy(notes.size());
    }

    /** Names the array in an error. */
    String subject() {
        return list == null ? "its array" : "its array for the LIST " + list;
    }

    public ListIntent intent() {
        return ListIntent.ofFunctions(moved, put);
    }
}
