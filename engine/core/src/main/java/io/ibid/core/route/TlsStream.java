package io.ibid.core.route;

import io.ibid.core.env.Offload;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Frames with a length prefix, inside TLS, on the last leg of a circuit. TLS runs off the loop, one step at a time.
 * Loop only.
 */
final class TlsStream implements Leg.Listener {

    interface Listener {
        void onHandshakeEnded();

        void onFrame(byte[] frame);

        /** {@link #queuedBytes} has fallen. */
        void onProgress();

        /** The handshake has failed, or the remote peer's stream is invalid. The listener closes this stream. */
        void onFailed(String reason);

        void onClosed(CircuitEnd end);
    }

    private enum Phase {
        HANDSHAKE,
        ESTABLISHED,
        CLOSED
    }

    private final Leg leg;
    private final Offload offload;
    private final Supplier<TunnelSecurity.Session> newSession;
    private final Listener listener;
    private final ByteQueue ciphertextIn = new ByteQueue();
    private final ByteQueue plaintextIn = new ByteQueue();
    private final ByteQueue plaintextOut = new ByteQueue();
    /** Created off the loop by the first step. */
    private TunnelSecurity.@Nullable Session session;

    private Phase phase = Phase.HANDSHAKE;
    private @Nullable Step running;

    private final class Step {
        private final byte[] received = ciphertextIn.takeAll();
        private final byte[] plaintext = plaintextOut.takeAll();
        private TunnelSecurity.@Nullable Output output;

        void run() {
            if (session == null) {
                session = newSession.get();
            }
            output = session.process(received, plaintext);
        }
    }

    TlsStream(Leg leg, Offload offload, Supplier<TunnelSecurity.Session> newSession, Listener listener) {
        this.leg = leg;
        this.offload = offload;
        this.newSession = newSession;
        this.listener = listener;
        leg.setListener(this);
    }

    /** Begins the handshake, on the side that has opened the circuit. */
    void connect() {
        startStep();
    }

    /** Returns the TLS session. Only the listener's methods may call this, because no step runs during them. */
    TunnelSecurity.Session session() {
        return Objects.requireNonNull(session);
    }

    /** Queues a frame. The handshake must be complete. */
    void send(byte[] frame) {
        plaintextOut.add(new ByteWriter(Integer.BYTES + frame.length)
                .fixed32(frame.length)
                .bytes(frame)
                .toByteArray());
        stepIfDue();
    }

    long queuedBytes() {
        return (long) plaintextOut.size() + (running == null ? 0 : running.plaintext.length) + leg.queuedBytes();
    }

    void close(CircuitEnd end) {
        phase = Phase.CLOSED;
        leg.close(end);
    }

    @Override
    public void onData(byte[] bytes) {
        ciphertextIn.add(bytes);
        stepIfDue();
    }

    @Override
    public void onSent(int bytes) {
        listener.onProgress();
        stepIfDue();
    }

    @Override
    public void onClosed(CircuitEnd end) {
        phase = Phase.CLOSED;
        listener.onClosed(end);
    }

    /** Starts the next step. Input may cause output, so the input waits while the remote peer does not read. */
    private void stepIfDue() {
        if (phase != Phase.CLOSED
                && running == null
                && !(ciphertextIn.isEmpty() && plaintextOut.isEmpty())
                && leg.queuedBytes() <= ChannelThreshold.CIRCUIT_WINDOW_BYTES.value()) {
            startStep();
        }
    }

    private void startStep() {
        Step step = new Step();
        running = step;
        offload.run(step::run, failure -> {
            if (phase == Phase.CLOSED) {
                return;
            }
            if (failure != null) {
                listener.onFailed(String.valueOf(failure.getMessage()));
                return;
            }
            TunnelSecurity.Output output = Objects.requireNonNull(step.output);
            leg.consumed(step.received.length);
            leg.send(output.ciphertext());
            deliver(output);
            running = null;
            listener.onProgress();
            stepIfDue();
        });
    }

    private void deliver(TunnelSecurity.Output output) {
        if (phase == Phase.HANDSHAKE && output.hasHandshakeEnded()) {
            phase = Phase.ESTABLISHED;
            listener.onHandshakeEnded();
        }
        plaintextIn.add(output.plaintext());
        while (phase == Phase.ESTABLISHED && plaintextIn.size() >= Integer.BYTES) {
            long length = Integer.toUnsignedLong(new ByteReader(plaintextIn.peek(Integer.BYTES)).fixed32());
            if (ChannelThreshold.TUNNEL_FRAME_BYTES.isExceededBy(length)) {
                listener.onFailed("the remote peer sent a frame of " + length + " bytes");
                return;
            }
            if (plaintextIn.size() < Integer.BYTES + length) {
                return;
            }
            plaintextIn.take(Integer.BYTES);
            listener.onFrame(plaintextIn.take((int) length));
        }
    }
}
