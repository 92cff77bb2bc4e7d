package io.ibid.core.store.read;

import io.ibid.core.index.Index;
import io.ibid.core.index.SpanRange;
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
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.record.Deviations;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.SortedSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Serves the reads of statements from one snapshot. Immutable and thread-safe. */
public record SnapshotSource(Published snapshot, ReadSettings settings, SystemRows systemRows) implements Source {

    @Override
    public Rows scan(String collection, Span ids, boolean reverse, Typing typing) {
        return new DocumentScan(snapshot, collection, range(collection, ids), reverse, settings, typing);
    }

    public IdRange range(String collection, Span ids) {
        return IdRange.of(snapshot.image().collection(collection), ids);
    }

    @Override
    public long estimate(String collection, Span ids) {
        IdRange all = range(collection, Span.ALL);
        IdRange range = range(collection, ids);
        long documents = count(collection);
        if (documents == 0 || range.isEmpty()) {
            return 0;
        }
        long whole = snapshot.image().snapshot().weight(all.from(), all.to());
        long part = snapshot.image().snapshot().weight(range.from(), range.to());
        return whole <= 0 ? documents : Math.round(Math.min(1, (double) part / whole) * documents);
    }

    @Override
    public @Nullable Row find(String collection, DocumentId id, Typing typing) {
        Record record = snapshot.record(new DocumentKey(collection, id));
        if (record == null || !record.isVisible(settings.hideHusks())) {
            return null;
        }
        return typing.shape() == null
                ? record.row(typing)
                : RowFactory.of(snapshot, collection, typing, settings).row(record);
    }

    @Override
    public long count(String collection) {
        return snapshot.count(collection).visible(settings.hideHusks());
    }

    @Override
    public long countIncomplete(String collection, Typing typing, WorkLimits limits) {
        if (count(collection) == 0) {
            return 0;
        }
        CensusTaker taker = snapshot.censuses().taker(collection, typing, settings);
        Census census = taker.at(snapshot, true, limits);
        List<SortedSet<byte[]>> listed = census == null ? null : census.at(Deviations.VIOLATION::equals);
        if (listed != null) {
            return listed.isEmpty() ? 0 : listed.getFirst().size();
        }
        taker.spent(count(collection) * CensusTaker.SCANNED_DOCUMENT, snapshot);
        return Source.super.countIncomplete(collection, typing, limits);
    }

    @Override
    public boolean mayHaveHusks(String collection) {
        return snapshot.count(collection).husks() > 0;
    }

    @Override
    public SnapshotSource withHusks() {
        return new SnapshotSource(snapshot, ReadSettings.SHOWN, systemRows);
    }

    @Override
    public IndexCatalogue indexes() {
        return snapshot.image().indexes().catalogue();
    }

    @Override
    public IndexRows scanIndex(IndexShape index, Span span, boolean reverse, Typing typing, WorkLimits limits) {
        return found(index, span, UnaryOperator.identity(), reverse, typing, limits);
    }

    /** @param narrowing selects the part of the span that is read */
    public FoundRows found(
            IndexShape shape,
            Span span,
            UnaryOperator<SpanRange> narrowing,
            boolean reverse,
            Typing typing,
            WorkLimits limits) {
        Image image = snapshot.image();
        Index index = image.indexes().finished(shape);
        boolean mayStrayAnywhere = typing.shape() != null && Span.ALL.equals(StrayRows.candidates(typing, shape, span));
        Suspects suspects = Suspects.of(snapshot, shape, typing, settings, mayStrayAnywhere, limits);
        EntryReader reader = new EntryReader(image, index, settings, typing, suspects, limits);
        SpanRange range = narrowing.apply(index.format().range(span));
        RowFactory rows = RowFactory.of(snapshot, shape.collection(), typing, settings);
        EntryRows entries = new EntryRows(snapshot, reader, rows, range, reverse);
        return reader.isAffected()
                ? new MergedRows(entries, StrayRows.open(reader, span, range, reverse), reverse)
                : entries;
    }

    @Override
    public InvertedReader openInverted(IndexShape index, Typing typing, WorkLimits limits) {
        return openInverted(index, typing, limits, null);
    }

    /** @param writes a transaction's writes, which the reader closes; null for none */
    public InvertedReader openInverted(
            IndexShape shape, Typing typing, WorkLimits limits, PostingReader.@Nullable Writes writes) {
        Image image = snapshot.image();
        Suspects suspects = Suspects.of(snapshot, shape, typing, settings, false, limits);
        EntryReader reader =
                new EntryReader(image, image.indexes().finished(shape), settings, typing, suspects, limits);
        return new PostingReader(snapshot, reader, settings.hideHusks(), writes);
    }

    @Override
    public boolean hasOnlyOffset(IndexShape index, Span span, int minutes, WorkLimits limits) {
        Image image = snapshot.image();
        return indexes().of(index.collection()).contains(index)
                && image.indexes()
                        .finished(index)
                        .format()
                        .dateOffsets()
                        .isOnlyOffset(minutes, span, image.snapshot(), limits);
    }

    @Override
    public long estimate(IndexShape shape, Span span) {
        Image image = snapshot.image();
        return EntryEstimate.of(image, image.indexes().finished(shape), span);
    }

    @Override
    public @Nullable List<Value.Struct> system(String name) {
        return systemRows.rows(name, snapshot);
    }

    @Override
    public UnaryOperator<Value.Struct> ownFields(@Nullable String userId) {
        return LoginTable.isPresent(snapshot.image(), userId)
                ? systemRows.ownFields(snapshot)
                : UnaryOperator.identity();
    }

    @Override
    public List<String> systemNames() {
        return systemRows.names();
    }

    /**
     * Estimates the number of index entries in a span. It counts them up to a limit. Beyond that, it scales the number
     * of documents by the span's share of the index's size in the storage. Stateless.
     */
    private static final class EntryEstimate {

        private EntryEstimate() {}

        static long of(Image image, Index index, Span span) {
            SpanRange range = index.format().range(span);
            if (range.isEmpty()) {
                return 0;
            }
            long documents = image.count(index.shape().collection()).visible(false);
            if (span.equal().isEmpty() && span.low() == null && span.high() == null) {
                return documents;
            }
            int counted = count(image.snapshot(), range);
            if (!QueryThreshold.COUNTED_INDEX_ENTRIES.isReachedBy(counted)) {
                return counted;
            }
            // Only an ordered index has one entry for each document. For the others, the change index is the measure.
            boolean isInverted = index.shape().isInverted();
            byte[] first = isInverted
                    ? Keys.changes(image.collection(index.shape().collection()))
                    : index.format().first();
            long all = image.snapshot().weight(first, Keys.after(first));
            long part = image.snapshot().weight(range.from(), range.to());
            double share = all <= 0 ? 1 : Math.min(isInverted ? Double.MAX_VALUE : 1, (double) part / all);
            return Math.max(counted, Math.round(share * documents));
        }

        private static int count(Snapshot snapshot, SpanRange range) {
            int counted = 0;
            try (Cursor cursor = snapshot.scan(range.from(), range.to(), false)) {
                while (counted < QueryThreshold.COUNTED_INDEX_ENTRIES.intValue() && cursor.next()) {
                    counted++;
                }
            }
            return counted;
        }
    }
}
