package io.ibid.core.sync.receive;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.BackfillCounts.DocumentCount;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The checkpoint of a backfill whose first segments are saved in the store. With it the next process resumes the lane,
 * however large it is and whatever the sender has changed meanwhile.
 *
 * @param ownStore the sender has skipped the changes that came from this store id
 * @param ownCommit an eviction after this commit of ours voids the checkpoint
 * @param grant the sender's, of which only the user and the permissions are stored
 * @param position has a checkpoint
 * @param segments the ids of all segments up to the checkpoint, in the lane's order
 * @param count for the progress bar
 */
record SavedBackfill(
        StoreId ownStore,
        long ownCommit,
        Grant grant,
        ResumeToken.Partial position,
        List<Long> segments,
        DocumentCount count) {

    /** The row belongs to the last segment. That must have the greatest id, so that no process reuses one of the ids. */
    SidePut put() {
        ByteWriter out = new ByteWriter().bytes(ownStore.bytes()).text(grant.userId());
        Cbor.write(out, grant.permissions().toValue());
        position.write(out);
        out.varint(segments.size());
        segments.forEach(out::varint);
        out.varint(count.expected()).varint(count.received());
        return new SavedSegment.LaneRow(ownCommit, out.toByteArray()).put(segments.getLast());
    }

    /** @throws MalformedException if the row is invalid */
    static SavedBackfill read(SavedSegment.LaneRow row) {
        ByteReader in = new ByteReader(row.lane());
        StoreId ownStore = StoreId.of(in.bytes(StoreId.LENGTH));
        String userId = in.text();
        if (!(Cbor.read(in) instanceof Value.Struct permissions)) {
            throw new MalformedException("permissions that are not an object");
        }
        ResumeToken.Partial position = ResumeToken.Partial.read(in);
        List<Long> segments = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            segments.add(in.varint());
        }
        DocumentCount count = new DocumentCount(in.varint());
        count.add(in.varint());
        in.expectEnd();
        Grant grant =
                new Grant(userId, Permissions.parseWithSets(permissions), Value.Struct.EMPTY, false, 0, Grant.NEVER);
        return new SavedBackfill(ownStore, row.ownCommit(), grant, position, segments, count);
    }

    /** Returns whether all segments are there, and the store still has every document on which they may build. */
    boolean isValid(Map<Long, Segment> saved, Published opened) {
        return position.checkpoint() != null
                && saved.keySet().containsAll(segments)
                && opened.storeId().equals(ownStore)
                && !SyncThreshold.RESUME_EVICTIONS.isExceededBy(opened.image().evictions())
                && opened.evictedAfter(ownCommit, 1).isEmpty();
    }

    /** Returns the lane, which has its own shares of the segments. */
    InterruptedLane restore(Map<Long, Segment> saved) {
        return new InterruptedLane(
                position.queries(),
                segments.stream()
                        .map(id -> Objects.requireNonNull(saved.get(id)).share())
                        .toList(),
                Objects.requireNonNull(position.checkpoint()),
                position.tags(),
                List.of(),
                0,
                /* isRewound= */ false);
    }
}
