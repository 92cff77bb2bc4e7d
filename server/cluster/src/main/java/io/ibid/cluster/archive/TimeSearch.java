package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state that a database had at a time. The writes have their order, and their times only point into it.
 *
 * <p>A <em>crossing</em> is a write at or before the time whose successor is later. A steady clock leaves one crossing.
 * Among several, those do not count at which the clock is known to have jumped over the time. The last of the others is
 * the result, unless an earlier one comes closer to the time: then the operator must choose by commit.
 *
 * <p>A search for a {@link RunInstant} corrects the times first, and so has only one crossing. Used once.
 */
final class TimeSearch {

    private static final int LISTED_CHOICES = 5;

    /**
     * A stamp in a stretch of the path, or the beginning of the gap before that stretch.
     *
     * @param run the run that has taken the stamp, or {@link #ESTIMATED}
     */
    record Item(int index, Stamp stamp, String run, boolean beginsGap) {
        Item(int index, Stamp stamp, String run) {
            this(index, stamp, run, false);
        }
    }

    /** In place of a run, marks a stamp that is only derived from its neighbours. */
    private static final String ESTIMATED = "estimated";

    /**
     * @param next null at the end of the path
     * @param closestUs the latest time since the previous crossing that does not exceed the wanted one
     */
    private record Crossing(Item last, @Nullable Item next, long closestUs) {}

    /** A segment that is read only if the next time shows that it may hold a crossing. */
    private record Unread(int index, Segment segment) {}

    private final ReplayPath path;
    private final long untilUs;
    private final List<Crossing> crossings = new ArrayList<>();

    private final @Nullable RunInstant moment;

    private long closestUs = Long.MIN_VALUE;
    private @Nullable Item first;
    private @Nullable Crossing chosen;
    private @Nullable String ambiguity;
    private @Nullable Item previous;
    private @Nullable Unread unread;

    TimeSearch(ReplayPath path, long untilUs) {
        this.path = path;
        this.untilUs = untilUs;
        this.moment = null;
    }

    TimeSearch(ReplayPath path, RunInstant moment) {
        this.path = path;
        this.untilUs = moment.timeUs();
        this.moment = moment;
    }

    ReplayPath.Location run() {
        for (int index = 0; index < path.stretches().size(); index++) {
            scan(index);
        }
        readUnread();
        if (previous != null && previous.stamp().timeUs() <= untilUs) {
            crossings.add(new Crossing(previous, null, closestUs));
        }
        return crossings.isEmpty()
                ? ReplayPath.Location.absent(ReplayPath.beginsLater(path.firstBaseFrom(0)))
                : choose();
    }

    /** Returns the stamps on both sides of the state that the search has found, as far as they exist. */
    List<Item> neighbours() {
        return (chosen == null ? Stream.of(first) : Stream.of(chosen.last(), chosen.next()))
                .filter(item -> item != null && !item.run().equals(ESTIMATED))
                .toList();
    }

    /** Returns why the operator must choose by commit, or null. */
    @Nullable
    String ambiguity() {
        return ambiguity;
    }

    private void scan(int index) {
        Generation generation = path.generation(index);
        if (index > 0 && path.followsGap(index) && path.isRestorable(index - 1)) {
            beginGap(index);
        }
        if (!path.isRestorable(index)) {
            return;
        }
        if (generation.hasBase()) {
            settle(generation.start().timeUs());
            add(new Item(index, generation.start().stamp(), generation.run()));
        }
        long last = path.stretches().get(index).end().write();
        long write = generation.start().write();
        if (write == last) {
            return;
        }
        List<Segment> segments = List.copyOf(
                Segment.list(path.files(), generation.id()).headMap(last, true).values());
        if (moment != null && !segments.isEmpty()) {
            segments = aroundMoment(index, segments);
            write = segments.getFirst().first() - 1;
        }
        for (Segment segment : segments) {
            if (segment.first() > write + 1) {
                readUnread();
                addUnreadable(index, write + 1, Long.MIN_VALUE);
            }
            settle(segment.timeUs());
            unread = new Unread(index, segment);
            write = segment.last();
        }
        if (write < last) {
            readUnread();
            addUnreadable(index, write + 1, Long.MIN_VALUE);
        }
    }

    /** Returns the last segment that begins at or before the moment, and the next one. Their names may have wrong times. */
    private List<Segment> aroundMoment(int index, List<Segment> segments) {
        int low = 0;
        int high = segments.size();
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (firstTimeUs(index, segments.get(middle)) <= untilUs) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return segments.subList(low, Math.min(low + 2, segments.size()));
    }

    private long firstTimeUs(int index, Segment segment) {
        Stamp stamp;
        try {
            stamp = segment.open(path.files(), Position.UNKNOWN_COMMIT).next(operation -> {});
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            stamp = new Stamp(segment.end(), segment.timeUs()); // a replay that needs it reports the damage
        }
        return timeOf(path.generation(index).runOf(segment.first()), stamp);
    }

    private long timeOf(String run, Stamp stamp) {
        return moment == null ? stamp.timeUs() : moment.timeOf(run, stamp);
    }

    /** The last state before a gap holds until the time of its descriptor. */
    private void beginGap(int index) {
        readUnread();
        Stretch before = path.stretches().get(index - 1);
        Generation.Bound end = before.generation().end();
        if (end.write() == before.end().write() && timeOf(before.generation().run(), end.stamp()) > lastTimeUs()) {
            add(new Item(index - 1, end.stamp(), before.generation().run()));
        }
        add(new Item(index, new Stamp(path.generation(index).start().position(), lastTimeUs() + 1), ESTIMATED, true));
    }

