package io.ibid.core.store.hidden;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a delivered copy. At first the copy has its attachments, later perhaps only the document is left, and in
 * the end only its version. Immutable.
 *
 * @param evictedAtMs the wall time of the last eviction
 * @param commit a server whose resume token has reached this commit has the changes
 * @param hasDeliveredWork whether a server has acknowledged this device's own changes. If none has, the copy is sent again
 *     as a carried one, and the version ends with it
 * @param uncopied the delivered version that the copy does not cover, which can be reported as lost but not sent again;
 *     empty for none
 * @param copy {@link Copy#NONE} for none
 * @param author the user of this device who has written last; null if that is unknown
 */
public record DeliveredEviction(
        DocumentKey key,
        long evictedAtMs,
        long commit,
        boolean hasDeliveredWork,
        VersionVector uncopied,
        Copy copy,
        @Nullable String author) {

    /** @param blobs the attachments that are kept with the copy */
    public record Copy(VersionVector version, long documentBytes, List<AttachmentId> blobs, long blobBytes) {
        public static final Copy NONE = new Copy(VersionVector.EMPTY, 0, List.of(), 0);

        static Copy of(Record record) {
            return new Copy(record.vv(), record.sizeBytes(), List.of(), 0);
        }

        public long bytes() {
            return documentBytes + blobBytes;
        }
    }

    public boolean hasCopy() {
        return !copy.version.isEmpty();
    }

    /** Returns whether this device has only passed on the changes of other devices to a server. */
    public boolean isRelayed() {
        return !hasDeliveredWork && commit > 0;
    }

    /** Returns what the entry adds to {@link HiddenCopies#deliveredSize}. */
    public static HiddenCopies.Size sizeOf(@Nullable DeliveredEviction entry) {
        return entry == null ? HiddenCopies.Size.NONE : new HiddenCopies.Size(1, entry.copy.bytes());
    }

    /** Returns all delivered events. */
    public VersionVector version() {
        return uncopied.join(copy.version);
    }

    public DeliveredEviction with(Copy other) {
        return new DeliveredEviction(key, evictedAtMs, commit, hasDeliveredWork, uncopied, other, author);
    }

    /** Adds further delivered work, of which there is no copy. An existing copy keeps its age and its author. */
    public DeliveredEviction withUncopied(DeliveredEviction work) {
        DeliveredEviction label = hasCopy() ? this : work;
        return new DeliveredEviction(
                key,
                label.evictedAtMs,
                Math.max(commit, work.commit),
                true,
                uncopied.join(work.uncopied),
                copy,
                label.author);
    }

    public DeliveredEviction withoutBlobs() {
        return with(new Copy(copy.version, copy.documentBytes, List.of(), 0));
    }

    /** Drops the copy, but keeps its version. */
    public DeliveredEviction withoutCopy() {
        return new DeliveredEviction(
                key, evictedAtMs, commit, hasDeliveredWork, hasDeliveredWork ? version() : uncopied, Copy.NONE, author);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(64).zigzag(evictedAtMs).varint(commit);
        uncopied.write(out);
        copy.version.write(out);
        out.varint(copy.documentBytes).varint(copy.blobBytes).varint(copy.blobs.size());
        copy.blobs.forEach(id -> out.bytes(id.bytes()));
        out.u8(hasDeliveredWork ? 1 : 0);
        return (author == null ? out : out.text(author)).toByteArray();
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
                key,
                evictedAtMs,
                commit,
                in.remaining() == 0 || in.varint(1) == 1,
                uncopied,
                new Copy(copied, documentBytes, blobs, blobBytes),
                in.remaining() == 0 ? null : in.text());
    }
}
