package io.ibid.core.sync.send;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Map;
import java.util.TreeMap;

/**
 * The cycle of a session's units, from CUT to ACK, and the commits that the cycle has reached. At most one CUT is
 * unanswered. Loop only.
 *
 * <pre>
 *          CUT                       NEED
 * OPEN  -------->  AWAITING_RESPONSE  ------->  RESENDING
 *       &lt;--------                     &lt;-------
 *          ACK                       CUT
 * </pre>
 */
final class SendUnit {
    private static final long DIGEST_WINDOW_MS = 100;
    /**
     * Bounds the needed documents of a resumed lane, whose true number of entries is unknown. The entries that
     * NEED requests stay staged, so a session that reaches the bound has made progress.
     */
    private static final long RESUMED_ENTRIES_MAX = 100_000;

    private static final long OVERDUE_RESPONSE_MS = 500;

    private sealed interface Phase extends CheckedPhase<Phase> {
        /** Every CUT was acknowledged. */
        record Open() implements Phase {}

        /** A CUT awaits its response. CHUNKs that are sent now belong to the next unit. */
        record AwaitingResponse(UnacknowledgedUnit unit) implements Phase {}

        /** The remote peer has answered with NEED and applied nothing. The next CUT closes the same unit again. */
        record Resending(UnacknowledgedUnit unit) implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case AwaitingResponse awaiting -> this instanceof Open || this instanceof Resending;
                case Open open -> this instanceof AwaitingResponse;
                case Resending resending -> this instanceof AwaitingResponse;
            };
        }

        @Override
        default boolean isOnHotPath() {
            return true;
        }
    }

    /** A unit from its first CUT to its ACK. */
    private static final class UnacknowledgedUnit {
        /** The extent that its CUTs have closed. */
        private Extent extent = Extent.LIVE_LANE;
        /** How often NEED has named each document. */
        private final Map<DocumentKey, Integer> needsByDocument = new TreeMap<>();
        /** The sum of {@link #needsByDocument}. */
        private long needs;
    }

    /** What a unit closes. Each constant includes the earlier ones. */
    private enum Extent {
        LIVE_LANE,
        /** Until the ACK, the remote peer lacks documents that are older than its last ACK. */
        BACKFILL,
        /** The backfill carries a collection that a sync scope has withheld. */
        REOPENED_COLLECTION
    }

    private Phase phase = new Phase.Open();

    /** The commit of the last CUT, or of the resume token before the first CUT. Never decreases. */
    private long lastCut;

    /** The commit of the last ACK, or of the resume token. Equals {@link #lastCut} while the phase is OPEN. */
    private long acknowledged;

    /** When the live lane last had sent all changes. */
    private long atHeadAtMs;

    /** Our newest published commit. Never decreases, but a commit may be reported twice. */
    private long head;

    /** Our newest commit with changes that did not come from the remote peer itself. */
    private long lastNews;

    /** Our newest commit when RESUME arrived, which is at least that of our HELLO. */
    private long headAtResume;

    private long lastCutAtMs;

    /** The sequence number of the live lane's last CHUNK before the last CUT. */
    private long lastCutSequence;

    /** How many entries of earlier sessions NEED may name in addition to those of this unit. */
    private long earlierEntries;

    void start(long commit, long nowMs) {
        head = commit;
        headAtResume = commit;
        lastNews = commit;
        lastCutAtMs = nowMs;
    }

    /** Accepts the commit of the remote peer's resume token as acknowledged. */
    void resumeAt(long commit) {
        if (isInFlight() || lastCut != 0 || commit > head) {
            throw new AssertionError("the units cannot resume at commit " + commit + ": " + this);
        }
        lastCut = commit;
        acknowledged = commit;
    }

    /** @param isNews false if the commit holds only what the remote peer has sent us */
    void onCommit(long commit, boolean isNews) {
        if (commit < head) {
            throw new AssertionError("the head cannot go back to commit " + commit + ": " + this);
        }
        head = commit;
        if (isNews) {
            lastNews = commit;
        }
    }

    // ---- CUT, ACK and NEED

    void onCut(Message.Cut cut, boolean closesReopened, long nowMs) {
        if (cut.commit() < lastCut || cut.sequence() < lastCutSequence) {
            throw new AssertionError("a CUT cannot go back to commit " + cut.commit() + ": " + this);
        }
        UnacknowledgedUnit unit =
                phase instanceof Phase.Resending resending ? resending.unit() : new UnacknowledgedUnit();
        phase = phase.transitionTo(new Phase.AwaitingResponse(unit), this);
        lastCut = cut.commit();
        lastCutAtMs = nowMs;
        lastCutSequence = cut.sequence();
        if (closesReopened) {
            unit.extent = Extent.REOPENED_COLLECTION;
        } else if (cut.backfillLane() != 0 && unit.extent == Extent.LIVE_LANE) {
            unit.extent = Extent.BACKFILL;
        }
    }

    /**
     * Called when a lane continues from a checkpoint, so that NEED may name entries that an earlier session has sent.
     */
    void onLaneResumed() {
        earlierEntries = RESUMED_ENTRIES_MAX;
    }

    void on(Message.Ack ack) {
        requireUnansweredCut(ack);
        if (ack.commit() != lastCut) {
            throw new ProtocolException("ACK of " + ack.commit() + ", but the CUT was of " + lastCut);
        }
        phase = phase.transitionTo(new Phase.Open(), this);
        acknowledged = lastCut;
    }

    /** @param sentDocuments how many entries the unit has carried so far, including those that were sent again */
    void on(Message.Need need, long sentDocuments) {
        UnacknowledgedUnit unit = requireUnansweredCut(need);
        unit.needs += need.documents().size();
        if (unit.needs > sentDocuments + earlierEntries) {
            throw new ProtocolException(
                    FaultCode.NEED, "NEED of " + unit.needs + " documents of a unit that has carried " + sentDocuments);
        }
        phase = phase.transitionTo(new Phase.Resending(unit), this);
        for (Message.NeededDocument document : need.documents()) {
            DocumentKey key = document.key();
            int times = unit.needsByDocument.merge(key, 1, Integer::sum);
            if (SyncThreshold.NEEDS_PER_DOCUMENT.isReachedBy(times)) {
                throw new ProtocolException(
                        FaultCode.NEED,
                        "document " + key.id() + " in " + key.collection() + " was needed " + times
                                + " times in one unit");
            }
        }
    }

    private UnacknowledgedUnit requireUnansweredCut(Message answer) {
        if (phase instanceof Phase.AwaitingResponse awaiting) {
            return awaiting.unit();
        }
        throw new ProtocolException(answer.label() + " without an unanswered CUT");
    }

    // ---- state

    boolean isAwaitingResponse() {
        return phase instanceof Phase.AwaitingResponse;
    }

    /** Returns whether a CUT has closed a unit that is not acknowledged yet. */
    boolean isInFlight() {
        return !(phase instanceof Phase.Open);
    }

    /** Returns whether the next CUT has something to close, given the sequence number of the live lane's last CHUNK. */
    boolean hasContent(long liveSequence) {
        return phase instanceof Phase.Resending || liveSequence > lastCutSequence;
    }

    private Extent extent() {
        return switch (phase) {
            case Phase.Open open -> Extent.LIVE_LANE;
            case Phase.AwaitingResponse awaiting -> awaiting.unit().extent;
            case Phase.Resending resending -> resending.unit().extent;
        };
    }

    boolean closesReopenedCollection() {
        return extent() == Extent.REOPENED_COLLECTION;
    }

    long head() {
        return head;
    }

    long lastCut() {
        return lastCut;
    }

    /** Returns whether no CUT and no resume token has reached the commit that we had at connection. */
    boolean isBehindResume() {
        return lastCut < headAtResume;
    }

    long lastCutAtMs() {
        return lastCutAtMs;
    }

    long acknowledged() {
        return acknowledged;
    }

    /** Returns the commit after which the changes of the closed unit begin. A backfill has changes of any commit. */
    long carriesChangesAfter() {
        return extent() == Extent.LIVE_LANE ? acknowledged : 0;
    }

    /**
     * Returns the commit up to which the remote peer has everything. That includes later commits than its last ACK, if
     * they all came from that peer.
     */
    long syncedUpTo() {
        if (extent() != Extent.LIVE_LANE) {
            return 0;
        }
        return lastNews <= acknowledged ? head : acknowledged;
    }

    void onLiveLaneAtHead(long nowMs) {
        atHeadAtMs = nowMs;
    }

    /**
     * Returns how much longer the live lane batches changes; 0 or less if it may send now. Once the response is
     * overdue, the lane backs off exponentially. Otherwise a slow receiver would get every version of each document in
     * its next unit, and would take longer still for that one.
     */
    long batchDelayMs(long windowMs, long nowMs) {
        if (!isAwaitingResponse()) {
            return 0;
        }
        long waitedMs = atHeadAtMs - lastCutAtMs;
        return (waitedMs < OVERDUE_RESPONSE_MS ? lastCutAtMs + windowMs : atHeadAtMs + waitedMs) - nowMs;
    }

    /**
     * Returns how much longer a lazy live lane collects digests, so that many share one CUT and one ACK. A response to
     * NEED does not wait.
     */
    long digestDelayMs(long nowMs) {
        return phase instanceof Phase.Resending ? 0 : lastCutAtMs + DIGEST_WINDOW_MS - nowMs;
    }

    /**
     * Returns how much longer the CUT of an empty unit waits; 0 if it is due. It waits longer if all new commits came
     * from the remote peer.
     */
    long heartbeatDelayMs(long nowMs) {
        SyncThreshold delay = lastNews > lastCut ? SyncThreshold.EMPTY_UNIT_MS : SyncThreshold.OWN_EMPTY_UNIT_MS;
        return delay.isReachedBy(nowMs - lastCutAtMs) ? 0 : lastCutAtMs + delay.value() - nowMs;
    }

    @Override
    public String toString() {
        return "unit=" + phase.name() + " cut=" + lastCut + " acked=" + acknowledged + " head=" + head;
    }
}
