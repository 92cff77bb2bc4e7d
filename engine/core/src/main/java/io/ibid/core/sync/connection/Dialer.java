package io.ibid.core.sync.connection;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Env;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a connection to one configured address: dials it, and reconnects after a {@link ReconnectBackoff} when the dial
 * fails or the session ends. A failure is logged as a warning once, and again only when its cause changes or after a
 * success. Loop only.
 *
 * <pre>
 * Idle --> Dialing --> Connected --> Standby
 *           ^   |          |            |
 *           |   v          v            |
 *           +-- BackingOff &lt;------------+        any phase --> Stopped
 * </pre>
 */
final class Dialer implements Links.Dialler {
    private static final Logger log = Logs.of(Dialer.class);

    /**
     * The delay after the remote peer has rejected us as a duplicate of a connection that is dead on our side. The
     * remote peer will notice that, but may be unable to dial us.
     */
    private static final long HALF_OPEN_RETRY_MS = 1_000;

    private sealed interface Phase {}

    /** Sync has not started. */
    private record Idle() implements Phase {}

    private record Dialing() implements Phase {}

    private record Connected(Session session) implements Phase {}

    /** The timer dials again at {@code dueMs}. The remote peer has asked for no dial until {@code notBeforeMs}. */
    private record BackingOff(Timers.Timer timer, long dueMs, long notBeforeMs) implements Phase {}

    /** Another connection leads to the peer at this address. Dialing resumes when a session with that peer closes. */
    private record Standby(PeerKey peer) implements Phase {}

    private record Stopped() implements Phase {}

    private final Env env;
    private final String address;
    private final ReconnectBackoff backoff;
    private final Function<Link, Session> newSession;
    private final Runnable onStatusChanged;
    private Phase phase = new Idle();

    /** The remote peer that last answered at this address. */
    private @Nullable PeerKey lastPeer;

    /** Why the last attempt failed; null after a success. */
    private @Nullable ConnectionFailure lastFailure;

    /** Whether a login or a change of the network has followed the last failure, so that the next attempt may well succeed. */
    private boolean isFailureOutdated;

    /** The cause that was last logged as a warning; empty after a success. */
    private String lastWarning = "";

    /** Consecutive connections that closed during the handshake without an ERROR, or because the remote peer is stopping. */
    private int silentCloses;

    Dialer(
            Env env,
            String address,
            ReconnectBackoff backoff,
            Function<Link, Session> newSession,
            Runnable onStatusChanged) {
        this.env = env;
        this.address = address;
        this.backoff = backoff;
        this.newSession = newSession;
        this.onStatusChanged = onStatusChanged;
    }

    private void transitionTo(Phase next) {
        boolean isLegal = switch (next) {
            case Idle idle -> false;
            case Dialing dialing -> phase instanceof Idle || phase instanceof BackingOff;
            case Connected connected -> phase instanceof Dialing;
            case BackingOff backingOff -> !(phase instanceof Idle || phase instanceof Stopped);
            case Standby standby -> phase instanceof Connected;
            case Stopped stopped -> !(phase instanceof Stopped);
        };
        if (!isLegal) {
            throw new AssertionError("the dialer of " + address + " cannot go from " + phase + " to " + next);
        }
        log.debug(
                "Dialer of {}: {} -> {}",
                address,
                phase.getClass().getSimpleName(),
                next.getClass().getSimpleName());
        phase = next;
    }

    String address() {
        return address;
    }

    AddressStatus status() {
        boolean isConnected = phase instanceof Connected(Session session) && session.isOpen();
        boolean isPending = !isConnected && (lastFailure == null || isFailureOutdated || phase instanceof Connected);
        return new AddressStatus(address, lastPeer, isConnected, isPending, isConnected ? null : lastFailure);
    }

    boolean owns(Session session) {
        return phase instanceof Connected connected && connected.session() == session;
    }

    void dial() {
        transitionTo(new Dialing());
        env.links().dial(address, this);
    }

    /** Starts as if a dial had failed. */
    void dialLater() {
        transitionTo(new Dialing());
        backOff(HALF_OPEN_RETRY_MS, false);
    }

    @Override
    public Link.Handler connected(Link link) {
        Session session = newSession.apply(link);
        if (phase instanceof Stopped) {
            session.disconnect("the address is no longer dialed");
        } else {
            transitionTo(new Connected(session));
        }
        return session;
    }

    @Override
    public void failed(ConnectionFailure failure) {
        if (!(phase instanceof Stopped)) {
            if (failure.kind() == ConnectionFailure.Kind.ABANDONED) {
                onSilentClose(failure);
            } else {
                silentCloses = 0;
                reportFailure(failure);
            }
            backOff(0, false);
        }
    }

