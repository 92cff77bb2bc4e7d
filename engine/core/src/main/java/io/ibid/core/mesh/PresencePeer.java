package io.ibid.core.mesh;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The presence protocol between two devices. Each side first sends the versions of the records that it has (KNOWN), and
 * responds to the other's KNOWN with the records that the other lacks. From then on it pushes new records.
 *
 * <p>Over Bluetooth, records leave in small bursts, so that no edit waits long behind them. A record that changes or
 * arrives from the remote peer during the pause is sent once, or not at all. Loop only.
 */
final class PresencePeer implements SideChannel.Handler {
    private static final long BURST_INTERVAL_MS = 500;

    private enum Phase {
        /** Nothing was sent. New records are not queued, because the remote peer will request them with its KNOWN. */
        SILENT,
        AWAITING_KNOWN,
        EXCHANGED
    }

    private final Presence presence;
    private final ChannelLink link;
    private final RecordQueue queue;
    private final Timers timers;
    private Phase phase = Phase.SILENT;
    private Timers.@Nullable Timer pause;

    PresencePeer(Presence presence, ChannelLink link, Timers timers) {
        this.timers = timers;
        this.presence = presence;
        this.link = link;
        this.queue = new RecordQueue(link, presence::record);
    }

    ChannelLink link() {
        return link;
    }

    @Override
    public void received(byte[] frame) {
        for (PresenceMessage message : PresenceCodec.messages(frame, this::noteReceived)) {
            switch (message) {
                case PresenceMessage.Known known -> sendMissing(known.versions());
                case PresenceMessage.News news -> presence.verifier().add(link, news.record());
            }
        }
        presence.verifier().start();
    }

    /** Returns whether the record is newer than the known one. */
    private boolean noteReceived(PeerKey owner, Version version) {
        SignedRecord held = isOverBluetooth() ? presence.record(owner) : null;
        if (held != null && !held.record().version().isAfter(version)) {
            queue.remove(owner);
        }
        return presence.isNews(owner, version);
    }

    @Override
    public void drained() {
        queue.drained();
    }

    @Override
    public void closed() {
        if (pause != null) {
            pause.cancel();
        }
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
        sendQueued();
    }

    boolean isOverBluetooth() {
        return link.transport().equals(RadioScheduler.TRANSPORT);
    }

    private void sendQueued() {
        if (!isOverBluetooth()) {
            queue.flush();
        } else if (pause == null && !queue.isEmpty()) {
            TransportThreshold burst = TransportThreshold.PRESENCE_BURST_BYTES;
            long bytes = Math.max(queue.sendBurst(burst), burst.value());
            pause = timers.after(BURST_INTERVAL_MS * bytes / burst.value(), () -> {
                pause = null;
                sendQueued();
            });
        }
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

    /** Responds only to the first KNOWN, so that a few bytes cannot request all records again and again. */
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
        sendQueued();
    }
}
