package io.ibid.core.store.decision;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.Index;
import io.ibid.core.index.IndexSet;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.IndexStep;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides the creation, building and dropping of indexes. Stateless.
 *
 * <p>A new index is built in steps, in the order of the documents' ids. Each step is a change of its own, so other
 * writers run in between. The index's definition records the last id that the build has reached. A write maintains the
 * entries of documents up to that id, and leaves later documents to the build. So the state after every step is exact,
 * and after a crash the build resumes where it stopped.
 */
public final class IndexWork {

    private IndexWork() {}

    /**
     * Creates an index.
     *
     * @return {@link Change#NOTHING} if an index of that name exists and {@code ifNotExists} is set
     * @throws IbidException {@code query/evaluation} when the name is taken or there are too many keys
     */
    public static Change create(Head head, IndexShape shape, boolean ifNotExists) {
        if (StoreThreshold.INDEX_KEYS.isExceededBy(shape.keys().size())) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "an index may have at most " + StoreThreshold.INDEX_KEYS.value() + " keys");
        }
        if (head.indexes().find(shape.collection(), shape.name()) == null) {
            return step(head, new IndexStep.Create(shape));
        }
        if (ifNotExists) {
            return Change.NOTHING;
        }
        throw new IbidException(
                ErrorCode.QUERY_EVALUATION, "an index with the given name already exists on the given collection");
    }

    /** Begins to rebuild the outdated indexes. */
    public static Change replaceOutdated(Head head) {
        return step(head, new IndexStep.ReplaceOutdated());
    }

    /**
     * Drops an index, built or not.
     *
     * @return {@link Change#NOTHING} if there is no such index and {@code ifExists} is set
     * @throws IbidException {@code query/evaluation} when there is none of that name
     */
    public static Change drop(Head head, String collection, String name, boolean ifExists) {
        Index index = head.indexes().find(collection, name);
        if (index != null) {
            return step(head, new IndexStep.Drop(index.number()));
        }
        if (ifExists) {
            return Change.NOTHING;
        }
        throw new IbidException(ErrorCode.QUERY_EVALUATION, "there is no index " + name + " on " + collection);
    }

    /**
     * Returns the next step of an unfinished build or drop, or {@link Change#NOTHING} if there is none.
     *
     * @param stepMax a bound on the step's documents or entries, in addition to the thresholds
     */
    public static Change next(Head head, int stepMax) {
        Index index = unfinished(head.indexes());
        if (index == null) {
            return Change.NOTHING;
        }
        return switch (index.state()) {
            case Index.Building building -> build(head, index, building, stepMax);
            case Index.Dropped dropped -> clear(head, index, dropped, stepMax);
            case Index.Outdated outdated -> throw new AssertionError("outdated: " + index.shape());
            case Index.Ready ready -> throw new AssertionError("finished, but not: " + index.shape());
        };
    }

    /** Returns the index to work on. Builds come before drops, because users wait for a new index. */
    private static @Nullable Index unfinished(IndexSet indexes) {
        Index dropped = null;
        for (Index index : indexes.all()) {
            if (index.state() instanceof Index.Building) {
                return index;
            }
            dropped = dropped == null && index.isDropped() ? index : dropped;
        }
        return dropped;
    }

    private static Change build(Head head, Index index, Index.Building building, int stepMax) {
        Image image = head.image();
        String collection = index.shape().collection();
        int number = image.collection(collection);
        if (number == 0) {
            return step(head, new IndexStep.Build(index.number(), new Index.Ready(), List.of()));
        }
        byte[] prefix = Keys.documents(number);
        byte[] behind = building.behind();
        ByteWriter from = new ByteWriter(prefix.length + behind.length + 1).bytes(prefix);
        if (behind.length > 0) {
            from.bytes(behind).u8(0);
        }
        List<Entry> entries = new ArrayList<>();
        long passed = building.passed();
        long bytes = 0;
        int examined = 0;
        Record record = null;
        try (Cursor cursor = image.snapshot().scan(from.toByteArray(), Keys.after(prefix), false)) {
            while (cursor.next()) {
                if (examined == stepMax || isFull(index, examined, entries.size(), bytes)) {
                    return built(head, index, behind(record, passed), entries);
                }
                record = image.record(cursor.key(), collection, prefix.length, cursor.value());
                for (Entry entry : DocumentEntries.of(index, record)) {
                    entries.add(entry);
                    bytes += index.shape().isInverted() ? entry.key().length : 0;
                }
                passed += record.isVisible(false) ? 1 : 0;
                bytes += record.sizeBytes();
                examined++;
            }
        }
        return built(head, index, new Index.Ready(), entries);
    }

    private static Change built(Head head, Index index, Index.State state, List<Entry> entries) {
        return step(
                head,
                new IndexStep.Build(index.number(), state, index.shape().isInverted() ? sorted(entries) : entries));
    }

    /**
     * Sorts postings, because a memtable takes neighbouring keys much faster. Those of one word or element are in id
     * order already, so only their groups are compared.
     */
    private static List<Entry> sorted(List<Entry> postings) {
        Map<Term, List<Entry>> byTerm = new LinkedHashMap<>(postings.size());
        for (Entry posting : postings) {
            byTerm.computeIfAbsent(new Term(posting), unused -> new ArrayList<>())
                    .add(posting);
        }
        List<Term> terms = new ArrayList<>(byTerm.keySet());
        Collections.sort(terms);
        List<Entry> sorted = new ArrayList<>(postings.size());
        terms.forEach(term -> sorted.addAll(Objects.requireNonNull(byTerm.get(term))));
        return sorted;
    }

    /** The key of a posting without its document id. */
    private static final class Term implements Comparable<Term> {
        private final byte[] bytes;

        Term(Entry posting) {
            bytes = Arrays.copyOf(posting.key(), posting.idAt());
        }

        @Override
        public int compareTo(Term other) {
            return Arrays.compareUnsigned(bytes, other.bytes);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Term term && Arrays.equals(bytes, term.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }
    }

    private static boolean isFull(Index index, int documents, int entries, long bytes) {
        boolean hasEnough = index.shape().isInverted()
                ? StoreThreshold.INDEX_STEP_ENTRIES.isReachedBy(Math.max(documents, entries))
                : StoreThreshold.INDEX_STEP_DOCUMENTS.isReachedBy(documents);
        return hasEnough || StoreThreshold.INDEX_STEP_BYTES.isExceededBy(bytes);
    }

    private static Index.Building behind(@Nullable Record last, long passed) {
        if (last == null) {
            throw new AssertionError("a step without a document");
        }
        return new Index.Building(last.id().orderedKey(), passed);
    }

    private static Change clear(Head head, Index index, Index.Dropped dropped, int stepMax) {
        List<byte[]> keys = new ArrayList<>();
        byte[] prefix = EntryFormat.prefix(index.number());
        byte[] from = dropped.cleared().length == 0 ? prefix : dropped.cleared();
        long bytes = 0;
        try (Cursor cursor = head.image().snapshot().scan(from, Keys.after(prefix), false)) {
            while (cursor.next()) {
                if (keys.size() == stepMax || isFull(index, keys.size(), keys.size(), bytes)) {
                    return step(head, new IndexStep.Clear(index.number(), keys, false));
                }
                keys.add(cursor.key());
                bytes += index.shape().isInverted() ? keys.getLast().length : 0;
            }
        }
        return step(head, new IndexStep.Clear(index.number(), keys, true));
    }

    private static Change step(Head head, IndexStep step) {
        return new Change.Indexing(head.lastTime(), step);
    }
}
