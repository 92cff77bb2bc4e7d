package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One read-write transaction as a mutating statement sees it. If a statement throws, its caller must undo the
 * statement's writes.
 *
 * <p>A rejected write throws an {@link io.ibid.core.error.IbidException} with the bare message, such as
 * {@code Unsupported DML operation on REGISTER field "obj"}. The statement adds the prefix of {@code query/evaluation}
 * and the position in its text.
 */
public interface Target {

    /**
     * Returns a source that includes the transaction's own writes. Each of its cursors sees the state at the cursor's
     * opening.
     */
    Source source();

    /** Sets the limits to which the following writes report their work; null for none. */
    default void reportWorkTo(@Nullable WorkLimits limits) {}

    /**
     * Announces the documents that are inserted next, so that their ids can be looked up together. It has no effect on
     * the result, and never rejects a document.
     */
    default void expect(String collection, List<Value> documents) {}

    /**
     * Writes one document. Fields that it lacks are never removed.
     *
     * @param document has an {@code _id} that {@link DocumentId#of} has checked, or none to have one generated
     * @param initial whether to write with the oldest possible timestamp; the policy is then {@link Conflict#NOTHING}
     * @return the id that was written, or null if nothing was written
     * @throws io.ibid.core.error.IbidException if the id exists and the policy is {@link Conflict#FAIL}, or if a value
     *     does not fit the declared type
     */
    @Nullable
    DocumentId insert(String collection, Value.Struct document, Typing typing, Conflict policy, boolean initial);

    /**
     * Inserts an INITIAL document as {@link #insert} does.
     *
     * @param maySync tells by the document's id whether other peers may get it. Otherwise it stays on this device
     */
    default @Nullable DocumentId seed(
            String collection, Value.Struct document, Typing typing, Predicate<DocumentId> maySync) {
        throw new AssertionError("only a store's transaction can keep a document local");
    }

    /**
     * Changes fields of one visible document.
     *
     * @param modifications applied in their order. None changes a part of a list that another assigns
     * @return false if there is no such visible document
     */
    boolean update(String collection, DocumentId id, List<Modification> modifications, Typing typing);

    /** Deletes the document or its husk on all peers, and returns false if there is neither. */
    boolean delete(String collection, DocumentId id);

    /** Evicts the document or its husk from this device only, and returns false if there is neither. */
    boolean evict(String collection, DocumentId id);

    /** Returns whether the caller's permissions allow {@link #delete}. */
    default boolean mayDelete(String collection, DocumentId id) {
        return true;
    }

    /** Returns whether the caller's permissions allow {@link #evict}. */
    default boolean mayEvict(String collection, DocumentId id) {
        return true;
    }

    /**
     * Discards a user's undelivered changes of a visible or hidden document, and the blobs whose tokens these changes
     * have added. For the present user the whole document is removed, and a subscription then brings it back.
     *
     * @param userId null for the present user
     * @return false if that user has no undelivered work in that document
     */
    default boolean giveUp(String collection, DocumentId id, @Nullable String userId) {
        return false;
    }

    /** Whether {@link #giveUp} would also discard changes of other devices that no server is known to have. */
    default boolean isMergedWithCarried(String collection, DocumentId id, @Nullable String userId) {
        return false;
    }

    /** Discards the changes of other devices that this one carries in an evicted document. Returns whether it had any. */
    default boolean giveUpCarried(String collection, DocumentId id) {
        return false;
    }

    /**
     * Stops delivering one blob of a user's document, and leaves the document as it is. Returns false if the blob is
     * not undelivered.
     */
    default boolean giveUpContent(String collection, DocumentId id, @Nullable String userId, String attachmentId) {
        return false;
    }

    /** Removes a row of {@code system:losses}, and returns whether this target can do that. */
    default boolean dismissLoss(String rowId) {
        return false;
    }

    /** Returns the target for changes of {@code system:} collections. */
    SystemTarget system();

    /** Returns the warnings about the documents written since the last call. */
    default List<Warning> warnings() {
        return List.of();
    }

    /** What INSERT does if the id exists in the local store. */
    enum Conflict {
        FAIL,
        NOTHING,
        /** Writes every supplied field, changed or not. */
        UPDATE,
        /** Writes the supplied fields that differ from the visible values. */
        UPDATE_LOCAL_DIFF
    }
}
