package io.ibid.core.sync.session;

import io.ibid.core.env.Channel;
import io.ibid.core.env.Link;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;

/** The conversations of one session on other channels than its own. They come last: documents first. Loop only. */
final class ChannelMultiplexer {
    private final SyncHost host;
    private final List<SideChannel> channels;
    /** One for each of {@link SessionHost#sideChannels}, once both sides have said HELLO. */
    private List<Channel> sides = List.of();

    ChannelMultiplexer(SyncHost host, List<SideChannel> channels) {
        this.host = host;
        this.channels = channels;
    }

    /** Both sides have said HELLO. */
    void begin(Session session, RemotePeer partner) {
        SideChannel.Line line = line(host, session, partner);
        sides = channels.stream().map(channel -> channel.begin(line)).toList();
    }

    private static SideChannel.Line line(SyncHost host, Session session, RemotePeer partner) {
        Link link = session.link();
        return new SideChannel.Line() {
            @Override
            public RemotePeer partner() {
                return partner;
            }

            @Override
            public String transport() {
                return link.transport();
            }

            @Override
            public boolean isDialled() {
                return link.isDialler();
            }

            @Override
            public void send(byte[] frame) {
                if (!session.isEnded()) {
                    link.send(frame, false);
                }
            }

            @Override
            public long queuedBytes() {
                return link.queuedBytes();
            }

            @Override
            public boolean isInScope(String collection) {
                return host.access().isInScope(partner, collection);
            }

            @Override
            public boolean mayRead(DocumentKey key) {
                return host.access().mayRead(partner, key);
            }

            @Override
            public void blame(String what) {
                host.blamed(partner, what);
            }
        };
    }

    /** Whether the frame is of another channel than the session's. */
    static boolean isAside(byte[] frame) {
        return frame.length > 0 && frame[0] != 0;
    }

    void received(byte[] frame) {
        if (SyncThreshold.FRAME_BYTES.isExceededBy(frame.length)) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "a frame of " + frame.length + " bytes; " + SyncThreshold.FRAME_BYTES.value() + " are allowed");
        }
        for (int i = 0; i < sides.size(); i++) {
            if (channels.get(i).number() == (frame[0] & 0xff)) {
                sides.get(i).received(frame);
                return;
            }
        }
        throw new ProtocolException("a frame on the " + (sides.isEmpty() ? "" : "unknown ") + "channel "
                + (frame[0] & 0xff) + (sides.isEmpty() ? " before HELLO" : ""));
    }

    void drained() {
        sides.forEach(Channel::drained);
    }

    void close() {
        List<Channel> open = sides;
        sides = List.of();
        open.forEach(Channel::closed);
    }
}
