package io.ibid.core.channel;

import io.ibid.core.threshold.Threshold;

/**
 * Bounds what one side channel has queued on a link. The frames of other channels do not count, so a link that is busy
 * with documents still carries this channel. Loop only.
 */
public final class LinkShare {
    private final ChannelLink link;
    private final Threshold limit;
    /** At most this much of what the link has queued was sent here. */
    private long queuedBytes;

    public LinkShare(ChannelLink link, Threshold limit) {
        this.link = link;
        this.limit = limit;
    }

    /** If there is none, {@link SideChannel.Handler#drained} will follow. */
    public boolean hasRoom() {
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

    /** The link has sent everything that was queued. */
    public void drained() {
        queuedBytes = 0;
    }
}
