package io.ibid.core.sync.wire;

/** Sizes that the wire format fixes. The others are in {@link io.ibid.core.threshold.SyncThreshold}. */
public final class Limits {
    /** The greatest multiple of the keepalive interval that a peer may ask for. */
    public static final int KEEPALIVE_FACTOR = 3;

    public static final int DATABASE_ID_BYTES_MAX = 16 << 10;

    /** Bytes of a credential, which may carry the largest permissions. */
    public static final int CREDENTIAL_BYTES_MAX = 256 << 10;
    /** Lanes 0 to 7: the live one and seven backfills. */
    public static final int LANES = 8;

    /** Pieces in one STAGED: a partial entry for each lane, of at most 256 {@link Piece}s. */
    public static final int STAGED_PIECES = LANES * 256;

    private Limits() {}
}
