package io.ibid.core.list;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The entries that must be written or removed, so that a list shows an assigned array. Used once. */
public final class ListDifference {

    /** An element, with its value as the statement sees it. */
    public record Shown(StoredList.Element stored, Value value) {}

    /**
     * An element that is new, moved or edited.
     *
     * @param before null for a new element
     * @param position null if the element stays in its place
     */
    public record ElementWrite(
            String key,
            Value value,
            @Nullable Shown before,
            @Nullable ListPosition position) {}

    private final List<Shown> before;
    private final List<Value> after;
    private final ListOrigin origin;

    /** These three have an item for each element of {@link #after}. */
    private final int[] sources;

    private final List<String> keys;
    private final @Nullable ListPosition[] newPositions;

    private ListDifference(List<Shown> before, List<Value> after, ListOrigin origin) {
        this.before = before;
        this.after = after;
        this.origin = origin;
        this.sources = ElementMatching.sources(before.stream().map(Shown::value).toList(), after);
        this.keys = new ArrayList<>(after.size());
        this.newPositions = new ListPosition[after.size()];
    }

    /**
     * Throws {@code query/evaluation} if the array repeats an id, or is too long.
     *
     * @param isStored whether the map has a key, also for a hidden entry
     */
    public static ListDifference of(
            Path list,
            List<Shown> before,
            Predicate<String> isStored,
            List<Value> after,
            ListIntent intent,
            ListOrigin origin) {
        // A merge may exceed the limit. Such a list can still be edited and shortened.
        if (after.size() > before.size() && StoreThreshold.LIST_ELEMENTS.isExceededBy(after.size())) {
            throw refusal(
                    list,
                    "would have " + after.size() + " elements, and the limit is " + StoreThreshold.LIST_ELEMENTS.value()
                            + "; store them as documents of their own");
        }
        ListDifference difference = new ListDifference(before, after, origin);
        difference.chooseKeys(distinctIds(list, after), isStored, intent);
        if (!difference.place(
                ElementMatching.staying(difference.sources, i -> intent.moved().contains(difference.keys.get(i))))) {
            difference.placeRun(0, after.size());
        }
        return difference;
    }

    private static Set<String> distinctIds(Path list, List<Value> elements) {
        Set<String> ids = new LinkedHashSet<>(2 * elements.size());
        for (Value element : elements) {
            String id = ElementMatching.idOf(element);
            if (id != null && !ids.add(id)) {
                throw refusal(list, "would have two elements with the _id " + Json.write(Value.of(id)));
            }
        }
        return ids;
    }

    private static IbidException refusal(Path list, String reason) {
        return new IbidException(ErrorCode.QUERY_EVALUATION, "The LIST " + list + " " + reason);
    }

    private void chooseKeys(Set<String> taken, Predicate<String> isStored, ListIntent intent) {
        ListOrigin byValue = new ListOrigin.Initial();
        for (int i = 0; i < sources.length; i++) {
            String id = ElementMatching.idOf(after.get(i));
            if (id != null) {
                keys.add(id);
            } else if (sources[i] != ElementMatching.NEW
                    && !taken.contains(stored(i).key())) {
                keys.add(stored(i).key());
            } else {
                sources[i] = ElementMatching.NEW; // also if another element has its key as an id
                // Peers that put the same value write the same entry.
                ListOrigin keyOrigin = intent.puts(after.get(i)) && !mayHoldList(after.get(i)) ? byValue : origin;
                String key = keyOrigin.nextKey(after.get(i));
                while (isStored.test(key) || !taken.add(key)) {
                    key = keyOrigin.nextKey(after.get(i));
                }
                keys.add(key);
            }
        }
    }

    /** Two writes of one entry would each add their elements to a list inside it. */
    private static boolean mayHoldList(Value value) {
        boolean found = value instanceof Value.Array;
        for (int i = 0; !found && value instanceof Value.Struct fields && i < fields.size(); i++) {
            found = mayHoldList(fields.value(i));
        }
        return found;
    }

    /** Positions the elements that do not stay. Returns false if the list must be renumbered instead. */
    private boolean place(boolean[] stays) {
        int from = 0;
        while (from < stays.length) {
            int to = from;
            // Nothing fits between equal positions, so the later neighbour moves too.
            while (to < stays.length
                    && (!stays[to]
                            || (to > from
                                    && from > 0
                                    && stored(to)
                                            .position()
                                            .equals(stored(from - 1).position())))) {
                to++;
            }
            if (to > from && !placeRun(from, to)) {
                return false;
            }
            from = to + 1;
        }
        return true;
    }

    /** Positions the elements [from, to), whose neighbours stay, and returns whether that is within the limits. */
    private boolean placeRun(int from, int to) {
        List<ListPosition> run = origin.positions(
                from == 0 ? null : stored(from - 1).position(),
                to == sources.length ? null : stored(to).position(),
                keys.subList(from, to));
        for (int i = from; i < to; i++) {
            newPositions[i] = run.get(i - from);
        }
        return run.getFirst().isWithinLimits();
    }

    private StoredList.Element stored(int index) {
        return before.get(sources[index]).stored;
    }

    /** Returns the keys of the elements that the array omits. */
    public List<String> removals() {
        boolean[] isKept = new boolean[before.size()];
        for (int source : sources) {
            if (source != ElementMatching.NEW) {
                isKept[source] = true;
            }
        }
        List<String> removed = new ArrayList<>();
        for (int i = 0; i < isKept.length; i++) {
            if (!isKept[i]) {
                removed.add(before.get(i).stored.key());
            }
        }
        return removed;
    }

    /** Returns the writes in the order of their keys, in which a document takes them fastest. */
    public List<ElementWrite> writes() {
        List<ElementWrite> writes = new ArrayList<>();
        for (int i = 0; i < sources.length; i++) {
            Shown old = sources[i] == ElementMatching.NEW ? null : before.get(sources[i]);
            if (old == null || newPositions[i] != null || ValueOrder.compare(old.value, after.get(i)) != 0) {
                writes.add(new ElementWrite(keys.get(i), after.get(i), old, newPositions[i]));
            }
        }
        writes.sort(Comparator.comparing(ElementWrite::key, ValueOrder.KEYS));
        return writes;
    }
}
