package io.ibid.core.mesh;

import io.ibid.core.env.Signatures;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A record with its owner's signature. It is relayed unchanged, including any fields of a later version.
 *
 * @param bytes the encoded record, see {@link PresenceCodec}
 */
@SuppressWarnings("ArrayRecordComponent")
record SignedRecord(PeerRecord record, byte[] bytes, byte[] signature) {
    /** The prefix of the signed bytes, which no other signature of a device uses. */
    private static final String PURPOSE = "presence";

    static SignedRecord of(PeerRecord record, Signatures signatures) {
        byte[] bytes = PresenceCodec.bytes(record);
        return new SignedRecord(record, bytes, signatures.sign(message(bytes)));
    }

    /** Verifies the signature, which is too slow for the loop. */
    boolean isGenuine(Signatures signatures) {
        return signatures.isSigned(record.owner(), message(bytes), signature);
    }

    int size() {
        return bytes.length + signature.length;
    }

    boolean isSame(@Nullable SignedRecord other) {
        return other != null && Arrays.equals(bytes, other.bytes) && Arrays.equals(signature, other.signature);
    }

    /**
     * Returns the record without an identity that this peer does not trust. The bytes stay unchanged, since other peers
     * may trust it.
     */
    SignedRecord withoutIdentity() {
        return new SignedRecord(record.withoutIdentity(), bytes, signature);
    }

    private static byte[] message(byte[] bytes) {
        return new ByteWriter(bytes.length + 16)
                .u8(0)
                .text(PURPOSE)
                .bytes(bytes)
                .toByteArray();
    }
}
