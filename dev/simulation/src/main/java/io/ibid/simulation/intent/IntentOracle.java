package io.ibid.simulation.intent;

import io.ibid.core.value.Value;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides what an order may show after some intents. It knows what each user has meant and which intents had reached
 * that user, but nothing of how values merge.
 */
final class IntentOracle {
    private final List<Intent> intents;
    private final List<String> lines;
    private final Map<String, Value> shown;

    private IntentOracle(List<Intent> intents, Value.Struct order) {
        this.intents = intents;
        lines = OrderValues.lineIds(order);
        shown = OrderValues.byPath(order);
    }

    /**
     * Throws a {@link Violation} unless the intents explain the order.
     *
     * @param intents those that have reached the peer, from the oldest to the newest
     * @param isFinal whether the peers have come to rest
     */
    static void check(List<Intent> intents, Value.Struct order, boolean isFinal) {
        IntentOracle oracle = new IntentOracle(intents, order);
        for (String path : oracle.paths()) {
            if (OrderValues.isCounter(path)) {
                oracle.checkCounter(path, isFinal);
            } else {
                oracle.checkField(path);
            }
        }
        oracle.checkSequence();
    }

    /** Throws a {@link Violation} unless the siblings of a field are the entered values that no user has replaced. */
    static void checkSiblings(List<Intent> intents, String path, Set<String> siblings) {
        Set<String> meant = new TreeSet<>();
        unreplaced(intents, path).forEach(value -> meant.add(OrderValues.print(value)));
        if (!meant.equals(siblings)) {
            throw new Violation("siblings", path + " has " + siblings + ", but the users meant to keep " + meant);
        }
    }

    private static List<Value> unreplaced(List<Intent> intents, String path) {
        return intents.stream()
                .filter(intent -> intent.entered.containsKey(path)
                        && intents.stream().noneMatch(later -> later.replaces(intent, path)))
                .map(intent -> intent.entered.get(path))
                .toList();
    }

    /** Returns whether one of these intents has created the order, and no deletion has followed it. */
    static boolean exists(List<Intent> intents) {
        return latest(intents, intent -> intent.isCreation || intent.removed.contains(Intent.ORDER)).stream()
                .anyMatch(intent -> intent.isCreation);
    }

    /** Returns the paths that are shown or were meant, except those inside absent lines. */
    private Set<String> paths() {
        Set<String> paths = new TreeSet<>(shown.keySet());
        for (Intent intent : intents) {
            Stream.of(intent.entered, intent.started, intent.set, intent.counted)
                    .forEach(values -> paths.addAll(values.keySet()));
        }
        paths.removeIf(path -> path.indexOf('.') != path.lastIndexOf('.')
                && !shown.containsKey(path.substring(0, path.lastIndexOf('.'))));
        return paths;
    }

    /** A field or a line holds a value that no user has replaced or removed, and is absent only if there is none. */
    private void checkField(String path) {
        List<Intent> last = latest(intents, intent -> intent.entered.containsKey(path) || intent.removes(path));
        List<Value> allowed = last.stream().anyMatch(intent -> intent.removesReadValue(path))
                ? unreplaced(intents, path)
                : last.stream()
                        .flatMap(intent -> Stream.ofNullable(intent.entered.get(path)))
                        .toList();
        require(path.startsWith("lines.") ? "list" : path.equals("rows") ? "array" : "field", path, allowed);
    }

    /** A counter holds one start value plus all counts, or a number that was set last plus the counts that followed. */
    private void checkCounter(String path, boolean isFinal) {
        List<Intent> history = counterHistory(path);
        if (history.stream().anyMatch(intent -> intent.removes(path))) {
            if (isFinal) {
                checkDeletedCounter(path, history);
            }
            return;
        }
        List<Value> allowed = new ArrayList<>();
        for (Intent last : latest(history, intent -> intent.set.containsKey(path))) {
            allowed.add(Value.of(last.set.getOrDefault(path, 0L) + sum(path, history, count -> count.follows(last))));
        }
        if (allowed.isEmpty() && !history.isEmpty()) {
            long total = sum(path, history, count -> true);
            latest(history, intent -> intent.started.containsKey(path))
                    .forEach(start -> allowed.add(Value.of(start.started.getOrDefault(path, 0L) + total)));
            if (allowed.isEmpty()) {
                allowed.add(Value.of(total));
            }
        }
        require("counter", path, allowed);
    }

