package io.ibid.core.sync.shared;

import org.jspecify.annotations.Nullable;

/**
 * What all links of a database have staged, in memory and in scratch, and how much that may be. From half of it on their downloads go on one after
 * the other: if all went on until nothing is left, none could end. Loop only.
 */
public final class StagingQuota {
    private final long bytesMax;
    private long bytes;
    /** The link whose downloads go on above the half. */
    private @Nullable Object turn;

    StagingQuota(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public void take(long more) {
        bytes += more;
    }

    public void giveBack(long some) {
        bytes -= some;
    }

    public boolean isFull() {
        return bytes > bytesMax;
    }

    /** Whether more of this link's downloads may come. */
    public boolean mayDownload(Object link) {
        if (bytes <= bytesMax / 2) {
            return true;
        }
        turn = turn == null ? link : turn;
        return turn.equals(link) && !isFull();
    }

    /** The link has no download any more. */
    public void endTurn(Object link) {
        turn = link.equals(turn) ? null : turn;
    }
}
