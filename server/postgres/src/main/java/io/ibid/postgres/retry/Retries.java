package io.ibid.postgres.retry;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.Patch;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorDocumentWriter;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.waiting.WaitingWrites;
import io.ibid.server.feed.Connector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@link RejectedWrite}s into their documents again, as statements of the server, which the push then delivers.
 * The same batch removes the rejection and its copy, so a retry applies once however often it is requested. Thread-safe.
 */
final class Retries {
    /** The retries that share a commit, in which PostgreSQL may accept them together. */
    private static final int BATCH_WRITES = 1_000;

    private static final int BATCH_BYTES = 8 << 20;

    /** The result for one rejection. */
    enum Result {
        RETRIED(""),
        UNKNOWN("the connector has no copy of its write: it waits, was retried, or is older than this release"),
        PAUSED("its table is paused, or the connector is not streaming"),
        REMOVED("the connector no longer has its table"),
        NO_COLUMN("the table has no column for its values"),
        EXISTS("another document has its id now; insert the values under a new id"),
        GONE("its document is gone, and the rejection has only a part of it; insert the document again"),
        RESYNCED("a resync has followed it, so its increments may have been retried before; write them again if not"),
        UNFIT("no document can hold its values");

        final String reason;

        Result(String reason) {
            this.reason = reason;
        }
    }

    private final ConnectorSession session;
    private final ConnectorEntries keys;

    Retries(ConnectorSession session) {
        this.session = session;
        this.keys = session.feed().entries();
    }

