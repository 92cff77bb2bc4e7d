package io.ibid.core.crdt;

import io.ibid.core.platform.Hex;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The writer of an event: 16 bytes, compared as an unsigned number. Each opening of a store has actors of its own
 * ({@link Author}). Bit 127 (the first bit of the first byte) is set for the actors of INITIAL documents and of
 * {@link CounterStarts}, and clear for all others. Immutable.
 */
public final class Actor implements Comparable<Actor> {

    /** Length of {@link #bytes()}. */
    public static final int LENGTH = 16;

    /** The actor of {@link Dot#ZERO}; no store writes under it. */
    public static final Actor ZERO = new Actor(0, 0);

    private static final byte[] INITIAL_PREFIX = "init".getBytes(StandardCharsets.US_ASCII);

    private final long high;
    private final long low;

    public Actor(long high, long low) {
        this.high = high;
        this.low = low;
    }

    /** Returns the actor of these 16 bytes. */
    public static Actor of(byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("an actor has 16 bytes, not " + bytes.length);
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new Actor(buffer.getLong(), buffer.getLong());
    }

    /** Returns the actor of a hash's first 16 bytes, which is never that of an INITIAL document. */
    static Actor ofHash(byte[] hash) {
        Actor actor = of(Arrays.copyOf(hash, LENGTH));
        return new Actor(actor.high & Long.MAX_VALUE, actor.low);
    }

    /**
     * Returns the actor that writes an INITIAL document. It is a hash of the content, so that equal seeds are the same
     * event on every replica.
     *
     * @param canonicalContent the typed content, see {@link InitialContent#canonicalBytes()}
     */
    public static Actor initial(String collection, DocumentId id, byte[] canonicalContent) {
        MessageDigest digest = Sha256.digest();
        digest.update(INITIAL_PREFIX);
        byte[] name = collection.getBytes(StandardCharsets.UTF_8);
        // The lengths keep (collection "a", id "bc") apart from (collection "ab", id "c").
        digest.update(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(name.length)
                .putInt(id.bytes().length)
                .array());
        digest.update(name);
        digest.update(id.bytes());
        digest.update(canonicalContent);
        Actor hash = of(Arrays.copyOf(digest.digest(), LENGTH));
        return new Actor(hash.high | Long.MIN_VALUE, hash.low);
    }

    /** Returns an actor that no store owns, and that every replica derives from the same bytes. */
    static Actor shared(byte[] identity) {
        Actor hash = ofHash(Sha256.digest().digest(identity));
        return new Actor(hash.high | Long.MIN_VALUE, hash.low);
    }

    public long high() {
        return high;
    }

    public long low() {
        return low;
    }

    /** Whether this is the actor of an INITIAL document, or of {@link CounterStarts}. */
    public boolean isInitial() {
        return high < 0;
    }

    /** Returns a new array of 16 bytes, big-endian. */
    public byte[] bytes() {
        return ByteBuffer.allocate(LENGTH).putLong(high).putLong(low).array();
    }

    @Override
    public int compareTo(Actor other) {
        int order = Long.compareUnsigned(high, other.high);
        return order != 0 ? order : Long.compareUnsigned(low, other.low);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof Actor that && high == that.high && low == that.low);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(high * 31 + low);
    }

    /** Returns 32 hexadecimal digits. */
    @Override
    public String toString() {
        return Hex.format(bytes());
    }
}
