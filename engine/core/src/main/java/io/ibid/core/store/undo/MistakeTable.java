package io.ibid.core.store.undo;

import io.ibid.core.crdt.Mistake;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The mistakes of one undo by document, and the blobs whose tokens they have removed. They are kept in the table
 * {@code U} of the scratch storage, so their number does not count against memory. Confined to one thread.
 */
public final class MistakeTable implements AutoCloseable {
    private static final byte TABLE = 'U';
    private static final int MISTAKES = 0;
    private static final int BLOBS = 1;

    private static final int NOTES = 2;

    /** What a {@link ConnectorTrail} has learned about a document. */
    enum Note {
        DELETED_PARENT,
        REPLACED,
        REJECTED_REPAIR
    }

    private final Set<String> collections = new TreeSet<>();
    private final Storage scratch;
    private final long run;
    private final long batchBytes;

    /** The entries that are not in the storage yet. */
    private final SortedMap<byte[], byte[]> buffer = new TreeMap<>(Arrays::compareUnsigned);

    private long bufferedBytes;
    private boolean hasRestartedCounter;

    /** Null until the first entries are stored. */
    private @Nullable Snapshot stored;

    /**
     * @param run differs from that of every other table in this storage
     * @param batchBytes the size at which a write to the storage, or a batch of mistakes, ends
     */
    public MistakeTable(Storage scratch, long run, long batchBytes) {
        this.scratch = scratch;
        this.run = run;
        this.batchBytes = batchBytes;
    }

    /** Returns the collections that have a mistake. */
    public Set<String> collections() {
        return new TreeSet<>(collections);
    }

    void putNote(Note kind, byte[] name, byte[] value) {
        write(prefix(NOTES).u8(kind.ordinal()).bytes(name).toByteArray(), value);
    }

    byte @Nullable [] note(Note kind, byte[] name) {
        return read(prefix(NOTES).u8(kind.ordinal()).bytes(name).toByteArray());
    }

    public @Nullable Mistake get(DocumentKey document) {
        byte[] value = read(keyOf(document));
        return value == null ? null : Mistake.read(new ByteReader(value));
    }

    void put(DocumentKey document, Mistake mistake) {
        ByteWriter out = new ByteWriter(256);
        mistake.write(out);
        write(keyOf(document), out.toByteArray());
        collections.add(document.collection());
        hasRestartedCounter |= mistake.hasRestartedCounter();
    }

    /**
     * Whether a mistake has restarted a counter. The increments that this hides are only in the commits that brought
     * them, so a second scan, which selects no origin, must read the commits after the span.
     */
    public boolean hasRestartedCounter() {
        return hasRestartedCounter;
    }

    /** @param content the bytes of a blob that has no file, and otherwise none */
    void putBlob(AttachmentId id, byte[] content) {
        write(keyOf(id), content);
    }

    /**
     * Returns the bytes of a blob that the store had before the mistake. They are empty if the blob has a file, and null
     * if the store did not have it.
     */
    public byte @Nullable [] blob(AttachmentId id) {
        return read(keyOf(id));
    }

    /** Returns a collection's mistakes that follow a document, or the first ones for null. The map is empty at the end. */
    public SortedMap<DocumentKey, Mistake> batchAfter(String collection, @Nullable DocumentKey last) {
        SortedMap<DocumentKey, Mistake> batch = new TreeMap<>();
        flush();
        if (stored == null) {
            return batch;
        }
        byte[] prefix = prefix(MISTAKES).text(collection).toByteArray();
        byte[] from = last == null
                ? prefix
                : new ByteWriter().bytes(keyOf(last)).u8(0).toByteArray();
        try (Cursor cursor = stored.scan(from, Keys.after(prefix), false)) {
            for (long bytes = 0; bytes < batchBytes && cursor.next(); ) {
                ByteReader key = new ByteReader(cursor.key()).skip(prefix.length);
                DocumentKey document = new DocumentKey(collection, DocumentId.readOrderedKey(key));
                byte[] value = cursor.value();
                batch.put(document, Mistake.read(new ByteReader(value)));
                bytes += value.length;
            }
        }
        return batch;
    }

    private byte @Nullable [] read(byte[] key) {
        byte[] value = buffer.get(key);
        return value != null || stored == null ? value : stored.get(key);
    }

    private void write(byte[] key, byte[] value) {
        buffer.put(key, value);
        bufferedBytes += key.length + value.length;
        if (bufferedBytes >= batchBytes) {
            flush();
        }
    }

    private void flush() {
        if (buffer.isEmpty()) {
            return;
        }
        Batch batch = new Batch();
        buffer.forEach(batch::put);
        scratch.write(batch);
        buffer.clear();
        bufferedBytes = 0;
        Snapshot outdated = stored;
        stored = scratch.snapshot();
        if (outdated != null) {
            outdated.close();
        }
    }

    private ByteWriter prefix() {
        return new ByteWriter(64).u8(TABLE).fixed64(run);
    }

    private ByteWriter prefix(int kind) {
        return prefix().u8(kind);
    }

    private byte[] keyOf(DocumentKey document) {
        return prefix(MISTAKES)
                .text(document.collection())
                .bytes(document.id().orderedKey())
                .toByteArray();
    }

    private byte[] keyOf(AttachmentId id) {
        return prefix(BLOBS).bytes(id.bytes()).toByteArray();
    }

    /** Removes the entries from the storage. */
    @Override
    public void close() {
        if (stored == null) {
            return;
        }
        byte[] prefix = prefix().toByteArray();
        try (Snapshot left = stored;
                Cursor cursor = left.scan(prefix, Keys.after(prefix), false)) {
            stored = null;
            Batch batch = new Batch();
            while (cursor.next()) {
                batch.remove(cursor.key());
                if (batch.weight() >= batchBytes) {
                    scratch.write(batch);
                    batch = new Batch();
                }
            }
            scratch.write(batch);
        }
    }
}
