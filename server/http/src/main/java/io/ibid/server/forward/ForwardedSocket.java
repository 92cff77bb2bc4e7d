package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.MEMBER_TIMEOUT_MS;

import io.helidon.common.buffers.BufferData;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.websocket.WsCloseCodes;
import io.helidon.websocket.WsListener;
import io.helidon.websocket.WsSession;
import io.ibid.peer.platform.Watchdog;
import io.ibid.peer.transport.http.WebSocketFrame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the messages of a device's WebSocket through a tunnel, without queues, so backpressure reaches both ends. When
 * either connection ends, so does the other, and the device redials.
 */
final class ForwardedSocket implements WsListener {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardedSocket.class);

    private final Tunnel tunnel;

    ForwardedSocket(Tunnel tunnel) {
        this.tunnel = tunnel;
    }

    /**
     * Starts to copy, and watches the connection's thread. The web server does not report a broken connection; that
     * thread just ends.
     */
    @Override
    public void onOpen(WsSession device) {
        Thread reading = Thread.currentThread();
        Thread.ofVirtual().name("cluster-socket-to-device").start(() -> copyTo(device, reading));
        Thread.ofVirtual().name("cluster-socket-end").start(() -> {
            try (tunnel) {
                reading.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void copyTo(WsSession device, Thread reading) {
        try {
            byte[] closePayload = copyUntilClose(device);
            // Send a close frame, because the JDK's client can miss the end of a connection without one. A device that
            // does not read must not block this.
            try (Watchdog timeout = new Watchdog(MEMBER_TIMEOUT_MS, reading::interrupt)) {
                device.close(
                        closePayload.length < 2
                                ? WsCloseCodes.GOING_AWAY
                                : ByteBuffer.wrap(closePayload).getChar(),
                        closePayload.length < 2
                                ? ""
                                : new String(closePayload, 2, closePayload.length - 2, StandardCharsets.UTF_8));
            }
        } catch (CloseConnectionException | UncheckedIOException deviceLeft) {
            LOG.debug("A forwarded device has disconnected: {}", deviceLeft.getMessage());
        } finally {
            tunnel.close();
            reading.interrupt(); // closes the device's connection
        }
    }

    /**
     * Copies the leader's frames to the device. Returns the payload of the leader's close frame, which is empty if the
     * tunnel broke.
     */
    private byte[] copyUntilClose(WsSession device) {
        try {
            while (true) {
                WebSocketFrame frame = tunnel.receive();
                if (frame.opcode() == WebSocketFrame.CLOSE) {
                    return frame.payload();
                }
                device.send(BufferData.create(frame.payload()), frame.isFinal());
            }
        } catch (IOException e) {
            LOG.debug("The connection of a forwarded device to its leader has ended: {}", e.getMessage());
            return new byte[0];
        }
    }

    @Override
    public void onMessage(WsSession device, BufferData data, boolean last) {
        send(device, WebSocketFrame.BINARY, data.readBytes(), last);
    }

    @Override
    public void onMessage(WsSession device, String text, boolean last) {
        send(device, WebSocketFrame.TEXT, text.getBytes(StandardCharsets.UTF_8), last);
    }

    private void send(WsSession device, int opcode, byte[] payload, boolean last) {
        try {
            tunnel.send(opcode, payload, last);
        } catch (IOException leaderLost) {
            device.terminate();
        }
    }

    @Override
    public void onPing(WsSession device, BufferData data) {
        device.pong(data);
    }

    @Override
    public void onClose(WsSession device, int status, String reason) {
        try {
            tunnel.finish();
        } catch (IOException leaderLost) {
            tunnel.close();
        }
    }
}
