package io.ibid.peer.transport.http;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static io.ibid.peer.transport.http.WebSocketFrame.BINARY;
import static io.ibid.peer.transport.http.WebSocketFrame.CONTINUATION;
import static io.ibid.peer.transport.http.WebSocketFrame.PONG;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.runtime.link.ConnectionException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The client's end of a WebSocket (RFC 6455), with binary messages and no extensions. One thread reads, one writes, and
 * any closes.
 */
public final class WebSocket {
    private static final Logger log = Logs.of(WebSocket.class);
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final HttpConnection connection;
    private final WebSocketReader reader;
    private final ReentrantLock writing = new ReentrantLock();
    private final AtomicReference<byte @Nullable []> pendingPing = new AtomicReference<>();

    private WebSocket(HttpConnection connection, InflowMeter meter) {
        this.connection = connection;
        this.reader = new WebSocketReader(connection.in(), meter, this::onPing);
    }

    /**
     * Blocks until the upgrade has succeeded, failed or timed out.
     *
     * @param meter counts the bytes of messages as they arrive
     * @throws ConnectionException of the kind {@code NOT_A_PEER} if the response is not an upgrade
     */
    public static WebSocket connect(WebClient client, URI uri, InflowMeter meter) throws IOException {
        HttpConnection connection = client.newConnection();
        WebSocket socket = connection.within(CONNECT_TIMEOUT_MS, meter, () -> {
            upgrade(connection, uri);
            return new WebSocket(connection, meter);
        });
        if (socket == null) {
            throw new SocketTimeoutException("the WebSocket upgrade timed out");
        }
        return socket;
    }

    private static void upgrade(HttpConnection connection, URI uri) throws IOException, NoSuchAlgorithmException {
        String key = Base64.getEncoder().encodeToString(randomBytes(16));
        Map<String, String> headers = Map.of(
                "Connection",
                "Upgrade",
                "Upgrade",
                "websocket",
                "Sec-WebSocket-Version",
                "13",
                "Sec-WebSocket-Key",
                key);
        Response response = connection.request("GET", uri, headers, new byte[0]);
        byte[] accept =
                MessageDigest.getInstance("SHA-1").digest((key + ACCEPT_SUFFIX).getBytes(StandardCharsets.US_ASCII));
        if (response.status() != Response.SWITCHING_PROTOCOLS
                || !response.lists("upgrade", "websocket")
                || !response.header("sec-websocket-accept")
                        .equals(Base64.getEncoder().encodeToString(accept))) {
            throw new ConnectionException(
                    Kind.NOT_A_PEER,
                    "the WebSocket upgrade was refused with HTTP status " + response.status()
                            + Objects.requireNonNullElse(
                                    response.obstacle(), "; a proxy must pass on the headers Upgrade and Connection"));
        }
    }

    /** See {@link WebSocketReader#read}. */
    public byte @Nullable [] read() throws IOException {
        return reader.read();
    }

    /** Sends one message, and returns the bytes that this took on the network. */
    public long send(List<byte[]> fragments) throws IOException {
        long bytes = 0;
        for (int i = 0; i < fragments.size(); i++) {
            bytes += sendFrame(
                    new WebSocketFrame(i == 0 ? BINARY : CONTINUATION, i == fragments.size() - 1, fragments.get(i)));
        }
        return bytes;
    }

    public void sendClose() throws IOException {
        sendFrame(WebSocketFrame.normalClose());
    }

    private int sendFrame(WebSocketFrame frame) throws IOException {
        byte[] bytes = frame.encode(RANDOM.nextInt());
        writing.lock();
        try {
            connection.out().write(bytes);
        } finally {
            writing.unlock();
        }
        return bytes.length;
    }

    /**
     * Sends a pong on another thread, because the reader must not wait for a blocked writer. Only the newest ping gets
     * one, as the RFC allows.
     */
    private void onPing(byte[] payload) {
        if (pendingPing.getAndSet(payload) == null) {
            Platform.current().startIo("ibid-pong", this::sendPong);
        }
    }

    private void sendPong() {
        writing.lock();
        try {
            sendFrame(new WebSocketFrame(PONG, true, Objects.requireNonNull(pendingPing.getAndSet(null))));
        } catch (IOException broken) { // the reader reports it
            log.debug("cannot answer a WebSocket ping: {}", broken.toString());
        } finally {
            writing.unlock();
        }
    }

    private static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    public boolean isClosed() {
        return connection.isClosed();
    }

    public void close() {
        connection.close();
    }
}
