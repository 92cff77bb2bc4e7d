package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.value.ByteWriter;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The presence protocol between two devices. Each side first sends the versions of the records that it has (KNOWN), and responds to the other's
 * KNOWN with the records that the other lacks. From then on it pushes new records. Loop only.
 */
final class PresencePeer implements SideChannel.Handler {
    private enum Phase {
        /** Nothing was sent. New records are not queued, because the remote peer will request them with its KNOWN. */
        SILENT,
        AWAITING_KNOWN,
        EXCHANGED
    }

    private final Presence presence;
    private final ChannelLink link;
    private final RecordQueue queue;
    private Phase phase = Phase.SILENT;

    PresencePeer(Presence presence, ChannelLink link) {
        this.presence = presence;
        this.link = link;
        this.queue = new RecordQueue(link, presence::record);
    }

    ChannelLink link() {
        return link;
    }

    @Override
    public void received(byte[] frame) {
        for (PresenceMessage message : PresenceCodec.messages(frame, presence::isNews)) {
            switch (message) {
                case PresenceMessage.Known known -> sendMissing(known.versions());
                case PresenceMessage.News news -> presence.verifier().add(link, news.record());
            }
        }
        presence.verifier().start();
    }

    @Override
    public void drained() {
        queue.drained();
    }

    @Override
    public void closed() {
        presence.disconnected(this);
    }

    /** Queues the owner's record for the next {@link #flush}. */
    void enqueue(PeerKey owner) {
        if (phase != Phase.SILENT) {
            queue.add(owner);
        }
    }

    void dequeue(PeerKey owner) {
        queue.remove(owner);
    }

    void flush() {
        if (phase == Phase.SILENT && presence.knowsAnybody()) {
            sendKnown();
        }
        queue.flush();
    }

    private void sendKnown() {
        phase = Phase.AWAITING_KNOWN;
        SortedMap<Long, Version> versions = new TreeMap<>();
        for (SignedRecord signed : presence.records()) {
            PeerRecord record = signed.record();
            versions.put(PresenceMessage.nameOf(record.owner()), record.version());
        }
        ByteWriter frame = PresenceCodec.frame();
        PresenceCodec.append(frame, new PresenceMessage.Known(versions));
        link.send(frame.toByteArray());
    }

    /** Only the first KNOWN is answered, so that a few bytes cannot request all records again and again. */
    private void sendMissing(SortedMap<Long, Version> known) {
        if (phase == Phase.EXCHANGED) {
            return;
        }
        if (phase == Phase.SILENT) {
            sendKnown();
        }
        phase = Phase.EXCHANGED;
        for (SignedRecord signed : presence.records()) {
            PeerRecord record = signed.record();
            Version theirs = known.get(PresenceMessage.nameOf(record.owner()));
            if (theirs == null || record.version().isAfter(theirs)) {
                queue.add(record.owner());
            }
        }
        queue.flush();
    }
}