    /** Returns the intents about a counter, after the last deletion with which none of them was concurrent. */
    private List<Intent> counterHistory(String path) {
        List<Intent> all = intents.stream()
                .filter(intent -> intent.removes(path)
                        || intent.started.containsKey(path)
                        || intent.set.containsKey(path)
                        || intent.counted.containsKey(path))
                .toList();
        for (int i = all.size() - 1; i >= 0; i--) {
            Intent deletion = all.get(i);
            List<Intent> later = all.subList(i + 1, all.size());
            if (deletion.removes(path)
                    && deletion.seen.containsAll(all.subList(0, i))
                    && later.stream().allMatch(intent -> intent.follows(deletion))
                    && !racesWithCreation(path, later)) {
                return later;
            }
        }
        return all;
    }

    /** Whether a user has counted while the counter was deleted, and another one has created it again. */
    private static boolean racesWithCreation(String path, List<Intent> history) {
        List<Intent> starts = history.stream()
                .filter(intent -> intent.started.containsKey(path))
                .toList();
        return !starts.isEmpty()
                && history.stream()
                        .anyMatch(intent -> intent.counted.containsKey(path)
                                && starts.stream().noneMatch(intent::follows));
    }

    /**
     * A deletion during other work may cost counts. Still, nothing counts twice, a count that followed every deletion,
     * creation and setting counts, and the counter exists unless the last of those was a deletion.
     */
    private void checkDeletedCounter(String path, List<Intent> history) {
        List<Intent> resets = history.stream()
                .filter(intent -> !intent.counted.containsKey(path))
                .toList();
        Predicate<Intent> mustCount = intent -> intent.seen.containsAll(resets);
        long certain = sum(path, history, mustCount);
        Set<Long> totals = new TreeSet<>();
        resets.forEach(
                reset -> totals.add(certain + reset.set.getOrDefault(path, reset.started.getOrDefault(path, 0L))));
        for (Intent intent : history) {
            long amount = mustCount.test(intent) ? 0 : intent.counted.getOrDefault(path, 0L);
            List.copyOf(totals).forEach(total -> totals.add(total + amount));
        }
        List<Value> allowed = new ArrayList<>();
        totals.forEach(total -> allowed.add(Value.of(total)));
        Intent last = Collections.max(resets, Comparator.comparingLong(reset -> reset.time));
        if (last.removes(path) && history.stream().noneMatch(mustCount)) {
            allowed.add(Value.MISSING);
        }
        require("deleted counter", path, allowed);
    }

    /** Two lines stand as the last user who placed one of them wanted, unless another placed or removed one concurrently. */
    private void checkSequence() {
        for (int i = 0; i < lines.size(); i++) {
            String first = lines.get(i);
            for (String second : lines.subList(i + 1, lines.size())) {
                List<Intent> last =
                        latest(intents, intent -> intent.placesOrRemoves(first) || intent.placesOrRemoves(second));
                List<String> wanted = last.size() == 1 ? last.getFirst().sequence : List.of();
                if (first.equals(second)
                        || (wanted.contains(second) && wanted.indexOf(second) < wanted.indexOf(first))) {
                    throw new Violation(
                            "sequence",
                            first + " precedes " + second + " in " + lines + ", but the user meant " + wanted);
                }
            }
        }
    }

    /** Requires one of the allowed values, or no value if there are none. */
    private void require(String invariant, String path, List<Value> allowed) {
        Value value = shown.getOrDefault(path, Value.MISSING);
        List<Value> choices = allowed.isEmpty() ? List.of(Value.MISSING) : allowed;
        if (!choices.contains(value)) {
            throw new Violation(
                    invariant,
                    path + " is " + OrderValues.print(value) + ", but the users meant "
                            + String.join(
                                    " or ",
                                    choices.stream()
                                            .map(OrderValues::print)
                                            .distinct()
                                            .toList()));
        }
    }

    private static long sum(String path, List<Intent> history, Predicate<Intent> counts) {
        return history.stream()
                .filter(counts)
                .mapToLong(intent -> intent.counted.getOrDefault(path, 0L))
                .sum();
    }

    /** Returns the relevant intents that no other relevant one follows. */
    private static List<Intent> latest(List<Intent> history, Predicate<Intent> isRelevant) {
        List<Intent> latest = new ArrayList<>();
        for (Intent intent : history) {
            if (isRelevant.test(intent)) {
                latest.removeIf(intent::follows);
                latest.add(intent);
            }
        }
        return latest;
    }
}
