package io.ibid.core.route;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.LinkShare;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The circuits on one link. Each side may have a fixed number open, and further ones wait. Every message waits in its
 * leg until the link has capacity, and the legs are served round-robin. So a remote peer that does not read cannot make
 * a queue grow. Loop only.
 */
final class CircuitPeer implements SideChannel.Handler {
    private final Circuits circuits;
    private final ChannelLink link;
    private final LinkShare share;
    /** The legs that this peer has opened, by number. */
    private final SortedMap<Long, Leg> outgoing = new TreeMap<>();

    private final SortedMap<Long, Leg> incoming = new TreeMap<>();
    /** Legs that wait for a place in {@link #outgoing}. */
    private final LinkedHashSet<Leg> waiting = new LinkedHashSet<>();
    /** Legs that may have a message to send. */
    private final LinkedHashSet<Leg> ready = new LinkedHashSet<>();

    private long lastNumber;
    /** Prevents a nested pump: polling a leg calls its listener, which may schedule legs of this link. */
    private boolean isPumping;

    CircuitPeer(Circuits circuits, ChannelLink link) {
        this.circuits = circuits;
        this.link = link;
        this.share = new LinkShare(link, ChannelThreshold.CIRCUIT_FRAME_BYTES);
        this.lastNumber = link.isDialler() ? 1 : 0;
    }

    ChannelLink link() {
        return link;
    }

    /** Opens a leg. Its OPEN is sent with its first bytes. */
    Leg open(List<PeerKey> onward) {
        lastNumber += 2;
        Leg leg = Leg.outgoing(this, lastNumber, onward);
        waiting.add(leg);
        return leg;
    }

    void schedule(Leg leg) {
        if (find(leg.number()) == leg) {
            ready.add(leg);
        }
        pump();
    }

    void remove(Leg leg) {
        legsLike(leg.number()).remove(leg.number(), leg);
        waiting.remove(leg);
        ready.remove(leg);
    }

    private SortedMap<Long, Leg> legsLike(long number) {
        return isOurs(number) ? outgoing : incoming;
    }

    private boolean isOurs(long number) {
        return (number & 1) == (lastNumber & 1);
    }

    private @Nullable Leg find(long number) {
        return legsLike(number).get(number);
    }

    private void pump() {
        if (isPumping) {
            return;
        }
        isPumping = true;
        for (admitWaiting(); !ready.isEmpty() && share.hasCapacity(); admitWaiting()) {
            Leg leg = ready.removeFirst();
            CircuitMessage message = leg.poll(link.bulkAllowance());
            if (message != null) {
                send(message);
                schedule(leg);
            }
        }
        isPumping = false;
    }

    private void send(CircuitMessage message) {
        if (message instanceof CircuitMessage.Data) {
            share.sendBulk(message.frame());
        } else {
            share.send(message.frame());
        }
    }

    private void admitWaiting() {
        while (!waiting.isEmpty() && !ChannelThreshold.LINK_CIRCUITS.isReachedBy(outgoing.size())) {
            Leg leg = waiting.removeFirst();
            outgoing.put(leg.number(), leg);
            ready.add(leg);
        }
    }

    @Override
    public void received(byte[] frame) {
        CircuitMessage message = CircuitMessage.read(frame);
        Leg leg = find(message.circuit());
        switch (message) {
            case CircuitMessage.Open open -> accept(open);
            case CircuitMessage.Data data when leg != null -> leg.onData(data.bytes());
            case CircuitMessage.Credit credit when leg != null -> leg.onCredit(credit.bytes());
            case CircuitMessage.Close close when leg != null -> leg.onClosed(close.end());
            default -> {} // in flight while this peer closed the circuit
        }
        pump();
    }

    private void accept(CircuitMessage.Open open) {
        long number = open.circuit();
        if (isOurs(number) || incoming.containsKey(number)) {
            throw new MalformedException("the circuit number " + number + " is not free");
        }
        if (ChannelThreshold.LINK_CIRCUITS.isReachedBy(incoming.size())) {
            throw new MalformedException("more than " + ChannelThreshold.LINK_CIRCUITS.value() + " open circuits");
        }
        Leg leg = Leg.incoming(this, number);
        incoming.put(number, leg);
        circuits.onOpened(leg, open.onward());
    }

    @Override
    public void drained() {
        share.drained();
        ready.addAll(outgoing.values()); // any leg may have waited for pacing
        ready.addAll(incoming.values());
        pump();
    }

    @Override
    public void closed() {
        circuits.disconnected(this);
        List<Leg> legs = new ArrayList<>(waiting);
        legs.addAll(outgoing.values());
        legs.addAll(incoming.values());
        CircuitEnd lost = new CircuitEnd(CircuitEnd.Cause.LINK_LOST, link.peerKey());
        legs.forEach(leg -> leg.onClosed(lost));
    }
}
