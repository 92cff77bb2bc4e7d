package io.ibid.core.route;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An authenticated and encrypted stream of frames between two peers, over any relays. After the TLS handshake the
 * initiator sends its credential. The responder answers with its own, or with the reason for which it rejects the
 * initiator. Each side checks before every later frame that the other's login has neither expired nor been revoked.
 * Loop only.
 */
public final class Tunnel {
    private static final Logger log = Logs.of(Tunnel.class);

    private static final int ACCEPTED = 0;
    private static final int REJECTED = 1;

    public interface Handler {
        /** @throws io.ibid.core.value.MalformedException when the frame violates the protocol; the tunnel then ends */
        void received(byte[] frame);

        /** {@link #queuedBytes} has fallen. */
        void drained();

        /** The tunnel has ended, other than by {@link #close}. No call follows. */
        void failed(String reason);
    }

    private sealed interface Phase {
        /** The initiator waits for the responder's credential, and keeps its frames until then. */
        record Connecting(Handler handler, List<byte[]> frames) implements Phase {}

        /** The responder waits for the initiator's credential. */
        record Accepting(Timers.Timer timeout) implements Phase {}

        /** The responder waits for the initiator to read the rejection and to close. */
        record Rejected(Timers.Timer timeout) implements Phase {}

        record Open(Handler handler, Grant remote) implements Phase {}

        record Closed() implements Phase {}
    }

    private final Tunnels tunnels;
    private final TlsStream stream;
    private Phase phase = new Phase.Closed();

    Tunnel(Tunnels tunnels, Leg leg, Supplier<TunnelSecurity.Session> newSession) {
        this.tunnels = tunnels;
        this.stream = new TlsStream(leg, tunnels.offload(), newSession, new Events());
    }

    void connect(Handler handler) {
        phase = new Phase.Connecting(handler, new ArrayList<>());
        stream.connect();
    }

    void accept(Timers timers) {
        phase = new Phase.Accepting(timers.after(ChannelThreshold.TUNNEL_HANDSHAKE_MS.startTimer(), () -> {
            ChannelThreshold.TUNNEL_HANDSHAKE_MS.expired();
            close();
        }));
    }

    /** Queues a frame, unless the tunnel has ended. The caller must bound the queue by {@link #queuedBytes}. */
    public void send(byte[] frame) {
        if (phase instanceof Phase.Connecting connecting) {
            connecting.frames().add(frame);
        } else if (phase instanceof Phase.Open open && checkLogin(open)) {
            stream.send(frame);
        }
    }

    public long queuedBytes() {
        return stream.queuedBytes();
    }

    /** Closes the tunnel and drops its queued frames. */
    public void close() {
        end(CircuitEnd.Cause.CLOSED);
    }

    private @Nullable Handler end(CircuitEnd.Cause cause) {
        Phase last = phase;
        phase = new Phase.Closed();
        stream.close(new CircuitEnd(cause, tunnels.own()));
        return switch (last) {
            case Phase.Connecting connecting -> connecting.handler();
            case Phase.Open open -> open.handler();
            case Phase.Accepting(Timers.Timer timeout) -> cancel(timeout);
            case Phase.Rejected(Timers.Timer timeout) -> cancel(timeout);
            case Phase.Closed closed -> null;
        };
    }

    private static @Nullable Handler cancel(Timers.Timer timeout) {
        timeout.cancel();
        return null;
    }

    private void fail(CircuitEnd.Cause cause, String reason) {
        log.debug("A tunnel has failed: {}", reason);
        endAndReport(cause, reason);
    }

    private void endAndReport(CircuitEnd.Cause cause, String reason) {
        Handler handler = end(cause);
        if (handler != null) {
            handler.failed(reason);
        }
    }

    /** Returns the remote peer's key. The handshake must be complete. */
    PeerKey remoteKey() {
        return stream.session().remoteKey();
    }

    /** Fails the tunnel and returns false if the remote peer's login has ended. */
    private boolean checkLogin(Phase.Open open) {
        String ended = tunnels.whyEnded(remoteKey(), open.remote());
        if (ended != null) {
            fail(CircuitEnd.Cause.LOGIN_ENDED, "the login of the remote peer " + ended);
        }
        return ended == null;
    }

    private void authenticateInitiator(byte[] credential, Timers.Timer timeout) {
        try {
            Grant initiator = stream.session().authenticate(credential);
            Handler handler = tunnels.admit(this, initiator);
            timeout.cancel();
            phase = new Phase.Open(handler, initiator);
            stream.send(new ByteWriter()
                    .u8(ACCEPTED)
                    .blob(stream.session().credential())
                    .toByteArray());
        } catch (IbidException rejection) {
            phase = new Phase.Rejected(timeout);
            stream.send(new ByteWriter()
                    .u8(REJECTED)
                    .text(String.valueOf(rejection.getMessage()))
                    .toByteArray());
        }
    }

    private void authenticateResponder(byte[] frame, Phase.Connecting connecting) {
        ByteReader in = new ByteReader(frame);
        if (in.u8() != ACCEPTED) {
            fail(CircuitEnd.Cause.CLOSED, "the device rejected this peer: " + in.text());
            return;
        }
        phase = new Phase.Open(connecting.handler(), stream.session().authenticate(in.blob()));
        connecting.frames().forEach(this::send);
    }

    private final class Events implements TlsStream.Listener {
        @Override
        public void onHandshakeEnded() {
            if (phase instanceof Phase.Connecting) {
                stream.send(stream.session().credential());
            }
        }

        @Override
        public void onFrame(byte[] frame) {
            try {
                switch (phase) {
                    case Phase.Accepting(Timers.Timer timeout) -> authenticateInitiator(frame, timeout);
                    case Phase.Connecting connecting -> authenticateResponder(frame, connecting);
                    case Phase.Open open when checkLogin(open) -> open.handler().received(frame);
                    default -> {}
                }
            } catch (IbidException invalid) {
                fail(CircuitEnd.Cause.CLOSED, "cannot accept what the device sent: " + invalid.getMessage());
            }
        }

        @Override
        public void onProgress() {
            if (phase instanceof Phase.Open open) {
                open.handler().drained();
            }
        }

        @Override
        public void onFailed(String reason) {
            fail(CircuitEnd.Cause.TLS_FAILED, "the end-to-end TLS connection failed: " + reason);
        }

        @Override
        public void onClosed(CircuitEnd end) {
            if (end.cause() == CircuitEnd.Cause.CLOSED) {
                // Every tunnel is closed eventually. Only the handler knows whether it still expected a frame.
                endAndReport(end.cause(), end.description());
            } else {
                fail(end.cause(), end.description());
            }
        }
    }
}
