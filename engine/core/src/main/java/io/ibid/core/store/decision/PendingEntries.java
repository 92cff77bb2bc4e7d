package io.ibid.core.store.decision;

import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.EntryWriter;
import io.ibid.core.index.SpanRange;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.Found;
import io.ibid.core.store.read.FoundRows;
import io.ibid.core.store.read.MaterializedRows;
import io.ibid.core.store.read.MergedRows;
import io.ibid.core.store.read.SnapshotSource;
import io.ibid.core.store.read.SortedRows;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a transaction's documents have in one index under one typing. Each holds the key of its document.
 * Long values are truncated as in the index itself, because a storage keeps some of its keys in memory. Confined like
 * its transaction.
 */
final class PendingEntries implements PendingTable.View {

    private final Image image;
    private final PendingStorage storage;
    private final int number;
    private final EntryFormat format;
    private final Typing typing;
    private final boolean hideHusks;
    private final SkippedEntries skippedForwards = new SkippedEntries(false);
    private final SkippedEntries skippedBackwards = new SkippedEntries(true);

    /** @param number unique among the entry views of the transaction */
    PendingEntries(
            Image image, PendingStorage storage, int number, IndexShape index, Typing typing, boolean hideHusks) {
        this.image = image;
        this.storage = storage;
        this.number = number;
        this.format = image.indexes().finished(index).format();
        this.typing = typing;
        this.hideHusks = hideHusks;
    }

    @Override
    public String collection() {
        return format.shape().collection();
    }

    @Override
    public void replace(@Nullable Pending before, @Nullable Pending after) {
        if (after == null) { // after a rollback the stored entry counts again
            skippedForwards.clear();
            skippedBackwards.clear();
        }
        byte[] removed = entry(before);
        byte[] added = entry(after);
        if (Arrays.equals(removed, added)) {
            return;
        }
        if (removed != null) {
            storage.remove(removed);
        }
        if (after != null && added != null) {
            storage.put(added, storage.key(after.key));
        }
    }

    /** Returns the key of the document's entry, or null if it has none. */
    private byte @Nullable [] entry(@Nullable Pending pending) {
        Record record = pending == null ? null : pending.record(image);
        if (record == null || !record.isVisible(hideHusks)) {
            return null;
        }
        Found found = Found.of(format, record, typing);
        boolean isLeftOut = !format.shape().includeMissing() && found.values().getFirst() instanceof Value.Missing;
        return isLeftOut ? null : storage.entry(number, entryOf(found).key());
    }

    /**
     * Returns a span of the index as the transaction sees it: these entries, merged with the stored entries of the
     * documents that it has not written.
     */
    FoundRows mergedWith(SnapshotSource base, Span span, boolean reverse, WorkLimits limits) {
        SkippedEntries skipped = reverse ? skippedBackwards : skippedForwards;
        FoundRows stored = base.found(format.shape(), span, skipped::narrow, reverse, typing, limits);
        SpanRange range = format.range(span);
        Written written = new Written(range, reverse, limits);
        return new MergedRows(
                new Unwritten(stored, written.snapshot, key -> skipped.skipped(range, key)), written, reverse);
    }

    private Entry entryOf(Found found) {
        EntryWriter writer = format.writer();
        found.values().forEach(writer::add);
        return writer.finish(found.record().id(), 0);
    }

    /** The documents of the entries in a range. It sorts those whose truncated keys begin alike. Owns the snapshot. */
    private final class Written extends MaterializedRows {
        private final Snapshot snapshot = storage.snapshot();
        private final SpanRange range;
        private final boolean reverse;
        private final WorkLimits limits;
        private final Cursor entries;
        private @Nullable SortedRows group;

        Written(SpanRange range, boolean reverse, WorkLimits limits) {
            this.range = range;
            this.reverse = reverse;
            this.limits = limits;
            byte[] from = storage.entry(number, range.from());
            entries = snapshot.scan(from, range.isEmpty() ? from : storage.entry(number, range.to()), reverse);
        }

