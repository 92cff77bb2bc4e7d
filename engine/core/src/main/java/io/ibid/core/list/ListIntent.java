package io.ibid.core.list;

import io.ibid.core.value.Value;
import java.util.Collection;
import java.util.List;

/**
 * What a statement tells about its assignment of a list, besides the array.
 *
 * @param moved the ids that it has passed to {@code array_move}
 * @param put the values that it has passed to {@code array_put}
 * @param appends whether the array has only the elements to append, because the statement has not read the list
 * @param isSave whether it is an APPLY CHANGES, which puts each value
 * @param hasReadList whether the statement has treated the stored value as a list, even without a declaration
 */
public record ListIntent(
        Collection<String> moved, Collection<Value> put, boolean appends, boolean isSave, boolean hasReadList) {
    public static final ListIntent NONE = new ListIntent(List.of(), List.of(), false, false, false);
    public static final ListIntent APPEND = new ListIntent(List.of(), List.of(), true, false, true);

    /** Returns the intent of an expression that has read the list. */
    public static ListIntent ofFunctions(Collection<String> moved, Collection<Value> put) {
        return new ListIntent(moved, put, false, false, true);
    }

    /** Returns the intent of an APPLY CHANGES. */
    public static ListIntent ofSave(Collection<String> moved) {
        return new ListIntent(moved, List.of(), false, true, true);
    }

    /** Whether peers that add this value concurrently mean the same element. */
    boolean puts(Value element) {
        return isSave || put.contains(element);
    }
}
