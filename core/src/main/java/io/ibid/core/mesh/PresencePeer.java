package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The presence protocol with one remote peer. Each side first sends the versions of the records that it has (KNOWN), and responds to the other's
 * KNOWN with the records that the other lacks. From then on it pushes new records. Loop only.
 */
final class PresencePeer implements SideChannel.Handler {
    private final Presence presence;
    private final ChannelLink link;
    private boolean hasSentKnown;

    PresencePeer(Presence presence, ChannelLink link) {
        this.presence = presence;
        this.link = link;
    }

    ChannelLink link() {
        return link;
    }

    @Override
    public void received(byte[] frame) {
        List<PresenceMessage> messages = PresenceCodec.messages(frame);
        if (!presence.isSharedWith(link)) {
            return;
        }
        List<SignedRecord> records = new ArrayList<>();
        for (PresenceMessage message : messages) {
            switch (message) {
                case PresenceMessage.Known known -> sendMissing(known.versions());
                case PresenceMessage.News news -> records.add(news.record());
            }
        }
        presence.received(this, records);
    }

    @Override
    public void closed() {
        presence.disconnected(this);
    }

    /** Pushes new records. The first call sends KNOWN instead, and the remote peer requests the records with its own KNOWN. */
    void push(List<SignedRecord> news) {
        if (!presence.isSharedWith(link)) {
            return;
        }
        if (hasSentKnown) {
            send(news);
        } else if (presence.knowsAnybody()) {
            sendKnown();
        }
    }

    private void sendKnown() {
        hasSentKnown = true;
        SortedMap<Long, Version> versions = new TreeMap<>();
        for (SignedRecord signed : presence.records()) {
            PeerRecord record = signed.record();
            versions.put(PresenceMessage.nameOf(record.owner()), record.version());
        }
        ByteWriter frame = PresenceCodec.frame();
        PresenceCodec.append(frame, new PresenceMessage.Known(versions));
        link.send(frame.toByteArray());
    }

    private void sendMissing(SortedMap<Long, Version> known) {
        if (!hasSentKnown) {
            sendKnown();
        }
        List<SignedRecord> missing = new ArrayList<>();
        for (SignedRecord signed : presence.records()) {
            PeerRecord record = signed.record();
            Version theirs = known.get(PresenceMessage.nameOf(record.owner()));
            if (theirs == null || record.version().isAfter(theirs)) {
                missing.add(signed);
            }
        }
        send(missing);
    }

    private void send(List<SignedRecord> records) {
        ByteWriter frame = PresenceCodec.frame();
        for (SignedRecord record : records) {
            PresenceCodec.append(frame, new PresenceMessage.News(record));
            if (ChannelThreshold.PRESENCE_FRAME_BYTES.isReachedBy(frame.size())) {
                link.send(frame.toByteArray());
                frame = PresenceCodec.frame();
            }
        }
        if (!PresenceCodec.isEmpty(frame)) {
            link.send(frame.toByteArray());
        }
    }
}
