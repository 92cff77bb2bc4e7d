package io.ibid.core.channel;

import io.ibid.core.threshold.Threshold;

/**
 * Bounds what one side channel has queued on a link. The frames of other channels do not count, so a link that is busy
 * with documents still carries this channel. Loop only.
 */
public final class LinkShare {
    private final ChannelLink link;
    private final Threshold limit;
    /** An upper bound of this channel's part of the link's queue. */
    private long queuedBytes;

    public LinkShare(ChannelLink link, Threshold limit) {
        this.link = link;
        this.limit = limit;
    }

    /**
     * Returns whether the channel may queue a frame. If it may not, {@link SideChannel.Handler#drained} will follow.
     */
    public boolean hasCapacity() {
        queuedBytes = Math.min(queuedBytes, link.queuedBytes());
        return !limit.isReachedBy(queuedBytes);
    }

    public void send(byte[] frame) {
        queuedBytes += frame.length;
        link.send(frame);
    }

    /** See {@link ChannelLink#sendBulk}. */
    public void sendBulk(byte[] frame) {
        queuedBytes += frame.length;
        link.sendBulk(frame);
    }

    /** Resets the count, because the link has sent its whole queue. */
    public void drained() {
        queuedBytes = 0;
    }
}
