package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.database.RestorePoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The stretches through which one database has come to a state, oldest first. Each continues the one before it, or
 * follows a gap. A state is restorable if no gap lies between it and an earlier base.
 */
record ReplayPath(History history, List<Stretch> stretches) {
    /**
     * Where a restore point lies.
     *
     * @param state the state that the database had at that point, or the next known one; null if the path begins later
     * @param restorable the path to that state, or to the last restorable one before it; null if there is none
     * @param asOfUs a time at which the database had the restorable state
     * @param shortfall why the restorable state may not be the one that was asked for
     * @param note a sentence for the operator
     */
    record Location(
            @Nullable Stretch state,
            @Nullable ReplayPath restorable,
            long asOfUs,
            @Nullable String shortfall,
            @Nullable String note) {
        static Location absent(String reason) {
            return new Location(null, null, 0, reason, null);
        }

        Location withShortfall(String reason) {
            return new Location(state, restorable, asOfUs, reason, note);
        }

        Location withNote(String sentence) {
            return new Location(state, restorable, asOfUs, shortfall, sentence);
        }
    }

    ReplayPath {
        stretches = List.copyOf(stretches);
    }

    DatabaseFiles files() {
        return history.files();
    }

    Stretch last() {
        return stretches.getLast();
    }

    Generation generation(int index) {
        return stretches.get(index).generation();
    }

    boolean followsGap(int index) {
        return index == 0
                || !generation(index).previous().equals(generation(index - 1).id());
    }

    /** Returns the index of the first stretch after the last gap before this one. */
    int chainStart(int index) {
        int start = index;
        while (!followsGap(start)) {
            start--;
        }
        return start;
    }

