package io.ibid.postgres.retry;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.reference.ReferenceCheck;
import io.ibid.postgres.retry.RetryDecision.Fact;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.PushLedger;
import io.ibid.postgres.session.RejectionBackups;
import io.ibid.postgres.store.ConnectedDocuments;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorDocumentWriter;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.store.RetryNote;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * Serves one request for retries. It first reads what PostgreSQL knows of them, and then decides and writes them in
 * batches under the write lock. Used once.
 */
final class RetryRun {
    /** The retries that share a commit, in which PostgreSQL may accept them together. */
    private static final int BATCH_WRITES = 1_000;

    private static final int BATCH_BYTES = 8 << 20;

    private final ConnectorSession session;
    private final ConnectorEntries keys;
    private final Map<String, Table> tables;
    private final ReferenceCheck references;
    private final RetryLedger ledger;
    private final RejectionBackups backups;

    /** Has the rejections that {@link #prepare} has read. */
    private final Map<DocumentId, Set<Fact>> ledgerFacts = new HashMap<>();

    /** The marks of the present batch's retries. */
    private final List<PushLedger.Matched> marks = new ArrayList<>();

    /** By the name of its backup, the write of each retry of the present batch. */
    private final Map<UUID, Dot> retried = new HashMap<>();

    /** The backups of the present batch's rejections that have needed no write. */
    private final List<UUID> arrived = new ArrayList<>();

    RetryRun(ConnectorSession session, Connection sql) throws SQLException, InterruptedException {
        this.session = session;
        this.keys = session.feed().entries();
        this.tables = session.tables();
        this.references = ReferenceCheck.begin(session, sql);
        this.backups = new RejectionBackups(session.slot(), sql);
        this.ledger = new RetryLedger(session.ledger(), sql);
    }

    List<RetryOutcome> run(List<DocumentId> rejections) throws SQLException, InterruptedException {
        List<RetryOrder.Write> writes = new ArrayList<>();
        List<DocumentId> ordered = new ArrayList<>();
        for (DocumentId id : rejections) {
            RejectedWrite write = session.feed()
                    .read(image -> Optional.ofNullable(RejectedWrite.find(keys, image, id)))
                    .orElse(null);
            if (write == null || !tables.containsKey(write.event().key().collection())) {
                ordered.add(id);
            } else {
                writes.add(prepare(id, write));
            }
        }
        ordered.addAll(RetryOrder.of(writes));
        List<RetryOutcome> outcomes = new ArrayList<>();
        while (outcomes.size() < ordered.size()) {
            List<DocumentId> rest = ordered.subList(outcomes.size(), ordered.size());
            AtomicReference<List<RetryOutcome>> batch = new AtomicReference<>(List.of());
            new Retries(session).write((head, documents) -> batch.set(retryBatch(head, documents, rest)));
            outcomes.addAll(Objects.requireNonNull(batch.get()));
            ledger.add(marks);
            backups.markRetried(retried);
            backups.remove(arrived);
        }
        return outcomes;
    }

    private RetryOrder.Write prepare(DocumentId id, RejectedWrite write) throws SQLException {
        RowChange change = changeOf(write);
        DocumentKey key = write.event().key();
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        note(facts, Fact.RETRIED_BEFORE, ledger.has(RetryLedger.markOf(RejectionListing.sequenceOf(id), change)));
        if (RetryDecision.hasOnlyValues(write.event())) {
            VersionVector events = session.feed().read(image -> {
                Record record = image.record(key);
                return record != null && record.commit() == write.commit() ? record.vv() : VersionVector.EMPTY;
            });
            note(facts, Fact.MAY_BE_STALE, !ledger.wasNeverPushed(key, events));
        }
        boolean hasParents = references.prepare(session.feed().read(image -> asRetried(image, write)));
        // The entry of its parent has expired.
        note(facts, Fact.ORPHANED, !hasParents && write.sqlState().equals(Refusal.ORPHANED));
        ledgerFacts.put(id, facts);
        return session.feed()
                .read(image -> new RetryOrder.Write(
                        id,
                        key,
                        RetryNote.find(keys, image, key).timeOf(write.event()),
                        parentsOf(image, id, write).stream()
                                .map(parent -> parent.insert().rejection())
                                .toList()));
    }

