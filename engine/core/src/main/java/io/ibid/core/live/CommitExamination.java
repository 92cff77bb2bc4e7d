package io.ibid.core.live;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes the changed documents of one commit to the live queries that they may affect.
 *
 * <p>A small commit is examined at once, on the loop. The documents of a large commit are read off the loop, one slice
 * at a time, and the loop only tests them, with a bounded number of tests in each task. If a commit has so many
 * documents that running the queries again is cheaper than testing them, the examination is skipped, and all queries on
 * the commit's collections count as affected.
 *
 * <p>Loop only, except for {@link Slice#read}.
 */
final class CommitExamination {
    /** Testing one document, with its two lookups by key, takes as long as scanning this many documents in a query. */
    private static final long SCANNED_PER_TEST = 4;

    private final LiveQueries queries;
    private final long commit;
    private final Published before;
    private final Published after;
    private final Source sourceBefore;
    private final Source sourceAfter;
    private final SortedSet<String> collections;
    private final Iterator<Touch> touched;
    private long documents;
    private long documentsMax = -1;
    private boolean skipped;
    private boolean kept;
    private boolean more = true;
    private boolean reading;
    private boolean closed;

    CommitExamination(LiveQueries queries, Commit commit) {
        this.queries = queries;
        this.commit = commit.id();
        this.before = commit.before();
        this.after = commit.after();
        this.sourceBefore = before.source(queries.reading());
        this.sourceAfter = after.source(queries.reading());
        this.collections = commit.collections();
        this.touched = commit.touched().iterator();
    }

    long commitId() {
        return commit;
    }

    SortedSet<String> collections() {
        return collections;
    }

    /** Pins the commit's snapshots until {@link #close}. */
    void keep() {
        before.pin();
        after.pin();
        kept = true;
    }

    boolean isOver() {
        return skipped || !more;
    }

    boolean isClosed() {
        return closed;
    }

    /** Ends or abandons the examination. The snapshots are released as soon as no slice is being read from them. */
    void close() {
        closed = true;
        release();
    }

    private void release() {
        if (kept && !reading) {
            kept = false;
            before.unpin();
            after.unpin();
        }
    }

    /** Marks all queries on the commit's collections as affected, and examines no further documents. */
    void skip() {
        if (!skipped) {
            skipped = true;
            for (String collection : collections) {
                CollectionWatchers watchers = queries.watchers(collection);
                if (watchers != null) {
                    watchers.forEachTestable(watcher -> watcher.skip(commit));
                }
            }
        }
    }

    /** Examines as many documents as fit into one task of the loop. Returns false if documents remain. */
    boolean examineInline() {
        int tests = 0;
        for (int i = 0;
                !QueryThreshold.EXAMINED_INLINE_DOCUMENTS.isReachedBy(i)
                        && !QueryThreshold.EXAMINED_TURN_TESTS.isReachedBy(tests);
                i++) {
            more = touched.hasNext();
            if (!more) {
                return true;
            }
            DocumentKey key = touched.next().key();
            documents++;
            CollectionWatchers watchers = queries.watchers(key.collection());
            if (watchers != null) {
                for (Typing typing : watchers.typings()) {
                    tests += examine(key, typing, sourceBefore, sourceAfter);
                }
            }
        }
        more = touched.hasNext();
        return !more;
    }

    private int examine(DocumentKey key, Typing typing, Source before, Source after) {
        return examine(key, typing, findOnLoop(before, key, typing), findOnLoop(after, key, typing));
    }

    /** Applies the typing afterwards, because a lookup under a schema may read further documents for its census. */
    private static @Nullable Row findOnLoop(Source source, DocumentKey key, Typing typing) {
        Row row = source.find(key.collection(), key.id(), Typing.FLEXIBLE);
        return row == null ? null : row.withTyping(typing);
    }

    /** Returns the number of tests. */
    private int examine(DocumentKey key, Typing typing, @Nullable Row before, @Nullable Row after) {
        CollectionWatchers watchers = queries.watchers(key.collection());
        if (watchers == null) {
            return 0;
        }
        long stamp = queries.nextStamp();
        return watchers.find(typing, before, after, watcher -> watcher.examine(commit, stamp, key.id(), before, after));
    }

    /** Returns the next slice of documents, which the caller reads off the loop. */
    Slice nextSlice() {
        if (documentsMax < 0) {
            documentsMax = documentsMax();
        }
        reading = true;
        return new Slice();
    }

    /** Returns the number of documents beyond which running the queries again is cheaper than examining. */
    private long documentsMax() {
        long scanned = 0;
        for (String collection : collections) {
            CollectionWatchers watchers = queries.watchers(collection);
            if (watchers != null) {
                scanned += watchers.size() * sourceAfter.count(collection);
            }
        }
        return scanned / SCANNED_PER_TEST;
    }

    /** Records that reading the slice has ended. */
    void endRead() {
        reading = false;
        if (closed) {
            release();
        }
    }

    /** Some documents of the commit, read with the typings that were in use when the slice was created. */
    final class Slice {
        private record Images(
                DocumentKey key,
                Typing typing,
                @Nullable Row before,
                @Nullable Row after) {}

        private final TreeMap<String, List<Typing>> typings = new TreeMap<>();
        private final List<Images> images = new ArrayList<>();
        private int next;

        private Slice() {
            for (String collection : collections) {
                CollectionWatchers watchers = queries.watchers(collection);
                if (watchers != null) {
                    typings.put(collection, watchers.typings());
                }
            }
        }

        /** Reads the documents. Runs on any thread, while no other thread uses the examination. */
        void read() {
            long bytes = 0;
            for (int i = 0; touched.hasNext() && !isFull(i, bytes); i++) {
                DocumentKey key = touched.next().key();
                documents++;
                for (Typing typing : typings.getOrDefault(key.collection(), List.of())) {
                    Row before = sourceBefore.find(key.collection(), key.id(), typing);
                    Row after = sourceAfter.find(key.collection(), key.id(), typing);
                    images.add(new Images(key, typing, before, after));
                    bytes += (before == null ? 0 : before.memoryBytes()) + (after == null ? 0 : after.memoryBytes());
                }
            }
            more = touched.hasNext();
        }

        private static boolean isFull(int documents, long bytes) {
            return QueryThreshold.EXAMINED_SLICE_DOCUMENTS.isReachedBy(documents)
                    || QueryThreshold.EXAMINED_SLICE_BYTES.isReachedBy(bytes);
        }

        /** Tests as many documents as fit into one task of the loop. Returns false if documents remain. */
        boolean examine() {
            int tests = 0;
            while (next < images.size() && !skipped) {
                if (QueryThreshold.EXAMINED_TURN_TESTS.isExceededBy(tests)) {
                    return false;
                }
                Images image = images.get(next++);
                tests += 1 + CommitExamination.this.examine(image.key, image.typing, image.before, image.after);
            }
            if (QueryThreshold.EXAMINED_EXCESS_DOCUMENTS.isExceededBy(documents - documentsMax)) {
                skip();
            }
            return true;
        }
    }
}
