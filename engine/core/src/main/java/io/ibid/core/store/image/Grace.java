package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;

/**
 * The grace period of a blob, in wall-clock time. It is stored, so that it outlasts restarts and changes of
 * the leader. A new reference to the blob removes it.
 *
 * <p>Its key is the prefix of the blob's upload rows. So it is removed with them, and the check of release 0.2.0
 * accepts it.
 *
 * @param uploadedAtMs when a client last uploaded the blob; 0 if a document has referred to it since
 * @param unreferencedSinceMs when the store first found that no document refers to the blob; 0 if it has not
 */
public record Grace(long uploadedAtMs, long unreferencedSinceMs) {
    public static final Grace NONE = new Grace(0, 0);

    private static final String NAMESPACE = "attachments";
    private static final String LAST_ERASURE = "last_erasure";

    public static Grace of(Snapshot snapshot, AttachmentId id) {
        byte[] key = key(id);
        byte[] value = snapshot.get(key);
        if (value == null) {
            return NONE;
        }
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            in.varint(); // the commit
            return new Grace(in.zigzag(), in.zigzag());
        });
    }

    public Grace withUnreferencedSince(long ms) {
        return new Grace(uploadedAtMs, ms);
    }

    public SidePut put(AttachmentId id) {
        byte[] value = new ByteWriter()
                .zigzag(uploadedAtMs)
                .zigzag(unreferencedSinceMs)
                .toByteArray();
        return new SidePut(key(id), equals(NONE) ? null : value);
    }

    /** Ends the grace period, because a document now has a token of the blob. */
    public static void end(Snapshot base, Batch batch, AttachmentId id) {
        byte[] key = key(id);
        if (base.get(key) != null) {
            batch.remove(key);
        }
    }

    public static boolean isKey(byte[] key) {
        return key.length == 2 + AttachmentId.LENGTH && key[0] == Keys.ATTACHMENTS && key[1] == Keys.UPLOAD;
    }

    private static byte[] key(AttachmentId id) {
        return Keys.attachment(Keys.UPLOAD, id);
    }

    /**
     * Returns when the server last erased a blob, or 0. The value grows with each erasure, which signals replicas to
     * clean their own files.
     */
    public static long lastErasureMs(Snapshot snapshot) {
        return LocalStateTable.get(snapshot, NAMESPACE, LAST_ERASURE) instanceof Value.Int(long ms) ? ms : 0;
    }

    public static SidePut erasure(Snapshot snapshot, long nowMs) {
        return LocalStateTable.put(NAMESPACE, LAST_ERASURE, Value.of(Math.max(nowMs, lastErasureMs(snapshot) + 1)));
    }
}
