package io.ibid.core.mesh;

import io.ibid.core.env.Signatures;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A record as its owner has said and signed it. It is passed on as it came, with what a later version may have put into
 * it.
 *
 * @param bytes the record, see {@link PresenceCodec}
 */
@SuppressWarnings("ArrayRecordComponent")
record SignedRecord(PeerRecord record, byte[] bytes, byte[] signature) {
    /** Nothing else that a device signs begins like this. */
    private static final String PURPOSE = "presence";

    static SignedRecord of(PeerRecord record, Signatures signatures) {
        byte[] bytes = PresenceCodec.bytes(record);
        return new SignedRecord(record, bytes, signatures.sign(message(bytes)));
    }

    /** Takes a while. */
    boolean isGenuine(Signatures signatures) {
        return signatures.isSigned(record.owner(), message(bytes), signature);
    }

    int size() {
        return bytes.length + signature.length;
    }

    boolean isSame(@Nullable SignedRecord other) {
        return other != null && Arrays.equals(bytes, other.bytes) && Arrays.equals(signature, other.signature);
    }

    /** For an identity that this peer does not believe. The bytes stay as they are, since others may believe it. */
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
