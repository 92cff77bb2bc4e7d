package io.ibid.server.sync;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ibid.core.env.Inflow;
import io.ibid.peer.transport.stream.InflowMeter;
import java.util.function.IntSupplier;

/**
 * The {@link Inflow} of an accepted WebSocket. The web server reports only whole WebSocket frames, and a browser
 * sends each message in one frame. So each reading also checks whether the web server's buffer has
 * grown since the previous reading.
 */
final class SocketInflow {
    private final InflowMeter frames = new InflowMeter();
    private final IntSupplier bufferedBytes;

    // This field and the next are confined to the loop.
    private int bufferedAtLastReading;
    private long lastReadingNs = System.nanoTime();

    SocketInflow(IntSupplier bufferedBytes) {
        this.bufferedBytes = bufferedBytes;
    }

    /** Counts a frame. Called on the connection's thread. */
    void onFrame(int bytes) {
        frames.count(bytes);
    }

    /** Takes a reading. Called only on the loop. */
    Inflow read() {
        Inflow whole = frames.read();
        int buffered = bufferedBytes.getAsInt();
        long nowNs = System.nanoTime();
        long silentMs = buffered > bufferedAtLastReading
                ? Math.min(whole.silentMs(), NANOSECONDS.toMillis(nowNs - lastReadingNs))
                : whole.silentMs();
        bufferedAtLastReading = buffered;
        lastReadingNs = nowNs;
        return new Inflow(whole.bytes() + buffered, silentMs);
    }
}
