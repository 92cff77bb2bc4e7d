package io.ibid.simulation.team;

import io.ibid.simulation.oracle.Violation;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts what the oracles have checked, and keeps their first violation. The oracles run inside calls of the product,
 * which might catch an exception, so the run throws the violation later. One thread.
 */
public final class Checks {
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private @Nullable Violation first;

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    void report(String invariant, String what) {
        if (first == null) {
            first = new Violation(invariant, what);
        }
    }

    void throwFirst() {
        if (first != null) {
            throw first;
        }
    }

    public SortedMap<String, Long> counts() {
        return Collections.unmodifiableSortedMap(counts);
    }
}
