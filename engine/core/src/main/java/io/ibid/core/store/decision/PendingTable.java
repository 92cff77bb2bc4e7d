package io.ibid.core.store.decision;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The documents that a transaction has written. Confined like its transaction.
 *
 * <p><b>Two levels.</b> A write only changes an object in a hash map, and most transactions need no more. The map is
 * flushed to a {@link PendingStorage} when it grows too large, and before a scan, which needs an order and a snapshot.
 * A flush costs as much as was written since the last one, and also brings the {@linkplain View views} up to date. So a
 * statement's cost does not grow with the number of earlier statements.
 *
 * <p><b>Undo.</b> The first write of a document after a savepoint records its earlier state. These records are flushed
 * with the documents, and dropped at the next savepoint.
 */
final class PendingTable {

    /** The approximate size of a document in the map, without its records. */
    private static final int ENTRY_BYTES = 400;

    /** The undo record of a document that the transaction had not touched. */
    private static final byte[] UNTOUCHED = {};

    /** Data that is derived from the flushed documents of one collection. */
    interface View {
        String collection();

        /**
         * Updates the view for a change of one document. Null stands for a document that the transaction has not
         * touched.
         */
        void replace(@Nullable Pending before, @Nullable Pending after);
    }

    /** @param before null if the transaction had not touched the document */
    private record Undo(DocumentKey key, @Nullable Pending before) {}

    private final Image image;
    private final @Nullable Spill spill;
    private final Map<DocumentKey, Pending> kept = new LinkedHashMap<>();
    private final Set<String> collections = new LinkedHashSet<>();
    private final List<Undo> undos = new ArrayList<>();
    private final List<View> views = new ArrayList<>();
    private @Nullable PendingStorage storage;
    /** The heap size of the documents that are not on disk, with their stored records and undo records. */
    private long memoryBytes;
    /** The number of the last savepoint; 0 before the first, when no undo records are made. */
    private int savepoint;

    private long flushedUndos;

    private boolean isSpillDue;
    /** The failure that has interrupted a write to the storage, whose state is unknown since. */
    private @Nullable Throwable failure;

    /** @param spill null keeps everything in memory */
    PendingTable(Image image, @Nullable Spill spill) {
        this.image = image;
        this.spill = spill;
    }

    /**
     * Returns the transaction's state of a document, or null if it is untouched. Call {@link #note} before changing it.
     */
    @Nullable
    Pending get(DocumentKey key) {
        Pending known = kept.get(key);
        return known != null ? known : flushed(key, null);
    }

    /** @param other another state of the document, whose stored record need not be read again */
    private @Nullable Pending flushed(DocumentKey key, @Nullable Pending other) {
        byte[] bytes = storage == null ? null : storage.get(storage.key(key));
        if (bytes == null) {
            return null;
        }
        return other == null
                ? PendingCodec.decode(image, key, bytes)
                : PendingCodec.restore(new Pending(key, other.base, other.eviction), image, bytes);
    }

    /** Returns false if the transaction has certainly written nothing in the collection. */
    boolean touches(String collection) {
        return collections.contains(collection);
    }

    /** Makes the document part of the transaction, and records its state for the last savepoint. */
    void note(Pending pending) {
        boolean isUntouched = false;
        if (kept.putIfAbsent(pending.key, pending) == null) {
            collections.add(pending.key.collection());
            memoryBytes += ENTRY_BYTES + (pending.base == null ? 0 : pending.base.sizeBytes()) + pending.encodedBytes();
            isUntouched = !pending.wasFlushed;
        }
        if (pending.savepoint < savepoint) {
            undos.add(new Undo(pending.key, isUntouched ? null : pending.copy()));
            pending.savepoint = savepoint;
        }
    }

    /** Counts the bytes that a statement has encoded for a document. */
    void written(int bytes) {
        memoryBytes += bytes;
        isSpillDue |= spill != null && spill.isDue(memoryBytes);
    }

