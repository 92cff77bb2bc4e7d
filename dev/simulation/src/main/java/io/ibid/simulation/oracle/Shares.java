package io.ibid.simulation.oracle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts, for each invariant, the documents that it checked and those that were exempt. One thread. */
public final class Shares {
    /**
     * By invariant: the least percentage that a range of storms must check. A new exemption may not lower one. An invariant
     * that few storms meet has a low one, because its share varies widely.
     */
    private static final Map<String, Integer> STORM_MINIMUMS = Map.ofEntries(
            Map.entry("I1", 100),
            Map.entry("I2", 75),
            Map.entry("I3", 75),
            Map.entry("I4", 99),
            Map.entry("I5", 90),
            Map.entry("I6", 85),
            Map.entry("I7", 100),
            Map.entry("I8", 90),
            Map.entry("I9", 80),
            Map.entry("I15", 60),
            Map.entry("I16", 75),
            Map.entry("I17", 75),
            Map.entry("I18", 85),
            Map.entry("I20", 50),
            Map.entry("I21", 20));

    /** The invariants that concern only storms with damaged files or restored servers. */
    private static final List<String> RARE = List.of("I20", "I21");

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

    /** Returns a line for each invariant of which a range of storms has checked less than its minimum, or nothing. */
    public static List<String> shortfalls(Map<String, Share> shares) {
        List<String> shortfalls = new ArrayList<>();
        new TreeMap<>(STORM_MINIMUMS).forEach((invariant, percent) -> {
            Share share = shares.get(invariant);
            if (share == null ? !RARE.contains(invariant) : share.checked * 100 < share.concerned * percent) {
                shortfalls.add(
                        invariant + " has checked " + (share == null ? "nothing" : share) + ", not " + percent + "%");
            }
        });
        shares.keySet().stream()
                .filter(invariant -> !STORM_MINIMUMS.containsKey(invariant))
                .forEach(invariant -> shortfalls.add(invariant + " has no minimum"));
        return shortfalls;
    }

    /** Formats the shares in one line, with the invariants in the order of their numbers. */
    public static String describe(Map<String, Share> shares) {
        return shares.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparingInt(String::length)))
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .collect(Collectors.joining(", "));
    }
}
