package io.ibid.core.store;

import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.ReferenceTrust.Reference;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * One commit: its number, the documents that it touched, and the store's state before and after it. Documents are read
 * from the two snapshots on demand. Immutable; holds both snapshots until it is closed.
 */
public final class Commit implements AutoCloseable {

    private final long id;
    private final long hlc;
    private final @Nullable StoreId origin;
    private final Published before;
    private final Published after;
    /** Null for a large commit, whose touched documents are read back from the change index to bound memory. */
    private final @Nullable List<Touch> touched;

    private final SortedSet<String> collections;
    private final boolean evicts;
    private final List<DocumentKey> evictedInPlace;
    private final List<DocumentKey> repairs;
    private final List<AttachmentId> newReferences;
    private final List<DocumentKey> withManyWriters;
    private final List<Reference> givenUpBlobs;

    Commit(
            long id,
            long hlc,
            @Nullable StoreId origin,
            Published before,
            Published after,
            @Nullable List<Touch> touched,
            SortedSet<String> collections,
            boolean evicts,
            List<DocumentKey> evictedInPlace,
            List<DocumentKey> repairs,
            List<AttachmentId> newReferences,
            List<DocumentKey> withManyWriters,
            List<Reference> givenUpBlobs) {
        this.id = id;
        this.hlc = hlc;
        this.origin = origin;
        this.collections = Collections.unmodifiableSortedSet(collections);
        this.before = before.pin();
        this.after = after.pin();
        this.touched = touched;
        this.evicts = evicts;
        this.evictedInPlace = evictedInPlace;
        this.repairs = repairs;
        this.newReferences = newReferences;
        this.withManyWriters = withManyWriters;
        this.givenUpBlobs = givenUpBlobs;
    }

    public long id() {
        return id;
    }

    /** Returns the time of the hybrid clock at which the commit was decided. */
    public long hlc() {
        return hlc;
    }

    /** Returns the store that sent the commit's unit, or null for a local commit. */
    public @Nullable StoreId origin() {
        return origin;
    }

    /** Returns the state before the commit. It is borrowed: call {@link Published#acquire} to keep it. */
    public Published before() {
        return before;
    }

    /** Returns the state after the commit. It is borrowed: call {@link Published#acquire} to keep it. */
    public Published after() {
        return after;
    }

    /** Returns the collections that have a touched document. */
    public SortedSet<String> collections() {
        return collections;
    }

    /** Whether documents were evicted, or retained copies were added or dropped. */
    public boolean evicts() {
        return evicts;
    }

    /**
     * Returns the stored documents that lack a version which this commit has dropped: a retained copy beside a newer
     * insert, or the version that a local seed replaces. They must be reported to remote peers like evicted ones.
     */
    public List<DocumentKey> evictedInPlace() {
        return evictedInPlace;
    }

    /**
     * Returns the changed documents, each once. They may be scanned several times while the commit is open, and a scan
     * that stops early needs no closing.
     */
    public Iterable<Touch> touched() {
        return touched != null ? touched : this::readBack;
    }

    /** Returns the number of changed documents, but at most {@code max}, which a large commit counts as. */
    public int touchedUpTo(int max) {
        return touched == null ? max : Math.min(max, touched.size());
    }

    /** Whether so many documents were touched that {@link #touched} reads them from the change index. */
    public boolean isLarge() {
        return touched == null;
    }

    private Iterator<Touch> readBack() {
        List<Touch> batch = new ArrayList<>();
        return new Iterator<>() {
            private int at;
            private @Nullable DocumentKey last;
            private boolean end;

            @Override
            public boolean hasNext() {
                if (at == batch.size() && !end) {
                    fill();
                }
                return at < batch.size();
            }

            @Override
            public Touch next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return batch.get(at++);
            }

            // Reads a bounded part of the index, so that no cursor stays open between two calls.
            private void fill() {
                batch.clear();
                at = 0;
                long from = last == null ? id - 1 : id;
                try (ChangeScan scan = after.changes(collections, from, last)) {
                    ChangeEntry entry = scan.next();
                    while (entry != null && !StoreThreshold.TOUCHED_READ_DOCUMENTS.isReachedBy(batch.size())) {
                        batch.add(new Touch(entry.key(), entry.evicted(), entry.origin()));
                        entry = scan.next();
                    }
                    end = entry == null;
                }
                last = batch.isEmpty() ? last : batch.getLast().key();
            }
        };
    }

    /**
     * Returns the documents of a unit for which the sender needs a repair, because this store has changes that the
     * sender lacks. Lists at most {@link StoreThreshold#QUEUED_REPAIR_DOCUMENTS}, and each once.
     */
    public List<DocumentKey> repairs() {
        return repairs;
    }

    /**
     * Returns the attachments that documents have begun to refer to. A list that reaches
     * {@link ChannelThreshold#AUTO_FETCH_QUEUED_IDS} may be incomplete.
     */
    public List<AttachmentId> newReferences() {
        return newReferences;
    }

    /** Returns the first few changed documents that have {@link io.ibid.core.crdt.ManyWriters}. */
    public List<DocumentKey> withManyWriters() {
        return withManyWriters;
    }

    /** Returns the tokens whose undelivered blobs the application has discarded. */
    public List<Reference> givenUpBlobs() {
        return givenUpBlobs;
    }

    @Override
    public void close() {
        before.unpin();
        after.unpin();
    }
}
