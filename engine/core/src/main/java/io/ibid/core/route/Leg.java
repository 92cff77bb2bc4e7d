package io.ibid.core.route;

import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.MalformedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a circuit on one link: a byte stream in each direction, with credit-based flow control. The remote peer
 * gets new credit only for the bytes that were {@link #consumed}, so this peer holds at most one window for a leg. Loop
 * only.
 */
final class Leg {

    interface Listener {
        /** Receives bytes. The listener must call {@link #consumed} once it no longer holds them. */
        void onData(byte[] bytes);

        /** Reports that this many bytes have moved from the queue to the link. */
        void onSent(int bytes);

        /** The remote peer has closed the circuit, or the link is lost. No call follows. */
        void onClosed(CircuitEnd end);
    }

    private sealed interface Phase {
        /** This peer opens the leg, and has not sent OPEN yet. */
        record Opening(List<PeerKey> onward) implements Phase {}

        record Open() implements Phase {}

        /** This peer has closed the leg, and has not sent CLOSE yet. */
        record Closing(CircuitEnd end) implements Phase {}

        record Closed() implements Phase {}
    }

    private final CircuitPeer peer;
    private final long number;
    private final ByteQueue outgoing = new ByteQueue();
    private Phase phase;
    private @Nullable Listener listener;
    private long sendCredit = ChannelThreshold.CIRCUIT_WINDOW_BYTES.value();
    private long sentBytes;
    /** The bytes that the remote peer has sent, and for which it has not got new credit. */
    private long uncreditedBytes;
    /** The part of {@link #uncreditedBytes} that is no longer held. */
    private int consumedBytes;

    private Leg(CircuitPeer peer, long number, Phase phase) {
        this.peer = peer;
        this.number = number;
        this.phase = phase;
    }

    static Leg outgoing(CircuitPeer peer, long number, List<PeerKey> onward) {
        return new Leg(peer, number, new Phase.Opening(onward));
    }

    static Leg incoming(CircuitPeer peer, long number) {
        return new Leg(peer, number, new Phase.Open());
    }

    long number() {
        return number;
    }

    void setListener(Listener listener) {
        this.listener = listener;
    }

    /** Returns whether this peer has dialled the link. */
    boolean isOnDialledLink() {
        return peer.link().isDialler();
    }

    /** Queues bytes. The caller bounds them, by {@link #queuedBytes} or by its own source's window. */
    void send(byte[] bytes) {
        if (listener != null) {
            outgoing.add(bytes);
            peer.schedule(this);
        }
    }

    int queuedBytes() {
        return outgoing.size();
    }

    void consumed(int bytes) {
        if (bytes > uncreditedBytes - consumedBytes) {
            throw new AssertionError("circuit " + number + " would give credit for " + bytes + " bytes, but holds "
                    + (uncreditedBytes - consumedBytes));
        }
        consumedBytes += bytes;
        peer.schedule(this);
    }

    /** Closes the leg and drops its queued bytes. The listener is not called any more. */
    void close(CircuitEnd end) {
        listener = null;
        if (phase instanceof Phase.Opening) {
            phase = new Phase.Closed();
            peer.remove(this);
        } else if (phase instanceof Phase.Open) {
            phase = new Phase.Closing(end);
            peer.schedule(this);
        }
    }

    // ---- for the link

    void onData(byte[] bytes) {
        uncreditedBytes += bytes.length;
        if (ChannelThreshold.CIRCUIT_WINDOW_BYTES.isExceededBy(uncreditedBytes)) {
            throw new MalformedException("circuit " + number + " sent more than its credit");
        }
        if (listener != null) {
            listener.onData(bytes);
        }
    }

    void onCredit(int bytes) {
        sendCredit += bytes;
        peer.schedule(this);
    }

    void onClosed(CircuitEnd end) {
        Listener last = listener;
        listener = null;
        phase = new Phase.Closed();
        peer.remove(this);
        if (last != null) {
            last.onClosed(end);
        }
    }

    /**
     * Returns the next message for the link, or null if there is none now.
     *
     * @param bulkAllowance the bytes for which the link's pacing has capacity
     */
    @Nullable
    CircuitMessage poll(int bulkAllowance) {
        return switch (phase) {
            case Phase.Opening(List<PeerKey> onward) -> {
                phase = new Phase.Open();
                yield new CircuitMessage.Open(number, onward);
            }
            case Phase.Open open -> pollOpen(bulkAllowance);
            case Phase.Closing(CircuitEnd end) -> {
                phase = new Phase.Closed();
                peer.remove(this);
                yield new CircuitMessage.Close(number, end);
            }
            case Phase.Closed closed -> null;
        };
    }

    private @Nullable CircuitMessage pollOpen(int bulkAllowance) {
        if (consumedBytes > ChannelThreshold.CIRCUIT_WINDOW_BYTES.value() / 4) {
            CircuitMessage credit = new CircuitMessage.Credit(number, consumedBytes);
            uncreditedBytes -= consumedBytes;
            consumedBytes = 0;
            return credit;
        }
        long allowance = ChannelThreshold.CIRCUIT_UNPACED_BYTES.isReachedBy(sentBytes)
                ? bulkAllowance
                : ChannelThreshold.CIRCUIT_UNPACED_BYTES.value() - sentBytes;
        int size = (int)
                ChannelThreshold.CIRCUIT_FRAME_BYTES.cap(Math.min(outgoing.size(), Math.min(sendCredit, allowance)));
        if (size == 0) {
            return null;
        }
        sendCredit -= size;
        sentBytes += size;
        CircuitMessage data = new CircuitMessage.Data(number, outgoing.take(size));
        if (listener != null) {
            listener.onSent(size);
        }
        return data;
    }
}
