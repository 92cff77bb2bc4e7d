package io.ibid.simulation.network;

import io.ibid.core.env.Inflow;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The timing of a link between two antennas. Out of range it stalls, and both ends learn of its loss only after a
 * timeout. One thread.
 */
final class RadioLink {
    private static final int PACKET_BYTES = 490;
    private static final int TLS_RECORD_BYTES = 38;

    /** Half of a connection interval. */
    private static final long LATENCY_US = 15_000;

    private static final long SUPERVISION_TIMEOUT_US = 5_000_000;

    /**
     * The sizes of the challenge and of the flights of a full TLS handshake. The listener sends first, and the two ends
     * alternate.
     */
    private static final List<Integer> HANDSHAKE_BYTES = List.of(16, 500, 2_000, 1_500);

    final Antenna.Driver dialler;
    final Antenna.Driver listener;
    final Direction fromDialler = new Direction();
    final Direction fromListener = new Direction();

    private final Air air;
    private Runnable onLost;
    private long reachedAtUs;
    private boolean isOpen = true;

    RadioLink(Air air, Antenna.Driver dialler, Antenna.Driver listener, Runnable onLost) {
        this.air = air;
        this.dialler = dialler;
        this.listener = listener;
        this.onLost = onLost;
        this.reachedAtUs = air.time.nowUs();
        air.links.add(this);
    }

    boolean endsAt(Antenna.Driver driver) {
        return driver.equals(dialler) || driver.equals(listener);
    }

    void shakeHands(Runnable done) {
        sendFlight(0, done);
    }

    private void sendFlight(int flight, Runnable done) {
        if (flight < HANDSHAKE_BYTES.size()) {
            (flight % 2 == 0 ? fromListener : fromDialler)
                    .send(HANDSHAKE_BYTES.get(flight), () -> sendFlight(flight + 1, done));
        } else if (dialler.reaches(listener)) {
            done.run();
        } else {
            lose();
        }
    }

    void whenLost(Runnable next) {
        onLost = next;
    }

    /** Closes one end. The other end notices only after the timeout, as if it were out of range. */
    void close() {
        isOpen = false;
    }

    void supervise() {
        if (isOpen && dialler.reaches(listener)) {
            reachedAtUs = air.time.nowUs();
            fromDialler.sendPacket();
            fromListener.sendPacket();
        } else if (air.time.nowUs() - reachedAtUs >= SUPERVISION_TIMEOUT_US) {
            lose();
        }
    }

    /** Frees the link's slot at both antennas. */
    void release() {
        close();
        air.links.remove(this);
    }

    private void lose() {
        release();
        onLost.run();
    }

    /** @param endOffset the offset in its direction's byte stream at which the message ends */
    private record Message(long endOffset, Runnable onArrival) {}

    /**
     * One direction of the link. It has one packet in the air at a time, so the links of an antenna share the airtime.
     */
    final class Direction {
        private final Queue<Message> messages = new ArrayDeque<>();
        private long writtenBytes;
        private long sentBytes;
        private long arrivedBytes;
        private long arrivedAtUs;
        private boolean isSending;

        void send(int bytes, Runnable onArrival) {
            writtenBytes += bytes + TLS_RECORD_BYTES;
            messages.add(new Message(writtenBytes, onArrival));
            sendPacket();
        }

        Inflow inflow() {
            return new Inflow(arrivedBytes, (air.time.nowUs() - arrivedAtUs) / 1_000);
        }

        private void sendPacket() {
            if (isSending || sentBytes == writtenBytes || !isOpen || !dialler.reaches(listener)) {
                return;
            }
            int bytes = (int) Math.min(PACKET_BYTES, writtenBytes - sentBytes);
            int attempts = 1;
            while (air.loses()) {
                attempts++;
            }
            isSending = true;
            sentBytes += bytes;
            long endUs = Math.max(dialler.reserve(bytes, attempts), listener.reserve(bytes, attempts));
            air.time.after(endUs - air.time.nowUs(), () -> {
                air.time.after(LATENCY_US, () -> arrive(bytes));
                isSending = false;
                sendPacket();
            });
        }

        private void arrive(int bytes) {
            arrivedBytes += bytes;
            arrivedAtUs = air.time.nowUs();
            while (isOpen && !messages.isEmpty() && messages.element().endOffset() <= arrivedBytes) {
                messages.remove().onArrival().run();
            }
        }
    }
}
