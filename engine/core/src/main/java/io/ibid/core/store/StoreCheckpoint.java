package io.ibid.core.store;

import static io.ibid.core.threshold.DiskThreshold.BACKUP_SCAN_BYTES;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a store at one commit, with all complete attachments. Written into an empty storage, they make a store
 * that passes the check. The caller keeps ownership of the snapshots. Confined to one thread.
 *
 * <p>Blobs arrive without a commit, so the snapshot of the newest commit may lack some. Their rows therefore come from
 * a second, later snapshot.
 */
public final class StoreCheckpoint {
    /** A location marker that matches no folder. */
    static final String RESTORED = "restored";

    @FunctionalInterface
    public interface EntryVisitor<E extends Exception> {
        void visit(byte[] key, byte[] value) throws E;
    }

    @FunctionalInterface
    public interface FileVisitor<E extends Exception> {
        void visit(AttachmentId id, long length) throws E;
    }

    private final Snapshot tables;
    private final Snapshot contents;
    private final long commit;
    /** Entries that replace stored ones. An empty value omits its key. */
    private final NavigableMap<byte[], Optional<byte[]>> replacements = new TreeMap<>(Arrays::compareUnsigned);

    /**
     * @param tables a durable state between two commits
     * @param contents the same state or any later one
     */
    public StoreCheckpoint(Snapshot tables, Snapshot contents) {
        this.tables = tables;
        this.contents = contents;
        this.commit = Metadata.head(tables).commit();
    }

    /**
     * Makes a store that was loaded from a checkpoint take a new store id when it is first opened, in whichever folder.
     */
    public static void markRestored(Batch batch) {
        batch.put(Keys.meta(Keys.PLACE), new ByteWriter(16).text(RESTORED).toByteArray());
    }

    /**
     * Returns the batch that makes a replica's store take a new store id when a leader next opens it, like a store that
     * was copied from another device.
     */
    public static Batch disown(Snapshot store) {
        Batch batch = new Batch();
        if (Metadata.checkFormat(store)) {
            Metadata.Identity own = Metadata.identity(store);
            byte[] nobody = new byte[own.deviceKey().length];
            batch.put(
                    Keys.meta(Keys.IDENTITY),
                    new Metadata.Identity(own.databaseId(), nobody, own.storeId(), own.epoch()).encode());
        }
        return batch;
    }

    public long commit() {
        return commit;
    }

    /** Returns the stored values of one namespace of the local state, without the replacements. */
    public SortedMap<String, Value> localState(String namespace) {
        return LocalStateTable.list(tables, namespace);
    }

    /**
     * Replaces each feed's definition in the checkpoint with the function's result. The store itself does not change.
     */
    public void replaceFeeds(UnaryOperator<FeedDefinition> change) {
        FeedSet.load(tables)
                .definitions()
                .forEach((feed, definition) -> replacements.put(
                        FeedKeys.definition(feed),
                        Optional.of(change.apply(definition).encode())));
    }

    /** Returns the definitions of the stored feeds, without replacements. */
    public Collection<FeedDefinition> feeds() {
        return FeedSet.load(tables).definitions().values();
    }

    /** Adds the replacements to a batch, for a store that is not open. */
    public void writeReplacements(Batch batch) {
        replacements.forEach(
                (key, value) -> value.ifPresentOrElse(row -> batch.put(key, row), () -> batch.remove(key)));
    }

    /** Replaces the values of one namespace of the local state in the checkpoint. The store itself does not change. */
    public void replaceLocalState(String namespace, Map<String, Value> values) {
        for (String name : LocalStateTable.list(tables, namespace).keySet()) {
            replacements.put(LocalStateTable.put(namespace, name, null).key(), Optional.empty());
        }
        values.forEach((name, value) -> {
            SidePut put = LocalStateTable.put(namespace, name, value);
            replacements.put(put.key(), Optional.ofNullable(put.value()).map(this::row));
        });
    }

    /** Visits every entry of a snapshot unchanged, in key order. */
    public static <E extends Exception> void forEachRawEntry(Snapshot snapshot, EntryVisitor<E> visitor) throws E {
        scan(snapshot, new byte[0], null, visitor);
    }

    /** Visits every entry of the checkpoint's state unchanged, in key order. */
    public <E extends Exception> void forEachRawEntry(EntryVisitor<E> visitor) throws E {
        forEachRawEntry(tables, visitor);
    }

