package io.ibid.cluster.archive;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Infers what format 1 has not recorded: the parent of each generation, and the process that has written it. */
final class Format1Ancestry {
    private Format1Ancestry() {}

    /** Adds each generation of format 1 as a run of its own. */
    static void addTo(RunTree tree, DatabaseFiles files, NavigableMap<String, Stretch> generations) {
        List<Generation> all = generations.values().stream()
                .map(Stretch::generation)
                .filter(Generation::isFormat1)
                .toList();
        for (Generation generation : all) {
            long start = generation.start().write();
            Stretch previous = generations.get(generation.previous());
            String parent = previous != null ? generation.previous() : parentAcrossGap(generation, all);
            long fork = previous != null && previous.end().write() > start
                    ? lastRepeatedWrite(files, previous.generation(), generation)
                    : start;
            if (parent != null) {
                tree.add(generation.id(), new RunTree.State(parent, Position.ofFormat1(fork)));
            }
        }
    }

    /** Returns the generation before a gap. A store whose numbers begin again in another timeline has none. */
    private static @Nullable String parentAcrossGap(Generation generation, List<Generation> all) {
        for (Generation other : all.reversed()) {
            boolean isEarlier = isLater(generation, other)
                    || (other.id().compareTo(generation.id()) < 0 && !isLater(other, generation));
            boolean isSameStore =
                    generation.start().write() > 0 || other.timeline().equals(generation.timeline());
            if (isEarlier
                    && isSameStore
                    && other.start().write() <= generation.start().write()) {
                return other.id();
            }
        }
        return null;
    }

    /** Returns whether both its writes and its end put a generation after another one, whatever their ids say. */
    private static boolean isLater(Generation generation, Generation other) {
        return generation.timeline().equals(other.timeline())
                && generation.start().write() >= other.end().write()
                && generation.end().timeUs() > other.end().timeUs();
    }

    /** After a kill, a generation repeats its parent's last segments. Those have the same numbers and times. */
    private static long lastRepeatedWrite(DatabaseFiles files, Generation parent, Generation child) {
        Map<Long, Segment> ofParent = Segment.list(files, parent.id());
        Map<Long, Segment> ofChild = Segment.list(files, child.id());
        long write = child.start().write();
        while (true) {
            Segment first = ofParent.get(write + 1);
            Segment again = ofChild.get(write + 1);
            if (first == null || again == null || first.timeUs() != again.timeUs()) {
                return write;
            }
            write = Math.min(first.last(), again.last());
        }
    }

    /**
     * Returns the main database's generation during which a generation of another database has begun, or {@link
     * Lineage#UNKNOWN_RUN}.
     */
    static String runOf(Generation generation, List<Generation> ofMain) {
        String run = Lineage.UNKNOWN_RUN;
        for (Generation main : ofMain) {
            if (main.isFormat1()
                    && main.timeline().equals(generation.timeline())
                    && (run.isEmpty() || main.createdUs() <= generation.createdUs())) {
                run = main.id();
            }
        }
        return run;
    }
}
