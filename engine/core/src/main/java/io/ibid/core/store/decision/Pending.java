package io.ibid.core.store.decision;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.LocalSeed;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Edited;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * The state of one document within a transaction. It is kept in its encoded form, because a transaction may write many
 * documents, most of them only once. Mutable, and confined to its transaction.
 */
final class Pending {

    final DocumentKey key;

    /** The stored record; null if there is none. */
    final @Nullable Record base;

    /** The entry of the document's last eviction; null if there is none. */
    final @Nullable Eviction eviction;

    /** The last savepoint for which the document has an undo record. */
    int savepoint;

    /** Whether the transaction has flushed an earlier state of the document. */
    boolean wasFlushed;

    private Change.@Nullable Evict evicted;
    private @Nullable Dot dot;
    private @Nullable Encoded encoded;
    private @Nullable VersionVector before;
    private boolean changed;

    Pending(DocumentKey key, @Nullable Record base, @Nullable Eviction eviction) {
        this.key = key;
        this.base = base;
        this.eviction = eviction;
    }

    /** Loads a document that the transaction has not touched. */
    static Pending load(Image image, DocumentKey key) {
        int collection = image.collection(key.collection());
        return new Pending(
                key, collection == 0 ? null : image.record(collection, key), image.eviction(collection, key.id()));
    }

    /** Restores a state that was flushed. */
    void restore(int since, Change.@Nullable Evict how, @Nullable Dot event, @Nullable Encoded now, boolean isNew) {
        wasFlushed = true;
        savepoint = since;
        evicted = how;
        dot = event;
        encoded = now;
        changed = isNew;
    }

    /** Returns an independent copy of the present state. */
    Pending copy() {
        Pending copy = new Pending(key, base, eviction);
        copy.savepoint = savepoint;
        copy.wasFlushed = wasFlushed;
        copy.evicted = evicted;
        copy.dot = dot;
        copy.encoded = encoded;
        copy.before = before;
        copy.changed = changed;
        return copy;
    }

    /** Returns a new copy of the document, with the transaction's writes. */
    Document document(Image image) {
        return document(image, () -> {});
    }

    /** @param check see {@link Record#document(Runnable)} */
    Document document(Image image, Runnable check) {
        Encoded now = encoded;
        if (now != null) {
            return image.pending(key, now).document(check);
        }
        return base == null || evicted != null ? new Document() : base.document(check);
    }

    /**
     * Returns the version vector before the transaction, which is empty if the transaction has evicted the document.
     */
    VersionVector before() {
        VersionVector known = before;
        if (known == null) {
            known = base == null || evicted != null ? VersionVector.EMPTY : base.vv();
            before = known;
        }
        return known;
    }

    /** Returns the event under which the transaction writes this document, or null before its first write. */
    @Nullable
    Dot dot() {
        return dot;
    }

    void begin(Dot event) {
        dot = event;
    }

    /** Records the result of a statement. */
    void wrote(Encoded now, VersionVector vv) {
        changed = !vv.equals(before());
        encoded = now;
    }

    /** Evicts the document, and discards the transaction's writes to it. */
    void evict(Change.@Nullable Evict how) {
        evicted = how;
        dot = null;
        encoded = null;
        before = VersionVector.EMPTY;
        changed = false;
    }

    /** Returns the eviction of {@link #base} by this transaction, or null if there is none. */
    Change.@Nullable Evict evicted() {
        return evicted;
    }

    boolean isChanged() {
        return changed;
    }

    /** Returns the document as it would be stored, or null if it has not been written. */
    @Nullable
    Encoded encoded() {
        return encoded;
    }

    int encodedBytes() {
        Edited retained = evicted == null ? null : evicted.retained() == null ? evicted.carried() : evicted.retained();
        return (encoded == null ? 0 : encoded.body().length)
                + (retained == null ? 0 : retained.encoded().body().length);
    }

    /** Returns the document as readers inside the transaction see it, or null if it is absent. */
    @Nullable
    Record record(Image image) {
        Encoded now = encoded;
        if (now != null) {
            return image.pending(key, now);
        }
        return evicted == null ? base : null;
    }

    /** Returns whether the document is a {@link LocalSeed}, with the transaction's writes. */
    boolean isLocalSeed(Image image) {
        Encoded now = encoded;
        return now == null ? LocalSeed.is(before()) : image.pending(key, now).isLocalSeed();
    }

    /** Returns the document's stub, apart from what the transaction has written. */
    Stub stub() {
        return evicted == null ? Eviction.stubOf(eviction) : evicted.stub();
    }

    /** Returns the document's stub with what the transaction has written. */
    Stub stubAfterWrite(Author epochAuthor) {
        return dot == null ? stub() : stub().afterWrite(before(), dot.actor(), epochAuthor);
    }
}
