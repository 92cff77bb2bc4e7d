package io.ibid.core.sync.receive;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One lane of a session: the queries that its next CUT completes, the changes staged so far, and the sender's last
 * checkpoint. A backfill lane ends with its CUT or with the session. The live lane stays in {@link Phase#STAGING}. Loop
 * only.
 */
final class ReceiveLane {

    private enum Phase implements CheckedPhase<Phase> {
        NEW,
        /** Changes are staged until the CUT. */
        STAGING,
        /** {@link ProgressiveApplier} commits staged changes before the CUT. */
        PROGRESSIVE,
        /** All its queries were cancelled. Changes are dropped as they arrive, and the CUT still comes. */
        ABANDONED,
        /** Its CUT has arrived, and its changes belong to the unit. */
        COMPLETE,
        /** The session has ended first, and its changes belong to an {@link InterruptedLane}. */
        INTERRUPTED;

        @Override
        public boolean canBecome(Phase next) {
            return switch (this) {
                case NEW -> next == STAGING || next == PROGRESSIVE;
                // A further RESUME_OK adds queries to a lane, which starts it again.
                case STAGING, PROGRESSIVE -> next != NEW;
                case ABANDONED -> next != NEW && next != INTERRUPTED;
                case COMPLETE, INTERRUPTED -> false;
            };
        }
    }

    /** Why no later session may resume a backfill. */
    enum NoResume {
        /** The lane carries only the collections whose sync scope has opened. */
        REOPENED_COLLECTIONS,
        /** The lane carries only a part of what its queries select; the rest is live. */
        PARTLY_LIVE,
        /** The lane continues from a checkpoint or a parked position that we named before an eviction. */
        POSITION_BEFORE_EVICTION,
        /** Documents that the sender believes we hold were evicted. */
        EVICTION,
        /** The next session must reconcile, and a backfill that resumes is not reconciled. */
        MUST_RECONCILE
    }

    private final int number;
    private final Staging staging;
    private final CreditWindow credit;
    private final LanePriority priority = new LanePriority();

    private Phase phase = Phase.NEW;

    /** The first reason that has forbidden resuming; null while a later session may resume the backfill. */
    private @Nullable NoResume noResume;

    /**
     * Whether the sender has rewound the lane. Only the last checkpoint is valid then, because those of earlier
     * segments may hold for fewer queries, or for another filter.
     */
    private boolean isRewound;

    private SortedSet<Long> queries = Collections.emptySortedSet();

    /** The sender's filter tags at the last checkpoint. */
    private SortedMap<String, Long> tags = Message.NO_TAGS;

    /** For a resumed backfill, the documents that an earlier session has named in NEED, and that must be sent again. */
    private List<Message.NeededDocument> needed = List.of();

    /** Whether no entry has ended in the last CHUNK. */
    private boolean isInLargeEntry;

    ReceiveLane(int number, Staging staging, CreditWindow credit) {
        this.number = number;
        this.staging = staging;
        this.credit = credit;
    }

    private void transitionTo(Phase next) {
        if (number == ReceiveLanes.LIVE && next != Phase.STAGING) {
            throw new AssertionError("the live lane cannot become " + next + ": " + this);
        }
        phase = phase.transitionTo(next, this);
    }

    private void assertOpen() {
        if (phase != Phase.STAGING && phase != Phase.PROGRESSIVE && phase != Phase.ABANDONED) {
            throw new AssertionError("changes are staged on a lane that is not open: " + this);
        }
    }

    Staging staging() {
        return staging;
    }

    LanePriority priority() {
        return priority;
    }

    /** Returns the ids of the queries that the lane's next CUT completes. */
    SortedSet<Long> queries() {
        return queries;
    }

    /**
     * Opens the lane, or adds queries to it. In the second case the sender rewinds the lane, so its checkpoint is void.
     */
    void open(Message.ResumeOk ok, boolean isProgressive) {
        noteRewind();
        staging.setCheckpoint(null);
        SortedSet<Long> all = new TreeSet<>(queries);
        all.addAll(ok.queries());
        all.addAll(ok.returning());
        queries = all.isEmpty() ? Collections.emptySortedSet() : Collections.unmodifiableSortedSet(all);
        transitionTo(isProgressive ? Phase.PROGRESSIVE : Phase.STAGING);
    }

    /** Continues the lane of an earlier session. */
    void resume(InterruptedLane earlier) {
        if (earlier.isLive() != (number == ReceiveLanes.LIVE)) {
            throw new AssertionError("a lane resumes one of the other kind at commit "
                    + earlier.checkpoint().commit() + ": " + this);
        }
        if (!Segment.areFlushed(earlier.segments())) {
            throw new AssertionError("the checkpoint at commit "
                    + earlier.checkpoint().commit() + " covers changes that are not staged: " + this);
        }
        staging.prepend(earlier.segments());
        staging.setCheckpoint(earlier.checkpoint());
        tags = earlier.tags();
        isRewound = earlier.isRewound() && !earlier.segments().isEmpty();
        needed = List.copyOf(earlier.needed());
    }

    /** @param currentTags the sender's filter tags, including those of this CHUNK */
    void stage(Message.Chunk chunk, SortedMap<String, Long> currentTags) {
        assertOpen();
        credit.consume(chunk.length());
        priority.countReceived(chunk.length());
        staging.setReadAt(chunk.readAt(), phase == Phase.PROGRESSIVE);
        List<Message.Entry> entries = phase == Phase.ABANDONED ? List.of() : chunk.entries();
        // A large entry gets a block of its own, so that it stays reusable when a document behind it changes.
        int large = isInLargeEntry && entries.size() > 1 ? 1 : 0;
        Stream.of(entries.subList(0, large), entries.subList(large, entries.size()))
                .filter(block -> !block.isEmpty())
                .forEach(staging::add);
        isInLargeEntry = chunk.entries().isEmpty();
        staging.endChunk(chunk.length());
        if (chunk.checkpoint() != null) {
            if (!currentTags.equals(tags)) {
                noteRewind();
            }
            staging.setCheckpoint(chunk.checkpoint());
            tags = currentTags;
            if (chunk.length() == 0) {
                // A page of HELD ends here. The sender flushes at such a point, so it could not reuse a run that spans
                // it.
                staging.seal();
            }
        }
    }

    /** Stages a segment of an earlier session as if its entries had arrived now. */
    void reuse(Segment segment, long readAt) {
        assertOpen();
        staging.setReadAt(readAt, phase == Phase.PROGRESSIVE);
        if (phase == Phase.ABANDONED) {
            segment.discard();
        } else {
            staging.reuse(segment);
        }
    }

    private void noteRewind() {
        isRewound |= staging.checkpoint() != null;
    }

    /** Returns whether a unit has begun to arrive, perhaps with only a part of its first entry. */
    boolean isInUnit() {
        return isInLargeEntry || staging.bytes() != 0;
    }

    /** Makes the backfill start over if the session ends before its CUT. */
    void forbidResume(NoResume reason) {
        if (noResume == null) {
            noResume = reason;
        }
    }

    /**
     * Returns whether batches may be committed before the CUT. They may not while needed documents are missing from
     * them.
     */
    boolean isProgressive() {
        return phase == Phase.PROGRESSIVE && needed.isEmpty();
    }

    /** Returns whether the lane keeps its changes until the CUT, so that no batch of it is in the store. */
    boolean isStaging() {
        return phase == Phase.STAGING;
    }

    /** Returns whether an earlier session has asked for documents that a resumed lane must name again. */
    boolean hasNeededDocuments() {
        return !needed.isEmpty();
    }

    /** Returns the progress that the resume token records once all segments up to this one are committed. */
    ResumeToken.Partial progressAfter(Segment last, SortedSet<QueryKey> keys) {
        return new ResumeToken.Partial(keys, noResume == null && !isRewound ? last.checkpoint() : null, tags);
    }

    /** Takes back a progressive batch that could not be committed. The rest of the backfill waits for the CUT. */
    void restage(List<Segment> batch) {
        assertOpen();
        staging.prepend(batch);
        if (phase == Phase.PROGRESSIVE) {
            transitionTo(Phase.STAGING);
        }
    }

    void abandon() {
        transitionTo(Phase.ABANDONED);
        staging.discard();
    }

    /**
     * Ends the backfill at its CUT.
     *
     * @param keys those of its queries that are still wanted
     * @return its changes, and what another session could resume if this one ends before they are committed
     */
    InterruptedLane complete(SortedSet<QueryKey> keys, Message.Cut cut, SortedMap<String, Long> currentTags) {
        transitionTo(Phase.COMPLETE);
        return new InterruptedLane(
                noResume != null ? Collections.emptySortedSet() : keys,
                new ArrayList<>(staging.takeAll()),
                checkpointOf(cut),
                currentTags,
                new ArrayList<>(),
                0,
                isRewound);
    }

    /** Removes and returns the changes of the live lane that the CUT closes. */
    List<Segment> cut(Message.Cut cut, SortedMap<String, Long> currentTags) {
        isInLargeEntry = false;
        List<Segment> closed = staging.takeAll();
        staging.setCheckpoint(checkpointOf(cut));
        tags = currentTags;
        return closed;
    }

    private static Message.LaneCheckpoint checkpointOf(Message.Cut cut) {
        return new Message.LaneCheckpoint(cut.commit(), null, cut.commit(), cut.chain());
    }

    /**
     * Returns the changes that the live lane has brought since the token, or null if no checkpoint covers any of them.
     * Called at the end of the session. Entries that a NEED has dropped count again, so the next CUT finds out which of
     * them still lack their base.
     *
     * @param closed the lane's segments that a CUT has closed
     */
    @Nullable
    InterruptedLane interruptAfter(ResumeToken token, List<Segment> closed) {
        Message.LaneCheckpoint checkpoint = staging.checkpoint();
        if (checkpoint == null || checkpoint.commit() <= token.commit()) {
            return null;
        }
        List<Segment> segments = Stream.concat(closed.stream(), staging.seal().stream())
                .map(Segment::share)
                .toList();
        return new InterruptedLane(token.complete(), segments, checkpoint, tags, List.of(), token.commit(), isRewound);
    }

    /**
     * Ends the backfill because the session has ended.
     *
     * @param keys those of its queries that are still wanted
     * @return null if the backfill has to start over
     */
    @Nullable
    InterruptedLane interrupt(SortedSet<QueryKey> keys) {
        Message.LaneCheckpoint checkpoint = staging.checkpoint();
        // The lane may be abandoned, or complete if a full heap has aborted its CUT.
        if (checkpoint == null || noResume != null || !phase.canBecome(Phase.INTERRUPTED) || keys.isEmpty()) {
            return null;
        }
        transitionTo(Phase.INTERRUPTED);
        return new InterruptedLane(keys, staging.takeAll(), checkpoint, tags, needed, 0, isRewound);
    }

    @Override
    public String toString() {
        Message.LaneCheckpoint checkpoint = staging.checkpoint();
        return "lane " + number + " " + phase + " queries=" + queries.size() + " staged=" + staging.bytes()
                + (checkpoint == null ? "" : " checkpoint=" + checkpoint.commit())
                + (noResume == null ? "" : " noResume=" + noResume);
    }
}