    /**
     * Visits all entries in the order of their keys. Attachments that are only partly fetched are left out, and so is a
     * replica's log position.
     */
    public <E extends Exception> void forEachEntry(EntryVisitor<E> visitor) throws E {
        NavigableMap<byte[], Optional<byte[]>> pending = new TreeMap<>(replacements);
        forEachStoredEntry((byte[] key, byte[] value) -> {
            if (!pending.isEmpty()) {
                drain(pending.headMap(key, false), visitor);
            }
            if (!pending.containsKey(key)) {
                visitor.visit(key, value);
            }
        });
        drain(pending, visitor);
    }

    private static <E extends Exception> void drain(
            NavigableMap<byte[], Optional<byte[]>> entries, EntryVisitor<E> visitor) throws E {
        for (var entry = entries.pollFirstEntry(); entry != null; entry = entries.pollFirstEntry()) {
            if (entry.getValue().isPresent()) {
                visitor.visit(entry.getKey(), entry.getValue().get());
            }
        }
    }

    private <E extends Exception> void forEachStoredEntry(EntryVisitor<E> visitor) throws E {
        byte[] firstContent = Keys.attachments(Keys.BLOB_HEAD);
        scan(tables, new byte[0], firstContent, visitor);
        scan(contents, firstContent, Keys.attachments(Keys.BLOB_PRESENT), (byte[] key, byte[] value) -> {
            if (completeHead(key) != null) {
                visitor.visit(key, withinCommit(value));
            }
        });
        byte[] logPosition = Keys.meta(Keys.LOG_POSITION);
        scan(tables, Keys.attachments(Keys.REFERENCE), logPosition, (byte[] key, byte[] value) -> {
            // After a restore, the documents that devices send again need the whole grace period.
            if (!Grace.isKey(key)) {
                visitor.visit(key, value);
            }
        });
        scan(tables, Keys.archivePosition(), null, visitor);
    }

    /** Visits the complete attachments whose content is in a file. */
    public <E extends Exception> void forEachFile(FileVisitor<E> visitor) throws E {
        byte[] heads = Keys.attachments(Keys.BLOB_HEAD);
        scan(contents, heads, Keys.after(heads), (byte[] key, byte[] value) -> {
            BlobTable.Head head = completeHead(key);
            if (head != null && head.isFile()) {
                visitor.visit(BlobTable.idOf(key), head.length());
            }
        });
    }

    /** Returns the header of the attachment that a row belongs to, or null unless the attachment is complete. */
    private BlobTable.@Nullable Head completeHead(byte[] rowKey) {
        byte[] key = Keys.attachment(Keys.BLOB_HEAD, BlobTable.idOf(rowKey));
        byte[] value = contents.get(key);
        if (value == null) {
            return null;
        }
        BlobTable.Head head = Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            in.varint(); // the commit
            return BlobTable.Head.decode(in);
        });
        return head.isWhole() ? head : null;
    }

    /** Caps the commit with which an attachment's row begins, since no row may be newer than the checkpoint. */
    private byte[] withinCommit(byte[] row) {
        ByteReader in = new ByteReader(row);
        if (in.varint() <= commit) {
            return row;
        }
        return row(in.bytes(in.remaining()));
    }

    private byte[] row(byte[] value) {
        return new ByteWriter(value.length + 8).varint(commit).bytes(value).toByteArray();
    }

    /**
     * Scans a range. Reopens the cursor periodically, because an open cursor keeps the storage from deleting compacted
     * files.
     */
    private static <E extends Exception> void scan(
            Snapshot snapshot, byte[] from, byte @Nullable [] to, EntryVisitor<E> visitor) throws E {
        byte[] next = from;
        while (next != null) {
            try (Cursor cursor = snapshot.scan(next, to, false)) {
                next = visitSome(cursor, visitor);
            }
        }
    }

    /** Returns the key at which to continue, or null at the end. */
    private static <E extends Exception> byte @Nullable [] visitSome(Cursor cursor, EntryVisitor<E> visitor) throws E {
        long bytes = 0;
        while (cursor.next()) {
            byte[] key = cursor.key();
            byte[] value = cursor.value();
            visitor.visit(key, value);
            bytes += key.length + value.length;
            if (BACKUP_SCAN_BYTES.isReachedBy(bytes)) {
                return Arrays.copyOf(key, key.length + 1);
            }
        }
        return null;
    }
}