    private RowChange changeOf(RejectedWrite write) {
        return new RowChange(
                Objects.requireNonNull(tables.get(write.event().key().collection())), write.event());
    }

    /** The retry of an update whose document is gone inserts the document, with all its references. */
    private RowChange asRetried(Image image, RejectedWrite write) {
        ConnectorEvent event = write.event();
        boolean inserts = event.after() != null && ConnectedDocuments.document(image, event.key()) == null;
        return inserts ? new RowChange(changeOf(write).table(), event.between(null, event.after())) : changeOf(write);
    }

    private List<ReferenceCheck.Parent> parentsOf(Image image, DocumentId id, RejectedWrite write) {
        RowChange change = asRetried(image, write);
        boolean isWriterKnown = RejectionListing.sequenceOf(id) > 0
                && change.isInsert() == changeOf(write).isInsert();
        // The push has decided what one reference means, while the writer's knowledge was still at hand.
        String decided = write.sqlState().equals(Refusal.ORPHANED) ? write.constraint() : null;
        return references.parentsOf(
                image,
                change,
                key -> isWriterKnown
                        && !Objects.requireNonNullElse(key.name(), "").equals(decided));
    }

    private List<RetryOutcome> retryBatch(Image head, ConnectorDocumentWriter documents, List<DocumentId> rest) {
        marks.clear();
        retried.clear();
        arrived.clear();
        List<DocumentId> batch = rest.subList(0, batchSize(head, rest));
        // Rows may reference each other. So all count as inserted at first, until that is true of those that are left.
        Set<DocumentId> passing = new HashSet<>(batch);
        for (int before = -1; before != passing.size(); ) {
            before = passing.size();
            for (DocumentId id : batch) {
                if (passing.contains(id) && decide(head, id, passing).outcome() != RetryOutcome.RETRIED) {
                    passing.remove(id);
                }
            }
        }
        List<RetryOutcome> outcomes = new ArrayList<>();
        for (DocumentId id : batch) {
            outcomes.add(apply(head, documents, id, decide(head, id, passing)));
            if (outcomes.getLast() != RetryOutcome.RETRIED) {
                passing.remove(id);
            }
        }
        return outcomes;
    }

    /**
     * A batch ends before the second write of a document, which would become one event with the first. The writes of a
     * commit have no order, so an entry of a log is a batch of its own.
     */
    private int batchSize(Image head, List<DocumentId> rejections) {
        Set<DocumentKey> written = new HashSet<>();
        int size = 0;
        for (long bytes = 0; size < Math.min(rejections.size(), BATCH_WRITES) && bytes < BATCH_BYTES; size++) {
            RejectedWrite write = RejectedWrite.find(keys, head, rejections.get(size));
            if (write != null) {
                Table table = tables.get(write.event().key().collection());
                if ((table != null && table.isLog())
                        || !written.add(write.event().key())) {
                    return Math.max(1, size);
                }
                bytes += WaitingWrite.sizeOf(write.event());
            }
        }
        return size;
    }

