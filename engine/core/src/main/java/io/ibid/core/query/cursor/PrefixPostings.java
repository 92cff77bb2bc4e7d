package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Postings;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
    private final List<Document> window = new ArrayList<>();
    private int at;
    private long reservedBytes;

    /** The least id after the window; null if the window reaches to the last document. */
    private byte @Nullable [] end = {};

    /** @param keys the number of the index's keys */
    PrefixPostings(Supplier<Postings> opening, int keys, long bytesMax, Scope scope, Profiler.Meter meter) {
        this.opening = opening;
        this.keys = keys;
        this.bytesMax = bytesMax;
        this.scope = scope;
        this.meter = meter;
    }

    /** The counts of one document: for each key the occurrences, and then the field's words, negated for an array. */
    private static final class Document {
        private final byte[] id;
        private final int[] counts;

        Document(Postings posting, int keys) {
            id = posting.id();
            counts = new int[2 * keys];
            for (int key = 0; key < keys; key++) {
                counts[2 * key] = posting.occurrences(key);
                counts[2 * key + 1] = posting.isArray(key) ? -posting.words(key) : posting.words(key);
            }
        }

        /** Adds the counts of another word in the same document. */
        void add(Document other) {
            for (int i = 0; i < counts.length; i += 2) {
                if (other.counts[i] > 0) {
                    counts[i] += other.counts[i];
                    counts[i + 1] = other.counts[i + 1];
                }
            }
        }

        long bytes() {
            return 2L * Sizes.OBJECT + id.length + 4L * counts.length;
        }
    }

    @Override
    public byte @Nullable [] seek(byte[] from) {
        while (at < window.size() && Arrays.compareUnsigned(window.get(at).id, from) < 0) {
            at++;
        }
        if (at == window.size() && end != null) {
            load(from);
        }
        return at < window.size() ? window.get(at).id : null;
    }

    private void load(byte[] from) {
        release();
        end = null;
        long bytes = 0;
        try (Postings postings = opening.get()) {
            while (next(postings)) {
                byte[] id = postings.id();
                if (Arrays.compareUnsigned(id, from) >= 0 && (end == null || Arrays.compareUnsigned(id, end) < 0)) {
                    Document document = new Document(postings, keys);
                    window.add(document);
                    bytes += document.bytes();
                    if (bytes > bytesMax) {
                        bytes = compact(bytesMax / 2);
                    }
                }
            }
        }
        reservedBytes = compact(Long.MAX_VALUE);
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
     * given size. Returns the window's size in bytes.
     */
    private long compact(long keptBytes) {
        window.sort((a, b) -> Arrays.compareUnsigned(a.id, b.id));
        int kept = 0;
        long bytes = 0;
        for (int i = 0; i < window.size(); i++) {
            Document document = window.get(i);
            if (kept > 0 && Arrays.equals(window.get(kept - 1).id, document.id)) {
                window.get(kept - 1).add(document);
            } else if (bytes > keptBytes) {
                end = document.id;
                break;
            } else {
                window.set(kept++, document);
                bytes += document.bytes();
            }
        }
        while (window.size() > kept) {
            window.removeLast();
        }
        return bytes;
    }

    @Override
    public int occurrences(int key) {
        return window.get(at).counts[2 * key];
    }

    @Override
    public int words(int key) {
        return Math.abs(window.get(at).counts[2 * key + 1]);
    }

    @Override
    public boolean isArray(int key) {
        return window.get(at).counts[2 * key + 1] < 0;
    }

    @Override
    public void release() {
        window.clear();
        at = 0;
        if (reservedBytes > 0) {
            scope.memory().shrink(reservedBytes);
            reservedBytes = 0;
        }
    }
}
