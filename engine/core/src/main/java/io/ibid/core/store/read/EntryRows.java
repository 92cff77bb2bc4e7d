package io.ibid.core.store.read;

import io.ibid.core.index.Entry;
import io.ibid.core.index.SpanRange;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Span;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the documents in a span of an index, with the values that the statement sees. A document is read only if its
 * entry does not suffice. Holds the snapshot until it is closed. Confined to one thread.
 *
 * <p>Entries with truncated values form one group for each prefix, and are unordered within it. Each group is sorted
 * when the scan reaches it.
 */
final class EntryRows implements FoundRows {

    /** The value of most entries. */
    private static final byte[] NOTHING = new byte[0];

    private final Published snapshot;
    private final EntryReader reader;
    private final RowFactory rows;
    private SpanRange range;
    private final boolean reverse;
    private Cursor cursor;
    /** Whether the cursor covers the whole index, so that this class must detect the end of the span. */
    private boolean roaming;

    private boolean beyond;

    private @Nullable Entry entry;
    private @Nullable Found found;
    private @Nullable List<Value> values;
    private @Nullable SortedRows group;
    private boolean closed;

    EntryRows(Published snapshot, EntryReader reader, RowFactory rows, SpanRange range, boolean reverse) {
        this.snapshot = snapshot.acquire();
        this.reader = reader;
        this.rows = rows;
        this.range = range;
        this.reverse = reverse;
        this.cursor = reader.image().snapshot().scan(range.from(), range.to(), reverse);
    }

    @Override
    public boolean next() {
        entry = null;
        found = null;
        values = null;
        if (group != null && group.next()) {
            return true;
        }
        closeGroup();
        boolean ended = closed || beyond || range.isEmpty();
        for (byte[] key = ended ? null : cursor.nextKey(); key != null; key = cursor.nextKey()) {
            if (roaming && Arrays.compareUnsigned(key, range.to()) >= 0) {
                beyond = true;
                return false;
            }
            Entry next = read(reader, key, cursor.value(NOTHING) == 0 ? NOTHING : cursor.value());
            if (reader.isUnseen(next)) {
                reader.limits().check();
                continue;
            }
            if (reader.isCertain(next)) {
                entry = next;
                return true;
            }
            if ((next.flags() & Entry.TRUNCATED) != 0) {
                group = openGroup(next.truncatedPrefix());
                if (group.next()) {
                    return true;
                }
                closeGroup();
                continue;
            }
            Found its = reader.find(next);
            if (its != null && reader.isEntryOf(next, its)) {
                found = its;
                return true;
            }
            reader.limits().check();
        }
        return false;
    }

    /** Moves to another span. Only forward scans support this, because joins read only forwards. */
    @Override
    public boolean reset(Span span) {
        if (closed || reverse) {
            return false;
        }
        if (!roaming) {
            SpanRange whole = reader.format().range(Span.ALL);
            cursor.close();
            cursor = reader.image().snapshot().scan(whole.from(), whole.to(), false);
            roaming = true;
        }
        range = reader.format().range(span);
        entry = null;
        found = null;
        values = null;
        closeGroup();
        beyond = false;
        cursor.seek(range.from());
        return true;
    }

    static Entry read(EntryReader reader, Cursor cursor) {
        return read(reader, cursor.key(), cursor.value());
    }

    private static Entry read(EntryReader reader, byte[] key, byte[] value) {
        return Corruption.read(key, () -> reader.format().read(key, value));
    }

    /** Sorts the entries that have this prefix, and moves the main cursor past them. */
    private SortedRows openGroup(byte[] prefix) {
        byte[] end = Keys.after(prefix);
        byte[] from = Arrays.compareUnsigned(prefix, range.from()) > 0 ? prefix : range.from();
        byte[] to = Arrays.compareUnsigned(end, range.to()) < 0 ? end : range.to();
        // A reverse cursor continues at or below what it seeks; the prefix itself is never a key.
        cursor.seek(reverse ? prefix : end);
        return new SortedRows(reader, reverse, sink -> {
            try (Cursor entries = reader.image().snapshot().scan(from, to, false)) {
                while (entries.next()) {
                    reader.limits().check();
                    Entry cut = read(reader, entries);
                    Found its = reader.isUnseen(cut) ? null : reader.find(cut);
                    if (its != null && reader.isEntryOf(cut, its) && range.contains(its.wholeKey())) {
                        sink.accept(its);
                    }
                }
            }
        });
    }

    private void closeGroup() {
        if (group != null) {
            group.close();
            group = null;
        }
    }

    @Override
    public boolean isSortedInMemory() {
        return group != null;
    }

    private Entry entry() {
        Entry current = entry;
        if (current == null) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
        return current;
    }

    @Override
    public byte[] wholeKey() {
        return group != null ? group.wholeKey() : found != null ? found.wholeKey() : entry().key();
    }

    @Override
    public Value key(int i) {
        if (group != null) {
            return group.key(i);
        }
        if (found != null) {
            return found.values().get(i);
        }
        Entry current = entry();
        List<Value> known = values;
        if (known == null && current.isPlain(i)) {
            return Corruption.read(current.key(), () -> current.value(i));
        }
        if (known == null) {
            known = Corruption.read(current.key(), current::values);
            values = known;
        }
        return known.get(i);
    }

    @Override
    public DocumentId id() {
        if (group != null) {
            return group.id();
        }
        if (found != null) {
            return found.record().id();
        }
        Entry current = entry();
        return Corruption.read(current.key(), current::id);
    }

    @Override
    public boolean isExact() {
        return entry != null && !reader.suspects().mayViolate(entry.key(), entry.idAt());
    }

    @Override
    public Row row() {
        return group != null ? group.row() : found != null ? found.row() : rows.row(reader.record(entry()));
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            closeGroup();
            cursor.close();
            snapshot.close();
        }
    }
}
