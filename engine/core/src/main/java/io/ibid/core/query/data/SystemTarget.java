package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * The {@code system:} collections in which statements may insert and delete rows. Each change takes effect at once,
 * even if the transaction is rolled back.
 */
public interface SystemTarget {
    /** The collection whose rows DELETE passes to {@link Target#giveUp} instead, as part of the transaction. */
    String UNDELIVERED = "undelivered";

    /** The field of {@link #UNDELIVERED} with the written values, which {@link Source#ownFields} adds. */
    String OWN_FIELDS = "fields";

    /** The field of {@link #UNDELIVERED} that marks the changes of other devices. */
    String CARRIED = "carried";

    /** The field of {@link #UNDELIVERED} with the paths of the removed values, which {@link Source#ownFields} adds. */
    String OWN_REMOVALS = "removed";

    /** The collection whose rows DELETE passes to {@link Target#dismissLoss} instead, as part of the transaction. */
    String LOSSES = "losses";

    /**
     * Inserts a row.
     *
     * @return its id, or null if an equivalent row exists and the policy is not {@link Target.Conflict#FAIL}
     * @throws io.ibid.core.error.IbidException if an equivalent row exists and the policy is
     *     {@link Target.Conflict#FAIL}, or if the collection cannot hold such a row
     */
    @Nullable
    DocumentId insert(String name, Value.Struct row, Target.Conflict policy);

    /** Deletes a row, and returns false if there is no row with that id that statements may delete. */
    boolean delete(String name, DocumentId id);
}
