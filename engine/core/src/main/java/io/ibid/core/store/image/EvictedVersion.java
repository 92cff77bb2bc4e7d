package io.ibid.core.store.image;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a server had of a document that it has evicted. By it the server tells a change that it has given up from one
 * that it has lost. It is stored under a hash of the id, holds no value, and outlasts the {@link Eviction} and a new
 * store id. Immutable.
 *
 * @param hour the hour of the last eviction, since 1970
 * @param commit the commit of the last eviction
 * @param version the events of all evicted versions
 * @param blobs the blobs of the evicted tokens whose data the server had
 */
public record EvictedVersion(int hour, long commit, VersionVector version, SortedSet<AttachmentId> blobs) {
    private static final long HOUR_MS = 3_600_000;

    public EvictedVersion {
        blobs = Collections.unmodifiableSortedSet(new TreeSet<>(blobs));
    }

    /** Returns null if the store has no record of an eviction of the document. */
    public static @Nullable EvictedVersion find(Image image, DocumentKey document) {
        int collection = image.collection(document.collection());
        if (collection == 0) {
            return null;
        }
        byte[] key = Keys.evictedVersion(collection, document.id());
        byte[] value = image.snapshot().get(key);
        return value == null ? null : decode(key, value);
    }

    /** Returns the entry that evicting a stored record leaves. It includes the document's earlier evictions. */
    public static EvictedVersion after(Image image, Record evicted, long commit, long wallMs) {
        EvictedVersion earlier = find(image, evicted.key());
        SortedSet<AttachmentId> blobs = new TreeSet<>(References.of(evicted));
        blobs.removeIf(
                id -> !BlobTable.isWhole(image.snapshot(), id) && (earlier == null || !earlier.blobs.contains(id)));
        VersionVector version = evicted.vv();
        // A version that includes the earlier one has all tokens of it that were not overwritten.
        if (earlier != null && !earlier.version.isAtMost(version)) {
            blobs.addAll(earlier.blobs);
            version = version.join(earlier.version);
        }
        return new EvictedVersion((int) (wallMs / HOUR_MS), commit, version, blobs);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().varint(hour).varint(commit);
        version.write(out);
        out.varint(blobs.size());
        blobs.forEach(id -> out.bytes(id.bytes()));
        return out.toByteArray();
    }

    public static EvictedVersion decode(byte[] key, byte[] value) {
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            int hour = in.varint(Integer.MAX_VALUE);
            long commit = in.varint();
            VersionVector version = VersionVector.read(in);
            SortedSet<AttachmentId> blobs = new TreeSet<>();
            for (int left = in.count(AttachmentId.LENGTH); left > 0; left--) {
                blobs.add(AttachmentId.of(in.bytes(AttachmentId.LENGTH)));
            }
            in.expectEnd();
            return new EvictedVersion(hour, commit, version, blobs);
        });
    }
}