        @Override
        public boolean next() {
            while (group == null || !group.next()) {
                if (!entries.next()) {
                    return false;
                }
                Found found = find(entries.value());
                Entry entry = entryOf(found);
                if ((entry.flags() & Entry.TRUNCATED) == 0) {
                    group = null;
                    moveTo(found);
                    return true;
                }
                group = openGroup(storage.entry(number, entry.truncatedPrefix()));
            }
            moveTo(group.current());
            return true;
        }

        @Override
        public boolean isSortedInMemory() {
            return group != null;
        }

        /** Sorts the entries that have this prefix, and moves the main cursor past them. */
        private SortedRows openGroup(byte[] prefix) {
            byte[] end = Keys.after(prefix);
            entries.seek(reverse ? prefix : end);
            return new SortedRows(id -> find(storage.key(collection(), id)), limits, reverse, sink -> {
                try (Cursor alike = snapshot.scan(prefix, end, false)) {
                    while (alike.next()) {
                        limits.check();
                        Found found = find(alike.value());
                        if (range.contains(found.wholeKey())) {
                            sink.accept(found);
                        }
                    }
                }
            });
        }

        private Found find(byte[] key) {
            Record record =
                    PendingCodec.record(image, storage.document(key), Objects.requireNonNull(snapshot.get(key)));
            return Found.of(format, Objects.requireNonNull(record), typing);
        }

        @Override
        public void close() {
            if (group != null) {
                group.close();
            }
            entries.close();
            snapshot.close();
        }
    }

    /** The stored rows, without the documents that the transaction has written. */
    private final class Unwritten implements FoundRows {
        private final FoundRows stored;
        private final Snapshot written;
        private final Consumer<byte[]> skipped;
        private boolean hasFoundRow;

        /** @param skipped receives the keys of the entries that are skipped before the first row */
        Unwritten(FoundRows stored, Snapshot written, Consumer<byte[]> skipped) {
            this.skipped = skipped;
            this.stored = stored;
            this.written = written;
        }

        @Override
        public boolean next() {
            while (stored.next()) {
                if (written.get(storage.key(new DocumentKey(collection(), stored.id()))) == null) {
                    hasFoundRow = true;
                    return true;
                }
                if (!hasFoundRow && !stored.isSortedInMemory()) {
                    skipped.accept(stored.wholeKey());
                }
            }
            return false;
        }

        @Override
        public byte[] wholeKey() {
            return stored.wholeKey();
        }

        @Override
        public Value key(int i) {
            return stored.key(i);
        }

        @Override
        public DocumentId id() {
            return stored.id();
        }

        @Override
        public boolean isExact() {
            return stored.isExact();
        }

        @Override
        public Row row() {
            return stored.row();
        }

        @Override
        public boolean isSortedInMemory() {
            return stored.isSortedInMemory();
        }

        @Override
        public void close() {
            stored.close();
        }
    }

    /**
     * The stored index entries that a scan skipped before its first row, because the transaction has written their
     * documents. The next scan in the same direction begins behind them, so draining a queue with LIMIT 1 takes linear
     * time. Confined like its transaction.
     */
    private static final class SkippedEntries {
        private static final byte[] NONE = {};

        private final boolean reverse;

        // All stored entries with from <= whole key < to belong to written documents.
        private byte[] from = NONE;
        private byte[] to = NONE;

        SkippedEntries(boolean reverse) {
            this.reverse = reverse;
        }

        /** Returns the range without the entries at its start that are known to be skipped. */
        SpanRange narrow(SpanRange range) {
            if (reverse) {
                return range.contains(from) && Arrays.compareUnsigned(range.wholeTo(), to) <= 0
                        ? range.endingBefore(from)
                        : range;
            }
            return range.contains(to) && Arrays.compareUnsigned(from, range.wholeFrom()) <= 0
                    ? range.startingAt(to)
                    : range;
        }

        /**
         * Records that a scan of the range has skipped all entries up to the one with this key, whose values are not
         * truncated.
         */
        void skipped(SpanRange range, byte[] key) {
            from = reverse ? key : range.wholeFrom();
            to = reverse ? range.wholeTo() : key;
        }

        void clear() {
            from = NONE;
            to = NONE;
        }
    }
}
