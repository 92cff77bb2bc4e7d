package io.ibid.core.sync.session;

import io.ibid.core.env.Timers;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.FrameWriter;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Keepalive} of one session. It owns the timer of the session's tick, and exchanges the power profile
 * and the stretch of the interval with the remote peer. Loop only.
 */
final class SessionKeepalive {
    private final Session session;
    private final SyncHost host;
    private final SessionHost owner;
    private final SessionRights rights;
    private final FrameReader in;
    private final FrameWriter out;
    private final Keepalive timeouts;

    private Timers.@Nullable Timer tickTimer;

    SessionKeepalive(
            Session session, SyncHost host, SessionHost owner, SessionRights rights, FrameReader in, FrameWriter out) {
        this.session = session;
        this.host = host;
        this.owner = owner;
        this.rights = rights;
        this.in = in;
        this.out = out;
        this.timeouts = new Keepalive(session.link(), nowMs());
    }

    // ---- traffic

    void onFrameReceived() {
        timeouts.onFrameReceived(nowMs());
    }

    void onFrameSent() {
        timeouts.onFrameSent(nowMs());
    }

    /** Called for what arrives, apart from PING. */
    void onReceived() {
        timeouts.onReceived();
        wakeIfIdle();
    }

    /** Called for what demands a response, apart from PING. */
    void onSent() {
        timeouts.onSent();
        wakeIfIdle();
    }

    private void wakeIfIdle() {
        if (timeouts.isIdle() && !session.isEnded()) {
            scheduleTick(timeouts.wake(nowMs()));
        }
    }

    /** See {@link Keepalive#isPingDue}. */
    boolean isPingDue() {
        return timeouts.isPingDue(nowMs());
    }

    /** See {@link Keepalive#restartHandshakeTimeout}. */
    void restartHandshakeTimeout() {
        timeouts.restartHandshakeTimeout(nowMs());
    }

    // ---- power profiles

    void announcePowerProfile() {
        if (!session.wasOpened()) {
            throw new AssertionError("the power profile would precede the admission: " + session);
        }
        out.addBackground(owner.isInBackground());
        onSent();
    }

    /** Wakes an idle link, because the peers' roles in probing it may have changed. */
    void onRemotePowerProfileChanged() {
        if (timeouts.isIdle()) {
            onReceived();
        }
    }

    private Keepalive.IdleRole idleRole() {
        if (!owner.isInBackground()) {
            return in.isInBackground() ? Keepalive.IdleRole.FOLLOWER : Keepalive.IdleRole.NONE;
        }
        return !in.isInBackground() || session.link().isDialler()
                ? Keepalive.IdleRole.LEADER
                : Keepalive.IdleRole.FOLLOWER;
    }

    // ---- the tick

    /** Checks the link. The caller ends the session, or calls {@link #scheduleNextCheck}. */
    Keepalive.Verdict check(boolean hasHello) {
        if (!rights.areCurrent()) {
            onFrameReceived(); // the gate has paused the reading, so silence proves nothing
        }
        timeouts.stretchTo(in.keepaliveFactor());
        Keepalive.Verdict verdict =
                timeouts.check(nowMs(), hasHello, session.wasEstablished(), owner.isCrowded(), idleRole());
        if (timeouts.isIdle() && !session.wasEstablished()) {
            throw new AssertionError("an idle link would escape the handshake's deadline: " + session);
        }
        return verdict;
    }

    /** Also stretches the interval, if the number of sessions demands that. */
    void scheduleNextCheck(long delayMs) {
        int factor = Keepalive.factorFor(owner.sessionCount());
        if (!owner.isInBackground() && timeouts.stretchTo(factor)) {
            out.addKeepaliveFactor(factor);
        }
        scheduleTick(delayMs);
    }

    /** The tick comes at the login's expiry at the latest, so that an idle session ends in time. */
    private void scheduleTick(long delayMs) {
        cancelTick();
        long boundedMs = Math.min(delayMs, Math.max(1, rights.remainingGrantMs()));
        tickTimer = host.env().timers().after(boundedMs, () -> session.event(session::tick));
    }

    void cancelTick() {
        if (tickTimer != null) {
            tickTimer.cancel();
        }
    }

    private long nowMs() {
        return host.env().clock().monotonicMs();
    }
}
