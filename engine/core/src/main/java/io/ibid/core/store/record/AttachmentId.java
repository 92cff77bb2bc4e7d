package io.ibid.core.store.record;

import io.ibid.core.value.Sha256;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The id of an attachment's blob: the letters EA and {@code SHA-256(0x02 || root || length)}. Here root is the root of
 * the hash tree over the blob's chunks, and length has eight bytes, big-endian. As a string, the id is 46 characters of
 * base64url without padding. Immutable.
 */
public final class AttachmentId implements Comparable<AttachmentId> {
    /** Length of {@link #bytes}. */
    public static final int LENGTH = 34;

    private static final int HASH_BYTES = 32;
    private static final byte CONTENT = 2;
    private static final byte[] PREFIX = {'E', 'A'};
    private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();

    private final byte[] bytes;

    private AttachmentId(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the id of these 34 bytes. Throws IllegalArgumentException if they are no id. */
    public static AttachmentId of(byte[] bytes) {
        if (bytes.length != LENGTH || bytes[0] != PREFIX[0] || bytes[1] != PREFIX[1]) {
            throw new IllegalArgumentException("an attachment id must have " + LENGTH + " bytes and begin with EA");
        }
        return new AttachmentId(bytes.clone());
    }

    /** Returns the id of a blob, given the root of its hash tree and its length. */
    public static AttachmentId ofContent(byte[] root, long length) {
        MessageDigest sha256 = Sha256.digest();
        sha256.update(CONTENT);
        sha256.update(root);
        for (int shift = 56; shift >= 0; shift -= 8) {
            sha256.update((byte) (length >>> shift));
        }
        return ofHash(sha256.digest());
    }

    private static AttachmentId ofHash(byte[] hash) {
        byte[] bytes = Arrays.copyOf(PREFIX, LENGTH);
        System.arraycopy(hash, 0, bytes, PREFIX.length, HASH_BYTES);
        return new AttachmentId(bytes);
    }

    /** Parses an id of 46 characters, or the 43 of the bare hash. Returns null for any other string. */
    public static @Nullable AttachmentId parse(String text) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException noBase64) {
            return null;
        }
        if (!TEXT.encodeToString(bytes).equals(text)) {
            return null; // padding, or stray bits behind the last byte: a second name for the same content
        }
        if (bytes.length == HASH_BYTES) {
            return ofHash(bytes);
        }
        boolean isWhole = bytes.length == LENGTH && bytes[0] == PREFIX[0] && bytes[1] == PREFIX[1];
        return isWhole ? new AttachmentId(bytes) : null;
    }

    /** Returns an id that stands for this one in a list, but with which no token can refer to the blob. */
    public AttachmentId masked() {
        return ofHash(Sha256.digest().digest(bytes));
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public int compareTo(AttachmentId other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AttachmentId that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the 46 characters of the id. */
    @Override
    public String toString() {
        return TEXT.encodeToString(bytes);
    }
}
