package io.ibid.core.crdt;

import io.ibid.core.value.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The last bits of the times at which one user of a shared device writes. They tell a server whose event it is, although
 * the users switch offline, and whichever peers merge and relay the event. Immutable.
 *
 * @param bits a hash of the user's id; 0 for {@link #NONE}
 */
public record UserMark(int bits) {
    /** Changes no time. */
    public static final UserMark NONE = new UserMark(0);

    /** This leaves four transactions in each millisecond. Beyond that rate, the clock runs ahead for a while. */
    private static final int MODULUS = 1 << 14;

    /** The times without a mark mostly end in a smaller counter. */
    private static final int LEAST = 1 << 8;

    public static UserMark of(String userId) {
        int hash = ByteBuffer.wrap(Sha256.digest().digest(userId.getBytes(StandardCharsets.UTF_8)))
                .getInt();
        return new UserMark(LEAST + Math.floorMod(hash, MODULUS - LEAST));
    }

    /** Returns the first time from this one on that has the mark. The last times that exist stay as they are. */
    public long roundUp(long hlc) {
        return bits == 0 ? hlc : HybridClock.max(hlc, hlc + ((bits - hlc) & (MODULUS - 1)));
    }

    public boolean isOn(long hlc) {
        return bits != 0 && (hlc & (MODULUS - 1)) == bits;
    }
}
