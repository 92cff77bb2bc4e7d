package io.ibid.core.list;

import static io.ibid.core.list.ElementMatching.NEW;

import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Repeats on a stored list the inserts, removals, moves and edits that lead from a read copy to an edited one. A moved or
 * new element follows its nearest predecessor that is still there. Used once.
 */
public final class ListReplay {
    /** The anchor of the elements that have no predecessor. */
    private static final int FRONT = -1;

    /** The caller's rules for single elements. */
    public interface ElementRules {
        /** Returns the form in which the two copies' elements without an id are compared. */
        Value betweenCopies(Value element);

        /** Returns the form in which a read element without an id is compared with the stored ones. */
        Value againstStored(Value element);

        /** Returns the element to store, or MISSING for none. A list that lacks the element passes MISSING. */
        Value merge(Value read, Value edited, Value stored);

        /** Reports that the edited copy has this element in another place. */
        void moved(String id);
    }

    private final List<Value> read;
    private final List<Value> edited;
    private final List<Value> stored;
    private final ElementRules rules;

    /** For each edited element, its index in {@link #read} or {@code NEW}. */
    private final int[] readIndexes;

    /** For each read element, its index in {@link #stored}, or {@code NEW} if it has been removed since. */
    private final int[] storedIndexes;

    /** The element that stays at each index of {@link #stored}, or MISSING. */
    private final List<Value> inPlace;

    /** The moved and new elements, by the index in {@link #stored} that they follow. */
    private final Map<Integer, List<Value>> followers = new TreeMap<>();

    private ListReplay(List<Value> read, List<Value> edited, List<Value> stored, ElementRules rules) {
        this.read = read;
        this.edited = edited;
        this.stored = stored;
        this.rules = rules;
        this.readIndexes = ElementMatching.sources(
                comparable(read, rules::betweenCopies), comparable(edited, rules::betweenCopies));
        this.storedIndexes = ElementMatching.sources(
                comparable(stored, rules::againstStored), comparable(read, rules::againstStored));
        this.inPlace = new ArrayList<>(stored);
    }

    private static List<Value> comparable(List<Value> elements, UnaryOperator<Value> form) {
        return elements.stream()
                .map(element -> ElementMatching.idOf(element) == null ? form.apply(element) : element)
                .toList();
    }

    /** Returns the stored list with the changes. It repeats an id if the edited copy does. */
    public static List<Value> of(List<Value> read, List<Value> edited, List<Value> stored, ElementRules rules) {
        ListReplay replay = new ListReplay(read, edited, stored, rules);
        replay.removeOmitted();
        replay.placeEdited();
        return replay.result();
    }

    private void removeOmitted() {
        boolean[] isKept = marks(readIndexes, read.size());
        for (int i = 0; i < read.size(); i++) {
            if (!isKept[i]) {
                Value left = rules.merge(read.get(i), Value.MISSING, elementAt(stored, storedIndexes[i]));
                replace(storedIndexes[i], left);
            }
        }
    }

    private void placeEdited() {
        boolean[] stays = ElementMatching.staying(readIndexes, i -> false);
        Map<String, Integer> arrived = arrivedIds();
        int anchor = FRONT;
        for (int i = 0; i < edited.size(); i++) {
            String id = ElementMatching.idOf(edited.get(i));
            Integer sameId = id == null ? null : arrived.remove(id);
            int index = readIndexes[i] != NEW ? storedIndexes[readIndexes[i]] : sameId == null ? NEW : sameId;
            Value merged = rules.merge(elementAt(read, readIndexes[i]), edited.get(i), elementAt(stored, index));
            if (stays[i]) {
                replace(index, merged);
                anchor = index == NEW ? anchor : index;
            } else {
                replace(index, Value.MISSING);
                followers.computeIfAbsent(anchor, any -> new ArrayList<>()).add(merged);
                if (id != null && index != NEW) {
                    rules.moved(id);
                }
            }
        }
    }

    /** Returns the indexes of the stored elements that the read copy lacks, by their ids. */
    private Map<String, Integer> arrivedIds() {
        boolean[] wasRead = marks(storedIndexes, stored.size());
        Map<String, Integer> arrived = new TreeMap<>();
        for (int i = 0; i < stored.size(); i++) {
            String id = ElementMatching.idOf(stored.get(i));
            if (id != null && !wasRead[i]) {
                arrived.put(id, i);
            }
        }
        return arrived;
    }

    private List<Value> result() {
        List<Value> result = new ArrayList<>(followers.getOrDefault(FRONT, List.of()));
        for (int i = 0; i < inPlace.size(); i++) {
            result.add(inPlace.get(i));
            result.addAll(followers.getOrDefault(i, List.of()));
        }
        return result.stream()
                .filter(element -> !(element instanceof Value.Missing))
                .toList();
    }

    private void replace(int storedIndex, Value element) {
        if (storedIndex != NEW) {
            inPlace.set(storedIndex, element);
        }
    }

    private static Value elementAt(List<Value> list, int index) {
        return index == NEW ? Value.MISSING : list.get(index);
    }

    private static boolean[] marks(int[] indexes, int size) {
        boolean[] marks = new boolean[size];
        for (int index : indexes) {
            if (index != NEW) {
                marks[index] = true;
            }
        }
        return marks;
    }
}