    boolean isRestorable(int index) {
        for (int i = index; !generation(i).hasBase(); i--) {
            if (followsGap(i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the stretches from one index to the end. */
    ReplayPath from(int index) {
        return new ReplayPath(history, stretches.subList(index, stretches.size()));
    }

    Location locate(RestorePoint point) {
        return switch (point) {
            case RestorePoint.Newest newest -> locate(stretches.size() - 1, last().end());
            case RestorePoint.Time(Instant time) -> new TimeSearch(this, Micros.of(time)).run();
            case RestorePoint.Commit(long commit) -> locateCommit(commit);
        };
    }

    /** Returns the location of a state within a stretch. */
    Location locate(int index, Stamp state) {
        Stretch wanted = new Stretch(generation(index), state);
        if (!isRestorable(index)) {
            return inGapBefore(index, wanted);
        }
        List<Stretch> shorter = new ArrayList<>(stretches.subList(0, index));
        shorter.add(wanted);
        return new Location(wanted, new ReplayPath(history, shorter), state.timeUs(), null, null);
    }

    /** Returns the location of a state that lies in the gap before a stretch, or in that stretch if it has no base. */
    Location inGapBefore(int index, Stretch wanted) {
        int before = index - 1;
        while (before >= 0 && !isRestorable(before)) {
            before--;
        }
        Generation resumed = firstBaseFrom(index);
        Generation broken = generation(chainStart(index));
        IbidException damage = history.unreadable().get(broken.previous());
        if (before < 0) {
            String reason = damage != null ? String.valueOf(damage.getMessage()) : beginsLater(resumed);
            return new Location(wanted, null, 0, reason, null);
        }
        Location last = locate(before, stretches.get(before).end());
        // A stretch that ends at a fork has only the time of its whole generation, which may be later than the gap.
        long commit = stretches.get(before).end().position().commit();
        boolean isTimeWrong = resumed != null && last.asOfUs() > resumed.start().timeUs();
        String after = isTimeWrong && commit != Position.UNKNOWN_COMMIT
                ? "commit " + commit
                : Micros.toInstant(last.asOfUs()).toString();
        String reason = resumed != null
                ? "the archive has a gap after " + after + " and before "
                        + Micros.toInstant(resumed.start().timeUs())
                : "the writes after " + after + " are lost: the server still ran at "
                        + Micros.toInstant(broken.createdUs())
                        + (damage == null ? ", but did not complete the base that it began then" : "");
        return new Location(
                wanted,
                last.restorable(),
                last.asOfUs(),
                damage == null ? reason : reason + ": " + damage.getMessage(),
                null);
    }

    @Nullable
    Generation firstBaseFrom(int index) {
        return stretches.subList(index, stretches.size()).stream()
                .map(Stretch::generation)
                .filter(Generation::hasBase)
                .findFirst()
                .orElse(null);
    }

    static String beginsLater(@Nullable Generation firstBase) {
        return firstBase == null
                ? "the archive has no complete base of it"
                : "the earliest time to which the archive can restore it is "
                        + Micros.toInstant(firstBase.start().timeUs());
    }

    /** Finds the last write before the commit that follows the given one. */
    private Location locateCommit(long commit) {
        for (int index = stretches.size() - 1; index >= 0; index--) {
            Stamp found = generation(index).start().position().commit() <= commit ? lastAt(index, commit) : null;
            if (found != null && !isMereResumption(index, found)) {
                return locate(index, found);
            }
        }
        Generation first = firstBaseFrom(0);
        long from = first == null
                ? Position.UNKNOWN_COMMIT
                : first.start().position().commit();
        long to = last().end().position().commit();
        return Location.absent("the archive does not have the state after its commit " + commit
                + (from == Position.UNKNOWN_COMMIT || to == Position.UNKNOWN_COMMIT
                        ? ""
                        : "; it has the commits " + from + " to " + to
                                + (commit < from || commit > to ? "" : ", except those in a gap")));
    }

    /** Returns whether a state only repeats the end of the stretch before it, which has the exact stamp. */
    private boolean isMereResumption(int index, Stamp state) {
        return state.write() == generation(index).start().write()
                && !generation(index).hasBase()
                && !followsGap(index);
    }

    /** Returns the state in which the database was created, if the path begins with that. */
    @Nullable
    Location locateCreation() {
        Generation first = generation(0);
        return first.hasBase() && first.start().position().changes() == 0
                ? locate(0, first.start().stamp())
                : null;
    }

    private @Nullable Stamp lastAt(int index, long commit) {
        Stretch stretch = stretches.get(index);
        Stamp last = stretch.generation().start().stamp();
        NavigableMap<Long, Segment> segments = Segment.list(
                        files(), stretch.generation().id())
                .headMap(stretch.end().write(), true);
        // The names lead to the last segment that ends at or before the commit. Those of format 1 have no commit.
        long first = segments.values().stream()
                .filter(segment -> segment.end().commit() != Position.UNKNOWN_COMMIT
                        && segment.end().commit() <= commit)
                .mapToLong(Segment::first)
                .max()
                .orElse(0);
        for (Segment segment : segments.tailMap(first, true).values()) {
            if (segment.first() != first && segment.first() != last.write() + 1) {
                return requireCommit(
                        last,
                        commit,
                        Segment.missing(files(), stretch.generation().id(), last.write() + 1));
            }
            SegmentReader reader = segment.open(files(), last.position().commit());
            try {
                while (reader.hasNext() && last.write() < stretch.end().write()) {
                    Stamp next = reader.next(operation -> {});
                    if (next.position().commit() > commit) {
                        return last.position().commit() == commit ? last : null;
                    }
                    last = next;
                }
            } catch (IbidException e) {
                return requireCommit(last, commit, e);
            }
        }
        return last.position().commit() == commit ? last : null;
    }

    /** Damage that follows the commit does not matter. */
    private static Stamp requireCommit(Stamp last, long commit, IbidException damage) {
        if (last.position().commit() != commit || damage.code() != ErrorCode.STORE_CORRUPT) {
            throw damage;
        }
        return last;
    }
}
