package io.ibid.core.store.decision;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Mistake;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Takes {@link Mistake}s back in the documents as they are now. Stateless. */
public final class UndoDecision {
    private UndoDecision() {}

    /** What an undo does to a document. Only the first two write it. */
    public enum Outcome {
        /** A deleted document exists again. */
        RESTORED,
        /** The mistaken changes of its fields are taken back. */
        REVERTED,
        ALREADY_UNDONE,
        /** Other edits have replaced all that the mistake has changed. */
        OVERWRITTEN,
        /** A DELETE outside the mistake has removed it. */
        DELETED,
        /** The store has evicted it since. */
        EVICTED,
        /** It would exceed the {@link DocumentBounds}. */
        TOO_MANY_WRITERS
    }

    /**
     * The effect on one document.
     *
     * @param stored null if the store has neither the document nor its tombstone
     * @param write null unless the document changes
     */
    public record Plan(
            DocumentKey key,
            Outcome outcome,
            @Nullable Record stored,
            Document result,
            @Nullable Delta write) {}

    /**
     * Returns the effect on a document in one state of the store, without writing it.
     *
     * @param isRestorable selects the attachments' tokens that may be restored
     */
    public static Plan plan(Image image, DocumentKey key, Mistake mistake, Predicate<Value.Struct> isRestorable) {
        Record stored = image.record(key);
        Document before = stored == null ? new Document() : stored.document();
        Document result = before.copy();
        if (!mistake.isIncludedIn(result)) {
            addPurgedDeletion(image, key, result);
        }
        if (!mistake.isIncludedIn(result)) {
            return new Plan(key, Outcome.EVICTED, stored, before, null);
        }
        if (!mistake.undo(result, isRestorable)) {
            return new Plan(key, reasonToLeave(mistake, result), stored, before, null);
        }
        Delta write = result.extract(new Known.ByVector(before.vv()));
        if (!DocumentBounds.fits(before, write)) {
            return new Plan(key, Outcome.TOO_MANY_WRITERS, stored, before, null);
        }
        return new Plan(
                key, result.exists() && !before.exists() ? Outcome.RESTORED : Outcome.REVERTED, stored, result, write);
    }

    /** Devices that have missed a deletion must get it with the undo, or they would keep the originals too. */
    private static void addPurgedDeletion(Image image, DocumentKey key, Document document) {
        int collection = image.collection(key.collection());
        Delta deletion = new PurgeRecords(image).find(collection, key.id());
        Eviction eviction = image.eviction(collection, key.id());
        boolean isEvicted = document.isBlank() && eviction != null && eviction.commit() > 0;
        if (deletion != null && !isEvicted) {
            document.merge(deletion, Arrivals.PENDING);
        }
    }

    private static Outcome reasonToLeave(Mistake mistake, Document document) {
        if (mistake.isUndoneIn(document)) {
            return Outcome.ALREADY_UNDONE;
        }
        return mistake.isDeletedIn(document) ? Outcome.DELETED : Outcome.OVERWRITTEN;
    }

    /**
     * Returns the change that takes these mistakes back. Requires the write lock.
     *
     * @param observer receives each document's plan
     */
    public static Change decide(
            Head head,
            SortedMap<DocumentKey, Mistake> mistakes,
            Predicate<Value.Struct> isRestorable,
            Consumer<Plan> observer) {
        Image image = head.image();
        List<Change.DocumentChange> writes = new ArrayList<>();
        mistakes.forEach((key, mistake) -> {
            Plan plan = plan(image, key, mistake, isRestorable);
            observer.accept(plan);
            Delta write = plan.write();
            if (write != null) {
                Eviction eviction = image.eviction(image.collection(key.collection()), key.id());
                writes.add(new Change.Write(key, () -> write, null, Eviction.stubOf(eviction), null));
            }
        });
        return writes.isEmpty()
                ? Change.NOTHING
                : new Change.Local(
                        head.tick(),
                        writes,
                        List.of(),
                        head.effects(image.identity().epoch()));
    }
}
