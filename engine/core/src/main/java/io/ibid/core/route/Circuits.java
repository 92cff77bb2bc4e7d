package io.ibid.core.route;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Byte streams along a path that their origin chooses. A relay splices the circuit's {@link Leg} on one link to its leg
 * on the next, and gives credit only for bytes that it has passed on. When a link is lost, both ends of its circuits
 * are told. Circuits may begin at a server, but never lead to or through one. Loop only.
 */
public final class Circuits implements SideChannel {
    private final PeerKey own;
    private final boolean isServer;
    /** Oldest first. */
    private final List<CircuitPeer> peers = new ArrayList<>();

    private @Nullable Consumer<Leg> acceptor;

    public Circuits(PeerKey own, boolean isServer) {
        this.own = own;
        this.isServer = isServer;
    }

    PeerKey own() {
        return own;
    }

    /** Sets the consumer of the circuits that end at this peer. */
    void setAcceptor(Consumer<Leg> acceptor) {
        this.acceptor = acceptor;
    }

    /** Returns the reason why no circuit can be opened through this neighbour, or null if one can. */
    @Nullable
    CircuitEnd obstacleTo(PeerKey neighbour) {
        return newestLinkTo(neighbour) == null ? new CircuitEnd(CircuitEnd.Cause.NO_LINK, neighbour) : null;
    }

    /**
     * @param path begins with a neighbour to which there is no {@link #obstacleTo obstacle}, and ends with the
     *     destination
     */
    Leg open(List<PeerKey> path) {
        return Objects.requireNonNull(newestLinkTo(path.getFirst())).open(path.subList(1, path.size()));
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
            relay(leg, onward);
        } else if (!isServer && acceptor != null) {
            acceptor.accept(leg);
        } else {
            leg.close(new CircuitEnd(CircuitEnd.Cause.UNSUPPORTED, own));
        }
    }

    private void relay(Leg leg, List<PeerKey> onward) {
        CircuitEnd obstacle = obstacleTo(onward.getFirst());
        if (obstacle != null) {
            leg.close(obstacle);
            return;
        }
        Leg next = open(onward);
        leg.setListener(new Forwarder(next));
        next.setListener(new Forwarder(leg));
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
