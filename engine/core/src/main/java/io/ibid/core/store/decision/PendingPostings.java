package io.ibid.core.store.decision;

import io.ibid.core.index.Entry;
import io.ibid.core.index.Index;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.PostingReader;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.Record;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a transaction's documents have in one full-text or array index. They spill with its documents.
 * Confined like its transaction.
 *
 * @param number unique among the entry views of the transaction
 */
record PendingPostings(Image image, PendingStorage storage, int number, Index index) implements PendingTable.View {

    @Override
    public String collection() {
        return index.shape().collection();
    }

    @Override
    public void replace(@Nullable Pending before, @Nullable Pending after) {
        Record old = before == null ? null : before.record(image);
        Record now = after == null ? null : after.record(image);
        if (!DocumentEntries.areEqual(index, old, now)) {
            entries(old).forEach(entry -> storage.remove(storage.entry(number, entry.key())));
            entries(now).forEach(entry -> storage.put(storage.entry(number, entry.key()), entry.value()));
        }
    }

    private List<Entry> entries(@Nullable Record record) {
        return record == null ? List.of() : DocumentEntries.of(index, record);
    }

    /** Returns the present writes, which the caller closes. */
    PostingReader.Writes open() {
        Snapshot snapshot = storage.snapshot();
        return new PostingReader.Writes() {
            @Override
            public byte[] prefix() {
                return storage.entry(number, new byte[0]);
            }

            @Override
            public Cursor scan(byte[] from, byte[] to) {
                return snapshot.scan(storage.entry(number, from), storage.entry(number, to), false);
            }

            @Override
            public boolean contains(byte[] id) {
                return snapshot.get(storage.key(collection(), id)) != null;
            }

            @Override
            public @Nullable Record record(byte[] id) {
                byte[] key = storage.key(collection(), id);
                return PendingCodec.record(image, storage.document(key), Objects.requireNonNull(snapshot.get(key)));
            }

            @Override
            public void close() {
                snapshot.close();
            }
        };
    }
}
