package io.ibid.core.storage.sorted;

import io.ibid.core.storage.EntrySource;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads several sources as one, through a binary heap. Of equal keys it shows that of the newest source. Confined to
 * one thread.
 */
final class MergedSources<S extends EntrySource> {
    private final List<S> sources;
    private final int direction;

    /** The current key of each source. */
    private final byte[][] keys;

    /** The sources that are on an entry. */
    private final int[] heap;

    private int size;

    /** @param sources oldest first */
    MergedSources(List<S> sources, boolean reverse) {
        this.sources = sources;
        direction = reverse ? -1 : 1;
        keys = new byte[sources.size()][];
        heap = new int[sources.size()];
    }

    /** As {@link EntrySource#seek}. After an exception of any method, only this one may follow. */
    byte @Nullable [] seek(byte @Nullable [] bound) {
        size = 0;
        for (int i = 0; i < keys.length; i++) {
            byte[] key = sources.get(i).seek(bound);
            if (key != null) {
                keys[i] = key;
                heap[size++] = i;
            }
        }
        for (int i = size / 2 - 1; i >= 0; i--) {
            siftDown(i);
        }
        return key();
    }

    /** Returns the current key, or null at the end. */
    byte @Nullable [] key() {
        return size == 0 ? null : keys[heap[0]];
    }

    /** Returns the source of the current entry. */
    S source() {
        return sources.get(heap[0]);
    }

    /** Moves past the current key in all sources. */
    byte @Nullable [] next() {
        byte[] passed = keys[heap[0]];
        int moved;
        do {
            moved = heap[0];
            replaceTop(source().next());
        } while (size > 0 && heap[0] != moved && Arrays.equals(keys[heap[0]], passed));
        return key();
    }

    /** Whether all other sources are already beyond this key. */
    boolean isAloneThrough(byte[] key) {
        for (int child = 1; child <= 2 && child < size; child++) {
            if (direction * Arrays.compareUnsigned(keys[heap[child]], key) <= 0) {
                return false;
            }
        }
        return true;
    }

    /** Records that the current source has moved to this key, or to its end. */
    void replaceTop(byte @Nullable [] key) {
        if (key == null) {
            heap[0] = heap[--size];
        } else {
            keys[heap[0]] = key;
        }
        siftDown(0);
    }

    private void siftDown(int from) {
        int source = heap[from];
        int at = from;
        for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
            int first = child + 1 < size && precedes(heap[child + 1], heap[child]) ? child + 1 : child;
            if (precedes(source, heap[first])) {
                break;
            }
            heap[at] = heap[first];
            at = first;
        }
        heap[at] = source;
    }

    private boolean precedes(int source, int other) {
        int order = direction * Arrays.compareUnsigned(keys[source], keys[other]);
        return order < 0 || (order == 0 && source > other);
    }
}
