package io.ibid.cluster.archive;

import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The generations of one database, as a {@link Survey} has found them, with the tree of their runs. Immutable. */
final class History {
    private final DatabaseFiles files;

    /** Each generation with all its segments, by id. */
    private final NavigableMap<String, Stretch> generations = new TreeMap<>();

    /** The failure of each generation whose descriptor is damaged or missing. */
    private final NavigableMap<String, IbidException> unreadable;

    private final RunTree tree = new RunTree();

    History(DatabaseFiles files, Collection<Stretch> whole, Map<String, IbidException> unreadable) {
        this.files = files;
        this.unreadable = Collections.unmodifiableNavigableMap(new TreeMap<>(unreadable));
        whole.forEach(stretch -> generations.put(stretch.generation().id(), stretch));
        generations.values().forEach(stretch -> tree.add(stretch.generation().lineage()));
        Format1Ancestry.addTo(tree, files, generations);
    }

    DatabaseFiles files() {
        return files;
    }

    RunTree tree() {
        return tree;
    }

    /** Returns the generations in the order of their ids, which is meaningful only within one run. */
    List<Generation> generations() {
        return generations.values().stream().map(Stretch::generation).toList();
    }

    NavigableMap<String, IbidException> unreadable() {
        return unreadable;
    }

    /** Returns a generation with all its segments. */
    Stretch whole(Generation generation) {
        return generations.getOrDefault(
                generation.id(), new Stretch(generation, generation.end().stamp()));
    }

    /**
     * Returns the furthest state that the archive has of the store which a generation has archived last. After a kill, a
     * run uploads again what its parent was not known to have archived. Until it has, the parent's segments reach further.
     */
    Stretch endOf(Generation last) {
        Stretch own = whole(last);
        RunTree.State fork = tree.parentOf(last.run());
        if (fork == null || own.end().write() >= fork.position().write()) {
            return own;
        }
        Stretch inherited = furthestUpTo(last, fork.position(), Set.of(last.id()));
        return inherited != null && inherited.end().write() > own.end().write() ? inherited : own;
    }

    /** Returns the stretches through which the store has come to a state, as far back as the archive has any. */
    ReplayPath pathTo(Stretch end) {
        List<Stretch> stretches = new ArrayList<>();
        Set<String> visited = new HashSet<>();
        for (Stretch step = end; step != null && visited.add(step.generation().id()); ) {
            stretches.add(step);
            Generation generation = step.generation();
            Stretch previous = generations.get(generation.previous());
            step = previous != null
                    ? new Stretch(previous.generation(), generation.start().stamp())
                    : furthestUpTo(generation, generation.start().position(), visited);
        }
        return new ReplayPath(this, stretches.reversed());
    }

    /** Returns the furthest restorable state that the earlier runs of a store have archived, or null. */
    @Nullable
    Stretch furthestRestorableBefore(Lineage lineage) {
        RunTree withStore = tree.with(lineage);
        Set<String> ancestry = withStore.ancestry(lineage.run());
        RunTree.State opened =
                new RunTree.State(lineage.run(), lineage.steps().getLast().start());
        List<Stretch> past = new ArrayList<>();
        for (Stretch whole : generations.values()) {
            Generation generation = whole.generation();
            Position shared = ancestry.contains(generation.run()) ? withStore.common(opened, whole.state()) : null;
            if (shared != null && shared.write() >= generation.start().write()) {
                past.add(new Stretch(generation, new Stamp(shared, whole.end().timeUs())));
            }
        }
        past.sort(Comparator.comparingLong((Stretch stretch) -> stretch.end().write())
                .thenComparingLong(stretch -> stretch.generation().start().write())
                .thenComparing(stretch -> stretch.generation().hasBase()));
        return past.reversed().stream()
                .map(this::pathTo)
                .filter(path -> path.isRestorable(path.stretches().size() - 1))
                .map(ReplayPath::last)
                .findFirst()
                .orElse(null);
    }

    /** Returns the stretch of an earlier generation that comes closest to a position in the past of another one. */
    private @Nullable Stretch furthestUpTo(Generation later, Position limit, Set<String> excluded) {
        Set<String> ancestry = tree.ancestry(later.run());
        Stretch furthest = null;
        for (Stretch candidate : generations.values()) {
            Generation generation = candidate.generation();
            boolean isEarlier = generation.run().equals(later.run())
                    ? generation.id().compareTo(later.id()) < 0
                    : ancestry.contains(generation.run());
            Position shared = isEarlier && !excluded.contains(generation.id())
                    ? tree.common(later.stateAt(limit), candidate.state())
                    : null;
            if (shared != null
                    && shared.write() >= generation.start().write()
                    && (furthest == null || shared.write() >= furthest.end().write())) {
                furthest = new Stretch(
                        generation, new Stamp(shared, candidate.end().timeUs()));
            }
        }
        return furthest;
    }
}
