package io.ibid.core.sync.receive;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Env;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses whether a sender pushes changes (eager) or only digests of them (lazy), so that in a mesh the changes travel
 * along a tree that repairs itself.
 *
 * <p>A session turns lazy when a unit brought nothing new and another session is eager. If a digest then names a change
 * that we lack, the unit waits for another peer to bring it, and after a timeout we request it with NEED. The timeout
 * grows when the other peers were only late. When they miss changes twice in a row, the session turns eager again. Loop
 * only.
 */
final class LazyPush {
    /** The shortest timeout. Jitter makes each wait up to three times as long. */
    private static final long TIMEOUT_MS_MIN = 100;

    /** A session that had to turn eager stays so for this long, and twice as long each time. */
    private static final long EAGER_MS_MIN = 2_000;

    private enum Mode {
        EAGER,
        LAZY
    }

    /** The current unit's wait for other peers. */
    private enum Wait {
        NONE,
        RUNNING,
        OVER
    }

    /** The modes of all sessions of one database. At least one session stays eager. */
    static final class Group {
        private final Set<LazyPush> eager = new LinkedHashSet<>();
        private final Set<LazyPush> lazy = new LinkedHashSet<>();
    }

    private final ReceiveContext context;
    private final Group group;
    private final Runnable onWaitOver;

    private Mode mode = Mode.EAGER;
    private Wait wait = Wait.NONE;
    private long timeoutMs = TIMEOUT_MS_MIN;
    private final Backoff eagerPeriod = new Backoff(EAGER_MS_MIN, SyncThreshold.EAGER_PAUSE_MS::cap);
    private long eagerUntilMs;

    /** The number of acknowledged units, by which a timer notices that its unit no longer waits. */
    private long acknowledgedUnits;

    /** Whether the current unit has needed a change while the session was lazy. */
    private boolean hasSentNeed;

    /** How often in a row we requested a change that no other peer brought. */
    private int misses;

    /** @param onWaitOver called when the unit shall not wait any longer */
    LazyPush(ReceiveContext context, Runnable onWaitOver) {
        this.context = context;
        this.group = context.registry().lazyPushGroup();
        this.onWaitOver = onWaitOver;
        group.eager.add(this);
    }

    /** @param wasRedundant whether the unit had changes, and we knew all of them already */
    void onAcknowledged(boolean wasRedundant) {
        acknowledgedUnits++;
        wait = Wait.NONE;
        if (hasSentNeed) {
            // A redundant unit after a NEED shows that another peer was only late.
            timeoutMs = wasRedundant
                    ? SyncThreshold.LAZY_WAIT_MS.cap(2 * timeoutMs)
                    : Math.max(timeoutMs / 2, TIMEOUT_MS_MIN);
        }
        misses = hasSentNeed && !wasRedundant ? misses + 1 : 0;
        hasSentNeed = false;
        if (wasRedundant
                && mode == Mode.EAGER
                && context.monotonicMs() >= eagerUntilMs
                && group.eager.stream().anyMatch(other -> other != this)) {
            switchTo(Mode.LAZY);
        }
    }

    /**
     * Called when the unit builds on changes that we lack. Returns whether the unit waits for other peers; if not, the
     * caller sends NEED.
     */
    boolean tryWait() {
        if (mode == Mode.LAZY && wait != Wait.OVER) {
            if (wait == Wait.NONE) {
                startWait();
            }
            return true;
        }
        wait = Wait.NONE;
        // The response to a NEED brings digests of newer changes. While those keep coming the unit never completes, so
        // each round is a miss.
        misses += hasSentNeed ? 1 : 0;
        hasSentNeed = mode == Mode.LAZY;
        if (mode == Mode.LAZY && SyncThreshold.LAZY_MISSES.isReachedBy(misses + 1)) {
            hasSentNeed = false;
            misses = 0;
            eagerUntilMs = context.monotonicMs() + eagerPeriod.nextDelayMs();
            switchTo(Mode.EAGER);
        }
        return false;
    }

    private void startWait() {
        wait = Wait.RUNNING;
        long unit = acknowledgedUnits;
        Env env = context.env();
        env.timers().after(timeoutMs + env.randomness().below(2 * timeoutMs), () -> {
            if (unit == acknowledgedUnits) {
                context.session().event(this::endWait);
            }
        });
    }

    private void endWait() {
        if (wait != Wait.NONE) {
            wait = Wait.OVER;
            onWaitOver.run();
        }
    }

    boolean isWaiting() {
        return wait == Wait.RUNNING;
    }

    private void switchTo(Mode next) {
        mode = next;
        group.eager.remove(this);
        group.lazy.remove(this);
        (next == Mode.LAZY ? group.lazy : group.eager).add(this);
        if (group.eager.isEmpty()) {
            throw new AssertionError("the last eager session has turned lazy: " + context.session());
        }
        context.session().send(new Message.Mode(next == Mode.LAZY));
    }

    /** Leaves the group. When the last eager session ends, all lazy ones turn eager. */
    void close() {
        group.lazy.remove(this);
        if (group.eager.remove(this) && group.eager.isEmpty()) {
            List.copyOf(group.lazy).forEach(LazyPush::takeOver);
        }
    }

    private void takeOver() {
        context.session().event(() -> {
            switchTo(Mode.EAGER);
            endWait();
        });
    }

    @Override
    public String toString() {
        return "push=" + mode;
    }
}
