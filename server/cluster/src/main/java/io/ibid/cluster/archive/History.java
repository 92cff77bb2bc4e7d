package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The generations of one database in an archive, from which a restore chooses. */
final class History {
    private final DatabaseFiles files;
    private final NavigableMap<String, Generation> generations = new TreeMap<>();

    /** The failure of each generation whose descriptor is damaged or missing. */
    private final NavigableMap<String, IbidException> unreadable = new TreeMap<>();

    History(DatabaseFiles files, Set<String> ids) {
        this.files = files;
        for (String id : ids) {
            try {
                generations.put(id, files.read(id));
            } catch (IbidException e) {
                if (e.code() != ErrorCode.STORE_CORRUPT) {
                    throw e;
                }
                unreadable.put(id, e);
            }
        }
    }

    DatabaseFiles files() {
        return files;
    }

    /**
     * Returns the newest restorable generation that had begun at a time, or null.
     *
     * @param timeline null for any
     * @throws IbidException {@code store/corrupt} if that may be one whose descriptor cannot be read
     */
    @Nullable
    Generation newestAt(long untilUs, @Nullable String timeline) {
        List<Generation> begun = generations.descendingMap().values().stream()
                .filter(generation -> generation.start().timeUs() <= untilUs && !forksAfter(generation, untilUs))
                .filter(generation -> timeline == null || generation.timeline().equals(timeline))
                .toList();
        // A successor wins even if the clock was set back before it began.
        Set<String> continued = begun.stream().map(Generation::previous).collect(Collectors.toSet());
        Generation newest = newestOf(
                begun.stream()
                        .filter(generation -> !continued.contains(generation.id()))
                        .toList(),
                untilUs);
        unreadable.tailMap(newest == null ? "" : newest.id(), false).forEach((id, failure) -> {
            if (Generation.createdUs(id) <= untilUs) {
                throw new IbidException(
                        ErrorCode.STORE_CORRUPT,
                        failure.getMessage()
                                + (newest == null
                                        ? ""
                                        : "; --until " + Micros.toInstant(Generation.createdUs(id) - 1)
                                                + " restores what came before it"));
            }
        });
        return newest;
    }

    /** Chooses among generations that have no successor, which are in the descending order of their ids. */
    private @Nullable Generation newestOf(List<Generation> candidates, long untilUs) {
        Generation newest = null;
        for (Generation candidate : candidates) {
            boolean isNewer = newest == null || (newest.end().timeUs() < untilUs && candidate.isLaterThan(newest));
            if (isNewer && isRestorable(candidate)) {
                newest = candidate;
            }
        }
        return newest;
    }

    /**
     * Whether a generation stems from an old copy of the folder that was started after a time. Such a copy continues a
     * state that the server of that time had already left.
     */
    private boolean forksAfter(Generation generation, long timeUs) {
        return ancestry(generation).stream()
                .takeWhile(step -> step.createdUs() > timeUs)
                .anyMatch(step -> {
                    Generation previous = generations.get(step.previous());
                    return previous != null
                            && (!previous.timeline().equals(step.timeline())
                                    || previous.end().write() > step.start().write());
                });
    }

    private boolean isRestorable(Generation generation) {
        Generation step = generation;
        while (!step.hasBase() && !step.previous().isEmpty()) {
            Generation previous = generations.get(step.previous());
            step = previous != null ? previous : files.read(step.previous()); // fails, and names the descriptor
        }
        return step.hasBase();
    }

    /** Returns a generation and those that it continues, as far as the archive has them, newest first. */
    List<Generation> ancestry(Generation newest) {
        return Stream.iterate(newest, Objects::nonNull, step -> generations.get(step.previous()))
                .toList();
    }

    /** Returns the first generation of the same timeline that follows a gap after this one, or null. */
    @Nullable
    Generation afterGap(Generation generation) {
        return generations.tailMap(generation.id(), false).values().stream()
                .filter(later -> later.timeline().equals(generation.timeline()) && !generation.isLaterThan(later))
                .findFirst()
                .filter(next -> next.previous().isEmpty())
                .orElse(null);
    }

    /** Returns a generation of another timeline that began between this one and a time and has no base, or null. */
    @Nullable
    Generation laterWithoutBase(Generation generation, long untilUs) {
        return generations.tailMap(generation.id(), false).descendingMap().values().stream()
                .filter(later -> !later.timeline().equals(generation.timeline()))
                .filter(later -> later.createdUs() <= untilUs && !isRestorable(later))
                .findFirst()
                .orElse(null);
    }

    /** Returns the time of the first complete base after a time, or null. */
    @Nullable
    Instant firstBaseAfter(long timeUs) {
        return generations.values().stream()
                .filter(generation -> generation.hasBase() && generation.start().timeUs() > timeUs)
                .map(generation -> Micros.toInstant(generation.start().timeUs()))
                .findFirst()
                .orElse(null);
    }

    /** The period in which one server has archived. */
    record Timeline(String id, long fromUs, long toUs) {
        boolean overlaps(Timeline other) {
            return fromUs < other.toUs && other.fromUs < toUs;
        }

        @Override
        public String toString() {
            return id + " (" + Micros.toInstant(fromUs) + " to " + Micros.toInstant(toUs) + ")";
        }
    }

    /** Returns the timelines by id, oldest first. */
    Map<String, Timeline> timelines() {
        Map<String, Timeline> timelines = new LinkedHashMap<>();
        for (Generation generation : generations.values()) {
            timelines.merge(
                    generation.timeline(),
                    new Timeline(
                            generation.timeline(),
                            generation.createdUs(),
                            Math.max(generation.createdUs(), generation.end().timeUs())),
                    (first, later) -> new Timeline(first.id(), first.fromUs(), Math.max(first.toUs(), later.toUs())));
        }
        return timelines;
    }
}
