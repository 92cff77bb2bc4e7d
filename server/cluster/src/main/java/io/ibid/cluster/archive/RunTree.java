package io.ibid.cluster.archive;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ancestry of the runs of one database. It is the one rule by which the archive orders states: two stores have the
 * same writes up to the position at which their runs have parted. Neither ids nor times play a part.
 */
final class RunTree {
    /** The state of a store that a run has opened, at a position that may also precede that run's own writes. */
    record State(String run, Position position) {}

    /** The state from which each run has branched. */
    private final Map<String, State> parents = new HashMap<>();

    RunTree() {}

    private RunTree(RunTree other) {
        parents.putAll(other.parents);
    }

    void add(Lineage lineage) {
        List<Lineage.Step> steps = lineage.steps();
        for (int i = 1; i < steps.size(); i++) {
            String parent = steps.get(i - 1).run();
            if (!parent.equals(Lineage.UNKNOWN_RUN)) {
                add(steps.get(i).run(), new State(parent, steps.get(i).start()));
            }
        }
    }

    void add(String run, State parent) {
        parents.putIfAbsent(run, parent);
    }

    /** Returns a copy that also knows the runs of a store. */
    RunTree with(Lineage lineage) {
        RunTree copy = new RunTree(this);
        copy.add(lineage);
        return copy;
    }

    /** Returns the state from which a run has branched, or null for a root. */
    @Nullable
    State parentOf(String run) {
        return parents.get(run);
    }

    /** Returns a run and its ancestors, newest first. */
    Set<String> ancestry(String run) {
        return sharedWithAncestors(new State(run, Position.ORIGIN)).keySet();
    }

    /** Returns the last position that a state shares with its own run and with each ancestor, newest first. */
    private Map<String, Position> sharedWithAncestors(State state) {
        Map<String, Position> shared = new LinkedHashMap<>();
        Position position = state.position();
        for (State step = state; step != null && !shared.containsKey(step.run()); step = parents.get(step.run())) {
            position = position.min(step.position());
            shared.put(step.run(), position);
        }
        return shared;
    }

    /** Returns the last position up to which two states have the same writes, or null if they are unrelated. */
    @Nullable
    Position common(State first, State second) {
        Map<String, Position> ofFirst = sharedWithAncestors(first);
        for (var ancestor : sharedWithAncestors(second).entrySet()) {
            Position shared = ofFirst.get(ancestor.getKey());
            if (shared != null) {
                return ancestor.getValue().min(shared);
            }
        }
        return null;
    }

    /** Returns whether a state has every change of another one. */
    boolean contains(State state, State other) {
        Position common = common(state, other);
        return common != null && other.position().changes() <= common.changes();
    }
}
