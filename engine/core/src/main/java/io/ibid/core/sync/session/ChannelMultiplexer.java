package io.ibid.core.sync.session;

import io.ibid.core.auth.Grant;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.crdt.Actor;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Connects one session to the side channels, and routes each of their frames by its first byte. Loop only. */
final class ChannelMultiplexer {
    private final SyncHost host;
    private final List<SideChannel> channels;
    /**
     * One handler for each channel, in the same order. The list is empty before the handshake and after the session has
     * ended.
     */
    private List<SideChannel.Handler> handlers = List.of();

    ChannelMultiplexer(SyncHost host, List<SideChannel> channels) {
        this.host = host;
        this.channels = channels;
    }

    /** Returns whether a frame belongs to a side channel. The session's own channel is 0. */
    static boolean isSideChannel(byte[] frame) {
        return frame.length > 0 && frame[0] != 0;
    }

    /** Opens all side channels once the handshake is complete. If one fails, {@link #close} closes those before it. */
    void open(Session session, RemotePeer peer) {
        ChannelLink link = new SessionLink(host, session, peer);
        List<SideChannel.Handler> opened = new ArrayList<>(channels.size());
        try {
            channels.forEach(channel -> opened.add(channel.open(link)));
        } finally {
            handlers = opened;
        }
        if (session.isEnded()) {
            close(); // the session has ended while a channel was opening
        }
    }

    /**
     * @throws ProtocolException when the frame is too large, belongs to no open channel, or violates its channel's
     *     protocol
     */
    void received(byte[] frame) {
        if (SyncThreshold.FRAME_BYTES.isExceededBy(frame.length)) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "a frame of " + frame.length + " bytes; " + SyncThreshold.FRAME_BYTES.value() + " are allowed");
        }
        int number = frame[0] & 0xff;
        if (handlers.isEmpty()) {
            throw new ProtocolException("a frame on the channel " + number + " before HELLO");
        }
        for (int i = 0; i < handlers.size(); i++) {
            ChannelId id = channels.get(i).id();
            if (id.number() == number) {
                try {
                    handlers.get(i).received(frame);
                } catch (MalformedException e) {
                    throw new ProtocolException("on " + id.label() + ": " + e.getMessage());
                }
                return;
            }
        }
        throw new ProtocolException("a frame on the unknown channel " + number);
    }

    void drained() {
        handlers.forEach(SideChannel.Handler::drained);
    }

    void onRightsChanged() {
        handlers.forEach(SideChannel.Handler::onRightsChanged);
    }

    void close() {
        List<SideChannel.Handler> open = handlers;
        handlers = List.of();
        open.forEach(SideChannel.Handler::closed);
    }

    private record SessionLink(SyncHost host, Session session, RemotePeer peer) implements ChannelLink {
        @Override
        public PeerKey peerKey() {
            return peer.peerKey();
        }

        @Override
        public Grant grant() {
            Grant grant = Objects.requireNonNull(session.remote()).grant();
            return peer.rights() == null ? grant : grant.withPermissions(peer.presentPermissions());
        }

        @Override
        public boolean isUpstream() {
            return peer.isUpstream();
        }

        @Override
        public boolean usesLogins() {
            return peer.usesLogins();
        }

        @Override
        public boolean isDialler() {
            return session.link().isDialler();
        }

        @Override
        public String transport() {
            return session.link().transport();
        }

        @Override
        public void send(byte[] frame) {
            session.sendOnSideChannel(frame);
        }

        @Override
        public int bulkAllowance() {
            return session.sideChannelAllowance();
        }

        @Override
        public void sendBulk(byte[] frame) {
            send(frame);
            session.event(() -> session.onBulkSent(frame.length));
        }

        @Override
        public long queuedBytes() {
            return session.queuedBytes();
        }

        @Override
        public boolean isInScope(String collection) {
            return host.access().isInScope(peer, collection);
        }

        @Override
        public boolean mayRead(DocumentKey key) {
            return host.access().mayRead(peer, peer.presentPermissions(), key);
        }

        @Override
        public boolean mayWrite(DocumentKey key) {
            return host.access().mayWrite(peer, peer.presentPermissions(), key);
        }

        @Override
        public boolean relaysAsReader() {
            return peer.supportsPermits();
        }

        @Override
        public StoreId storeId() {
            return peer.storeId();
        }

        @Override
        public Predicate<Actor> deriveActors() {
            return peer.deriveActors();
        }

        @Override
        public void reportFault(String description) {
            host.reportError(peer, description);
        }
    }
}
