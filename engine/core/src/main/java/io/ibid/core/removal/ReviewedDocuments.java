package io.ibid.core.removal;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.MergedEvents;
import io.ibid.core.crdt.Mistake;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.removal.UnitAuthors.AuthorLogin;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The documents that one unit changes in the collections that sets read. A unit may be larger than memory, so they are
 * merged again when they are needed. Confined to the holder of the write lock.
 */
final class ReviewedDocuments {
    private static final int RECORD_OVERHEAD_BYTES = 512;

    private final Map<DocumentKey, List<Integer>> positions;
    private final IncomingUnit.Deltas deltas;
    private final Function<List<IncomingUnit.Staged>, MergedEvents> merge;
    private final UnitAuthors authors;
    /** The first merged documents, which the sets of every author read. */
    private final Map<DocumentKey, Record> records = new TreeMap<>();

    private long recordBytes;
    private @Nullable MergedDocument last;

    private record MergedDocument(DocumentKey key, MergedEvents events) {}

    /**
     * @param positions those of each document's accepted deltas
     * @param deltas a scan that has passed them all
     */
    ReviewedDocuments(
            Map<DocumentKey, List<Integer>> positions,
            IncomingUnit.Deltas deltas,
            Function<List<IncomingUnit.Staged>, MergedEvents> merge,
            UnitAuthors authors) {
        if (positions.values().stream().anyMatch(List::isEmpty)) {
            throw new AssertionError("a document under review has no accepted delta");
        }
        this.positions = positions;
        this.deltas = deltas;
        this.merge = merge;
        this.authors = authors;
    }

    /** Returns the keys in the order of the unit, in which they are cheapest to read. */
    Set<DocumentKey> keys() {
        return positions.keySet();
    }

    MergedEvents merged(DocumentKey key) {
        return load(key).events;
    }

    private MergedDocument load(DocumentKey key) {
        if (last == null || !last.key.equals(key)) {
            List<IncomingUnit.Staged> accepted = Objects.requireNonNull(positions.get(key)).stream()
                    .map(deltas::again)
                    .toList();
            last = new MergedDocument(key, merge.apply(accepted));
        }
        return last;
    }

    @Nullable
    AuthorLogin authorOf(DocumentKey key, Dot event) {
        return authors.of(event, merged(key).merged().vv());
    }

    /** Returns the document as sets would see it without these users' changes; null if it is absent or a husk. */
    @Nullable
    Row without(DocumentKey key, Set<String> users) {
        Record record =
                users.isEmpty() ? whole(key) : Record.of(key, merged(key).without(eventsOf(key, users)));
        return record.isVisible(/* hideHusks= */ true) ? record.row(Typing.FLEXIBLE) : null;
    }

    @Nullable
    Mistake changesOf(DocumentKey key, Set<String> users, Predicate<String> isDecisive) {
        return merged(key).asMistake(eventsOf(key, users), isDecisive);
    }

    private Record whole(DocumentKey key) {
        Record record = records.get(key);
        if (record == null) {
            record = Record.of(key, merged(key).merged());
            recordBytes += record.sizeBytes() + RECORD_OVERHEAD_BYTES;
            if (!StoreThreshold.REVIEWED_DOCUMENT_BYTES.isExceededBy(recordBytes)) {
                records.put(key, record);
            }
        }
        return record;
    }

    private Predicate<Dot> eventsOf(DocumentKey key, Set<String> users) {
        return event -> {
            AuthorLogin author = authorOf(key, event);
            return author != null && users.contains(author.login().user());
        };
    }
}
