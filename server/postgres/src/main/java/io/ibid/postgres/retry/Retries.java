package io.ibid.postgres.retry;

import io.ibid.core.crdt.UndoActors;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.RejectionBackups;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorDocumentWriter;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.waiting.WaitingWrites;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@link RejectedWrite}s into their documents again, as statements of the server, which the push then delivers.
 * The same batch removes the rejection and its copy, so a retry applies once however often it is requested. Thread-safe.
 */
public final class Retries {
    /** The rejections that are retried together, since they are ordered in memory. */
    static final int REQUEST_MAX = 100_000;

    private static final int PAGE = 1_000;

    private final ConnectorSession session;
    private final ConnectorEntries keys;

    public Retries(ConnectorSession session) {
        this.session = session;
        this.keys = session.feed().entries();
    }

    /** Whether an undo has brought back a deleted document together with an update that had found no row. */
    static boolean isRestored(Image image, RejectedWrite write) {
        ConnectorEvent event = write.event();
        boolean isUpdate = event.after() != null
                && !UnappliedInsert.isInsert(event)
                && event.origin() != ConnectorEvent.Origin.LOSS;
        Record record = write.hadNoRow() && isUpdate ? image.record(event.key()) : null;
        return record != null
                && record.isVisible(true)
                && UndoActors.occurIn(record.vv())
                && event.writes().stream()
                        .map(FieldWrite::dot)
                        .anyMatch(dot -> !UndoActors.contains(dot.actor())
                                && !UndoActors.undoneIn(record.vv()).test(dot)
                                && (UndoActors.hasRestored(record.vv(), dot)
                                        || (event.isHusk()
                                                && record.document().arrivals().indexOf(dot) >= 0)));
    }

    /** Removes the rejections whose writes an undo has brought back. PostgreSQL must have accepted that undo. */
    public void removeRestored() throws SQLException, InterruptedException {
        for (List<DocumentId> page = page(null); !page.isEmpty(); page = page(page.getLast())) {
            List<DocumentId> ids = page;
            List<DocumentId> restored = session.feed()
                    .read(image -> ids.stream()
                            .filter(id -> Stream.ofNullable(RejectedWrite.find(keys, image, id))
                                    .anyMatch(write -> isRestored(image, write)))
                            .toList());
            if (!restored.isEmpty()) {
                try (Connection sql = session.connect()) {
                    removeBackups(sql, restored);
                }
                write((head, documents) -> restored.forEach(documents::unlist));
            }
        }
    }

    private void removeBackups(Connection sql, List<DocumentId> rejections) throws SQLException {
        new RejectionBackups(session.slot(), sql)
                .remove(session.feed().read(image -> RejectedWrite.backupNames(keys, image, rejections)));
    }

    private List<DocumentId> page(@Nullable DocumentId after) {
        return session.feed().read(image -> RejectedWrite.ids(keys, image, after, PAGE));
    }

    /** Removes the copies and the backups of rejections that were deleted. */
    void removeDismissed(Connection sql, List<DocumentId> rejections) throws SQLException, InterruptedException {
        removeBackups(sql, rejections);
        write((head, documents) -> rejections.stream()
                .filter(id -> !RejectedWrite.isListed(head, id))
                .forEach(documents::unlist));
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
    List<RetryOutcome> retry(Connection sql, List<DocumentId> rejections) throws SQLException, InterruptedException {
        return rejections.isEmpty() ? List.of() : new RetryRun(session, sql).run(rejections);
    }

    void write(BiConsumer<Image, ConnectorDocumentWriter> writing) throws InterruptedException {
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
