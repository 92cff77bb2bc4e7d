package io.ibid.server.http;

import static io.ibid.core.threshold.ServerThreshold.HTTP_OBSERVE_WRITE_TIMEOUT_MS;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.peer.runtime.thread.Watchdog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * A response of server-sent events, each one line of JSON. It is the last response of its connection. Confined to the connection's thread.
 * Every method throws {@link CloseConnectionException} when the client has left or has stopped reading.
 */
public final class EventStream {
    private static final byte[] DATA = "data: ".getBytes(StandardCharsets.UTF_8);
    private static final byte[] END_OF_EVENT = "\n\n".getBytes(StandardCharsets.UTF_8);
    private static final byte[] HEARTBEAT = ": heartbeat\n\n".getBytes(StandardCharsets.UTF_8);

    private final ServerResponse response;
    private final TimedOutput out;
    private long lastSentNs = System.nanoTime();

    public EventStream(ServerResponse response) {
        response.header(HeaderNames.CONTENT_TYPE, "text/event-stream");
        response.header(HeaderNames.CACHE_CONTROL, "no-store");
        response.header(HeaderNames.create("X-Accel-Buffering"), "no"); // nginx would hold events back
        response.header(HeaderValues.CONNECTION_CLOSE);
        this.response = response;
        out = new TimedOutput(response.outputStream());
    }

    public void send(Answer answer) {
        out.write(DATA);
        out.write(answer.head(Format.JSON));
        Spool rows = answer.rows();
        if (rows != null) {
            try {
                rows.sendTo(out);
            } catch (IOException e) {
                throw new CloseConnectionException("cannot read a buffered event", e);
            }
        }
        answer.tail(Format.JSON, out::write);
        finish(END_OF_EVENT);
    }

    /** Sends a comment, which keeps proxies from closing the connection and finds a client that has vanished. */
    public void sendHeartbeat() {
        finish(HEARTBEAT);
    }

    private void finish(byte[] last) {
        out.write(last);
        out.flush();
        lastSentNs = System.nanoTime();
    }

    public long idleMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastSentNs);
    }

    /** Sends the last chunk. The web server would send it only after the handler, and by then the connection is closed. */
    public void end() {
        out.close();
        TimedOutput.timed(((RoutingResponse) response)::commit);
    }

    /** A socket has no write timeout, so a timer interrupts a blocked write, which closes the connection. */
    private static final class TimedOutput extends OutputStream {
        private final OutputStream socket;

        private interface Operation {
            void run() throws IOException;
        }

        TimedOutput(OutputStream socket) {
            this.socket = socket;
        }

        @Override
        public void write(int b) {
            timed(() -> socket.write(b));
        }

        @Override
        public void write(byte[] bytes) {
            write(bytes, 0, bytes.length);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            if (length > 0) { // an empty chunk would end the response
                timed(() -> socket.write(bytes, offset, length));
            }
        }

        @Override
        public void flush() {
            timed(socket::flush);
        }

        @Override
        public void close() {
            timed(socket::close);
        }

        private static void timed(Operation operation) {
            try (Watchdog ignored = new Watchdog(HTTP_OBSERVE_WRITE_TIMEOUT_MS, Thread.currentThread()::interrupt)) {
                operation.run();
            } catch (IOException | UncheckedIOException e) {
                throw new CloseConnectionException("the client closed the connection or stopped reading", e);
            }
        }
    }
}
