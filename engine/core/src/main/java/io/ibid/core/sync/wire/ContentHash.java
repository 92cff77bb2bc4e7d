package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.security.MessageDigest;

/**
 * The first 128 bits of a SHA-256. It names staged changes in {@link Message.Staged}, and is the same in every session.
 */
public record ContentHash(long high, long low) implements Comparable<ContentHash> {
    static ContentHash of(byte[] bytes, int offset, int length) {
        MessageDigest sha256 = Sha256.digest();
        sha256.update(bytes, offset, length);
        return of(sha256);
    }

    private static ContentHash of(MessageDigest sha256) {
        ByteReader digest = new ByteReader(sha256.digest());
        return new ContentHash(digest.fixed64(), digest.fixed64());
    }

    /** Returns the hash that names one version of a document. */
    public static ContentHash of(DocumentKey key, VersionVector vv) {
        byte[] version = version(new ByteWriter(), key, vv).toByteArray();
        return of(version, 0, version.length);
    }

    /** Returns a short hash of one version, by which a sender notices where a staged run of entries may begin. */
    public static int ofVersion(DocumentKey key, VersionVector vv) {
        return (int) (of(key, vv).high >>> Integer.SIZE);
    }

    private static ByteWriter version(ByteWriter out, DocumentKey key, VersionVector vv) {
        vv.write(out.text(key.collection()).blob(key.id().bytes()));
        return out;
    }

    @Override
    public int compareTo(ContentHash other) {
        return high == other.high ? Long.compare(low, other.low) : Long.compare(high, other.high);
    }

    /**
     * Hashes a run of entries. It leaves out their slots, because deltas with equal vectors and floors have the same
     * effect.
     */
    public static final class OfEntries {
        private final MessageDigest sha256 = Sha256.digest();
        private final ByteWriter entry = new ByteWriter();

        public void add(DocumentKey key, Delta delta, boolean isSigned) {
            version(entry.clear(), key, delta.vv());
            delta.reap().write(entry);
            delta.floor().write(entry);
            entry.u8((delta.complete() ? 1 : 0) | (isSigned ? 2 : 0));
            Cbor.write(
                    entry,
                    delta.hint() == null ? Value.Struct.EMPTY : delta.hint().fields());
            sha256.update(entry.toByteArray());
        }

        public ContentHash finish() {
            return of(sha256);
        }
    }
}
