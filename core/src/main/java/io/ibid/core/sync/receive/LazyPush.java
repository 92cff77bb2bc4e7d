package io.ibid.core.sync.receive;

import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.EagerLinks;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;

/**
 * Whether a supplier sends its changes or only says which there are. When a unit brought nothing that another supplier had not brought before, word is
 * enough from then on. What does not come from the others soon after that word is asked for, and when they do not bring it at all twice in a row, so are
 * all changes to come. When they were only late, they get more time. So in a mesh changes travel along a tree, which mends itself. Loop only.
 */
final class LazyPush implements EagerLinks.Link {
    /** What others may bring is waited for this long, and up to three times as long. */
    private static final long PATIENCE_MS = 100;

    /** After it was asked for changes again a supplier is not silenced for so long; each time twice as long. */
    private static final long PAUSE_MS = 2_000;

    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer supplier;
    private final EagerLinks links;
    private final Runnable onPatienceEnd;
    private boolean isLazy;
    private boolean isWaiting;
    private boolean isPatient = true;
    private long patienceMs = PATIENCE_MS;
    private long pauseMs = PAUSE_MS;
    private long eagerUntilMs;
    /** How often in a row something was asked for that nobody else has brought. */
    private int misses;

    private boolean hasMissed;
    private long unit;

    /** @param onPatienceEnd what was waited for has not come */
    LazyPush(SyncHost host, SessionContext session, RemotePeer supplier, Runnable onPatienceEnd) {
        this.host = host;
        this.session = session;
        this.supplier = supplier;
        this.links = host.downloads().eagerLinks();
        this.onPatienceEnd = onPatienceEnd;
        links.eager(this);
    }

    /** A unit of the supplier was acknowledged. */
    void acknowledged(boolean wasAllKnown) {
        unit++;
        learn(wasAllKnown);
        isWaiting = false;
        isPatient = true;
        if (wasAllKnown && !isLazy && supplier.canBeLazy() && nowMs() >= eagerUntilMs && links.areEnoughWithout(this)) {
            isLazy = true;
            links.lazy(this);
            session.send(new Message.Mode(true));
        }
    }

    /** What was asked for in this unit has come from somebody else in the meantime, or it has not. */
    private void learn(boolean wasAllKnown) {
        if (hasMissed && wasAllKnown) {
            patienceMs = SyncThreshold.LAZY_WAIT_MS.cap(2 * patienceMs);
        } else if (hasMissed) {
            patienceMs = Math.max(patienceMs / 2, PATIENCE_MS);
        }
        misses = hasMissed && !wasAllKnown ? misses + 1 : 0;
        hasMissed = false;
    }

    /** Something is not here that the supplier has told of: whether others may bring it still. If not, it has to send it. */
    boolean mayWait() {
        if (isLazy && isPatient) {
            if (!isWaiting) {
                isWaiting = true;
                long awaited = unit;
                long waitMs = patienceMs + host.env().randomness().below(2 * patienceMs);
                host.env().timers().after(waitMs, () -> {
                    if (isWaiting && unit == awaited) {
                        isPatient = false;
                        session.event(onPatienceEnd);
                    }
                });
            }
            return true;
        }
        isWaiting = false;
        isPatient = true;
        // With what was asked for comes word of newer changes: while they go on, the unit would never be whole.
        misses += hasMissed ? 1 : 0;
        hasMissed = isLazy;
        if (isLazy && SyncThreshold.LAZY_MISSES.isReachedBy(misses + 1)) {
            hasMissed = false;
            misses = 0;
            eagerUntilMs = nowMs() + pauseMs;
            pauseMs = SyncThreshold.EAGER_PAUSE_MS.cap(2 * pauseMs);
            beEager();
        }
        return false;
    }

    /** Whether a unit waits for what others may bring. */
    boolean isWaiting() {
        return isWaiting && isPatient;
    }

    private void beEager() {
        isLazy = false;
        links.eager(this);
        session.send(new Message.Mode(false));
    }

    @Override
    public void becomeEager() {
        session.event(() -> {
            beEager();
            if (isWaiting) {
                isPatient = false;
                onPatienceEnd.run();
            }
        });
    }

    private long nowMs() {
        return host.env().clock().monotonicMs();
    }

    void close() {
        isWaiting = false;
        links.ended(this);
    }
}
