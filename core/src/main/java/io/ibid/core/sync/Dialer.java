package io.ibid.core.sync;

import io.ibid.core.env.Env;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.sync.session.Session;
import io.ibid.core.threshold.SyncThreshold;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One configured address: dials it, and dials again when the connection failed or ended, after a wait that doubles and varies a little, so
 * that many devices do not come back at the same moment. Most interruptions are short, so the wait stays short for a while.
 * A failure is logged as a warning once, and again only when its cause changes or after a success. Loop only.
 */
final class Dialer {
    private static final Logger log = Logs.of(Dialer.class);

    private static final long WAIT_MS_MIN = 100;

    private static final int JITTER_PERCENT = 20;

    private final Env env;
    private final String address;
    private final BiFunction<Link, Dialer, Session> connected;
    private final Runnable statusChanged;
    private long waitMs = WAIT_MS_MIN;
    private long unreachableSinceMs;
    private boolean stopped;
    private Timers.@Nullable Timer timer;
    private @Nullable Session session;
    private @Nullable PeerKey waitingFor;
    /** The remote peer that last answered at this address. */
    private @Nullable PeerKey peer;
    /** Why the last attempt failed; empty after a success. */
    private String lastError = "";
    /** The cause that was last logged as a warning; empty after a success. */
    private String warnedOf = "";
    /** Consecutive connections that ended during the handshake without an ERROR. */
    private int silentEnds;

    /**
     * @param connected makes the session of a link
     */
    Dialer(Env env, String address, BiFunction<Link, Dialer, Session> connected, Runnable statusChanged) {
        this.env = env;
        this.address = address;
        this.connected = connected;
        this.statusChanged = statusChanged;
    }

    String address() {
        return address;
    }

    AddressStatus status() {
        boolean isConnected = session != null && session.isConnected();
        return new AddressStatus(address, peer, isConnected, isConnected ? "" : lastError);
    }

    void dial() {
        timer = null;
        if (stopped) {
            return;
        }
        env.links().dial(address, new Links.Dialler() {
            @Override
            public Link.Handler connected(Link link) {
                Session made = connected.apply(link, Dialer.this);
                session = made;
                if (stopped) {
                    made.end("not wanted any more");
                }
                return made;
            }

            @Override
            public void failed(String reason) {
                if (!stopped) {
                    reportFailure(reason);
                    again(0, false);
                }
            }
        });
    }

    /** Whether the session came of this, and no newer one has. */
    boolean has(Session some) {
        return some == session;
    }

    /** The remote peer has sent its HELLO. It may still reject ours. */
    void greeted(PeerKey remote) {
        peer = remote;
    }

    /** The session that has just ended had reached the remote peer and was accepted: resets the backoff and the last error. */
    void succeeded() {
        waitMs = WAIT_MS_MIN;
        lastError = "";
        warnedOf = "";
        silentEnds = 0;
    }

    void reportFailure(String cause) {
        lastError = cause;
        statusChanged.run();
        if (!cause.equals(warnedOf)) {
            warnedOf = cause;
            log.warn("cannot connect to {}: {}; retrying", address, cause);
        }
    }

    /** The connection ended during the handshake without an ERROR. A peer that is starting or stopping may do that a few times. */
    void endedSilently(String reason) {
        lastError = "the connection ended during the handshake: " + reason;
        if (SyncThreshold.DIAL_SILENT_CLOSES.isReachedBy(++silentEnds)) {
            reportFailure(lastError);
        }
    }

    /**
     * The session has ended: dials again after the backoff.
     *
     * @param isLasting whether the next one will end like it until somebody changes a setting
     */
    void ended(long retryAfterMs, boolean isLasting) {
        session = null;
        again(retryAfterMs, isLasting);
    }

    /** There is another link to this peer: nothing to do while it has one. */
    void waitFor(PeerKey remote) {
        session = null;
        waitingFor = remote;
    }

    /** A session with this peer has ended. */
    void gone(PeerKey remote) {
        if (remote.equals(waitingFor)) {
            waitingFor = null;
            again(0, false);
        }
    }

    private void again(long atLeastMs, boolean isLasting) {
        if (stopped || timer != null) {
            return;
        }
        long nowMs = env.clock().monotonicMs();
        if (waitMs == WAIT_MS_MIN) {
            unreachableSinceMs = nowMs;
        }
        boolean isLong = SyncThreshold.DIAL_SHORT_OUTAGE_MS.isReachedBy(nowMs - unreachableSinceMs);
        SyncThreshold backoff = isLasting
                ? SyncThreshold.DIAL_MISCONFIGURED_BACKOFF_MS
                : isLong ? SyncThreshold.DIAL_LONG_BACKOFF_MS : SyncThreshold.DIAL_SHORT_BACKOFF_MS;
        long base = Math.max(backoff.cap(waitMs), atLeastMs);
        long jitter = base * JITTER_PERCENT / 100;
        long delayMs = base - jitter + env.randomness().below(2 * jitter + 1);
        waitMs = backoff.cap(2 * waitMs);
        timer = env.timers().after(delayMs, this::dial);
    }

    /** Dials no more and ends the session. */
    void stop(String reason) {
        stopped = true;
        if (timer != null) {
            timer.cancel();
        }
        if (session != null) {
            session.end(reason);
        }
    }
}
