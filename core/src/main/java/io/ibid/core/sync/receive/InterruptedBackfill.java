package io.ibid.core.sync.receive;

import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * What we have of a backfill whose session ended before it was applied. {@link BackfillOffers} describes how it resumes.
 *
 * @param segments the changes that were received and not applied
 * @param checkpoint how far the sender had come, counting the changes that were applied progressively
 * @param tags the sender's filter tags at the checkpoint
 * @param needed documents before the checkpoint that a NEED has requested again
 */
record InterruptedBackfill(
        SortedSet<QueryKey> queries,
        List<Segment> segments,
        Message.Checkpoint checkpoint,
        SortedMap<String, Long> tags,
        List<Message.NeededDocument> needed) {

    void discard() {
        segments.forEach(Segment::discard);
    }
}
