package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.LinkShare;
import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.value.ByteWriter;
import java.util.LinkedHashSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The records that are still to be sent on one link. It holds their owners and looks each record up when the link has
 * capacity, so a slow or half-open link costs one entry per known peer, however often the records change. Loop only.
 */
final class RecordQueue {
    private final LinkShare link;
    private final Function<PeerKey, @Nullable SignedRecord> records;
    private LinkedHashSet<PeerKey> owners = new LinkedHashSet<>();
    private boolean isWaitingForLink;

    RecordQueue(ChannelLink link, Function<PeerKey, @Nullable SignedRecord> records) {
        this.link = new LinkShare(link, ChannelThreshold.PRESENCE_FRAME_BYTES);
        this.records = records;
    }

    void add(PeerKey owner) {
        owners.add(owner);
    }

    void remove(PeerKey owner) {
        owners.remove(owner);
    }

    /** Sends as many records as the link has capacity for, and the rest as it drains. */
    void flush() {
        if (owners.isEmpty()) {
            return;
        }
        while (!owners.isEmpty() && link.hasCapacity()) {
            sendFrame(ChannelThreshold.PRESENCE_FRAME_BYTES);
        }
        isWaitingForLink = !owners.isEmpty();
        if (!isWaitingForLink) {
            owners = new LinkedHashSet<>(); // a hash table never shrinks
        }
    }

    void drained() {
        link.drained();
        if (isWaitingForLink) {
            flush();
        }
    }

    /**
     * Sends one frame of about this size if the link has capacity, and returns its length. The caller repeats the call
     * for the remaining records.
     */
    int sendBurst(Threshold size) {
        return link.hasCapacity() ? sendFrame(size) : 0;
    }

    boolean isEmpty() {
        return owners.isEmpty();
    }

    private int sendFrame(Threshold size) {
        ByteWriter frame = PresenceCodec.frame();
        while (!owners.isEmpty() && !size.isReachedBy(frame.size())) {
            SignedRecord record = records.apply(owners.removeFirst());
            if (record != null) {
                PresenceCodec.append(frame, new PresenceMessage.News(record));
            }
        }
        if (PresenceCodec.isEmpty(frame)) {
            return 0;
        }
        link.send(frame.toByteArray());
        return frame.size();
    }
}