    /** Called when the remote peer has sent its HELLO. The peer may still reject ours. */
    void onHello(PeerKey peer) {
        lastPeer = peer;
    }

    void reportFailure(ConnectionFailure failure) {
        lastFailure = failure;
        isFailureOutdated = false;
        String cause = failure.text();
        onStatusChanged.run();
        if (!cause.equals(lastWarning)) {
            lastWarning = cause;
            log.warn("cannot connect to {}: {}; retrying", address, cause);
        }
    }

    /**
     * Called when this dialer's session has closed.
     *
     * @param remaining the database's other sessions
     */
    void onClosed(Session session, String reason, List<Session> remaining) {
        RemotePeer remote = session.remote();
        FaultCode error = session.error();
        if (remote != null && error == FaultCode.DUPLICATE) {
            resetAfterSuccess();
            if (remaining.stream().anyMatch(other -> other.isWith(remote.peerKey()))) {
                lastPeer = remote.peerKey();
                onStatusChanged.run();
                transitionTo(new Standby(remote.peerKey()));
            } else {
                backOff(HALF_OPEN_RETRY_MS, false);
            }
            return;
        }
        if (error == FaultCode.RIGHTS && session.link().exchangesCredential()) {
            resetAfterSuccess();
            dialAfter(0, 0); // the dial waits for the exchange of the token, which has its own rate limit
            return;
        }

        if (session.wasEstablished()) {
            resetAfterSuccess();
        } else if (error == null) {
            ConnectionFailure known = session.failure();
            onSilentClose(new ConnectionFailure(
                    known == null ? ConnectionFailure.Kind.CLOSED : known.kind(),
                    "the connection ended during the handshake: " + reason));
        }
        backOff(session.retryAfterMs(), error != null && error.isMisconfiguration());
    }

    /** Called when the remote peer has ended a handshake with the routine ERROR {@code stopping}. */
    void onRemoteStopping(String text) {
        onSilentClose(new ConnectionFailure(
                ConnectionFailure.Kind.CLOSED, "the remote peer rejected the connection: " + text));
    }

    /**
     * A peer that is starting, stopping or asleep ends a few handshakes without a reason, so only a series of them is a
     * failure.
     */
    private void onSilentClose(ConnectionFailure failure) {
        if (SyncThreshold.DIAL_SILENT_CLOSES.isReachedBy(++silentCloses)) {
            reportFailure(failure);
        }
    }

    /** Called when any session with the peer has closed. */
    void onPeerDisconnected(PeerKey peer) {
        if (phase instanceof Standby standby && standby.peer().equals(peer)) {
            backOff(0, false);
        }
    }

    void onLoggedIn(boolean wasLoggedOut) {
        if (wasLoggedOut || (lastFailure != null && lastFailure.kind() == ConnectionFailure.Kind.NO_CREDENTIAL)) {
            outdateFailure();
        }
    }

    private void outdateFailure() {
        if (lastFailure != null) {
            isFailureOutdated = true;
            onStatusChanged.run();
        }
    }

    /**
     * Starts the backoff over, because its failures happened on another network. That never postpones a dial, or a
     * network that keeps changing would prevent it.
     */
    void onNetworkChanged() {
        outdateFailure();
        backoff.reset();
        if (phase instanceof BackingOff waiting) {
            long nowMs = env.clock().monotonicMs();
            long retryAfterMs = Math.max(0, waiting.notBeforeMs() - nowMs);
            long delayMs = backoff.nextDelayMs(retryAfterMs, false);
            if (nowMs + delayMs < waiting.dueMs()) {
                waiting.timer().cancel();
                dialAfter(delayMs, retryAfterMs);
            }
        }
    }

    private void resetAfterSuccess() {
        backoff.reset();
        lastFailure = null;
        lastWarning = "";
        silentCloses = 0;
    }

    private void backOff(long retryAfterMs, boolean isMisconfigured) {
        dialAfter(backoff.nextDelayMs(retryAfterMs, isMisconfigured), retryAfterMs);
    }

    private void dialAfter(long delayMs, long retryAfterMs) {
        long nowMs = env.clock().monotonicMs();
        transitionTo(new BackingOff(env.timers().after(delayMs, this::dial), nowMs + delayMs, nowMs + retryAfterMs));
    }

    /** Stops dialing for good, and ends the session if there is one. */
    void stop(String reason) {
        Phase before = phase;
        transitionTo(new Stopped());
        if (before instanceof BackingOff waiting) {
            waiting.timer().cancel();
        } else if (before instanceof Connected(Session session)) {
            session.disconnect(reason);
        }
    }
}
