package io.ibid.core.sync.context;

import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.SyncThreshold;

/**
 * The settings of one database's sync.
 *
 * @param databaseId only peers with the same id sync
 * @param peerKey this device's key
 * @param isServer whether this peer subscribes to all user collections
 * @param compresses whether frames may be compressed with LZ4
 * @param batchWindowMs how long changes are batched after a CUT that is unanswered, but not overdue
 * @param frameBytesMax the frame size within which lists are kept; see {@link #listBytesMax}
 * @param chunkBytes the most bytes of a lane's stream in one CHUNK
 * @param creditBytes how far a sender may be ahead of what its receiver has staged
 * @param stagedBytesInMemoryMax what one session stages in memory; the rest spills to scratch storage
 * @param stagingBytesMax what all sessions together may stage
 * @param unitBytesMax the largest change that is written as one batch; a larger one is written in parts
 * @param tombstoneTtlHours announced in HELLO; 0 means for ever
 */
public record SyncConfig(
        String databaseId,
        PeerKey peerKey,
        boolean isServer,
        boolean compresses,
        long batchWindowMs,
        int frameBytesMax,
        int chunkBytes,
        long creditBytes,
        long stagedBytesInMemoryMax,
        long stagingBytesMax,
        long unitBytesMax,
        long tombstoneTtlHours) {

    /**
     * Returns the size at which a list is continued in the next message. A frame may hold two lists, after smaller
     * messages that waited for it.
     */
    public int listBytesMax() {
        return Math.min(SyncThreshold.LIST_BYTES.intValue(), frameBytesMax / 4);
    }

    /** Returns the default settings. */
    public static SyncConfig of(String databaseId, PeerKey peerKey, boolean isServer) {
        return new SyncConfig(
                databaseId,
                peerKey,
                isServer,
                true,
                20,
                1 << 20,
                32 << 10,
                1 << 20,
                32 << 20,
                8L << 30,
                256 << 20,
                isServer ? 720 : 168);
    }
}
