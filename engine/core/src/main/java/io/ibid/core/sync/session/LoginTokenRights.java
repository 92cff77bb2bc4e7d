package io.ibid.core.sync.session;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.env.Timers;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.RemoteRights;
import io.ibid.core.sync.wire.FaultCode;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rights of a peer that knows only the permissions of its token. When the sets give other ones,
 * its session ends, and it gets a new token.
 *
 * <p>The session of a new token has a grace period, in which only a loss ends it. If changes outpace the device, the session
 * is <i>narrowing</i>: it spends that period without the values that were lost, even if they return. Loop only.
 */
final class LoginTokenRights implements SetGate.Policy {
    /** A device exchanges its token at most once a second, so the first step of the grace period delays no share. */
    private static final long GRACE_STEP_MS = 500;

    /** Further steps follow while the session has not caught up, as on a slow link. */
    private static final long GRACE_MS_MAX = 30_000;

    /** A narrowing session follows an attempt that failed, perhaps for lack of time. */
    private static final long NARROWING_MS_MAX = 600_000;

    private final Session session;
    private final Timers timers;
    private final Permissions granted;
    private final RemoteRights rights;
    private final RemotePeer remote;

    private volatile Membership membership;
    private FilledSets published;

    /** Null unless the session is narrowing. */
    private volatile @Nullable Narrowing narrowing;

    /** Null outside the grace period. */
    private Timers.@Nullable Timer grace;

    /** The token's values that have not been lost. The loop owns the first, and the holder of the write lock the second. */
    private record Narrowing(Remainder published, Remainder atHead) {}

    private final class Remainder {
        private SetMembers values;
        private Permissions permissions = granted;

        Remainder(SetMembers values) {
            this.values = values;
        }

        Permissions narrowTo(FilledSets sets) {
            SetMembers left = values.within(sets.full().members());
            if (!left.equals(values)) {
                values = left;
                permissions = membership.template().filledWith(left);
            }
            return permissions;
        }
    }

    LoginTokenRights(Session session, Timers timers, Membership membership, RemotePeer peer, FilledSets initial) {
        this.session = session;
        this.timers = timers;
        this.membership = membership;
        this.published = initial;
        this.granted = peer.grant().permissions();
        this.rights = new RemoteRights(granted);
        this.remote = peer.with(rights);
        FilledSets outpaced = membership.outpacedSets(granted);
        if (outpaced != null) {
            SetMembers values = outpaced.credentialMembers();
            narrowing = new Narrowing(new Remainder(values), new Remainder(values));
        }
        if (membership.awaitsSync(granted)) {
            endGraceAfter(outpaced == null ? GRACE_MS_MAX : NARROWING_MS_MAX);
            checkCatchUpLater();
        }
    }

    static void endSession(Session session, RemotePeer peer) {
        session.fail(FaultCode.ofChangedRights(peer.capabilities()), Membership.CHANGED);
    }

    @Override
    public RemotePeer remote() {
        return remote;
    }

    @Override
    public void onPublished(FilledSets sets) {
        published = sets;
        Narrowing remaining = narrowing;
        boolean isAdmitted =
                remaining == null ? membership.admits(granted, sets) : tryNarrow(remaining.published.narrowTo(sets));
        if (!isAdmitted || needsNewToken()) {
            endSession(session, remote);
        }
    }

    /** Returns false if the right to read a whole collection has ended, on which a sender relies without further tests. */
    private boolean tryNarrow(Permissions left) {
        rights.setServed(left);
        rights.setPresent(left);
        session.onRemoteRightsChanged();
        return granted.read().collections().stream().filter(granted::mayReadAll).allMatch(left::mayReadAll);
    }

    @Override
    public boolean tryApplyAtHead(FilledSets sets) {
        Narrowing remaining = narrowing;
        if (remaining == null) {
            return membership.admits(granted, sets);
        }
        rights.setAtHead(remaining.atHead.narrowTo(sets));
        return true;
    }

    @Override
    public void onDecided() {
        endIfTokenIsOutdated();
    }

    private void endIfTokenIsOutdated() {
        if (needsNewToken()) {
            endSession(session, remote);
        }
    }

    /** Only a new session sends what was withheld and retries what was refused, also if the lost value has returned. */
    private boolean needsNewToken() {
        return grace == null
                && !Stream.of(published.permissions(), rights.present(), rights.atHead())
                        .allMatch(granted::equals);
    }

    @Override
    public boolean tryRenew(Membership renewed) {
        membership = renewed;
        narrowing = null;
        renewed.onSynced(granted);
        return true;
    }

    @Override
    public void close() {
        if (grace != null) {
            grace.cancel();
        }
    }

    // ---- the grace period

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
        membership.onSynced(granted);
        endGraceAfter(0);
    }

    private void endGraceAfter(long delayMs) {
        close();
        grace = timers.after(delayMs, () -> {
            grace = null;
            narrowing = null;
            endIfTokenIsOutdated();
        });
    }
}
