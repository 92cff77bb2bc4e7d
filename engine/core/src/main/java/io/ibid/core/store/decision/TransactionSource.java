package io.ibid.core.store.decision;

import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.InvertedReader;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.DocumentScan;
import io.ibid.core.store.read.IdRange;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.read.SnapshotSource;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The data that a transaction's statements read: the head, with the transaction's own writes. Confined to the holder of
 * the write lock.
 */
final class TransactionSource implements Source {

    private record TypedIndex(IndexShape index, Typing typing) {}

    private record TypedCollection(String collection, Typing typing) {}

    private final Image image;
    private final ReadSettings settings;
    private final PendingTable pendings;
    private final SnapshotSource base;
    private final Map<TypedIndex, PendingEntries> entries = new LinkedHashMap<>();
    private final Map<IndexShape, PendingPostings> postings = new LinkedHashMap<>();
    private final Map<String, PendingCount> counts = new LinkedHashMap<>();
    private final Map<TypedCollection, PendingCount> incompleteCounts = new LinkedHashMap<>(0);
    private final Map<String, DrainedIds> drained = new LinkedHashMap<>(0);

    /** The collections in which a scan has skipped an id before its first row. Only they pay for {@link DrainedIds}. */
    private final Set<String> draining = new LinkedHashSet<>(0);

    private @Nullable TransactionSource withHusks;

    TransactionSource(Image image, ReadSettings settings, PendingTable pendings, SnapshotSource base) {
        this.image = image;
        this.settings = settings;
        this.pendings = pendings;
        this.base = base;
    }

    private boolean hideHusks() {
        return settings.hideHusks();
    }

    @Override
    public Rows scan(String collection, Span ids, boolean reverse, Typing typing) {
        IdRange range = base.range(collection, ids);
        if (!pendings.touches(collection) || range.isEmpty()) {
            return new DocumentScan(base.snapshot(), collection, range, reverse, settings, typing);
        }
        PendingStorage written = pendings.flush();
        Consumer<DocumentId> onSkipped = id -> draining.add(collection);
        if (draining.contains(collection)) {
            DrainedIds known = drained.computeIfAbsent(
                    collection, name -> pendings.attach(new DrainedIds(image, name, hideHusks())));
            range = known.beginScan(ids, reverse, range);
            onSkipped = known.skipListener();
        }
        DocumentScan stored = new DocumentScan(base.snapshot(), collection, range, reverse, settings, typing);
        return new Merged(
                stored, new PendingScan(written, image, collection, range, reverse), reverse, typing, onSkipped);
    }

    @Override
    public long estimate(String collection, Span ids) {
        return base.estimate(collection, ids);
    }

    @Override
    public @Nullable Row find(String collection, DocumentId id, Typing typing) {
        Pending pending = pendings.get(new DocumentKey(collection, id));
        if (pending == null) {
            return base.find(collection, id, typing);
        }
        Record record = pending.record(image);
        return record == null || !record.isVisible(hideHusks()) ? null : record.row(typing);
    }

    @Override
    public long count(String collection) {
        if (!pendings.touches(collection)) {
            return base.count(collection);
        }
        pendings.flush();
        PendingCount written = counts.computeIfAbsent(
                collection,
                name -> pendings.attach(new PendingCount(image, name, record -> record.isVisible(hideHusks()))));
        return base.count(collection) + written.difference();
    }

    @Override
    public long countIncomplete(String collection, Typing typing, WorkLimits limits) {
        long stored = base.countIncomplete(collection, typing, limits);
        if (!pendings.touches(collection)) {
            return stored;
        }
        pendings.flush();
        Predicate<Record> incomplete =
                record -> record.isVisible(hideHusks()) && record.row(typing).violation() != null;
        PendingCount written = incompleteCounts.computeIfAbsent(
                new TypedCollection(collection, typing),
                unused -> pendings.attach(new PendingCount(image, collection, incomplete)));
        return stored + written.difference();
    }

    /** Only a merge makes a husk, so the transaction's writes add none. */
    @Override
    public boolean mayHaveHusks(String collection) {
        return base.mayHaveHusks(collection);
    }

    @Override
    public Source withHusks() {
        if (withHusks == null) {
            withHusks =
                    hideHusks() ? new TransactionSource(image, ReadSettings.SHOWN, pendings, base.withHusks()) : this;
        }
        return withHusks;
    }

    @Override
    public IndexCatalogue indexes() {
        return base.indexes();
    }

    @Override
    public IndexRows scanIndex(IndexShape index, Span span, boolean reverse, Typing typing, WorkLimits limits) {
        if (!pendings.touches(index.collection())) {
            return base.scanIndex(index, span, reverse, typing, limits);
        }
        PendingStorage storage = pendings.flush();
        PendingEntries written = entries.computeIfAbsent(
                new TypedIndex(index, typing),
                unused -> pendings.attach(
                        new PendingEntries(image, storage, pendings.viewCount(), index, typing, hideHusks())));
        return written.mergedWith(base, span, reverse, limits);
    }

