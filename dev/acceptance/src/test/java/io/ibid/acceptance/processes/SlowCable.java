package io.ibid.acceptance.processes;

import io.ibid.cli.demo.Cable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A proxy that delays bytes and can hold them back. It knows which bytes one end has sent and the other has not
 * received, so a test can kill a peer exactly while a unit is in flight. Thread-safe.
 */
final class SlowCable implements AutoCloseable {
    /**
     * Apart from the handshake, every frame but a unit's data (CHUNK) has only a few bytes: ACK, CREDIT, PING, the
     * closing CUT.
     */
    private static final int CONTENT_BYTES_MIN = 512;

    private final Cable cable;
    private final AtomicLong unitBytesInFlight = new AtomicLong();
    private volatile int delayMsMax;
    private volatile boolean held;
    private volatile boolean cut;

    /**
     * Creates a cable without a target. It rejects connections until it {@link #leadTo has one} and is
     * {@link #reconnect reconnected}.
     */
    SlowCable(String name) {
        cable = new Cable(name, "127.0.0.1:1", this::forward);
        cut();
    }

    void leadTo(String address) {
        cable.leadTo(address);
    }

    /** The address to dial. */
    String address() {
        return cable.address();
    }

    /** Returns the bytes sent in both directions since the start. */
    long bytes() {
        return cable.bytes();
    }

    /** From now on, delays each piece of data by a random time up to the given maximum. */
    void delay(int delayMsMax) {
        this.delayMsMax = delayMsMax;
    }

    /** Holds back all bytes, without closing any connection, until {@link #release}. */
    void hold() {
        held = true;
    }

    void release() {
        held = false;
    }

    /** Returns the bytes of units that were sent and not delivered. The count is exact while the cable is held. */
    long unitBytesInFlight() {
        return unitBytesInFlight.get();
    }

    /** How many links were made since the start, those that broke included. */
    int links() {
        return cable.links();
    }

    void cut() {
        cut = true;
        cable.cut();
    }

    void reconnect() {
        cut = false;
        cable.reconnect();
    }

    @Override
    public void close() {
        cut = true;
        cable.close();
    }

    private void forward(byte[] buffer, int length, OutputStream out) throws IOException {
        int content = length >= CONTENT_BYTES_MIN ? length : 0;
        unitBytesInFlight.addAndGet(content);
        try {
            int delayMs = delayMsMax;
            pause(delayMs == 0 ? 0 : ThreadLocalRandom.current().nextInt(delayMs + 1));
            while (held) {
                pause(1);
                if (cut) {
                    throw new IOException("the cable was cut");
                }
            }
            out.write(buffer, 0, length);
        } finally {
            unitBytesInFlight.addAndGet(-content);
        }
    }

    private static void pause(int ms) throws IOException {
        try {
            if (ms > 0) {
                Thread.sleep(ms);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
