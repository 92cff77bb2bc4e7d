package io.ibid.core.store.read;

import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.SpanRange;
import io.ibid.core.index.WordCounts;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.InvertedReader;
import io.ibid.core.query.data.Postings;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a full-text or array index in one snapshot. In a transaction, the entries of the documents that it has written
 * replace their stored ones. Confined to one thread.
 */
public final class PostingReader implements InvertedReader {

    /** The most bytes of an entry's value: two varints for each of 16 keys. */
    private static final int VALUE_BYTES_MAX = 160;

    /** A transaction's writes to the collection, as they were at one moment. */
    public interface Writes {
        /** Returns the bytes that precede each index key in {@link #scan}. */
        byte[] prefix();

        Cursor scan(byte[] from, byte[] to);

        /** Returns whether the document with that ordered key was written. */
        boolean contains(byte[] id);

        /** Returns a written document, or null if it is absent. */
        @Nullable
        Record record(byte[] id);

        void close();
    }

    private final Published snapshot;
    private final EntryReader reader;
    private final boolean hideHusks;
    private final @Nullable Writes writes;
    private final List<Scan> open = new ArrayList<>();
    private boolean isClosed;

    /** @param writes null outside a transaction; this reader closes them */
    PostingReader(Published snapshot, EntryReader reader, boolean hideHusks, @Nullable Writes writes) {
        this.snapshot = snapshot.acquire();
        this.reader = reader;
        this.hideHusks = hideHusks;
        this.writes = writes;
    }

    @Override
    public Postings postings(Span span) {
        SpanRange range = reader.format().range(span);
        return new Scan(range.from(), range.to(), reader.format().shape().kind() == IndexShape.Kind.FULLTEXT);
    }

    @Override
    public Postings loose() {
        byte[] loose = reader.format().loose();
        return new Scan(loose, Keys.after(loose), false);
    }

    /** A string or an array is a register, so strict mode can hide it only inside a map. */
    @Override
    public boolean isExact() {
        Typing typing = reader.typing();
        if (typing.shape() != null) {
            return true; // vouchesFor decides for each document
        }
        Typing declared = new Typing(typing.declared(), false);
        for (IndexShape.Key key : reader.format().shape().keys()) {
            Path path = key.path();
            if (EntryReader.affects(path.depth() == 1 ? declared : typing, path)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean vouchesFor(byte[] id) {
        Suspects suspects = reader.suspects();
        return reader.typing().shape() == null
                || !((writes != null && writes.contains(id))
                        || suspects.mayDeviate(id, 0)
                        || suspects.mayViolate(id, 0));
    }

    @Override
    public @Nullable Row row(byte[] id) {
        Record record = writes != null && writes.contains(id) ? writes.record(id) : reader.record(id, 0);
        return record == null || !record.isVisible(hideHusks) ? null : record.row(reader.typing());
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            while (!open.isEmpty()) {
                open.getLast().close();
            }
            if (writes != null) {
                writes.close();
            }
            snapshot.close();
        }
    }

    private static byte[] join(byte[] first, byte[] second) {
        return new ByteWriter(first.length + second.length)
                .bytes(first)
                .bytes(second)
                .toByteArray();
    }

    /** The stored or the written entries of a range. */
    private static final class Side {
        private final Cursor cursor;
        private final byte[] prefix;

        /** The index key of the cursor's entry; null at the end. */
        private byte @Nullable [] key;

        Side(Cursor cursor, byte[] prefix) {
            this.cursor = cursor;
            this.prefix = prefix;
            advance();
        }

        void advance() {
            byte[] next = cursor.nextKey();
            key = next == null || prefix.length == 0 ? next : Arrays.copyOfRange(next, prefix.length, next.length);
        }

        /** Moves to the first key at or after the target. One step often suffices, and is much cheaper than a seek. */
        void skipTo(byte[] target) {
            if (isBefore(target)) {
                advance();
            }
            if (isBefore(target)) {
                cursor.seek(join(prefix, target));
                advance();
            }
        }

        boolean isBefore(byte @Nullable [] other) {
            return key != null && (other == null || Arrays.compareUnsigned(key, other) < 0);
        }
    }

    private final class Scan implements Postings {
        private final EntryFormat format = reader.format();
        private final WordCounts counts = new WordCounts(format.shape().keys().size());
        private final byte[] value = new byte[VALUE_BYTES_MAX];
        private final byte[] from;
        private final boolean hasWords;
        private final Side stored;
        private final @Nullable Side written;

        /** The side of the current posting; null before the first and after the last. */
        private @Nullable Side current;

        private byte[] id = {};

        Scan(byte[] from, byte[] to, boolean hasWords) {
            this.from = from;
            this.hasWords = hasWords;
            stored = new Side(reader.image().snapshot().scan(from, to, false), new byte[0]);
            written = writes == null ? null : new Side(writes.scan(from, to), writes.prefix());
            open.add(this);
        }

        @Override
        public boolean next() {
            if (current != null) {
                current.advance();
            }
            return settle();
        }

        @Override
        public boolean seek(byte[] target) {
            if (current != null && Arrays.compareUnsigned(id, target) >= 0) {
                return true;
            }
            byte[] key = join(from, target);
            stored.skipTo(key);
            if (written != null) {
                written.skipTo(key);
            }
            return settle();
        }

        /** Moves to the least entry that counts, beginning with those on which the sides stand. */
        private boolean settle() {
            while (true) {
                Side side = written != null && written.isBefore(stored.key) ? written : stored;
                byte[] key = side.key;
                if (key == null) {
                    current = null;
                    return false;
                }
                boolean isHidden = read(key, side.cursor) && hideHusks;
                if (!isHidden && !(side == stored && writes != null && writes.contains(id))) {
                    current = side;
                    return true;
                }
                reader.limits().check();
                side.advance();
            }
        }

        /** Decodes an entry, and returns whether its document is a husk. */
        private boolean read(byte[] key, Cursor cursor) {
            int length = Math.min(cursor.value(value), value.length);
            try {
                id = Arrays.copyOfRange(key, format.idAt(key), key.length);
                return hasWords ? counts.decode(value, length) : length > 0 && (value[0] & Entry.HUSK) != 0;
            } catch (MalformedException e) {
                throw Corruption.of(key, "an index entry cannot be decoded", e);
            }
        }

        @Override
        public byte[] id() {
            return id;
        }

        @Override
        public int occurrences(int key) {
            return counts.occurrences(key);
        }

        @Override
        public int words(int key) {
            return counts.words(key);
        }

        @Override
        public boolean isNested(int key) {
            return counts.isNested(key);
        }

        @Override
        public void close() {
            if (open.remove(this)) {
                stored.cursor.close();
                if (written != null) {
                    written.cursor.close();
                }
            }
        }
    }
}