    /** Returns the ids of rejections that have a copy of their write, in the order of their keys. */
    List<DocumentId> copied(Image image, @Nullable DocumentId after, int limit) {
        byte[] prefix = keys.key(ConnectorEntries.Kind.REJECTED).toByteArray();
        byte[] from = after == null ? prefix : Keys.after(RejectedWrite.key(keys, after));
        List<DocumentId> ids = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
            while (ids.size() < limit && cursor.next()) {
                ids.add(DocumentId.ofBytes(Arrays.copyOfRange(cursor.key(), prefix.length, cursor.key().length)));
            }
        }
        return ids;
    }

    static boolean isListed(Image image, DocumentId rejection) {
        Record record = image.record(new DocumentKey(Connector.REJECTIONS, rejection));
        return record != null && record.isVisible(true);
    }

    /** Removes the copies of rejections that were deleted. */
    void removeDismissed(List<DocumentId> rejections) throws InterruptedException {
        write((head, documents) ->
                rejections.stream().filter(id -> !isListed(head, id)).forEach(documents::unlist));
    }

    /**
     * Whether a rejection lists a write as waiting that does not wait. A device brings such a listing back to a restored
     * server, which settles the write under another sequence number.
     */
    boolean isOrphan(Image image, DocumentId rejection) {
        Value.Struct listing = ConnectedDocuments.document(image, new DocumentKey(Connector.REJECTIONS, rejection));
        if (listing == null || !RejectionListing.isWaitingFor(session.settings().name(), listing)) {
            return false;
        }
        WaitingWrite write = WaitingWrites.of(session.feed(), image).find(RejectionListing.sequenceOf(rejection));
        return write == null || !RejectionListing.idOf(write).equals(rejection);
    }

    void removeOrphans(List<DocumentId> rejections) throws InterruptedException {
        write((head, documents) ->
                rejections.stream().filter(id -> isOrphan(head, id)).forEach(documents::unlist));
    }

    /** Retries rejections in the order of their writes, removes the app's requests for them, and returns the results. */
    List<Result> retry(List<DocumentId> rejections) throws InterruptedException {
        List<DocumentId> ordered = rejections.stream()
                .sorted(Comparator.comparingLong(RejectionListing::sequenceOf))
                .toList();
        List<Result> results = new ArrayList<>();
        while (results.size() < ordered.size()) {
            List<DocumentId> rest = ordered.subList(results.size(), ordered.size());
            AtomicReference<List<Result>> batch = new AtomicReference<>(List.of());
            write((head, documents) -> batch.set(retryBatch(head, documents, rest)));
            results.addAll(Objects.requireNonNull(batch.get()));
        }
        return results;
    }

    /** Ends before the second write of a document, which would become one event with the first, and share its fate. */
    private List<Result> retryBatch(Image head, ConnectorDocumentWriter documents, List<DocumentId> rejections) {
        List<Result> results = new ArrayList<>();
        Set<DocumentKey> written = new HashSet<>();
        long bytes = 0;
        for (DocumentId id : rejections) {
            RejectedWrite write = RejectedWrite.find(keys, head, id);
            if (results.size() >= BATCH_WRITES
                    || bytes >= BATCH_BYTES
                    || (write != null && !written.add(write.event().key()))) {
                break;
            }
            Result result = write == null ? Result.UNKNOWN : apply(head, documents, write);
            bytes += write == null ? 0 : WaitingWrite.sizeOf(write.event());
            if (result == Result.RETRIED) {
                documents.unlist(id);
            } else if (result != Result.PAUSED && write != null) {
                documents.changeRemedy(id, "It cannot be retried: " + result.reason + ".");
            }
            if (result != Result.PAUSED) {
                documents.removeRetryRequest(id);
            }
            results.add(result);
        }
        return results;
    }

    private Result apply(Image head, ConnectorDocumentWriter documents, RejectedWrite write) {
        ConnectorEvent event = write.event();
        String collection = event.key().collection();
        Table table = session.tables().get(collection);
        ConnectorCheckpoint checkpoint = ConnectorCheckpoint.read(head, keys.feed());
        if (!session.settings().collections().contains(collection)) {
            return Result.REMOVED;
        }
        if (table == null
                || checkpoint == null
                || !session.isStreaming()
                || session.pausedCollections().contains(collection)) {
            return Result.PAUSED;
        }
        Map<String, Patch> columns = patches(new RowChange(table, event));
        // A restored server has the rejections of its backup again.
        if (!write.generation().equals(checkpoint.generation())
                && columns.values().stream().anyMatch(Patch.Add.class::isInstance)) {
            return Result.RESYNCED;
        }
        Value.Struct present = ConnectedDocuments.document(head, event.key());
        Value.Struct wanted = event.after();
        boolean isPartial = event.isHusk() || event.origin() == ConnectorEvent.Origin.LOSS;
        if (wanted != null && present == null && isPartial) {
            return Result.GONE;
        }
        if (wanted != null && present != null) {
            if (event.before() == null && !isPartial && event.commit() != ConnectorEvents.COPY_COMMIT) {
                return Result.EXISTS;
            }
            if (columns.isEmpty()) {
                return Result.NO_COLUMN;
            }
            wanted = (Value.Struct) new Patch.Members(true, columns, Value.MISSING).applyTo(present);
        }
        return documents.tryWrite(table, event.key(), wanted) == null ? Result.RETRIED : Result.UNFIT;
    }

    /** Unlike {@link RowChange#patch}, this includes what the push will refuse, which is then listed again. */
    private static Map<String, Patch> patches(RowChange change) {
        Value.Struct before = change.event().before();
        Map<String, Patch> patches = new HashMap<>();
        for (Column column : change.table().columns()) {
            Value value = change.newValue(column);
            if (before == null && !(value instanceof Value.Missing)) {
                patches.put(column.name(), new Patch.Assign(value));
            } else if (before != null
                    && change.event().after() != null
                    && !ColumnValues.areSame(change.oldValue(column), value)) {
                Long increment = change.increment(column);
                patches.put(
                        column.name(),
                        increment == null
                                ? Patch.between(change.oldValue(column), ColumnValues.orNull(value))
                                : new Patch.Add(increment));
            }
        }
        return patches;
    }

    private void write(BiConsumer<Image, ConnectorDocumentWriter> writing) throws InterruptedException {
        FeedStore feeds = session.feed().database().feeds();
        feeds.write(head -> {
            Transaction transaction = ConnectorDocumentWriter.begin(head, feeds.writeSettings());
            Image image = head.newest().image();
            ConnectorCheckpoint checkpoint = ConnectorCheckpoint.read(image, keys.feed());
            String generation = checkpoint == null ? "" : checkpoint.generation();
            writing.accept(
                    image,
                    new ConnectorDocumentWriter(
                            session.settings().name(), generation, keys, image, transaction, new HashSet<>()));
            Change change = transaction.seal();
            return change.makesCommit() || change.sidePuts().isEmpty() ? change : head.localState(change.sidePuts());
        });
    }
}
