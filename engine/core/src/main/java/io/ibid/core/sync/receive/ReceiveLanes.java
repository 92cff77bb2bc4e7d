package io.ibid.core.sync.receive;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.receive.ReceiveLane.NoResume;
import io.ibid.core.sync.wire.ByLane;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Owns all changes of one session that are not applied yet: those on the open lanes, and the unit that a CUT has
 * closed. Loop only.
 */
final class ReceiveLanes {
    static final int LIVE = 0;

    private final LocalSubscriptions queries;
    private final long creditBytes;
    private final Function<CreditWindow, Staging> newStaging;
    private final ByLane<ReceiveLane> open = new ByLane<>();

    /** Credit counts over the whole session, so it outlasts the backfills that use a lane number. */
    private final ByLane<CreditWindow> credits = new ByLane<>();

    /**
     * The segments that CUTs have closed, in the order in which they are applied. After a NEED, the next CUT adds to
     * them.
     */
    private List<Segment> unit = List.of();

    /** The backfills in the unit, in the form in which another session could resume them. */
    private List<InterruptedLane> unitBackfills = List.of();

    /** Whether a lane has carried the query for all collections before. */
    private boolean hasOpenedEverything;

    ReceiveLanes(LocalSubscriptions queries, long creditBytes, Function<CreditWindow, Staging> newStaging) {
        this.queries = queries;
        this.creditBytes = creditBytes;
        this.newStaging = newStaging;
    }

    // ---- lanes

    ReceiveLane open(Message.ResumeOk ok, boolean isProgressive) {
        CreditWindow credit = credits.get(ok.lane(), number -> new CreditWindow(creditBytes));
        ReceiveLane lane = open.get(ok.lane(), number -> new ReceiveLane(number, newStaging.apply(credit), credit));
        lane.open(ok, isProgressive);
        if (lane.queries().contains(Message.Query.EVERYTHING)) {
            if (hasOpenedEverything) {
                lane.forbidResume(NoResume.REOPENED_COLLECTIONS);
            }
            hasOpenedEverything = true;
        }
        return lane;
    }

    /** Returns the open lane that a message of this type names. */
    ReceiveLane get(int number, String messageType) {
        ReceiveLane lane = open.find(number);
        if (lane == null) {
            throw new ProtocolException(messageType + " on lane " + number + ", which is not open");
        }
        return lane;
    }

    List<ReceiveLane> backfills() {
        return open.from(LIVE + 1);
    }

    boolean hasBackfill() {
        return !backfills().isEmpty();
    }

    /** Returns the ids of the queries on open backfills. A CUT of another lane does not complete them. */
    SortedSet<Long> backfillQueries() {
        SortedSet<Long> ids = new TreeSet<>();
        backfills().forEach(lane -> ids.addAll(lane.queries()));
        return ids;
    }

    boolean isInLiveUnit() {
        ReceiveLane live = open.find(LIVE);
        return live != null && live.isInUnit();
    }

    /** Returns the bytes staged on the live lane. */
    long liveBytes() {
        ReceiveLane live = open.find(LIVE);
        return live == null ? 0 : live.staging().bytes();
    }

    /** See {@link CreditWindow#grant}. */
    long grant(int number) {
        CreditWindow credit = credits.find(number);
        ReceiveLane lane = open.find(number);
        if (number == LIVE && lane != null && lane.priority().isHeld()) {
            throw new AssertionError("the live lane is held back: " + lane);
        }
        return credit == null
                ? 0
                : credit.grant(lane == null ? Long.MAX_VALUE : lane.priority().windowBytesMax());
    }

