package io.ibid.core.store.image;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ValueOrder;
import java.util.Iterator;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Scans the documents and tombstones of several collections in the order of their {@link DocumentKey}s, past the page
 * cache. Confined to one thread; close it before the snapshot that it reads.
 */
public final class IdOrderScan implements AutoCloseable {
    private final Image image;
    private final @Nullable DocumentKey after;
    private final Iterator<String> collections;

    /** Null before the first collection, and after the last. */
    private @Nullable OpenCollection current;

    /** @param idAt the offset of the id in the cursor's keys */
    private record OpenCollection(String name, int idAt, Cursor cursor) {}

    /**
     * @param wanted null for all user collections
     * @param after the last document to skip; null skips none
     */
    public IdOrderScan(Image image, @Nullable SortedSet<String> wanted, @Nullable DocumentKey after) {
        this.image = image;
        this.after = after;
        this.collections = image.existing(wanted).stream()
                .filter(name -> after == null || ValueOrder.KEYS.compare(name, after.collection()) >= 0)
                .sorted(ValueOrder.KEYS)
                .toList()
                .iterator();
    }

    /** Moves to the next document. Returns false at the end. */
    public boolean next() {
        while (current == null || !current.cursor.next()) {
            close();
            if (!collections.hasNext()) {
                return false;
            }
            current = open(collections.next());
        }
        return true;
    }

    private OpenCollection open(String name) {
        int number = image.collection(name);
        byte[] prefix = Keys.documents(number);
        byte[] from = after != null && name.equals(after.collection())
                ? Keys.after(Keys.document(number, after.id()))
                : prefix;
        return new OpenCollection(name, prefix.length, image.snapshot().scanOnce(from, Keys.after(prefix)));
    }

    /** Returns the current document's key, without reading the document. */
    public DocumentKey key() {
        return image.documentKey(Objects.requireNonNull(current).cursor.key(), 1);
    }

    public Record record() {
        OpenCollection open = Objects.requireNonNull(current);
        return image.record(open.cursor.key(), open.name, open.idAt, open.cursor.sharedValue());
    }

    @Override
    public void close() {
        if (current != null) {
            current.cursor.close();
            current = null;
        }
    }
}
