package io.ibid.postgres.push;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds groups of steps that pass together, among steps that each fail alone. If a group fails with the very error that
 * one of its steps has had alone, that step is probably bad, and the group is attempted without it. The number of
 * attempts is linear, so a group can be missed among very many bad steps. Used once.
 */
final class GroupSearch {
    /** The bad steps that are removed from one group, and the length of the windows in which the search then continues. */
    private static final int REMOVALS_MAX = 32;

    /** In the first rounds, a group is attempted without each of several suspects. */
    private static final int THOROUGH_ROUNDS = 3;

    /** Up to this number of elements, {@link #subsets} returns all. */
    private static final int EXHAUSTIVE_MAX = 5;

    interface Attempt {
        @Nullable
        AttemptFailure of(List<RowWrite> steps) throws SQLException;
    }

    private final WriteOutcomes outcomes;
    private final Attempt attempt;

    GroupSearch(WriteOutcomes outcomes, Attempt attempt) {
        this.outcomes = outcomes;
        this.attempt = attempt;
    }

    /** Returns subsets of at least two elements, the largest first. Of a long list, they lack one, or are neighbours. */
    static <T> List<List<T>> subsets(List<T> all) {
        List<List<T>> subsets = new ArrayList<>();
        if (all.size() <= EXHAUSTIVE_MAX) {
            for (int mask = 0; mask < 1 << all.size(); mask++) {
                int members = mask;
                subsets.add(IntStream.range(0, all.size())
                        .filter(i -> (members >> i & 1) == 1)
                        .mapToObj(all::get)
                        .toList());
            }
        } else {
            subsets.add(all);
            for (int i = all.size() - 1; i >= 0; i--) {
                subsets.add(without(all, all.get(i)));
                subsets.add(all.subList(Math.max(0, i - 1), i + 1));
            }
        }
        subsets.removeIf(subset -> subset.size() < 2);
        subsets.sort(Comparator.comparingInt(subset -> -subset.size()));
        return subsets;
    }

    private static <T> List<T> without(List<T> all, T one) {
        List<T> rest = new ArrayList<>(all);
        rest.remove(one);
        return rest;
    }

    void run(List<RowWrite> steps) throws SQLException {
        eliminate(steps);
        List<RowWrite> left = refused(steps);
        for (int start = 0; left.size() > REMOVALS_MAX && start < left.size(); start += REMOVALS_MAX / 2) {
            eliminate(refused(left.subList(start, Math.min(left.size(), start + REMOVALS_MAX))));
        }
        // A trigger's error may be the same for all steps. Those that belong together were probably written together.
        left = refused(steps);
        for (int i = 1; left.size() > 2 && i < left.size(); i++) {
            passes(refused(left.subList(i - 1, i + 1)));
        }
    }

    private List<RowWrite> refused(List<RowWrite> steps) {
        return steps.stream().filter(outcomes.failures()::containsKey).toList();
    }

    private boolean passes(List<RowWrite> group) throws SQLException {
        return group.size() > 1 && attempt.of(outcomes.admit(group)) == null;
    }

    private void eliminate(List<RowWrite> steps) throws SQLException {
        List<RowWrite> group = outcomes.admit(steps);
        for (int round = 0; round <= REMOVALS_MAX && group.size() > 1; round++) {
            AttemptFailure failure = attempt.of(group);
            if (failure == null || failure.isSlow()) {
                return;
            }
            List<RowWrite> suspects = group.stream()
                    .filter(step -> outcomes.failureOf(step).equals(failure))
                    .toList();
            if (!suspects.isEmpty() && failure.is("23503")) {
                // They all lack the same parent.
                group = new ArrayList<>(group);
                group.removeAll(suspects);
            } else {
                suspects = suspects.isEmpty() ? group : suspects;
                if (round < THOROUGH_ROUNDS && passesWithoutOne(group, suspects)) {
                    return;
                }
                group = without(group, suspects.getLast());
            }
            group = outcomes.admit(group);
        }
    }

    private boolean passesWithoutOne(List<RowWrite> group, List<RowWrite> suspects) throws SQLException {
        for (RowWrite suspect :
                suspects.size() > 1 && suspects.size() <= REMOVALS_MAX ? suspects.reversed() : List.<RowWrite>of()) {
            if (passes(without(group, suspect))) {
                return true;
            }
        }
        return false;
    }
}
