package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Postings;
import io.ibid.core.query.expression.Scope;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The postings of all words with a prefix. The index has them by word, so they are sorted by id in memory. If they do not
 * fit, only a window of ids is kept, and the words are read again for the next window.
 */
final class PrefixPostings implements TermPostings {
    private final Supplier<Postings> opening;
    private final int keys;
    private final long bytesMax;
    private final Scope scope;
    private final Profiler.Meter meter;
    private PostingBuffer window;
    private long reservedBytes;

    /** The number of the current posting in the window. */
    private int at;

    /** The id of the current posting; null before the first and after the last. */
    private byte @Nullable [] id;

    /** The least id after the window; null if the window reaches to the last document. */
    private byte @Nullable [] end = {};

    /** @param keys the number of the index's keys */
    PrefixPostings(Supplier<Postings> opening, int keys, long bytesMax, Scope scope, Profiler.Meter meter) {
        this.opening = opening;
        this.keys = keys;
        this.bytesMax = bytesMax;
        this.scope = scope;
        this.meter = meter;
        window = new PostingBuffer(keys);
    }

    @Override
    public byte @Nullable [] seek(byte[] from) {
        if (id != null && Arrays.compareUnsigned(id, from) >= 0) {
            return id;
        }
        while (at < window.size() && window.isBefore(at, from)) {
            at++;
        }
        if (at == window.size() && end != null) {
            load(from);
        }
        id = at < window.size() ? window.id(at) : null;
        return id;
    }

    private void load(byte[] from) {
        release();
        end = null;
        try (Postings postings = opening.get()) {
            while (next(postings)) {
                byte[] read = postings.id();
                if (Arrays.compareUnsigned(read, from) >= 0 && (end == null || Arrays.compareUnsigned(read, end) < 0)) {
                    window.add(postings);
                    if (window.bytes() > bytesMax) {
                        compact(bytesMax / 2);
                    }
                }
            }
        }
        compact(Long.MAX_VALUE);
        reservedBytes = window.bytes();
        scope.memory().grow(reservedBytes, "searching for a prefix", "forbid indexes with #disable_index_scan");
    }

    private boolean next(Postings postings) {
        scope.limits.check();
        meter.start();
        boolean found = postings.next();
        meter.entry(found);
        return found;
    }

    /**
     * Sorts the window, merges the postings of each document, and ends the window after the document that reaches the
     * given size.
     */
    private void compact(long keptBytes) {
        PostingBuffer sorted = window.emptyCopy();
        for (int number : window.order()) {
            if (sorted.bytes() > keptBytes && !sorted.endsWith(window, number)) {
                end = window.id(number);
                break;
            }
            sorted.merge(window, number);
        }
        window = sorted;
    }

    @Override
    public int occurrences(int key) {
        return window.occurrences(at, key);
    }

    @Override
    public int words(int key) {
        return window.words(at, key);
    }

    @Override
    public boolean isNested(int key) {
        return window.isNested(at, key);
    }

    @Override
    public void release() {
        window = new PostingBuffer(keys);
        at = 0;
        if (reservedBytes > 0) {
            scope.memory().shrink(reservedBytes);
            reservedBytes = 0;
        }
    }
}
