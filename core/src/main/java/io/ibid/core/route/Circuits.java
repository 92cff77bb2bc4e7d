package io.ibid.core.route;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Byte streams along a path that their origin chooses. A relay splices the circuit's {@link Leg} on one link to its leg on the next, and
 * gives credit only for bytes that it has passed on. When a link is lost, both ends of its circuits are told. Circuits may begin at a server,
 * but never lead to or through one. Loop only.
 */
public final class Circuits implements SideChannel {
    private final PeerKey own;
    private final boolean isServer;
    /** Oldest first. */
    private final SequencedSet<CircuitPeer> peers = new LinkedHashSet<>();

    private @Nullable Consumer<Leg> acceptor;

    public Circuits(PeerKey own, boolean isServer) {
        this.own = own;
        this.isServer = isServer;
    }

    PeerKey own() {
        return own;
    }

    /** Sets what takes the circuits that end at this peer. */
    void setAcceptor(Consumer<Leg> acceptor) {
        this.acceptor = acceptor;
    }

    /**
     * Opens a circuit, or reports why that is impossible.
     *
     * @param path begins with a neighbour, and ends with the destination
     */
    void open(List<PeerKey> path, Consumer<Leg> opened, Consumer<CircuitEnd> failed) {
        PeerKey next = path.getFirst();
        CircuitPeer peer = newestLinkTo(next);
        if (peer == null) {
            failed.accept(new CircuitEnd(CircuitEnd.Cause.NO_LINK, next));
        } else if (!peer.link().supportsRouting()) {
            failed.accept(new CircuitEnd(CircuitEnd.Cause.UNSUPPORTED, next));
        } else {
            opened.accept(peer.open(path.subList(1, path.size())));
        }
    }

    private @Nullable CircuitPeer newestLinkTo(PeerKey device) {
        for (CircuitPeer peer : peers.reversed()) {
            if (peer.link().peerKey().equals(device) && !peer.link().isServer()) {
                return peer;
            }
        }
        return null;
    }

    void onOpened(Leg leg, List<PeerKey> onward) {
        if (!isServer && !onward.isEmpty()) {
            open(onward, next -> splice(leg, next), leg::close);
        } else if (!isServer && acceptor != null) {
            acceptor.accept(leg);
        } else {
            leg.close(new CircuitEnd(CircuitEnd.Cause.UNSUPPORTED, own));
        }
    }

    private static void splice(Leg one, Leg other) {
        one.setListener(new Forwarder(other));
        other.setListener(new Forwarder(one));
    }

    /** Listens to one leg of a relay, and acts on the other. */
    private record Forwarder(Leg other) implements Leg.Listener {
        @Override
        public void onData(byte[] bytes) {
            other.send(bytes);
        }

        @Override
        public void onSent(int bytes) {
            other.consumed(bytes);
        }

        @Override
        public void onClosed(CircuitEnd end) {
            other.close(end);
        }
    }

    @Override
    public ChannelId id() {
        return ChannelId.CIRCUITS;
    }

    @Override
    public Handler open(ChannelLink link) {
        CircuitPeer peer = new CircuitPeer(this, link);
        peers.add(peer);
        return peer;
    }

    void disconnected(CircuitPeer peer) {
        peers.remove(peer);
    }
}
