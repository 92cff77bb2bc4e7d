package io.ibid.core.store.change;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Which deltas of a unit belong to one document, by their positions: chains, at four bytes a delta. When everything
 * changes during a long download, everything comes twice; so such documents are put together one after the other, not
 * held side by side. Filled while the unit is decided on.
 */
public final class Repetitions {
    private final BitSet followed = new BitSet();
    private final BitSet following = new BitSet();
    private int[] next = new int[0];

    /** The next delta of the same document. */
    public void link(int earlier, int later) {
        if (earlier >= next.length) {
            next = Arrays.copyOf(next, later + later / 2);
        }
        next[earlier] = later;
        followed.set(earlier);
        following.set(later);
    }

    /** Whether the document of this delta has another one. */
    public boolean contains(int position) {
        return followed.get(position) || following.get(position);
    }

    /** The positions of each document with several deltas, ascending. */
    public Iterable<int[]> chains() {
        return () -> followed.stream()
                .filter(position -> !following.get(position))
                .mapToObj(this::chain)
                .iterator();
    }

    private int[] chain(int first) {
        return IntStream.iterate(first, at -> at >= 0, at -> followed.get(at) ? next[at] : -1)
                .toArray();
    }
}
