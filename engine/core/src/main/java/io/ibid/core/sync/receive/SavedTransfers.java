package io.ibid.core.sync.receive;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.BackfillCounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/** At startup: turns what {@link StagingSaver} has stored into interrupted transfers. Stateless. */
final class SavedTransfers {
    private static final Logger log = Logs.of(SavedTransfers.class);

    private SavedTransfers() {}

    static SortedMap<StoreId, InterruptedTransfer> load(
            StagingStorage staging, Published opened, BackfillCounts counts) {
        SortedMap<StoreId, List<SavedSegment>> bySender = new TreeMap<>();
        for (SavedSegment saved : staging.loadSaved()) {
            bySender.computeIfAbsent(saved.sender(), first -> new ArrayList<>()).add(saved);
        }
        SortedMap<StoreId, InterruptedTransfer> transfers = new TreeMap<>();
        bySender.forEach((sender, rows) -> transfers.put(sender, restore(rows, staging, opened, counts)));
        return transfers;
    }

    /** @param rows those of one sender, newest first */
    private static InterruptedTransfer restore(
            List<SavedSegment> rows, StagingStorage staging, Published opened, BackfillCounts counts) {
        PeerKey peer = PeerKey.of(rows.getFirst().peerKey());
        Map<Long, Segment> segments = new LinkedHashMap<>();
        for (SavedSegment saved : rows) {
            Segment segment = new Segment(new Blocks(staging, saved), saved.isPartialEntry());
            segment.sealSaved(saved.baseline());
            if (peer.equals(PeerKey.of(saved.peerKey()))) {
                segments.put(saved.id(), segment);
            } else {
                segment.discard();
            }
        }

        Grant grant = null;
        List<InterruptedLane> lanes = new ArrayList<>();
        for (SavedBackfill backfill : longestFirst(segments, opened)) {
            boolean isOfOtherQueries = lanes.stream()
                    .allMatch(lane -> Collections.disjoint(
                            lane.queries(), backfill.position().queries()));
            if (isOfOtherQueries
                    && (grant == null || grant.equals(backfill.grant()))
                    && backfill.isValid(segments, opened)) {
                grant = backfill.grant();
                lanes.add(backfill.restore(segments));
                counts.put(peer, backfill.position().queries(), backfill.count());
            }
        }
        return new InterruptedTransfer(peer, grant, lanes, List.copyOf(segments.values()));
    }

    private static List<SavedBackfill> longestFirst(Map<Long, Segment> segments, Published opened) {
        List<SavedBackfill> backfills = new ArrayList<>();
        for (long id : segments.keySet()) {
            try {
                SavedSegment.LaneRow row =
                        SavedSegment.LaneRow.of(opened.image().snapshot(), id);
                if (row != null) {
                    backfills.add(SavedBackfill.read(row));
                }
            } catch (IbidException e) {
                log.warn("Cannot read the checkpoint of a backfill, so it resumes earlier: {}", e.getMessage());
            }
        }
        backfills.sort(Comparator.comparingInt(backfill -> -backfill.segments().size()));
        return backfills;
    }
}
