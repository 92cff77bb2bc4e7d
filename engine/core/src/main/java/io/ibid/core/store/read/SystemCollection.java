package io.ibid.core.store.read;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Target;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One collection of the {@code system:} namespace. It is local, computed on each read, and usually read-only. Any
 * thread may read it.
 */
public interface SystemCollection {

    /** Returns the name without {@code system:}. */
    String name();

    /** Returns the current rows, each with an {@code _id}. */
    List<Value.Struct> rows();

    /**
     * Returns a value that is cheap to compare, and equals an earlier one only if the rows do. Observers are not called
     * while it stays equal. Null means that the rows may always differ.
     */
    default @Nullable Object stamp(Published now) {
        return null;
    }

    /** Returns a function that adds to a row the values that only the present user may see. */
    default UnaryOperator<Value.Struct> ownFields(Published now) {
        return UnaryOperator.identity();
    }

    /**
     * Adds a row, if the collection supports that.
     *
     * @return the row's id, or null if an equal row exists and the policy is not {@link Target.Conflict#FAIL}
     * @throws IbidException if the collection does not support inserts, the row is invalid, or an equal row exists
     */
    default @Nullable DocumentId insert(Value.Struct row, Target.Conflict policy) {
        throw new IbidException(ErrorCode.QUERY_UNSUPPORTED, "system:" + name() + " does not support INSERT");
    }

    /** Removes a row, if the collection supports that. Returns false if there is no row with that id. */
    default boolean delete(DocumentId id) {
        return false;
    }
}
