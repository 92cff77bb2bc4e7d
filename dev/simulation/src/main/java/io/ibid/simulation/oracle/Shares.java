package io.ibid.simulation.oracle;

import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts, for each invariant, the documents that it checked and those that were exempt. One thread. */
public final class Shares {
    private final SortedMap<String, long[]> counts = new TreeMap<>();

    /**
     * Of the {@code concerned} occasions on which an invariant applied to a document, it was enforced on
     * {@code checked}.
     */
    public record Share(long checked, long concerned) {
        public Share plus(Share other) {
            return new Share(checked + other.checked, concerned + other.concerned);
        }

        /** Formats the share as a percentage, rounded down so that 100% means all. */
        @Override
        public String toString() {
            return checked * 100 / concerned + "% of " + concerned;
        }
    }

    /** Counts one document, and returns {@code isChecked}. */
    boolean count(String invariant, boolean isChecked) {
        long[] count = counts.computeIfAbsent(invariant, first -> new long[2]);
        count[0] += isChecked ? 1 : 0;
        count[1]++;
        return isChecked;
    }

    public SortedMap<String, Share> byInvariant() {
        SortedMap<String, Share> shares = new TreeMap<>();
        counts.forEach((invariant, count) -> shares.put(invariant, new Share(count[0], count[1])));
        return shares;
    }

    /** Formats the shares in one line, with the invariants in the order of their numbers. */
    public static String describe(Map<String, Share> shares) {
        return shares.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparingInt(String::length)))
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .collect(Collectors.joining(", "));
    }
}
