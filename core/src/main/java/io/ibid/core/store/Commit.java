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
 * One commit: its number, what it touched, and the store before and after. Images of documents are read from the
 * snapshots when a reader asks. Immutable; holds both snapshots until closed.
 */
public final class Commit implements AutoCloseable {

    private final long id;
    private final long hlc;
    private final @Nullable StoreId origin;
    private final Published before;
    private final Published after;
    /** Null: to be read back from the change index, because what is large is never held in memory. */
    private final @Nullable List<Touch> touched;

    private final SortedSet<String> collections;
    private final boolean evicts;
    private final List<DocumentKey> behindReleasedCopy;
    private final List<DocumentKey> repairs;
    private final List<AttachmentId> newReferences;
    private final List<Reference> givenUpContents;

    Commit(
            long id,
            long hlc,
            @Nullable StoreId origin,
            Published before,
            Published after,
            @Nullable List<Touch> touched,
            SortedSet<String> collections,
            boolean evicts,
            List<DocumentKey> behindReleasedCopy,
            List<DocumentKey> repairs,
            List<AttachmentId> newReferences,
            List<Reference> givenUpContents) {
        this.id = id;
        this.hlc = hlc;
        this.origin = origin;
        this.before = before.pin();
        this.after = after.pin();
        this.touched = touched;
        this.collections = Collections.unmodifiableSortedSet(collections);
        this.evicts = evicts;
        this.behindReleasedCopy = behindReleasedCopy;
        this.repairs = repairs;
        this.newReferences = newReferences;
        this.givenUpContents = givenUpContents;
    }

    public long id() {
        return id;
    }

    /** The hybrid clock when it was decided. */
    public long hlc() {
        return hlc;
    }

    /** The store whose unit it is; null for a commit of this database. */
    public @Nullable StoreId origin() {
        return origin;
    }

    /** The store before; borrowed, {@link Published#acquire} it to keep it. */
    public Published before() {
        return before;
    }

    /** The store behind; borrowed, {@link Published#acquire} it to keep it. */
    public Published after() {
        return after;
    }

    /** The collections with a touched document. */
    public SortedSet<String> collections() {
        return collections;
    }

    /** Whether documents were evicted, or retained copies were added or dropped. */
    public boolean evicts() {
        return evicts;
    }

    /**
     * The documents that lack changes of their retained copy, which this commit has dropped. That happens when an
     * evicted id is inserted again, or comes back for another user. They are not touched, but remote peers must hear of
     * them as of evicted ones.
     */
    public List<DocumentKey> behindReleasedCopy() {
        return behindReleasedCopy;
    }

    /**
     * The documents that changed, each once. May be scanned several times while the commit is open; a scan that stops
     * early costs nothing.
     */
    public Iterable<Touch> touched() {
        return touched != null ? touched : this::readBack;
    }

    /** Whether there are so many of them that a scan reads the change index. */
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
     * Of a unit: the documents of which this store knew more than the sender, at most
     * {@link StoreThreshold#QUEUED_REPAIR_DOCUMENTS}.
     */
    public List<DocumentKey> repairs() {
        return repairs;
    }

    /**
     * The attachments that documents have begun to refer to. A list that reaches
     * {@link ChannelThreshold#AUTO_FETCH_QUEUED_IDS} may be incomplete.
     */
    public List<AttachmentId> newReferences() {
        return newReferences;
    }

    /** The tokens whose undelivered contents the application has given up. */
    public List<Reference> givenUpContents() {
        return givenUpContents;
    }

    @Override
    public void close() {
        before.unpin();
        after.unpin();
    }
}
