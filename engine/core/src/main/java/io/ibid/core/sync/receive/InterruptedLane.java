package io.ibid.core.sync.receive;

import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The remains of a lane whose session ended before the lane was applied. {@link CheckpointOffers} describes how it
 * resumes.
 *
 * @param segments the changes that were received and not applied
 * @param checkpoint how far the sender had come, counting the changes that were applied progressively
 * @param tags the sender's filter tags at the checkpoint
 * @param needed documents before the checkpoint that a NEED has requested again
 * @param tokenCommit for the live lane, the commit of the resume token that its changes follow; 0 for a backfill
 * @param isRewound whether the checkpoints of the segments may hold for other queries or tags
 */
record InterruptedLane(
        SortedSet<QueryKey> queries,
        List<Segment> segments,
        Message.LaneCheckpoint checkpoint,
        SortedMap<String, Long> tags,
        List<Message.NeededDocument> needed,
        long tokenCommit,
        boolean isRewound) {

    InterruptedLane {
        if (tokenCommit != 0 && checkpoint.commit() <= tokenCommit) {
            throw new AssertionError("the live checkpoint at commit " + checkpoint.commit()
                    + " does not follow the token at commit " + tokenCommit);
        }
    }

    boolean isLive() {
        return tokenCommit != 0;
    }

    /** Returns this backfill without its queries, so that no session resumes it. */
    InterruptedLane withoutQueries() {
        return new InterruptedLane(
                Collections.emptySortedSet(), segments, checkpoint, tags, needed, tokenCommit, isRewound);
    }

    /**
     * Replaces this lane by one that names only the first needed documents, since a long RESUME may outlast every
     * session. The dropped entries count again, so the next CUT finds the others.
     */
    InterruptedLane withShortList() {
        ListBudget budget = new ListBudget(ListBudget.SHORT_BYTES);
        List<Message.NeededDocument> first = needed.stream()
                .takeWhile(wanted -> budget.tryAdd(wanted.key(), wanted.vector().size()))
                .toList();
        if (first.size() == needed.size()) {
            return this;
        }
        List<Segment> whole = segments.stream().map(Segment::share).toList();
        discard();
        return new InterruptedLane(queries, whole, checkpoint, tags, first, tokenCommit, isRewound);
    }

    void discard() {
        segments.forEach(Segment::discard);
    }
}
