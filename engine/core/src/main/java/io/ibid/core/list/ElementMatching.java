package io.ibid.core.list;

import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Pairs the elements of an assigned array with the stored ones: by their string {@code _id}, or else by value. */
final class ElementMatching {

    /** The source of an element that the list does not have yet. */
    static final int NEW = -1;

    private ElementMatching() {}

    /** Returns an element's string {@code _id}, or null. */
    static @Nullable String idOf(Value element) {
        return element instanceof Value.Struct fields && fields.get(StoredList.ID) instanceof Value.Text(String id)
                ? id
                : null;
    }

    /** Returns, for each element of {@code after}, its index in {@code before} or {@link #NEW}. */
    static int[] sources(List<Value> before, List<Value> after) {
        int[] sources = new int[after.size()];
        int start = 0;
        int beforeEnd = before.size();
        int afterEnd = after.size();
        // Matching both ends first is fast, and finds which of several equal values was inserted or removed.
        while (start < Math.min(beforeEnd, afterEnd) && compare(before.get(start), after.get(start)) == 0) {
            sources[start] = start;
            start++;
        }
        while (start < Math.min(beforeEnd, afterEnd)
                && compare(before.get(beforeEnd - 1), after.get(afterEnd - 1)) == 0) {
            sources[--afterEnd] = --beforeEnd;
        }
        Map<Value, ArrayDeque<Integer>> unmatched = new TreeMap<>(ElementMatching::compare);
        for (int i = start; i < beforeEnd; i++) {
            unmatched.computeIfAbsent(before.get(i), any -> new ArrayDeque<>(1)).add(i);
        }
        for (int i = start; i < afterEnd; i++) {
            ArrayDeque<Integer> equal = unmatched.get(after.get(i));
            sources[i] = equal == null || equal.isEmpty() ? NEW : equal.remove();
        }
        return sources;
    }

    /** Orders elements by their ids, and those without one by their values. */
    static int compare(Value a, Value b) {
        String first = idOf(a);
        String second = idOf(b);
        if (first != null && second != null) {
            return first.compareTo(second);
        }
        return first == null && second == null
                ? ValueOrder.compare(a, b)
                : Boolean.compare(first == null, second == null);
    }

    /**
     * Returns which elements keep their positions: the longest subsequence whose sources ascend. An element that the
     * statement has moved by name never displaces another one, since either of two swapped neighbours could stay.
     */
    static boolean[] staying(int[] sources, IntPredicate isNamed) {
        // ends[n] is the element with the least source in which an ascending subsequence of n + 1 elements ends.
        int[] ends = new int[sources.length];
        int[] previous = new int[sources.length];
        int length = 0;
        for (int i = 0; i < sources.length; i++) {
            if (sources[i] != NEW && !isNamed.test(i)) {
                int shorter = countBelow(sources, ends, length, sources[i]);
                previous[i] = shorter == 0 ? -1 : ends[shorter - 1];
                ends[shorter] = i;
                length = Math.max(length, shorter + 1);
            }
        }
        boolean[] stays = new boolean[sources.length];
        int next = length == 0 ? -1 : ends[length - 1];
        int upper = Integer.MAX_VALUE;
        for (int i = sources.length - 1; i >= 0; i--) {
            stays[i] = i == next || (sources[i] < upper && sources[i] > (next < 0 ? NEW : sources[next]));
            upper = stays[i] ? sources[i] : upper;
            next = i == next ? previous[i] : next;
        }
        return stays;
    }

    private static int countBelow(int[] sources, int[] ends, int length, int source) {
        int low = 0;
        int high = length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sources[ends[middle]] < source) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
