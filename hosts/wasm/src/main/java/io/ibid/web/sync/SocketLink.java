package io.ibid.web.sync;

import static io.ibid.core.threshold.SyncThreshold.KEEPALIVE_TIMEOUT_MS;
import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static io.ibid.core.threshold.TransportThreshold.HANDSHAKE_EXTENSION_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_SEND_QUEUE_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.Links;
import io.ibid.core.env.Timers.Timer;
import io.ibid.runtime.link.FrameCodec;
import io.ibid.runtime.link.FrameException;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.web.engine.Loop;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One WebSocket to a server, from the dial to its end. A frame is one binary message.
 *
 * <p>The host's WebSocket has three gaps. It has no event for an empty queue, so the link polls. It cannot stop
 * reading, so the link ends if a server ignores the flow control of sync. And it hides a message until that is whole;
 * see {@link #inflow}.
 */
final class SocketLink implements Link, Network.SocketListener {
    private static final long POLL_MAX_MS = 50;

    private sealed interface Phase {}

    private record Dialling(Links.Dialler dialler, Timer timeout) implements Phase {}

    /** The session sends its HELLO before it becomes the handler. */
    private record Greeting() implements Phase {}

    private record Open(Handler handler) implements Phase {}

    private record Closed(String reason) implements Phase {}

    /** The login behind a link. */
    interface Owner {
        /** Returns the token of the valid login, or null if there is none. */
        @Nullable
        String token();

        void onRejected(String token);

        void onOutdated(String token);

        boolean identifiesDevice();

        void refreshCredential();
    }

    private final Loop loop;
    private final ServerAddress server;
    private final Owner owner;
    private final long allowanceMs;
    private final FrameCodec codec = new FrameCodec();
    private final Network.Socket socket;
    private Phase phase;
    private String shownToken = "";
    private boolean isPolling;
    private long sentBytes;
    private long receivedBytes;
    private long unprocessedBytes;
    /** The value of {@link #receivedBytes} when reading was paused. */
    private long pausedAtBytes = Long.MAX_VALUE;

    private long lastMessageMs;
    private long longestSilenceMs;

    /** @param allowanceMs the {@link #nextAllowanceMs} of the previous link to this server, or 0 */
    SocketLink(
            Loop loop,
            ServerClient client,
            ServerAddress server,
            Owner owner,
            long allowanceMs,
            Links.Dialler dialler) {
        this.loop = loop;
        this.server = server;
        this.owner = owner;
        this.allowanceMs = allowanceMs;
        this.phase = new Dialling(
                dialler,
                loop.after(
                        CONNECT_TIMEOUT_MS.value(),
                        () -> end(new ConnectionFailure(Kind.NO_RESPONSE, "the connection timed out"))));
        this.socket = client.connect(server, this);
    }

    @Override
    public void onOpen() {
        lastMessageMs = loop.monotonicMs();
        loop.execute(this::startSession);
    }

    /** The token is read only now, because the user may have changed during the dial. */
    private void startSession() {
        String token = owner.token();
        if (token == null) {
            end(new ConnectionFailure(Kind.NO_CREDENTIAL, "the login ended during the dial"));
        } else if (phase instanceof Dialling dialling) {
            dialling.timeout().cancel();
            shownToken = token;
            phase = new Greeting();
            Handler handler = dialling.dialler().connected(this);
            if (phase instanceof Closed(String reason)) {
                handler.closed(reason);
            } else {
                phase = new Open(handler);
            }
        }
    }

    /** Shows a newer login to the server, which ends the link when the shown one expires. */
    void renew() {
        String token = owner.token();
        if (phase instanceof Open(Handler handler) && token != null && !token.equals(shownToken)) {
            shownToken = token;
            handler.renewed(credential());
        }
    }

    @Override
    public void onMessage(byte[] message) {
        endSilence();
        receivedBytes += message.length;
        unprocessedBytes += message.length;
        if (LINK_SEND_QUEUE_BYTES.isExceededBy(Math.max(unprocessedBytes, receivedBytes - pausedAtBytes))) {
            close("the receive queue exceeds " + LINK_SEND_QUEUE_BYTES.value() + " bytes");
        } else {
            loop.execute(() -> deliver(message));
        }
    }

    /** Messages keep arriving and the handler holds them, so they count towards the receive queue. */
    @Override
    public void pauseReading() {
        pausedAtBytes = receivedBytes;
    }

    @Override
    public void resumeReading() {
        pausedAtBytes = Long.MAX_VALUE;
    }

    private void deliver(byte[] message) {
        unprocessedBytes -= message.length;
        if (phase instanceof Open(Handler handler)) {
            try {
                FrameCodec.checkMessage(message);
                handler.received(codec.expand(message));
            } catch (FrameException garbage) {
                handler.failing(garbage.failure());
                end(garbage.failure());
            }
        }
    }

    @Override
    public void send(byte[] frame, boolean compressible) {
        if (phase instanceof Closed) {
            return;
        }
        byte[] message = compressible ? codec.compress(frame) : frame;
        if (LINK_SEND_QUEUE_BYTES.isExceededBy(queuedBytes() + message.length)) {
            close("the send queue exceeds " + LINK_SEND_QUEUE_BYTES.value() + " bytes: the remote peer is not reading");
            return;
        }
        sentBytes += message.length;
        socket.send(message);
        if (!isPolling) {
            pollAfter(1);
        }
    }

    private void pollAfter(long delayMs) {
        isPolling = true;
        loop.after(delayMs, () -> {
            isPolling = false;
            if (phase instanceof Open(Handler handler)) {
                if (queuedBytes() == 0) {
                    handler.drained();
                } else {
                    pollAfter(Math.min(delayMs + 1, POLL_MAX_MS));
                }
            }
        });
    }

    /**
     * Reports the inflow. A message that arrives slowly looks like silence. Pacing keeps bulk data in short messages,
     * but a large message of another kind could end one link after the other. So after a link has fallen silent, the
     * next one assumes that bytes are arriving for some time after each message.
     */
    @Override
    public Inflow inflow() {
        long silentMs = loop.monotonicMs() - lastMessageMs;
        return new Inflow(receivedBytes + Inflow.bytesIn(allowanceMs), Math.max(0, silentMs - allowanceMs));
    }

    /**
     * Returns the allowance of the next link. It grows while links end in silence, and is 0 after a link without a long
     * silence.
     */
    long nextAllowanceMs() {
        if (sentBytes == 0) {
            return allowanceMs;
        }
        long timeoutMs = KEEPALIVE_TIMEOUT_MS.value();
        return longestSilenceMs < timeoutMs * 3 / 4
                ? 0
                : HANDSHAKE_EXTENSION_MS.cap(Math.min(2 * longestSilenceMs, 2 * allowanceMs + timeoutMs));
    }

    private void endSilence() {
        long nowMs = loop.monotonicMs();
        longestSilenceMs = Math.max(longestSilenceMs, nowMs - lastMessageMs);
        lastMessageMs = nowMs;
    }

    @Override
    public void onClose(ConnectionFailure cause) {
        loop.execute(() -> end(cause));
    }

    @Override
    public void close(String reason) {
        end(new ConnectionFailure(Kind.CLOSED, reason));
    }

    /** Ends the link without waiting for the host's closing handshake, which takes minutes on a dead link. */
    private void end(ConnectionFailure cause) {
        Phase before = phase;
        if (before instanceof Closed) {
            return;
        }
        phase = new Closed(cause.text());
        endSilence();
        socket.close();
        if (before instanceof Dialling dialling) {
            dialling.timeout().cancel();
            loop.execute(() -> dialling.dialler().failed(cause));
        } else if (before instanceof Open(Handler handler)) {
            loop.execute(() -> handler.closed(cause.text()));
        }
    }

    @Override
    public long queuedBytes() {
        return socket.bufferedBytes();
    }

    @Override
    public String remoteAddress() {
        return server.toString();
    }

    @Override
    public boolean isDialler() {
        return true;
    }

    @Override
    public String transport() {
        return "websocket";
    }

    @Override
    public LinkProfile profile() {
        return LinkProfile.WEBSOCKET;
    }

    @Override
    public byte[] credential() {
        return shownToken.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void credentialRefused() {
        String refused = shownToken;
        loop.execute(() -> owner.onRejected(refused));
    }

    @Override
    public boolean exchangesCredential() {
        return true;
    }

    @Override
    public boolean showsOwnLogin() {
        return owner.identifiesDevice();
    }

    @Override
    public void refreshCredential() {
        owner.refreshCredential();
    }

    @Override
    public void credentialOutdated() {
        owner.onOutdated(shownToken);
    }

    /** Accepts the role that the remote peer claims, because this side has configured and dialled the URL. */
    @Override
    public byte[] authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
        return Grant.unrestricted(claimsServer).encode();
    }

    @Override
    public long sentBytes() {
        return sentBytes;
    }

    @Override
    public long receivedBytes() {
        return receivedBytes;
    }
}
