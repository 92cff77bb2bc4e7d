package io.ibid.core.sync.session;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Env;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetWatch;
import io.ibid.core.membership.SetWatcher;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.send.SetsPublisher;
import io.ibid.core.threshold.Ablation;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session within the sets of its remote peer's login. It has two rules:
 *
 * <ul>
 *   <li>The session handles frames and reads documents for the peer only while its rights are those of the newest published
 *       commit. While the sets are being evaluated, that work is held.
 *   <li>Received changes are decided by the sets at the head, under the write lock.
 * </ul>
 *
 * The held work is bounded, because it pauses the reading of the link. Loop only.
 */
final class SetGate implements SetWatch.Listener {

    /** What a change of the sets does to a session. */
    interface Policy {
        /** Returns the remote peer with its changing rights. */
        RemotePeer remote();

        /** Returns null unless the device follows the sets. */
        default @Nullable SetsPublisher publisher() {
            return null;
        }

        /** Applies the sets of the newest published commit, or ends the session. */
        void onPublished(FilledSets sets);

        /** Sets the rights for one unit, under the write lock. Returns false if the session must end instead. */
        boolean tryApplyAtHead(FilledSets sets);

        /** Called after a unit was decided, once the gate is open. */
        void onDecided();

        /** Continues under a new login. Returns false if that needs a new session. */
        boolean tryRenew(Membership membership);

        default void close() {}
    }

    private sealed interface Phase extends CheckedPhase<Phase> {
        /** @param admit continues the handshake after the first evaluation */
        record Evaluating(RemotePeer peer, Consumer<RemotePeer> admit) implements Phase {}

        /** @param sets those that the policy has applied last */
        record Enforcing(Policy policy, FilledSets sets) implements Phase {}

        record Closed() implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return next instanceof Closed || (next instanceof Enforcing && !(this instanceof Closed));
        }
    }

    private final Session session;
    private final Env env;
    private final SetWatcher watcher;

    /** Invariant: the link's reading is paused exactly while this has tasks. */
    private final ArrayDeque<Runnable> held = new ArrayDeque<>(0);

    private Phase phase;
    private SetWatch watch;

    SetGate(
            Session session,
            Env env,
            SetWatcher watcher,
            Membership membership,
            RemotePeer peer,
            Consumer<RemotePeer> admit) {
        this.session = session;
        this.env = env;
        this.watcher = watcher;
        this.phase = new Phase.Evaluating(peer, admit);
        this.watch = watcher.follow(membership, this);
    }

    Policy policy() {
        if (phase instanceof Phase.Enforcing enforcing) {
            return enforcing.policy;
        }
        throw new AssertionError("the gate has no rights to enforce in the phase " + phase.name() + ": " + session);
    }

    /** Returns whether the session's rights are those of the newest published commit. */
    boolean isOpen() {
        return phase instanceof Phase.Enforcing enforcing
                && (enforcing.sets.equals(watch.current()) || Ablation.SEND_WITH_STALE_SETS.isOn());
    }

    /** Runs the task once the gate is open, which may be at once. Tasks keep their order. */
    void whenOpen(Runnable task) {
        if (held.isEmpty() && isOpen()) {
            task.run();
        } else if (!(phase instanceof Phase.Closed)) {
            held.add(task);
            if (held.size() == 1) {
                session.link().pauseReading();
            }
        }
    }

    @Override
    public void onAdvanced() {
        FilledSets sets = watch.current();
        if (sets == null || phase instanceof Phase.Closed) {
            throw new AssertionError("a watch that is behind or closed reports its sets: " + session);
        }
        session.event(() -> apply(sets));
        if (held.isEmpty()) {
            return;
        }
        while (!held.isEmpty() && isOpen()) {
            held.remove().run();
        }
        if (held.isEmpty()) {
            session.link().resumeReading();
        }
    }

    private void apply(FilledSets sets) {
        if (phase instanceof Phase.Evaluating(RemotePeer peer, Consumer<RemotePeer> admit)) {
            Policy policy = peer.followsSets()
                    ? new FollowedRights(session, env, peer, sets)
                    : new LoginTokenRights(session, env.timers(), watch.membership(), peer, sets);
            phase = phase.transitionTo(new Phase.Enforcing(policy, sets), session);
            policy.onPublished(sets);
            if (!session.isEnded()) {
                admit.accept(policy.remote());
            }
        } else if (phase instanceof Phase.Enforcing(Policy policy, FilledSets before)) {
            phase = phase.transitionTo(new Phase.Enforcing(policy, sets), session);
            if (!sets.equals(before)) {
                policy.onPublished(sets);
            }
            session.wakeSideChannels();
        }
    }

    @Override
    public void onFailed(Throwable cause) {
        session.onSetsFailed(cause);
    }

    /** Continues with the sets of a new login. Returns false if that needs a new session. */
    boolean tryRenew(Membership membership) {
        if (!policy().tryRenew(membership)) {
            return false;
        }
        if (!membership.equals(watch.membership())) {
            watch.close();
            watch = watcher.follow(membership, this);
        }
        return true;
    }

    /** See {@link Session#submitIfPermitted}. */
    void submit(Writer writer, Decision decision, Consumer<Decided> done) {
        GatedWrite write = new GatedWrite(decision, done);
        writer.submit(write, write::report);
    }

    /** Drops the held frames, as a broken link would. Idempotent. */
    void close() {
        if (phase instanceof Phase.Enforcing enforcing) {
            enforcing.policy.close();
        }
        phase = phase.transitionTo(new Phase.Closed(), session);
        watch.close();
        held.clear();
    }

    /** The head includes the commits that wait for their fsync, which no watch has seen yet. */
    private final class GatedWrite implements Decision {
        private final Membership membership = watch.membership();
        private final Policy policy = policy();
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
            isOutdated = !Ablation.WRITE_WITH_STALE_SETS.isOn() && !policy.tryApplyAtHead(membership.at(head.newest()));
            return isOutdated ? Change.NOTHING : decision.decide(head);
        }

        void report(Decided decided) {
            if (!isOutdated) {
                done.accept(decided);
                session.whenRightsAreCurrent(policy::onDecided);
                return;
            }
            try {
                LoginTokenRights.endSession(session, policy.remote());
            } finally {
                done.accept(new Decided.Failed(new IbidException(ErrorCode.PERMISSION_DENIED, Membership.CHANGED)));
            }
        }
    }
}
