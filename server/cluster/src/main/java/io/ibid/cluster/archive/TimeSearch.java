package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state that a database had at a time. The writes have their order, and their times only point into it.
 *
 * <p>A <em>crossing</em> is a write at or before the time whose successor is later. A steady clock leaves one crossing.
 * Among several, those do not count at which the clock is known to have jumped over the time. The last of the others is
 * the result, unless an earlier one comes closer to the time: then the operator must choose by commit. Used once.
 */
final class TimeSearch {
    /** The wall clock and the monotonic one may disagree by this much without a jump. */
    private static final long TOLERANCE_US = TimeUnit.MILLISECONDS.toMicros(100);

    private static final int LISTED_CHOICES = 5;

    /** A stamp in a stretch of the path, or the beginning of the gap before that stretch. */
    private record Item(int index, Stamp stamp, boolean beginsGap) {}

    /** @param next null at the end of the path */
    private record Crossing(Item last, @Nullable Item next) {}

    /** A segment that is read only if the next time shows that it may hold a crossing. */
    private record Unread(int index, Segment segment) {}

    private final ReplayPath path;
    private final long untilUs;
    private final List<Crossing> crossings = new ArrayList<>();

    private @Nullable Item previous;
    private @Nullable Unread unread;

    TimeSearch(ReplayPath path, long untilUs) {
        this.path = path;
        this.untilUs = untilUs;
    }

    ReplayPath.Location run() {
        for (int index = 0; index < path.stretches().size(); index++) {
            scan(index);
        }
        readUnread();
        if (previous != null && previous.stamp().timeUs() <= untilUs) {
            crossings.add(new Crossing(previous, null));
        }
        return crossings.isEmpty()
                ? ReplayPath.Location.absent(ReplayPath.beginsLater(path.firstBaseFrom(0)))
                : choose();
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
            add(new Item(index, generation.start().stamp(), false));
        }
        long last = path.stretches().get(index).end().write();
        long write = generation.start().write();
        if (write == last) {
            return;
        }
        for (Segment segment :
                Segment.list(path.files(), generation.id()).headMap(last, true).values()) {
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

    /** The last state before a gap holds until the time of its descriptor. */
    private void beginGap(int index) {
        readUnread();
        Stretch before = path.stretches().get(index - 1);
        Generation.Bound end = before.generation().end();
        if (end.write() == before.end().write() && end.timeUs() > lastTimeUs()) {
            add(new Item(index - 1, end.stamp(), false));
        }
        add(new Item(index, new Stamp(path.generation(index).start().position(), lastTimeUs() + 1), true));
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
        if (firstUs <= nextUs && (nextUs <= untilUs || Math.min(firstUs, lastTimeUs()) > untilUs)) {
            unread = null;
            add(new Item(pending.index(), new Stamp(pending.segment().end(), firstUs), false));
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
                add(new Item(pending.index(), reader.next(operation -> {}), false));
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
        add(new Item(index, new Stamp(position, Math.max(earliestUs, lastTimeUs() + 1)), false));
    }

    private void add(Item item) {
        if (previous != null
                && previous.stamp().timeUs() <= untilUs
                && item.stamp().timeUs() > untilUs) {
            crossings.add(new Crossing(previous, item));
        }
        previous = item;
    }

    private ReplayPath.Location choose() {
        List<Crossing> shown =
                crossings.stream().filter(crossing -> !jumpsOver(crossing)).toList();
        List<Crossing> choices = shown.isEmpty() ? crossings : shown;
        Crossing chosen = choices.getLast();
        ReplayPath.Location location = locate(chosen);
        long closestUs = choices.stream()
                .map(crossing -> crossing.last().stamp().timeUs())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        if (choices.size() == 1) {
            return location;
        }
        String sentence = "the server's clock has passed " + Micros.toInstant(untilUs) + " more than once: "
                + choices.reversed().stream()
                        .limit(LISTED_CHOICES)
                        .map(TimeSearch::describe)
                        .collect(Collectors.joining(", and "));
        return chosen.last().stamp().timeUs() < closestUs
                ? location.withShortfall(sentence + "; choose one with --commit N")
                : location.withNote(sentence + ". The restore has the first of these, and --commit N gives another");
    }

    /** Returns whether the monotonic clock proves that the wall clock has never shown the time between two writes. */
    private boolean jumpsOver(Crossing crossing) {
        Stamp last = crossing.last().stamp();
        Stamp next = crossing.next() == null ? null : crossing.next().stamp();
        if (next == null || last.monotonicMs() == Stamp.NO_READING || next.monotonicMs() < last.monotonicMs()) {
            return false;
        }
        long elapsedUs = TimeUnit.MILLISECONDS.toMicros(next.monotonicMs() - last.monotonicMs()) + TOLERANCE_US;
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