    /** Returns the open backfill that carries the query, if any. */
    @Nullable
    ReceiveLane backfillOf(long query) {
        return backfills().stream()
                .filter(lane -> lane.queries().contains(query))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the query's lane waits for a more urgent one. */
    boolean isHeld(long query) {
        ReceiveLane lane = backfillOf(query);
        return lane != null && lane.priority().isHeld();
    }

    /** Abandons the backfills whose queries were all cancelled. */
    void abandonUnwanted() {
        backfills().stream()
                .filter(lane -> queries.keysOf(lane.queries()).isEmpty())
                .forEach(ReceiveLane::abandon);
    }

    /** Seals the open segments, and returns all segments of the unit and of the lanes. */
    List<Segment> sealAll() {
        List<Segment> all = new ArrayList<>(unit);
        open.from(LIVE).forEach(lane -> all.addAll(lane.staging().seal()));
        return all;
    }

    // ---- the unit

    /**
     * Moves the changes of the CUT's lanes into the unit. The backfill goes first, since the live lane may have later
     * versions.
     */
    void closeUnit(Message.Cut cut, SortedMap<String, Long> tags) {
        unit = new ArrayList<>(unit);
        if (cut.backfillLane() != LIVE) {
            ReceiveLane lane = get(cut.backfillLane(), "CUT");
            InterruptedLane backfill = lane.complete(queries.keysOf(lane.queries()), cut, tags);
            unitBackfills =
                    Stream.concat(unitBackfills.stream(), Stream.of(backfill)).toList();
            open.remove(cut.backfillLane());
            unit.addAll(backfill.segments());
        }
        unit.addAll(get(LIVE, "CUT").cut(cut, tags));
    }

    List<Segment> unit() {
        return List.copyOf(unit);
    }

    /** Returns the unit's segments that came on the live lane. */
    List<Segment> liveSegmentsOfUnit() {
        List<Segment> live = new ArrayList<>(unit);
        unitBackfills.forEach(backfill -> live.removeAll(backfill.segments()));
        return live;
    }

    boolean hasBackfillInUnit() {
        return !unitBackfills.isEmpty();
    }

    boolean isUnitFlushed() {
        return Segment.areFlushed(unit);
    }

    /**
     * Takes back a progressive batch that could not be committed. It goes into the unit if the CUT of its lane has
     * arrived meanwhile.
     */
    void restage(ReceiveLane lane, List<Segment> batch) {
        if (backfills().contains(lane)) {
            lane.restage(batch);
        } else {
            if (unitBackfills.isEmpty()) {
                throw new AssertionError("a unit was applied before a progressive batch of its backfill: " + lane);
            }
            unit.addAll(0, batch);
            unitBackfills.getLast().segments().addAll(0, batch);
        }
    }

    /** Drops the unit's entries of the documents that a NEED requests again. */
    void dropFromUnit(List<Message.NeededDocument> needed) {
        SortedSet<DocumentKey> keys = new TreeSet<>();
        needed.forEach(wanted -> keys.add(wanted.key()));
        unit.forEach(segment -> segment.drop(keys));
        unitBackfills.forEach(backfill -> backfill.needed().addAll(needed));
    }

    /** Frees the unit, after it was applied or the session has ended. */
    void discardUnit() {
        List<Segment> discarded = unit;
        unit = List.of();
        unitBackfills = List.of();
        discarded.forEach(Segment::discard);
    }

    // ---- the end of the session

    /** Voids the checkpoints of all backfills. */
    void forbidResume(NoResume reason) {
        backfills().forEach(lane -> lane.forbidResume(reason));
        unitBackfills =
                unitBackfills.stream().map(InterruptedLane::withoutQueries).toList();
    }

    /**
     * Returns the live lane in the form in which another session can resume it, or null if its checkpoint does not
     * apply to exactly the token's queries.
     */
    @Nullable
    InterruptedLane interruptLive(ResumeToken token) {
        ReceiveLane live = open.find(LIVE);
        if (live == null || token.commit() == 0 || token.complete().isEmpty()) {
            return null;
        }
        // The live lane has carried changes for other queries too.
        if (!unitBackfills.isEmpty() || queries.hasCancelled()) {
            return null;
        }
        // A sync scope has opened, and moved some of the queries to a backfill.
        if (!Collections.disjoint(queries.keysOf(backfillQueries()), token.complete())) {
            return null;
        }
        return live.interruptAfter(token, unit);
    }

    /**
     * Takes out the backfills that another session can resume: those on open lanes, and those in a unit that is not
     * committed.
     *
     * @param isWriting whether the writer may have the unit. Its outcome is unknown, so its backfills are not kept
     */
    List<InterruptedLane> interruptBackfills(boolean isWriting) {
        List<InterruptedLane> interrupted = new ArrayList<>();
        for (ReceiveLane lane : backfills()) {
            InterruptedLane backfill = lane.interrupt(queries.keysOf(lane.queries()));
            if (backfill != null) {
                interrupted.add(backfill);
            }
        }
        for (InterruptedLane backfill : unitBackfills) {
            if (!isWriting && !backfill.queries().isEmpty()) {
                unit.removeAll(backfill.segments());
                interrupted.add(backfill);
            }
        }
        return interrupted;
    }

    /** Frees what is still staged on the lanes. */
    void discardStaged() {
        open.from(LIVE).forEach(lane -> lane.staging().discard());
    }

    @Override
    public String toString() {
        return open.from(LIVE).toString();
    }
}
