package io.ibid.core.sync.receive;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.shared.CreditWindow;
import io.ibid.core.sync.shared.Scratch;
import io.ibid.core.sync.wire.ByLane;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * All that a supplier has sent and that is not applied yet: on the live lane and on each backfill what has come since its last CUT, and the
 * unit that a CUT has closed. Loop only.
 */
final class ReceiveLanes {
    private static final int LIVE = 0;

    private final LocalSubscriptions own;
    private final Function<CreditWindow, ReceiveLane> lanes;
    /** The open ones, by number. */
    private final ByLane<ReceiveLane> byNumber = new ByLane<>();
    /** By number too, but it counts for the whole session. */
    private final ByLane<CreditWindow> credits = new ByLane<>();

    private final long creditBytes;

    private boolean hasBegunEverything;
    private List<Segment> unit = List.of();
    /** The backfills that are a part of the unit. */
    private List<InterruptedBackfill> closed = List.of();

    ReceiveLanes(LocalSubscriptions own, long creditBytes, Function<CreditWindow, ReceiveLane> lanes) {
        this.own = own;
        this.creditBytes = creditBytes;
        this.lanes = lanes;
    }

    ReceiveLane open(Message.ResumeOk ok) {
        ReceiveLane lane = byNumber.get(
                ok.lane(), number -> lanes.apply(credits.get(number, any -> new CreditWindow(creditBytes))));
        lane.open(ok);
        if (lane.queries().contains(Message.Query.EVERYTHING)) {
            if (hasBegunEverything) {
                lane.mustBeginAgain(); // it brings only the collections whose scope has opened
            }
            hasBegunEverything = true;
        }
        return lane;
    }

    /** The supplier has opened its lanes. */
    boolean isOpen() {
        return byNumber.find(LIVE) != null;
    }

    /** How many bytes the supplier may send on the lane in all, when that is worth a message now; else 0. */
    long toGrant(int number) {
        CreditWindow credit = credits.find(number);
        return credit == null ? 0 : credit.toGrant();
    }

    /** The lane that a message speaks of. */
    ReceiveLane get(int number, String message) {
        ReceiveLane lane = byNumber.find(number);
        if (lane == null) {
            throw new ProtocolException(message + " on lane " + number + ", which is not open");
        }
        return lane;
    }

    /** The bytes that are staged on the live lane. */
    long liveBytes() {
        ReceiveLane live = byNumber.find(LIVE);
        return live == null ? 0 : live.staging().bytes();
    }

    List<ReceiveLane> all() {
        return byNumber.from(LIVE);
    }

    /** The open lanes but the live one. */
    List<ReceiveLane> backfills() {
        return byNumber.from(LIVE + 1);
    }

    boolean isDownloading() {
        return all().size() > 1;
    }

    /** The queries of open backfills: a CUT of the live lane alone says nothing of them. */
    SortedSet<Long> behind() {
        SortedSet<Long> behind = new TreeSet<>();
        backfills().forEach(lane -> behind.addAll(lane.queries()));
        return behind;
    }

    /** The set of wanted queries has changed: what only others were to bring is let go. */
    void revised() {
        backfills().stream()
                .filter(lane -> own.keysOf(lane.queries()).isEmpty())
                .forEach(ReceiveLane::abandon);
    }

    /** Another session cannot go on with what is here: documents were evicted that the supplier takes to be here, or some of it was lost. */
    void mustBeginAgain() {
        backfills().forEach(ReceiveLane::mustBeginAgain);
        closed = List.of();
    }

    /**
     * A CUT: what its lanes have brought becomes a part of the unit. The backfill before the live lane, which may know later versions.
     *
     * @param filter the supplier's, as it has told us last
     * @return what came on the backfill
     */
    List<Segment> close(Message.Cut cut, SortedMap<String, Long> filter) {
        unit = new ArrayList<>(unit);
        List<Segment> backfill = List.of();
        if (cut.backfillLane() != LIVE) {
            ReceiveLane lane = get(cut.backfillLane(), "CUT");
            InterruptedBackfill whole = lane.close(own.keysOf(lane.queries()), cut, filter);
            closed = Stream.concat(closed.stream(), Stream.of(whole)).toList();
            byNumber.remove(cut.backfillLane());
            backfill = whole.staged();
        }
        unit.addAll(backfill);
        unit.addAll(get(LIVE, "CUT").staging().take());
        return backfill;
    }

    /** What could not be shown early waits for the CUT of its lane, which may have come meanwhile. */
    void takeBack(ReceiveLane lane, List<Segment> segments) {
        if (all().contains(lane)) {
            lane.staging().adopt(segments);
        } else {
            unit.addAll(0, segments);
            if (!closed.isEmpty()) {
                closed.getLast().staged().addAll(0, segments);
            }
        }
    }

    /** These documents of the unit come again: what is here of them does not count. */
    void refuse(List<Message.Wanted> documents) {
        SortedSet<DocumentKey> keys = new TreeSet<>();
        documents.forEach(wanted -> keys.add(wanted.key()));
        unit.forEach(segment -> segment.refuse(keys));
        closed.forEach(download -> download.needed().addAll(documents));
    }

    /** What CUTs have closed and is not applied, in the order in which it is to be applied. */
    List<Segment> unit() {
        return List.copyOf(unit);
    }

    /** The unit was applied, or is of no use. */
    void discardUnit(Scratch scratch) {
        unit.forEach(segment -> segment.discard(scratch));
        unit = List.of();
        closed = List.of();
    }

    /**
     * The session is over: what another one can go on with.
     *
     * @param isApplying whether something is being applied, and nobody knows yet whether it fits
     */
    List<InterruptedBackfill> leave(boolean isApplying) {
        List<InterruptedBackfill> left = new ArrayList<>();
        for (ReceiveLane lane : backfills()) {
            InterruptedBackfill download =
                    isApplying && lane.showsEarly() ? null : lane.leave(own.keysOf(lane.queries()));
            if (download != null) {
                left.add(download);
            }
        }
        for (InterruptedBackfill whole : closed) {
            if (!isApplying && !whole.queries().isEmpty()) {
                unit.removeAll(whole.staged());
                left.add(whole);
            }
        }
        return left;
    }

    /** Everything, none of which changes any more. */
    List<Segment> seal() {
        List<Segment> all = new ArrayList<>(unit);
        all().forEach(lane -> all.addAll(lane.staging().seal()));
        return all;
    }
}
