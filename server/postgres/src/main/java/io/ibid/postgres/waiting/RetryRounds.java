package io.ibid.postgres.waiting;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectorCheckpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Attempts the waiting writes again, in rounds: it adds a {@link RetryMarker} for each to the feed. Nothing tells the
 * connector of a granted privilege, or of a parent in a table that it does not follow, so it polls with backoff.
 * Confined to the push's thread.
 */
public final class RetryRounds {
    private static final long PAUSE_MS_MIN = 500;
    private static final long PAUSE_MS_MAX = 15_000;

    /** A pause is this many times as long as the pushes of the round, so that other writes keep most of the time. */
    private static final int PAUSE_PER_WORK = 4;

    /** The markers that are added at once, unless a commit has more. Other writes pass between two such steps. */
    private static final int STEP_MARKERS = 500;

    /**
     * What makes the next round due early if it changes.
     *
     * @param endings how often the operator has ended waits
     */
    private record Circumstances(long writes, Set<String> followed, long endings) {}

    private final ConnectorSession session;

    /** The feed's sequence number that must be confirmed before the next step. */
    private long awaited;

    /** The last waiting write that the running round has seen, or 0 between rounds. */
    private long reached;

    private Circumstances atStart = new Circumstances(0, Set.of(), 0);
    private long changedAtMs;
    private long endedAtMs;
    private long workMs;

    public RetryRounds(ConnectorSession session) {
        this.session = session;
        this.changedAtMs = monotonicMs();
        this.endedAtMs = changedAtMs - PAUSE_MS_MIN;
    }

    /** Counts the time of a push that has attempted waiting writes. */
    public void onWorked(long ms) {
        workMs += ms;
    }

    /** Adds the next markers if they are due. Returns how long an idle push may sleep before the next call. */
    public long advance(ConnectorCheckpoint from) throws InterruptedException {
        if (from.confirmed().sequence() < awaited) {
            return PAUSE_MS_MIN;
        }
        if (reached == 0) {
            long writes =
                    WaitingWrites.read(session.feed(), WaitingWrites::totals).writes();
            if (writes == 0) {
                atStart = new Circumstances(0, Set.of(), 0);
                endedAtMs = monotonicMs();
                return Long.MAX_VALUE;
            }
            Circumstances now = new Circumstances(
                    writes, session.tables().keySet(), session.activity().endings());
            long nowMs = monotonicMs();
            changedAtMs = now.equals(atStart) ? changedAtMs : nowMs;
            long backoffMs = Math.clamp((nowMs - changedAtMs) / 8, PAUSE_MS_MIN, PAUSE_MS_MAX);
            long leftMs = endedAtMs + Math.max(backoffMs, PAUSE_PER_WORK * workMs) - nowMs;
            if (leftMs > 0) {
                return leftMs;
            }
            atStart = now;
            workMs = 0;
        }
        List<ConnectorEvent> markers = WaitingWrites.read(session.feed(), this::nextMarkers);
        if (markers.isEmpty()) {
            reached = 0;
            endedAtMs = monotonicMs();
        } else {
            session.feed().append(markers);
            awaited = session.feed().lastSequence();
        }
        return PAUSE_MS_MIN;
    }

    /** Returns the markers of the next commits that have a write which can be attempted. */
    private List<ConnectorEvent> nextMarkers(WaitingWrites waiting) {
        MarkerBatch step = new MarkerBatch(waiting, session.feed().spareBytes(waiting.image()));
        waiting.scanAfter(reached, step::add);
        step.endCommit();
        return step.markers;
    }

    /** Collects the markers that are added at once. */
    private final class MarkerBatch {
        private final WaitingWrites waiting;
        private final List<ConnectorEvent> markers = new ArrayList<>();
        private final List<ConnectorEvent> ofCommit = new ArrayList<>();
        private final long waitMs =
                WaitSetting.millis(session.store().configuration().fields());
        private boolean isCommitDue;
        private long spareBytes;

        MarkerBatch(WaitingWrites waiting, long spareBytes) {
            this.waiting = waiting;
            this.spareBytes = spareBytes;
        }

        boolean add(WaitingWrite write) {
            if (!ofCommit.isEmpty()
                    && ofCommit.getLast().commit() != write.event().commit()) {
                endCommit();
                if (markers.size() >= STEP_MARKERS) {
                    return false;
                }
            }
            boolean isLast = waiting.isEnded(write.sequence())
                    || (write.isRefused() && session.scheduler().nowMs() - write.sinceMs() >= waitMs);
            ConnectorEvent marker = new RetryMarker(write.sequence(), WaitingWrite.sizeOf(write.event()), isLast)
                    .toEvent(write.event());
            spareBytes -= WaitingWrite.sizeOf(marker);
            if (spareBytes < 0) {
                return false;
            }
            ofCommit.add(marker);
            isCommitDue |=
                    isLast || !session.pausedCollections().contains(marker.key().collection());
            reached = write.sequence();
            return true;
        }

        void endCommit() {
            if (isCommitDue) {
                markers.addAll(ofCommit);
            } else {
                spareBytes += ofCommit.stream().mapToLong(WaitingWrite::sizeOf).sum();
            }
            ofCommit.clear();
            isCommitDue = false;
        }
    }

    private long monotonicMs() {
        return session.scheduler().monotonicMs();
    }
}
