package io.ibid.server.http;

import io.helidon.webserver.CloseConnectionException;
import io.ibid.core.threshold.Threshold;
import io.ibid.peer.platform.Watchdog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The body of a response, with a write timeout. A socket has no such timeout, so a timer interrupts a blocked write,
 * which closes the connection. Every failure of the connection is an {@link IOException}.
 */
public final class TimedOutput extends OutputStream {
    interface Operation {
        void run() throws IOException;
    }

    private static final int RUN_BYTES_MIN = 64 << 10;
    private static final long RUN_NS = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final OutputStream body;
    private final Threshold timeoutMs;
    private long pausedAtNs = System.nanoTime();
    private long bytesSincePause;

    public TimedOutput(OutputStream body, Threshold timeoutMs) {
        this.body = body;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public void write(int octet) throws IOException {
        timed(() -> body.write(octet));
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0) { // an empty chunk would end the response
            timed(() -> body.write(bytes, offset, length));
            pauseIfDue(length);
        }
    }

    /**
     * Pauses briefly after a run of writes. Virtual threads are not preempted, and one with a fast client never blocks.
     * So one long response for each processor would stop all other requests, even if its thread called
     * {@link Thread#yield}.
     */
    private void pauseIfDue(int writtenBytes) {
        bytesSincePause += writtenBytes;
        if (bytesSincePause >= RUN_BYTES_MIN && System.nanoTime() - pausedAtNs >= RUN_NS) {
            LockSupport.parkNanos(this, PAUSE_NS);
            pausedAtNs = System.nanoTime();
            bytesSincePause = 0;
        }
    }

    @Override
    public void flush() throws IOException {
        timed(body::flush);
    }

    @Override
    public void close() throws IOException {
        timed(body::close);
    }

    void timed(Operation operation) throws IOException {
        Watchdog watchdog = new Watchdog(timeoutMs, Thread.currentThread()::interrupt);
        try (watchdog) {
            operation.run();
        } catch (IOException | UncheckedIOException | CloseConnectionException e) {
            Thread.interrupted(); // the interrupt would close the next file channel that this thread uses
            throw new IOException(
                    watchdog.hasExpired()
                            ? "the client has read nothing for " + timeoutMs.value() / 1000 + " s"
                            : "the connection was closed",
                    e);
        }
    }
}
