package io.ibid.core.store.change;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Links the deltas of a unit that belong to the same document into chains of positions, at four bytes a delta. If every
 * document changes during a long backfill, every document arrives twice. The chains allow merging such documents one
 * after the other, without holding them all in memory. Filled while the unit is decided.
 */
public final class Repetitions {
    private final BitSet followed = new BitSet();
    private final BitSet following = new BitSet();
    private int[] next = new int[0];

    /** Records that {@code later} is the next delta of the same document. */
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

    /** Returns the ascending positions for each document that has several deltas. */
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
