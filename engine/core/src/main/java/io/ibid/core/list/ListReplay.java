package io.ibid.core.list;

import static io.ibid.core.list.ElementMatching.NEW;

import io.ibid.core.value.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Repeats on a stored list the inserts, removals, moves and edits that lead from a read copy to an edited one. A moved or
 * new element follows its nearest predecessor that is still in its place. An element that both sides have
 * added is there once. Used once.
 */
public final class ListReplay {
    /** The anchor of the elements that have no predecessor. */
    private static final int FRONT = -1;

    /** The caller's rules for single elements. */
    public interface ElementRules {
        /** Returns the form in which the two copies' elements without an id are compared. */
        Value betweenCopies(Value element);

        /** Returns the form in which an element without an id is compared with the stored ones. */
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
        return elements.stream().map(element -> comparable(element, form)).toList();
    }

    private static Value comparable(Value element, UnaryOperator<Value> form) {
        return ElementMatching.idOf(element) == null ? form.apply(element) : element;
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
        int[] indexes = storedIndexesOfEdited();
        boolean[] isFixed = fixedElements(stays);
        int[] successors = fixedSuccessors(isFixed, indexes);
        int anchor = FRONT;
        for (int i = 0; i < edited.size(); i++) {
            int index = indexes[i];
            Value merged = rules.merge(elementAt(read, readIndexes[i]), edited.get(i), elementAt(stored, index));
            boolean hasArrivedInPlace = readIndexes[i] == NEW && anchor < index && index < successors[i];
            if (stays[i] || hasArrivedInPlace) {
                replace(index, merged);
                anchor = isFixed[i] || hasArrivedInPlace ? index : anchor;
            } else {
                replace(index, Value.MISSING);
                followers.computeIfAbsent(anchor, any -> new ArrayList<>()).add(merged);
                String id = ElementMatching.idOf(edited.get(i));
                if (id != null && index != NEW) {
                    rules.moved(id);
                }
            }
        }
    }

    /** Returns the index in {@link #stored} of each edited element. A new one matches an equal one that has arrived. */
    private int[] storedIndexesOfEdited() {
        boolean[] wasRead = marks(storedIndexes, stored.size());
        Map<Value, ArrayDeque<Integer>> arrived = new TreeMap<>(ElementMatching::compare);
        for (int i = 0; i < stored.size(); i++) {
            if (!wasRead[i]) {
                arrived.computeIfAbsent(comparable(stored.get(i), rules::againstStored), any -> new ArrayDeque<>(1))
                        .add(i);
            }
        }
        int[] indexes = new int[edited.size()];
        for (int i = 0; i < indexes.length; i++) {
            if (readIndexes[i] != NEW) {
                indexes[i] = storedIndexes[readIndexes[i]];
            } else {
                ArrayDeque<Integer> equal = arrived.get(comparable(edited.get(i), rules::againstStored));
                indexes[i] = equal == null || equal.isEmpty() ? NEW : equal.remove();
            }
        }
        return indexes;
    }

    /** Marks the edited elements that neither side has moved or removed. Between peers, a move takes no neighbour along. */
    private boolean[] fixedElements(boolean[] stays) {
        int[] readIndexesOfStored = new int[stored.size()];
        Arrays.fill(readIndexesOfStored, NEW);
        for (int i = 0; i < storedIndexes.length; i++) {
            if (storedIndexes[i] != NEW) {
                readIndexesOfStored[storedIndexes[i]] = i;
            }
        }
        boolean[] staysInStored = ElementMatching.staying(readIndexesOfStored, i -> false);
        boolean[] isFixed = new boolean[stays.length];
        for (int i = 0; i < isFixed.length; i++) {
            int index = stays[i] ? storedIndexes[readIndexes[i]] : NEW;
            isFixed[i] = index != NEW && staysInStored[index];
        }
        return isFixed;
    }

    /** Returns, for each edited element, the stored index of the next fixed one. */
    private int[] fixedSuccessors(boolean[] isFixed, int[] indexes) {
        int[] successors = new int[indexes.length];
        int next = stored.size();
        for (int i = indexes.length - 1; i >= 0; i--) {
            successors[i] = next;
            next = isFixed[i] ? indexes[i] : next;
        }
        return successors;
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