    /** @param passing the rejections that are retried in the same commit */
    private RetryDecision decide(Image head, DocumentId id, Set<DocumentId> passing) {
        RejectedWrite write = RejectedWrite.find(keys, head, id);
        if (write == null) {
            return RetryDecision.without(RetryOutcome.UNKNOWN);
        }
        DocumentKey key = write.event().key();
        if (!session.settings().collections().contains(key.collection())) {
            return RetryDecision.without(RetryOutcome.REMOVED);
        }
        ConnectorCheckpoint checkpoint = ConnectorCheckpoint.read(head, keys.feed());
        Set<Fact> known = ledgerFacts.get(id);
        if (known == null
                || checkpoint == null
                || !session.isStreaming()
                || session.pausedCollections().contains(key.collection())) {
            return RetryDecision.without(RetryOutcome.PAUSED);
        }
        Record record = head.record(key);
        long sequence = RejectionListing.sequenceOf(id);
        Set<Fact> facts = new HashSet<>(known);
        note(
                facts,
                Fact.KEY_REUSED,
                record != null && changeOf(write).table().hasSequenceKey() && isNewRow(head, record, write));
        note(facts, Fact.HAD_NO_ROW, write.hadNoRow());
        note(facts, Fact.RESTORED, Retries.isRestored(head, write));
        note(
                facts,
                Fact.UNDONE,
                record != null
                        && write.event().writes().stream()
                                .map(FieldWrite::dot)
                                .anyMatch(UndoActors.undoneIn(record.vv())));
        note(facts, Fact.EVICTED, record == null && EvictedVersion.find(head, key) != null);
        note(facts, Fact.RESYNCED, !write.generation().equals(checkpoint.generation()));
        note(
                facts,
                Fact.INCLUDED,
                write.hadNoRow()
                        && sequence > 0
                        && sequence < RetryNote.find(keys, head, key).restoredSequence());
        note(facts, Fact.ORPHANED, !arePassing(parentsOf(head, id, write), passing));
        return RetryDecision.of(changeOf(write), write.replaced(), ConnectedDocuments.document(head, key), facts);
    }

    /** Whether a document was inserted after a rejection, and neither by an undo nor by a retry. */
    private boolean isNewRow(Image head, Record record, RejectedWrite write) {
        List<Long> retries = RetryNote.find(keys, head, record.key()).retryHlcs();
        Arrivals events = record.document().arrivals();
        return record.isVisible(true)
                && IntStream.range(0, events.size())
                        .allMatch(i -> events.commit(i) > write.commit()
                                && !UndoActors.contains(events.dot(i).actor())
                                && !retries.contains(events.dot(i).hlc()));
    }

    private static boolean arePassing(List<ReferenceCheck.Parent> parents, Set<DocumentId> passing) {
        return parents.stream()
                .allMatch(parent ->
                        !parent.mayBeTaken() && passing.contains(parent.insert().rejection()));
    }

    private static void note(Set<Fact> facts, Fact fact, boolean holds) {
        if (holds) {
            facts.add(fact);
        }
    }

    private RetryOutcome apply(Image head, ConnectorDocumentWriter documents, DocumentId id, RetryDecision decision) {
        RetryOutcome outcome = decision.outcome();
        if (outcome == RetryOutcome.PAUSED) {
            return outcome;
        }
        Dot written = null;
        if (outcome == RetryOutcome.RETRIED) {
            RowChange change = changeOf(Objects.requireNonNull(RejectedWrite.find(keys, head, id)));
            // The push adds up the increments under all names of a counter. Its echo updates the former ones.
            if (documents.tryWrite(
                            change.table().withoutFormerNames(), change.event().key(), decision.wanted())
                    == null) {
                written = documents.noteRetried(RejectionListing.sequenceOf(id), change.event());
                marks.add(RetryLedger.markOf(RejectionListing.sequenceOf(id), change));
            } else {
                outcome = RetryOutcome.UNFIT;
            }
        }
        if (outcome.isDone()) {
            UUID backup = RejectedWrite.backupNames(keys, head, List.of(id)).getFirst();
            if (written == null) {
                arrived.add(backup);
            } else {
                retried.put(backup, written);
            }
            documents.unlist(id);
        } else if (outcome != RetryOutcome.UNKNOWN) {
            documents.changeRemedy(id, "It cannot be retried: " + outcome.reason + ".");
        }
        documents.removeRetryRequest(id);
        return outcome;
    }
}