    private long lastTimeUs() {
        return previous == null ? Long.MIN_VALUE : previous.stamp().timeUs();
    }

    /**
     * Skips the unread segment if it lies between two ascending times on one side of the wanted one. The first segment
     * after a crossing is read too, because one of format 1 can begin with a wrong time.
     */
    private void settle(long nextUs) {
        Unread pending = unread;
        if (pending == null) {
            return;
        }
        long firstUs = pending.segment().timeUs();
        if (moment == null && firstUs <= nextUs && (nextUs <= untilUs || Math.min(firstUs, lastTimeUs()) > untilUs)) {
            unread = null;
            add(new Item(pending.index(), new Stamp(pending.segment().end(), firstUs), ESTIMATED));
        } else {
            readUnread();
        }
    }

    private void readUnread() {
        Unread pending = unread;
        unread = null;
        if (pending == null) {
            return;
        }
        long last = Math.min(
                pending.segment().last(),
                path.stretches().get(pending.index()).end().write());
        long write = pending.segment().first();
        try {
            long commit = previous == null
                    ? Position.UNKNOWN_COMMIT
                    : previous.stamp().position().commit();
            SegmentReader reader = pending.segment().open(path.files(), commit);
            for (; write <= last; write++) {
                String run = path.generation(pending.index()).runOf(write);
                add(new Item(pending.index(), reader.next(operation -> {}), run));
            }
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            addUnreadable(pending.index(), write, pending.segment().timeUs());
        }
    }

    /** Adds a write at the earliest time that it can have. A replay that needs it reports the damage. */
    private void addUnreadable(int index, long write, long earliestUs) {
        long changes = previous == null ? write : previous.stamp().position().changes() + 1;
        Position position = new Position(write, changes, Position.UNKNOWN_COMMIT);
        add(new Item(index, new Stamp(position, Math.max(earliestUs, lastTimeUs() + 1)), ESTIMATED));
    }

    private void add(Item found) {
        Stamp stamp = found.stamp();
        Item item = new Item(
                found.index(),
                new Stamp(stamp.position(), timeOf(found.run(), stamp), stamp.monotonicMs()),
                found.run(),
                found.beginsGap());
        first = first == null ? item : first;
        if (previous != null
                && previous.stamp().timeUs() <= untilUs
                && item.stamp().timeUs() > untilUs) {
            crossings.add(new Crossing(previous, item, closestUs));
        }
        closestUs = item.stamp().timeUs() > untilUs
                ? Long.MIN_VALUE
                : Math.max(closestUs, item.stamp().timeUs());
        previous = item;
    }

    private ReplayPath.Location choose() {
        List<Crossing> shown =
                crossings.stream().filter(crossing -> !jumpsOver(crossing)).toList();
        List<Crossing> choices = shown.isEmpty() ? crossings : shown;
        Crossing last = choices.getLast();
        chosen = last;
        ReplayPath.Location location = locate(last);
        List<Crossing> closer = crossings.subList(0, crossings.indexOf(last)).stream()
                .filter(earlier -> earlier.closestUs() > last.closestUs())
                .toList();
        long firstUs = Objects.requireNonNull(first).stamp().timeUs();
        if (!closer.isEmpty()) {
            ambiguity = describe(Stream.concat(closer.stream(), choices.stream())
                            .distinct()
                            .toList()) + "; choose one with --commit N";
        } else if (firstUs > untilUs && (jumpsOver(last) || firstUs - untilUs < untilUs - last.closestUs())) {
            ambiguity = "the archive begins at " + Micros.toInstant(firstUs) + ", and has earlier times only because"
                    + " the server's clock was set back: " + describe(last) + "; choose a state with --commit N";
        } else if (choices.size() > 1) {
            return location.withNote(
                    describe(choices) + ". The restore has the first of these, and --commit N gives another");
        }
        return ambiguity == null ? location : location.withShortfall(ambiguity);
    }

    private String describe(List<Crossing> choices) {
        return "the server's clock has passed " + Micros.toInstant(untilUs) + " more than once: "
                + choices.reversed().stream()
                        .limit(LISTED_CHOICES)
                        .map(TimeSearch::describe)
                        .collect(Collectors.joining(", and "));
    }

    /** Returns whether the monotonic clock proves that the wall clock has never shown the time between two writes. */
    private boolean jumpsOver(Crossing crossing) {
        Stamp last = crossing.last().stamp();
        Stamp next = crossing.next() == null ? null : crossing.next().stamp();
        if (next == null || last.monotonicMs() == Stamp.NO_READING || next.monotonicMs() < last.monotonicMs()) {
            return false;
        }
        long elapsedUs =
                TimeUnit.MILLISECONDS.toMicros(next.monotonicMs() - last.monotonicMs()) + RunInstant.TOLERANCE_US;
        return untilUs > last.timeUs() + elapsedUs && untilUs < next.timeUs() - elapsedUs;
    }

    private static String describe(Crossing crossing) {
        Stamp last = crossing.last().stamp();
        long commit = last.position().commit();
        return (commit == Position.UNKNOWN_COMMIT ? "after a write" : "after commit " + commit) + " of "
                + Micros.toInstant(last.timeUs());
    }

    private ReplayPath.Location locate(Crossing crossing) {
        Item item = crossing.last();
        if (item.beginsGap()) {
            return path.inGapBefore(item.index(), new Stretch(path.generation(item.index()), item.stamp()));
        }
        long knownUs = crossing.next() == null ? path.last().end().timeUs() : untilUs;
        long asOfUs = Math.clamp(knownUs, item.stamp().timeUs(), untilUs);
        return path.locate(item.index(), new Stamp(item.stamp().position(), asOfUs));
    }
}
