package io.ibid.core.sync.receive;

import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.shared.PartialBackfill;
import io.ibid.core.sync.shared.Scratch;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * What is here of a download that has not ended: a backfill of earlier sessions.
 *
 * @param queries what it is for
 * @param staged what came and is not applied
 * @param reached how far the supplier was with what came, applied or not
 * @param tags the supplier's filter then
 * @param needed documents that have to come again all the same
 */
record InterruptedBackfill(
        SortedSet<QueryKey> queries,
        List<Segment> staged,
        Message.Milestone reached,
        SortedMap<String, Long> tags,
        List<Message.Wanted> needed)
        implements PartialBackfill {

    /** Whether all of it is where it stays. Only the session that has staged it would hear when it gets there, or that it does not. */
    boolean isSettled() {
        return staged.stream().allMatch(Segment::isSettled);
    }

    @Override
    public void discard(Scratch scratch) {
        staged.forEach(segment -> segment.discard(scratch));
    }
}
