package io.ibid.core.store.decision;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Edited;
import io.ibid.core.store.change.Removals;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Turns the documents of a sealed transaction into changes. Requires the write lock. */
final class SealedDocuments {

    private final Image image;
    private final RecordWriter writer;
    private final long hlc;
    private final Author epochAuthor;

    private SealedDocuments(Image image, RecordWriter writer, long hlc, Author epochAuthor) {
        this.image = image;
        this.writer = writer;
        this.hlc = hlc;
        this.epochAuthor = epochAuthor;
    }

    /**
     * Returns the changes. If the transaction has spilled, they are read from disk a few at a time, so that they are
     * never in memory together. They can be iterated until the next change is written or the next transaction spills.
     *
     * @param hlc the time of the transaction
     */
    static Iterable<Change.DocumentChange> of(
            PendingTable pendings, Image image, RecordWriter writer, long hlc, Author epochAuthor) {
        SealedDocuments sealed = new SealedDocuments(image, writer, hlc, epochAuthor);
        PendingStorage storage = pendings.seal();
        if (storage != null && storage.isOnDisk()) {
            return () -> sealed.read(storage);
        }
        List<Change.DocumentChange> changes = new ArrayList<>(pendings.kept().size());
        if (storage != null) {
            sealed.read(storage).forEachRemaining(changes::add);
        }
        for (Pending pending : pendings.kept()) {
            Change.DocumentChange change = sealed.change(pending);
            if (change != null) {
                changes.add(change);
            }
        }
        return List.copyOf(changes);
    }

    /** Puts the releases before the other changes, without reading those into memory. */
    static Iterable<Change.DocumentChange> after(
            List<Change.DocumentChange> releases, Iterable<Change.DocumentChange> others) {
        if (releases.isEmpty()) {
            return others;
        }
        return () -> new Iterator<>() {
            private final Iterator<Change.DocumentChange> first = releases.iterator();
            private final Iterator<Change.DocumentChange> second = others.iterator();

            @Override
            public boolean hasNext() {
                return first.hasNext() || second.hasNext();
            }

            @Override
            public Change.DocumentChange next() {
                return first.hasNext() ? first.next() : second.next();
            }
        };
    }

    /** Returns null if the document is neither written nor evicted. */
    private Change.@Nullable DocumentChange change(Pending pending) {
        return pending.isChanged() ? write(pending) : pending.evicted();
    }

    private Change.Write write(Pending pending) {
        Encoded encoded = pending.encoded();
        if (encoded == null) {
            throw new AssertionError("a document that was written but not encoded: " + pending.key);
        }
        VersionVector before = pending.before();
        Record record = image.pending(pending.key, encoded);
        Change.Event event = () -> record.document().extract(new Known.ByVector(before));
        if (encoded.isTombstone()
                || (encoded.removals() > 0
                        && Removals.purge(record.withoutValue(), record.vv().maxHlc()))) {
            Document document = record.document();
            // Removals that are due are purged from the stored document, but stay in the event.
            Removals.purge(document, document.vv().maxHlc());
            // A tombstone's age depends on the final time of the transaction.
            encoded = writer.encode(document, Arrivals.PENDING, hlc);
        }
        Edited edited = new Edited(pending.key, image, pending.base, encoded);
        return new Change.Write(pending.key, event, pending.evicted(), pending.stubAfterWrite(epochAuthor), edited);
    }

    private Iterator<Change.DocumentChange> read(PendingStorage storage) {
        List<Change.DocumentChange> buffered = new ArrayList<>();
        return new Iterator<>() {
            private int at;
            private byte[] from = storage.documents();
            private boolean end;

            @Override
            public boolean hasNext() {
                while (at == buffered.size() && !end) {
                    fillBuffer();
                }
                return at < buffered.size();
            }

            @Override
            public Change.DocumentChange next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return buffered.get(at++);
            }

            // Reads the next few changes. No snapshot stays open between two calls, because a caller may abandon the
            // iterator.
            private void fillBuffer() {
                buffered.clear();
                at = 0;
                long bytes = 0;
                byte[] last = from;
                try (Snapshot snapshot = storage.snapshot();
                        Cursor cursor = snapshot.scan(from, Keys.after(storage.documents()), false)) {
                    while (!StoreThreshold.SPILL_READ_DOCUMENTS.isReachedBy(buffered.size())
                            && !StoreThreshold.SPILL_READ_BYTES.isReachedBy(bytes)
                            && !end) {
                        end = !cursor.next();
                        if (!end) {
                            last = cursor.key();
                            byte[] value = cursor.value();
                            Pending pending = PendingCodec.decode(image, storage.document(last), value);
                            bytes += value.length + (pending.base == null ? 0 : pending.base.sizeBytes());
                            Change.DocumentChange change = change(pending);
                            if (change != null) {
                                buffered.add(change);
                            }
                        }
                    }
                }
                from = new ByteWriter(last.length + 1).bytes(last).u8(0).toByteArray();
            }
        };
    }
}
