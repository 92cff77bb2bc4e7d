package io.ibid.core.store.image;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The record of a document that this store has changed, delivered to a server, and evicted. At first it has a copy with
 * its attachments, later perhaps only the copy, and in the end only the version. Immutable.
 *
 * @param evictedAtMs the wall time of the last eviction
 * @param commit a server whose resume token has reached this commit has the changes
 * @param uncopied the delivered version that the copy does not cover, which can be reported as lost but not sent again;
 *     empty for none
 * @param copy {@link Copy#NONE} for none
 */
public record DeliveredEviction(DocumentKey key, long evictedAtMs, long commit, VersionVector uncopied, Copy copy) {

    /** @param blobs the attachments that are kept with the copy */
    public record Copy(VersionVector version, long documentBytes, List<AttachmentId> blobs, long blobBytes) {
        public static final Copy NONE = new Copy(VersionVector.EMPTY, 0, List.of(), 0);

        public long bytes() {
            return documentBytes + blobBytes;
        }
    }

    public boolean hasCopy() {
        return !copy.version.isEmpty();
    }

    /** Returns all delivered events. */
    public VersionVector version() {
        return uncopied.join(copy.version);
    }

    public DeliveredEviction with(Copy other) {
        return new DeliveredEviction(key, evictedAtMs, commit, uncopied, other);
    }

    public DeliveredEviction withoutBlobs() {
        return with(new Copy(copy.version, copy.documentBytes, List.of(), 0));
    }

    /** Drops the copy, but keeps its version. */
    public DeliveredEviction withoutCopy() {
        return new DeliveredEviction(key, evictedAtMs, commit, version(), Copy.NONE);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(64).zigzag(evictedAtMs).varint(commit);
        uncopied.write(out);
        copy.version.write(out);
        out.varint(copy.documentBytes).varint(copy.blobBytes).varint(copy.blobs.size());
        copy.blobs.forEach(id -> out.bytes(id.bytes()));
        return out.toByteArray();
    }

    static DeliveredEviction read(DocumentKey key, ByteReader in) {
        long evictedAtMs = in.zigzag();
        long commit = in.varint();
        VersionVector uncopied = VersionVector.read(in);
        VersionVector copied = VersionVector.read(in);
        long documentBytes = in.varint();
        long blobBytes = in.varint();
        List<AttachmentId> blobs = new ArrayList<>();
        for (int left = in.count(AttachmentId.LENGTH); left > 0; left--) {
            blobs.add(AttachmentId.of(in.bytes(AttachmentId.LENGTH)));
        }
        return new DeliveredEviction(
                key, evictedAtMs, commit, uncopied, new Copy(copied, documentBytes, blobs, blobBytes));
    }
}
