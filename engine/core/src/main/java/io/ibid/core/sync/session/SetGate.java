package io.ibid.core.sync.session;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.RemainingRights;
import io.ibid.core.membership.SetWatch;
import io.ibid.core.membership.SetWatcher;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.threshold.Ablation;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the link and a session whose remote peer has permissions with sets. It has two rules:
 *
 * <ul>
 *   <li>A frame of any channel, in either direction, passes once the sets have seen the commit that was the newest when
 *       the frame reached the gate. Later commits do not hold it back.
 *   <li>Received changes are decided only if the sets admit the permissions under the write lock.
 * </ul>
 *
 * The session of a new token has a grace period, in which only the loss of a right ends it. If changes outpace the
 * device, the session is <i>narrowing</i>: it spends that period with its {@link RemainingRights}, and survives losses too.
 *
 * <p>Held frames are bounded as the link's own are: outgoing ones count as queued, and an incoming one pauses the reading.
 * Loop only.
 */
final class SetGate implements SetWatch.Listener {
    /** A device exchanges its token at most once a second, so the first step of the grace period delays no share. */
    private static final long GRACE_STEP_MS = 500;

    /** Further steps follow while the session has not caught up, as on a slow link. */
    private static final long GRACE_MS_MAX = 30_000;

    /** A narrowing session follows an attempt that failed, perhaps for lack of time. */
    private static final long NARROWING_MS_MAX = 600_000;

    private final Session session;
    private final Timers timers;
    private final SetWatcher watcher;
    private final ArrayDeque<HeldFrame> held = new ArrayDeque<>();

    /** Null unless the session began as a narrowing one. */
    private final @Nullable RemainingRights remaining;

    private SetWatch watch;
    private long outgoingBytes;
    private int incomingFrames;

    /** Null outside the grace period. */
    private Timers.@Nullable Timer grace;

    private record HeldFrame(long commit, Runnable pass) {}

    SetGate(Session session, Timers timers, SetWatcher watcher, Membership membership, RemotePeer peer) {
        Permissions permissions = peer.grant().permissions();
        this.session = session;
        this.timers = timers;
        this.watcher = watcher;
        // A peer that does not understand refusals would take a refused change as delivered.
        this.watch = peer.reportsRefusals()
                ? watcher.watchNewSession(membership, permissions, this)
                : watcher.watch(membership, permissions, this);
        this.remaining = watch.remaining();
        if (remaining != null || membership.awaitsSync(permissions)) {
            endGraceAfter(remaining == null ? GRACE_MS_MAX : NARROWING_MS_MAX);
            checkCatchUpLater();
        }
    }

    @Nullable
    RemainingRights remaining() {
        return remaining;
    }

    /** A slow link may hold a whole transfer that neither direction shows, so a round trip must confirm the catch-up. */
    private void checkCatchUpLater() {
        Runnable confirm = () -> session.afterRoundTrip(() -> ifCaughtUp(this::onCaughtUp));
        timers.after(GRACE_STEP_MS, () -> session.event(() -> ifCaughtUp(confirm)));
    }

    private void ifCaughtUp(Runnable next) {
        if (grace == null || session.isEnded()) {
            return;
        }
        if (session.isCatchingUp()) {
            checkCatchUpLater();
        } else {
            next.run();
        }
    }

    private void onCaughtUp() {
        watch.membership().onSynced(watch.permissions());
        endGraceAfter(0);
    }

    private void endGraceAfter(long delayMs) {
        if (grace != null) {
            grace.cancel();
        }
        grace = timers.after(delayMs, () -> {
            grace = null;
            if (needsNewToken()) {
                onChanged();
            } else if (watch.remaining() != null) {
                renew(watch.membership());
            }
        });
    }

    /** Only a new session sends what was withheld and retries what was refused, also if the lost value has returned. */
    private boolean needsNewToken() {
        return grace == null && (watch.isOutdated() || (remaining != null && remaining.areNarrowed()));
    }

    /** Continues with an ordinary watch of these sets, whose login has the same permissions. */
    void renew(Membership membership) {
        watch.close();
        membership.onSynced(watch.permissions());
        watch = watcher.watch(membership, watch.permissions(), this);
    }

    boolean isOpen() {
        return (held.isEmpty() && watch.seenCommit() >= watcher.head()) || Ablation.UNGATEDSEND.isOn();
    }

    void holdOutgoing(byte[] frame, boolean isCompressible) {
        outgoingBytes += frame.length;
        held.add(new HeldFrame(watcher.head(), () -> {
            outgoingBytes -= frame.length;
            session.link().send(frame, isCompressible);
        }));
    }

    void holdIncoming(Runnable handle) {
        if (incomingFrames++ == 0) {
            session.link().pauseReading();
        }
        held.add(new HeldFrame(watcher.head(), () -> {
            handle.run();
            if (--incomingFrames == 0) {
                session.link().resumeReading();
            }
        }));
    }

    long queuedBytes() {
        return outgoingBytes;
    }

    @Override
    public void onAdvanced() {
        if (needsNewToken()) {
            onChanged();
            return;
        }
        if (held.isEmpty()) {
            return;
        }
        while (!held.isEmpty() && held.element().commit <= watch.seenCommit()) {
            held.remove().pass.run();
        }
        if (session.link().queuedBytes() == 0) {
            session.drained(); // a link that has sent the frames at once need not report that
        }
    }

    @Override
    public void onChanged() {
        session.onSetsChanged();
    }

    @Override
    public void onFailed(Throwable cause) {
        session.onSetsFailed(cause);
    }

    /** See {@link Session#submitIfPermitted}. */
    void submit(Writer writer, Decision decision, Consumer<Decided> done) {
        GatedWrite write = new GatedWrite(decision, done);
        writer.submit(write, write::report);
    }

    /** Drops the held frames, as a broken link would. Idempotent. */
    void close() {
        watch.close();
        held.clear();
        if (grace != null) {
            grace.cancel();
        }
    }

    /** The head includes the commits that wait for their fsync, which no watch has seen yet. */
    private final class GatedWrite implements Decision {
        private final Membership membership = watch.membership();
        private final Permissions permissions = watch.permissions();
        private final @Nullable RemainingRights narrowing = watch.remaining();
        private final Decision decision;
        private final Consumer<Decided> done;
        private boolean isOutdated;

        GatedWrite(Decision decision, Consumer<Decided> done) {
            this.decision = decision;
            this.done = done;
        }

        /** An empty change is reported only after the commit that has changed the sets, which a new token must see. */
        @Override
        public Proposal decide(Head head) {
            if (Ablation.UNGATEDWRITE.isOn()) {
                return decision.decide(head);
            }
            FilledSets present = membership.at(head.newest());
            if (narrowing != null) {
                narrowing.narrowAtHead(present);
            } else {
                isOutdated = !membership.admits(permissions, present);
            }
            return isOutdated ? Change.NOTHING : decision.decide(head);
        }

        void report(Decided decided) {
            if (!isOutdated) {
                done.accept(decided);
                if (narrowing != null && needsNewToken()) {
                    onChanged();
                }
                return;
            }
            try {
                onChanged();
            } finally {
                done.accept(new Decided.Failed(new IbidException(ErrorCode.PERMISSION_DENIED, Membership.CHANGED)));
            }
        }
    }
}