    /**
     * Spills to disk if memory is exhausted. The transaction calls this between two documents, when it holds no decoded
     * copy of either.
     */
    void spillIfDue() {
        if (isSpillDue) {
            flush();
        }
    }

    // ---- savepoints

    /** Sets a savepoint, which replaces the one before. */
    void savepoint() {
        requireIntact();
        for (Undo undo : undos) {
            memoryBytes -= undo.before == null ? 0 : undo.before.encodedBytes();
        }
        undos.clear();
        if (flushedUndos > 0) {
            PendingStorage table = storage();
            update(() ->
                    table.forEach(table.undos(savepoint), (key, undo) -> table.remove(table.undo(savepoint, key))));
            flushedUndos = 0;
        }
        savepoint++;
    }

    /** Undoes the writes since the last savepoint. */
    void rollback() {
        if (failure != null || (undos.isEmpty() && flushedUndos == 0)) {
            return;
        }
        PendingStorage table = flush();
        update(() -> table.forEach(
                table.undos(savepoint),
                (key, undo) -> store(key, undo.length == 0 ? null : PendingCodec.decode(image, key, undo))));
        savepoint();
    }

    // ---- the storage

    /** Moves everything from the map to the storage, and returns the storage. */
    PendingStorage flush() {
        PendingStorage table = storage();
        if (isSpillDue) {
            isSpillDue = false;
            update(table::moveToDisk);
        }
        update(() -> {
            for (Undo undo : undos) {
                table.put(
                        table.undo(savepoint, undo.key),
                        undo.before == null ? UNTOUCHED : PendingCodec.encode(undo.before));
            }
            flushedUndos += undos.size();
            undos.clear();
            kept.forEach(this::store);
            kept.clear();
        });
        if (table.isOnDisk()) {
            memoryBytes = 0;
        }
        return table;
    }

    /** Writes a document to the storage, or removes it from there. At most once per document in one {@link #update}. */
    private void store(DocumentKey key, @Nullable Pending after) {
        List<View> affected = views.stream()
                .filter(view -> view.collection().equals(key.collection()))
                .toList();
        if (!affected.isEmpty()) {
            Pending before = flushed(key, after);
            affected.forEach(view -> view.replace(before, after));
        }
        PendingStorage table = storage();
        if (after == null) {
            table.remove(table.key(key));
        } else {
            table.put(table.key(key), PendingCodec.encode(after));
        }
    }

    /** Fills the view with the documents written so far. Every later {@link #flush} keeps it up to date. */
    <V extends View> V attach(V view) {
        PendingStorage table = flush();
        update(() -> table.forEach(
                table.documents(view.collection()),
                (key, bytes) -> view.replace(null, PendingCodec.decode(image, key, bytes))));
        views.add(view);
        return view;
    }

    /** Returns the number of attached views, which is a number that none of them has for its keys. */
    int viewCount() {
        return views.size();
    }

    private PendingStorage storage() {
        PendingStorage table = storage;
        if (table == null) {
            table = new PendingStorage(spill);
            storage = table;
        }
        return table;
    }

    /** Runs writes to the storage. If they fail halfway, the transaction can neither continue nor commit. */
    private void update(Runnable writes) {
        requireIntact();
        try {
            writes.run();
            storage().flush();
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    private void requireIntact() {
        if (failure != null) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "The transaction was rolled back because its writes could not be moved to temporary storage ("
                            + failure.getMessage() + "); run it again",
                    failure);
        }
    }

    // ---- the end

    /**
     * Ends the writes. Returns the storage with all documents, or null if nothing was ever flushed; {@link #kept} then
     * has them.
     */
    @Nullable
    PendingStorage seal() {
        views.clear();
        undos.clear();
        return storage == null ? null : flush();
    }

    /** Returns the documents in the map, in the order in which they were first touched. */
    Collection<Pending> kept() {
        return Collections.unmodifiableCollection(kept.values());
    }
}
