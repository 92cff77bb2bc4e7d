package io.ibid.core.store.image;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RetainedKeys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the retained documents of one snapshot: the copies that EVICT has kept because they hold changes that no remote peer has yet. No
 * statement sees them. A copy's {@link Record#commit} is the commit that evicted it. Confined to one thread.
 */
public final class RetainedDocuments {
    private final Image image;

    /** Read on first use. Nearly always empty, which spares the lookups of single documents. */
    private @Nullable SortedMap<String, Size> sizes;

    /** How much is retained of a collection. */
    public record Size(long documents, long bytes) {
        public static final Size NONE = new Size(0, 0);

        public static Size of(Record record) {
            return new Size(1, record.sizeBytes());
        }

        public Size plus(Size other) {
            return new Size(documents + other.documents, bytes + other.bytes);
        }

        public Size minus(Size other) {
            return new Size(documents - other.documents, bytes - other.bytes);
        }

        public byte[] encode() {
            return new ByteWriter(20).varint(documents).varint(bytes).toByteArray();
        }
    }

    /** A retained copy, and its place in the order of evictions. */
    public record Entry(long commit, DocumentKey key) {}

    public RetainedDocuments(Image image) {
        this.image = image;
    }

    /** By collection; only collections with retained documents. */
    public SortedMap<String, Size> sizes() {
        SortedMap<String, Size> known = sizes;
        if (known == null) {
            known = readSizes();
            sizes = known;
        }
        return known;
    }

    private SortedMap<String, Size> readSizes() {
        SortedMap<String, Size> found = new TreeMap<>();
        byte[] prefix = RetainedKeys.prefix(RetainedKeys.SIZE);
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                Corruption.guard(cursor.key(), () -> {
                    int collection = Keys.reader(cursor.key()).skip(1).varint(Integer.MAX_VALUE);
                    ByteReader in = new ByteReader(cursor.value());
                    found.put(image.names().collections.name(collection), new Size(in.varint(), in.varint()));
                    in.expectEnd();
                });
            }
        }
        return found;
    }

    public long count() {
        return sizes().values().stream().mapToLong(Size::documents).sum();
    }

    /** The retained copy of a document, or null. */
    public @Nullable Record get(DocumentKey key) {
        return sizes().containsKey(key.collection()) ? read(key) : null;
    }

    /** As {@link #get}, without trusting the sizes. */
    public @Nullable Record read(DocumentKey key) {
        byte[] stored = RetainedKeys.copy(image.collection(key.collection()), key.id());
        byte[] value = image.snapshot().get(stored);
        return value == null ? null : Record.read(image.names(), image.ablation(), stored, key, value);
    }

    /**
     * The next entries in the order of their eviction.
     *
     * @param last the entry before them; null to start with the first
     */
    public List<Entry> after(@Nullable Entry last, int max) {
        byte[] prefix = RetainedKeys.prefix(RetainedKeys.ORDER);
        byte[] from = last == null
                ? prefix
                : Keys.after(RetainedKeys.order(last.commit, image.collection(last.key.collection()), last.key.id()));
        List<Entry> entries = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
            while (entries.size() < max && cursor.next()) {
                entries.add(entry(cursor.key()));
            }
        }
        return entries;
    }

    /** The entry that a key of the order of evictions stands for. */
    public Entry entry(byte[] key) {
        long commit = Corruption.read(key, () -> Keys.reader(key).skip(1).fixed64());
        return new Entry(commit, image.documentKey(key, 2 + Long.BYTES));
    }
}
