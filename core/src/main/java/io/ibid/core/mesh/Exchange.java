package io.ibid.core.mesh;

import io.ibid.core.env.Channel;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What is said with one neighbour about who is there. Loop only. */
public final class Exchange implements Channel {

    private final Presence presence;
    private final Neighbour neighbour;
    private boolean hasBegun;

    Exchange(Presence presence, Neighbour neighbour) {
        this.presence = presence;
        this.neighbour = neighbour;
    }

    Neighbour neighbour() {
        return neighbour;
    }

    /** A frame has come. Throws {@link io.ibid.core.value.MalformedException} when it is none. */
    @Override
    public void received(byte[] frame) {
        List<PresenceMessage> messages = PresenceCodec.messages(frame);
        if (!presence.isTalkedAboutWith(neighbour)) {
            return;
        }
        List<SignedRecord> records = new ArrayList<>();
        for (PresenceMessage message : messages) {
            switch (message) {
                case PresenceMessage.Known known -> answer(known.versions());
                case PresenceMessage.News news -> records.add(news.record());
            }
        }
        presence.received(this, records);
    }

    /** The link is gone; last call. */
    @Override
    public void closed() {
        presence.left(this);
    }

    /** Something is new. At first the neighbour is told what is known here at all, and asks for it by telling the same. */
    void tell(List<SignedRecord> news) {
        if (!presence.isTalkedAboutWith(neighbour)) {
            return;
        }
        if (hasBegun) {
            send(news);
        } else if (presence.knowsAnybody()) {
            begin();
        }
    }

    private void begin() {
        hasBegun = true;
        SortedMap<Long, Version> versions = new TreeMap<>();
        for (SignedRecord signed : presence.records()) {
            PeerRecord record = signed.record();
            versions.put(PresenceMessage.nameOf(record.owner()), record.version());
        }
        ByteWriter frame = PresenceCodec.frame();
        PresenceCodec.append(frame, new PresenceMessage.Known(versions));
        neighbour.send(frame.toByteArray());
    }

    private void answer(SortedMap<Long, Version> known) {
        if (!hasBegun) {
            begin();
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
                neighbour.send(frame.toByteArray());
                frame = PresenceCodec.frame();
            }
        }
        if (!PresenceCodec.isEmpty(frame)) {
            neighbour.send(frame.toByteArray());
        }
    }
}