    @Override
    public InvertedReader openInverted(IndexShape index, Typing typing, WorkLimits limits) {
        if (!pendings.touches(index.collection())) {
            return base.openInverted(index, typing, limits);
        }
        PendingStorage storage = pendings.flush();
        PendingPostings written = postings.computeIfAbsent(
                index,
                unused -> pendings.attach(new PendingPostings(
                        image, storage, pendings.viewCount(), image.indexes().finished(index))));
        return base.openInverted(index, typing, limits, written.open());
    }

    @Override
    public boolean hasOnlyOffset(IndexShape index, Span span, int minutes, WorkLimits limits) {
        return !pendings.touches(index.collection()) && base.hasOnlyOffset(index, span, minutes, limits);
    }

    @Override
    public long estimate(IndexShape index, Span span) {
        return base.estimate(index, span);
    }

    @Override
    public @Nullable List<Value.Struct> system(String name) {
        return base.system(name);
    }

    @Override
    public UnaryOperator<Value.Struct> ownFields(@Nullable String userId) {
        return base.ownFields(userId);
    }

    @Override
    public List<String> systemNames() {
        return base.systemNames();
    }

    /**
     * Merges the stored and the written documents in order. If both have a document, the transaction's version wins.
     */
    private final class Merged implements Rows {
        private final DocumentScan stored;
        private final PendingScan written;
        private final boolean reverse;
        private final Typing typing;
        private @Nullable Record nextStored;
        private PendingScan.@Nullable Written nextWritten;

        /** Receives the written ids that are skipped before the first row; null from that row on. */
        private @Nullable Consumer<DocumentId> onSkipped;

        private Merged(
                DocumentScan stored,
                PendingScan written,
                boolean reverse,
                Typing typing,
                Consumer<DocumentId> onSkipped) {
            this.onSkipped = onSkipped;
            this.stored = stored;
            this.written = written;
            this.reverse = reverse;
            this.typing = typing;
            this.nextStored = stored.nextUndeleted();
            this.nextWritten = written.next();
        }

        @Override
        public @Nullable Row next() {
            while (true) {
                Record here = nextStored;
                PendingScan.Written there = nextWritten;
                if (here == null && there == null) {
                    return null;
                }
                int order = here == null ? 1 : there == null ? -1 : compare(here, there.key());
                Record record = there == null || order < 0 ? here : there.record();
                if (order <= 0) {
                    nextStored = stored.nextUndeleted();
                }
                if (order >= 0) {
                    nextWritten = written.next();
                }
                if (record != null && record.isVisible(hideHusks())) {
                    onSkipped = null;
                    return record.row(typing);
                }
                if (onSkipped != null && there != null && order >= 0) {
                    onSkipped.accept(there.key().id());
                }
            }
        }

        private int compare(Record record, DocumentKey other) {
            int order = record.id().compareTo(other.id());
            return reverse ? -order : order;
        }

        @Override
        public void close() {
            written.close();
            stored.close();
        }
    }

    /**
     * Counts by how much a transaction has changed the number of the documents that pass a test. Confined like its
     * transaction.
     */
    private static final class PendingCount implements PendingTable.View {

        private final Image image;
        private final String collection;
        private final Predicate<Record> counted;
        private long difference;

        PendingCount(Image image, String collection, Predicate<Record> counted) {
            this.image = image;
            this.collection = collection;
            this.counted = counted;
        }

        @Override
        public String collection() {
            return collection;
        }

        @Override
        public void replace(@Nullable Pending before, @Nullable Pending after) {
            difference += difference(after) - difference(before);
        }

        long difference() {
            return difference;
        }

        private int difference(@Nullable Pending pending) {
            return pending == null ? 0 : count(pending.record(image)) - count(pending.base);
        }

        private int count(@Nullable Record record) {
            return record != null && counted.test(record) ? 1 : 0;
        }
    }

    /**
     * Scans the documents in a range of ids that a transaction has touched, as they were when the scan was opened.
     * Confined to one thread.
     */
    private static final class PendingScan implements AutoCloseable {

        /** @param record the document as the transaction sees it; null if it is absent */
        record Written(DocumentKey key, @Nullable Record record) {}

        private final PendingStorage storage;
        private final Image image;
        private final Snapshot snapshot;
        private final Cursor cursor;

        /** @param range not empty */
        PendingScan(PendingStorage storage, Image image, String collection, IdRange range, boolean reverse) {
            this.storage = storage;
            this.image = image;
            this.snapshot = storage.snapshot();
            byte[] prefix = storage.documents(collection);
            this.cursor = snapshot.scan(range.from(prefix), range.to(prefix), reverse);
        }

        /** Returns the next document, or null at the end. */
        @Nullable
        Written next() {
            if (!cursor.next()) {
                return null;
            }
            DocumentKey key = storage.document(cursor.key());
            return new Written(key, PendingCodec.record(image, key, cursor.value()));
        }

        @Override
        public void close() {
            cursor.close();
            snapshot.close();
        }
    }
}
