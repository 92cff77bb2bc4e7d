package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_WRITE_TIMEOUT_MS;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * A response of server-sent events, each one line of JSON. It is the last response of its connection. Confined to the
 * connection's thread. Every method throws {@link CloseConnectionException} when the client has disconnected or has
 * stopped reading.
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
        out = new TimedOutput(response.outputStream(), HTTP_WRITE_TIMEOUT_MS);
    }

    public void send(ApiResponse apiResponse) {
        write(DATA);
        write(apiResponse.head(Format.JSON));
        Spool rows = apiResponse.rows();
        if (rows != null) {
            transmit(() -> rows.sendTo(out));
        }
        apiResponse.tail(Format.JSON, this::write);
        finish(END_OF_EVENT);
    }

    public void send(Value event) {
        write(DATA);
        write(Json.write(event).getBytes(StandardCharsets.UTF_8));
        finish(END_OF_EVENT);
    }

    /** Sends a comment, which keeps proxies from closing the connection, and detects a client that has vanished. */
    public void sendHeartbeat() {
        finish(HEARTBEAT);
    }

    private void finish(byte[] last) {
        write(last);
        transmit(out::flush);
        lastSentNs = System.nanoTime();
    }

    public long idleMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastSentNs);
    }

    /**
     * Sends the last chunk. The web server would send it only after the handler, and by then the connection is closed.
     */
    public void end() {
        transmit(out::close);
        transmit(() -> out.timed(((RoutingResponse) response)::commit));
    }

    private void write(byte[] bytes) {
        transmit(() -> out.write(bytes));
    }

    private static void transmit(TimedOutput.Operation operation) {
        try {
            operation.run();
        } catch (IOException e) {
            throw new CloseConnectionException("cannot send an event", e);
        }
    }
}
