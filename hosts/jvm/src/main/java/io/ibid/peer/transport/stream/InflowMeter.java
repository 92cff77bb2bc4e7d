package io.ibid.peer.transport.stream;

import static io.ibid.core.threshold.TransportThreshold.HANDSHAKE_EXTENSION_MS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ibid.core.env.Inflow;
import io.ibid.core.threshold.Threshold;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Measures the {@link Inflow} of one connection. One thread at a time counts, and any thread reads. */
public final class InflowMeter {
    private final long startNs = System.nanoTime();
    private volatile long lastByteNs = startNs;
    private volatile long bytes;

    @SuppressWarnings("NonAtomicVolatileUpdate") // there is one writer
    public void count(int arrived) {
        if (arrived > 0) {
            lastByteNs = System.nanoTime();
            bytes += arrived;
        }
    }

    public Inflow read() {
        return new Inflow(bytes, msSince(lastByteNs));
    }

    /** Returns a stream that counts the bytes read from a socket's stream. Closing it leaves the socket open. */
    public InputStream counting(InputStream socket) {
        return new FilterInputStream(socket) {
            @Override
            public int read() throws IOException {
                int value = in.read();
                count(value < 0 ? 0 : 1);
                return value;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int arrived = in.read(into, offset, length);
                count(arrived);
                return arrived;
            }

            @Override
            public void close() {}
        };
    }

    /**
     * Waits for a handshake that began with this meter. Bytes that arrive extend its time limit, but no silence may
     * exceed it.
     *
     * @return whether the handshake has ended in time, with or without success
     */
    public boolean awaitInTime(CompletableFuture<?> handshake, Threshold limitMs) throws InterruptedException {
        return awaitInTime(handshake, limitMs, 100);
    }

    /** @param percent scales the limit, for a kind of link that may stall for longer */
    public boolean awaitInTime(CompletableFuture<?> handshake, Threshold limitMs, int percent)
            throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        var unused = handshake.whenComplete((result, failure) -> ended.countDown());
        long leftMs = limitMs.startTimer() * percent / 100;
        while (!ended.await(leftMs, MILLISECONDS)) {
            leftMs = limitMs.value() * percent / 100 - spentMs();
            if (leftMs <= 0) {
                limitMs.expired();
                return false;
            }
        }
        return true;
    }

    /** Returns how much of its time limit a handshake that began with this meter has used. */
    public long spentMs() {
        long extensionMs = HANDSHAKE_EXTENSION_MS.cap(Inflow.transferMs(bytes));
        return Math.max(msSince(lastByteNs), msSince(startNs) - extensionMs);
    }

    private static long msSince(long ns) {
        return NANOSECONDS.toMillis(System.nanoTime() - ns);
    }
}
