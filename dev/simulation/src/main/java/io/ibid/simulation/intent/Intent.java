package io.ibid.simulation.intent;

import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a user means by one statement. Paths have the form {@code note}, {@code seats.s1} or {@code lines.e7.qty}. */
final class Intent {
    /** The path of the whole order. */
    static final String ORDER = "";

    /** The earlier intents that had reached the user's peer. */
    final Set<Intent> seen;

    /** The entered values. A new line enters TRUE at its own path. */
    final Map<String, Value> entered = new TreeMap<>();

    final Set<String> removed = new TreeSet<>();

    /** The start values of new counters. */
    final Map<String, Long> started = new TreeMap<>();

    /** The numbers to which counters are set, as in a stocktaking. */
    final Map<String, Long> set = new TreeMap<>();

    final Map<String, Long> counted = new TreeMap<>();

    /** The ids of the lines that get a place. */
    final Set<String> placed = new TreeSet<>();

    /** The ids of the lines in the wanted order. It is empty if the user has looked at an outdated order. */
    List<String> sequence = List.of();

    /** The values that a saved form had read. It is null for every other statement. */
    @Nullable
    Map<String, Value> read;

    /** Whether the statement makes the order exist. */
    boolean isCreation;

    /** When the statement ran, by the clock of its peer. It is 0 until then. */
    long time;

    Intent(Set<Intent> seen) {
        this.seen = seen;
    }

    boolean follows(Intent other) {
        return seen.contains(other);
    }

    /** Whether this intent does away with the value that another has entered. A save replaces only what it has read. */
    boolean replaces(Intent other, String path) {
        boolean meansValue = read == null || Objects.equals(read.get(path), other.entered.get(path));
        return follows(other) && (entered.containsKey(path) || removesReadValue(path) ? meansValue : removes(path));
    }

    /** Whether a save removes this very field, and not the line or the order around it. */
    boolean removesReadValue(String path) {
        return read != null && read.containsKey(path) && removed.contains(path);
    }

    boolean placesOrRemoves(String line) {
        return placed.contains(line) || (!removed.isEmpty() && removes("lines." + line));
    }

    boolean removes(String path) {
        return !removed.isEmpty()
                && removed.stream()
                        .anyMatch(gone -> gone.equals(ORDER) || path.equals(gone) || path.startsWith(gone + "."));
    }
}
