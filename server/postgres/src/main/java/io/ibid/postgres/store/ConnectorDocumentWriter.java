package io.ibid.postgres.store;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionBackup;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.server.feed.Connector;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes documents equal to rows, with the fewest writes: a field that is written needlessly would override a concurrent
 * write of a device. One instance for each transaction; confined to the holder of the write lock.
 */
public final class ConnectorDocumentWriter {
    /** SQLSTATE {@code program_limit_exceeded}. */
    private static final String TOO_LARGE = "54000";

    /** The characters of JSON in one part of a rejection. Each takes at most 3 bytes. */
    private static final int PART_CHARS = 64 << 10;

    private static final Set<ErrorCode> VALUE_ERRORS =
            Set.of(ErrorCode.QUERY_EVALUATION, ErrorCode.QUERY_EXECUTION, ErrorCode.STORE_CRDT, ErrorCode.VALIDATION);

    private final String connector;
    private final String generation;
    private final ConnectorEntries keys;
    private final Image head;
    private final Transaction transaction;
    private final Set<Actor> actors;
    private final WriteNotes notes;
    private final UnappliedInserts inserts;

    /** The last rejected write of each document in this transaction. */
    private final Map<DocumentKey, RejectedWrite> lastRejected = new HashMap<>();

    /** The final rejections of this transaction. */
    private final Set<DocumentId> listed = new HashSet<>();

    private long rejections;

    /** @param actors receives each actor under which the transaction writes */
    public ConnectorDocumentWriter(
            String connector,
            String generation,
            ConnectorEntries keys,
            Image head,
            Transaction transaction,
            Set<Actor> actors) {
        this.connector = connector;
        this.generation = generation;
        this.keys = keys;
        this.head = head;
        this.transaction = transaction;
        this.actors = actors;
        this.notes = new WriteNotes(keys, head, transaction);
        this.inserts = new UnappliedInserts(keys, head);
        actors.add(transaction.lastActor());
    }

    /** Begins a transaction that sees husks. */
    public static Transaction begin(Head head, WriteSettings usual) {
        return head.transaction(new WriteSettings(
                ReadSettings.SHOWN, usual.softBytesMax(), usual.hardBytesMax(), usual.hintFields(), usual.retention()));
    }

    long rejections() {
        return rejections;
    }

    public WriteNotes notes() {
        return notes;
    }

    /** Returns the key of a row's document, or lists the row and returns null if its key cannot be an id. */
    public @Nullable DocumentKey keyOf(Table table, RowImage row) {
        try {
            return new DocumentKey(table.collection(), DocumentId.of(row.id()));
        } catch (IbidException invalid) {
            listSkipped(table, row.id(), invalid);
            return null;
        }
    }

    /**
     * Writes a document, or lists the row if no document can hold it.
     *
     * @param wanted null deletes the document. Fields without a column are written only into a new document
     */
    public void write(Table table, DocumentKey key, Value.@Nullable Struct wanted) {
        IbidException refusal = tryWrite(table, key, wanted);
        if (refusal != null) {
            listSkipped(table, key.id().value(), refusal);
        }
    }

    /** Writes a document, or returns why no document can hold the values. */
    public @Nullable IbidException tryWrite(Table table, DocumentKey key, Value.@Nullable Struct wanted) {
        Column unreadable = wanted == null ? null : table.unreadableIn(wanted);
        if (unreadable != null) {
            return new IbidException(
                    ErrorCode.VALIDATION,
                    "its column " + unreadable.sqlName() + " is too large for the server's heap, or is not UTF-8");
        }
        return attempt(() -> {
            Row present = wanted == null ? null : find(key);
            if (wanted == null) {
                delete(key);
            } else if (present == null) {
                insert(table, key, wanted);
            } else {
                update(key, new FieldUpdates(table, present, wanted));
            }
        });
    }

    private void delete(DocumentKey key) {
        notes.onDeleted(key);
        transaction.delete(key.collection(), key.id());
        UndoneFields undone = new UndoneFields(keys, head, key);
        if (!undone.isEmpty()) {
            undone.toRemovals().forEach(transaction::put);
        }
    }

    /**
     * Notes that this transaction's write of a document stands for earlier ones; see {@link UndoneFields}.
     *
     * @param events the document's rejected updates and deletions, and its losses, in their order
     */
    public void noteUndone(DocumentKey key, List<ConnectorEvent> events) {
        Dot written = transaction.dotOf(key);
        Row restored = transaction.source().find(key.collection(), key.id(), Typing.FLEXIBLE);
        if (written == null || restored == null) {
            return;
        }
        UndoneFields undone = new UndoneFields(keys, head, key);
        events.stream()
                .flatMap(event -> Stream.ofNullable(
                        event.origin() == ConnectorEvent.Origin.LOSS ? undone.correctionIn(event, head) : event))
                .toList()
                .forEach(event -> undone.add(event, written, restored.document()));
        if (!undone.isEmpty()) {
            undone.toSidePuts().forEach(transaction::put);
        }
    }

    /** Applies an update whose document is unchanged. Returns false, and writes nothing, if the store refuses its values. */
    public boolean tryApply(PreparedUpdate update) {
        return attempt(() -> modify(update.key(), update.modifications())) == null;
    }

    /** Removes those of these fields that a document has. */
    public void unset(DocumentKey key, List<String> fields) {
        Value.Struct document = fields.isEmpty() ? null : ConnectedDocuments.document(head, key);
        if (document != null && transaction.source().find(key.collection(), key.id(), Typing.FLEXIBLE) != null) {
            modify(
                    key,
                    fields.stream()
                            .filter(field -> document.indexOf(field) >= 0)
                            .<Modification>map(field -> new Modification.Unset(Path.of(field)))
                            .toList());
        }
    }

    /** Returns a document. A husk is deleted instead, because an update would leave it a husk. */
    private @Nullable Row find(DocumentKey key) {
        Row present = transaction.source().find(key.collection(), key.id(), Typing.FLEXIBLE);
        Record stored = present == null ? null : head.record(key);
        if (stored != null && !stored.isTombstone() && !stored.isVisible(true)) {
            transaction.delete(key.collection(), key.id());
            return null;
        }
        return present;
    }

    private void insert(Table table, DocumentKey key, Value.Struct wanted) {
        Value.Struct document =
                table.withoutOmitted(wanted).with(ColumnValues.ID, key.id().value());
        List<Modification> counters = new ArrayList<>();
        for (Column column : table.columns()) {
            if (column.isCounter() && wanted.get(column.name()) instanceof Value.Int(long start)) {
                document = document.with(column.name(), Value.MISSING);
                counters.add(new Modification.Increment(Path.of(column.name()), start));
            }
        }
        transaction.insert(key.collection(), document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        modify(key, counters);
    }

    private void update(DocumentKey key, FieldUpdates difference) {
        modify(key, difference.removals());
        modify(key, difference.writes());
    }

    private void modify(DocumentKey key, List<Modification> modifications) {
        if (!modifications.isEmpty()) {
            transaction.update(key.collection(), key.id(), modifications, Typing.FLEXIBLE);
        }
    }

    private void listSkipped(Table table, Value id, IbidException cause) {
        Refusal refusal = new Refusal(TOO_LARGE, null, "the row is skipped: " + cause.getMessage());
        list(new RejectionListing(table.collection(), id, 0, "pull", Value.Struct.EMPTY, refusal));
    }

    /** Must follow the writes of the insert's document and of its rejection, whose time it stores. */
    public void storeCollision(ConnectorEvent insert) {
        List<Actor> inserters = insert.writes().stream()
                .map(write -> write.dot().actor())
                .distinct()
                .toList();
        long lastSequence = head.feeds().outbox(keys.feed()).next().sequence();
        transaction.put(new StoredCollision(lastSequence, transaction.hlc(), inserters).toSidePut(keys, insert.key()));
    }

    public void changeRowIds(RowIds changed) {
        changed.toSidePuts().forEach(transaction::put);
    }

    /** Adds entries of the connector, which are computed from the state before this commit. */
    public void changeEntries(BiFunction<ConnectorEntries, Image, List<SidePut>> changing) {
        changing.apply(keys, head).forEach(transaction::put);
    }

    /** Adds a rejection to {@code connector_rejections}, and keeps its write for a retry. Must follow the undo of that write. */
    public void list(RejectionListing rejection) {
        ConnectorEvent write = rejection.retriableWrite();
        DocumentKey key = write == null ? null : write.key();
        Row undone = key == null ? null : transaction.source().find(key.collection(), key.id(), Typing.FLEXIBLE);
        add(rejection, undone == null ? null : undone.document());
    }

    /** Lists a rejection of a lost server. The document may have changed since, so a retry takes none of its values for seen. */
    public void listAgain(RejectionListing rejection) {
        lastRejected.clear();
        add(rejection, Value.Struct.EMPTY);
    }

    /** Whether another rejected write has a listing's id, as it can after a restore, which issues sequence numbers again. */
    private boolean isTaken(RejectionListing rejection) {
        DocumentId id = rejection.documentId();
        ConnectorEvent write = rejection.write();
        if (write == null || rejection.sequence() <= 0) {
            return false;
        }
        return listed.contains(id)
                || RejectedWrite.backupNames(keys, head, List.of(id)).stream()
                        .anyMatch(name -> rejection.isWaiting()
                                || !name.equals(RejectionBackup.nameOf(rejection.sequence(), write)));
    }

    /** @param undone the document after the write that undoes the rejected one, or null if it is absent */
    private void add(RejectionListing given, Value.@Nullable Struct undone) {
        RejectionListing rejection = given;
        while (isTaken(rejection)) {
            if (rejection.isWaiting()) {
                return; // the id of a wait must have its number, so only its end is listed
            }
            rejection = rejection.withNextSequence();
        }
        put(rejection, undone);
    }

    private void put(RejectionListing rejection, Value.@Nullable Struct undone) {
        DocumentId id = rejection.documentId();
        Value.Struct document = rejection.describe(connector, Instant.now());
        unlist(id);
        int parts = 0;
        if (attempt(() -> insertRejection(ColumnValues.withAll(document, rejection.contents()))) != null) {
            parts = rejection.isWaiting() ? 0 : insertParts(rejection);
            insertRejection(document.with("values", Value.NULL).with("parts", Value.of(parts)));
        }
        ConnectorEvent write = rejection.retriableWrite();
        if (write != null) {
            listed.add(id);
            keep(rejection, write, parts, undone);
        }
        notes.onListed(rejection);
        rejections += rejection.isWaiting() ? 0 : 1;
    }

    private void keep(RejectionListing rejection, ConnectorEvent write, int parts, Value.@Nullable Struct undone) {
        DocumentKey key = write.key();
        String state = Objects.requireNonNullElse(rejection.refusal().sqlState(), "");
        boolean hadNoRow = undone == null || state.equals(Refusal.NO_ROW.sqlState());
        // The row of a resync or of a stale write may have values that the author has not seen.
        Value.Struct replaced = undone == null || rejection.sequence() < 0 || state.equals(Refusal.LOST.sqlState())
                ? Value.Struct.EMPTY
                : RejectedWrite.replacedBy(write, lastRejected.get(key), undone);
        RejectedWrite copy = new RejectedWrite(
                generation,
                parts,
                write,
                head.head().commit() + 1,
                state,
                Objects.requireNonNullElse(rejection.refusal().constraint(), ""),
                hadNoRow,
                replaced);
        lastRejected.put(key, copy);
        transaction.put(new SidePut(RejectedWrite.key(keys, rejection.documentId()), copy.encode()));
        inserts.adding(rejection.sequence(), write, copy.commit(), transaction.hlc())
                .forEach(transaction::put);
    }

    public void noteWaiting(WaitingWrite write) {
        ConnectorEvent event = write.event();
        Value.Struct concurrent = event.concurrentInsert();
        inserts.adding(
                        write.sequence(),
                        concurrent == null ? event : event.between(null, concurrent),
                        UnappliedInsert.WAITING,
                        0)
                .forEach(transaction::put);
    }

    /** Notes that this transaction's write of a document is the retry of a rejected event, and returns its dot. */
    public @Nullable Dot noteRetried(long sequence, ConnectorEvent event) {
        Dot written = transaction.dotOf(event.key());
        if (written != null) {
            boolean isNew = ConnectedDocuments.document(head, event.key()) == null;
            transaction.put(RetryNote.find(keys, head, event.key())
                    .with(sequence, event, isNew, written.hlc())
                    .toSidePut(keys, event.key()));
            inserts.retrying(sequence, event, written.hlc()).forEach(transaction::put);
        }
        return written;
    }

    /** Writes contents that no document can hold as JSON in several documents, and returns their number. */
    private int insertParts(RejectionListing rejection) {
        String json = Json.write(rejection.contents());
        int parts = 0;
        for (int start = 0, end; start < json.length(); start = end) {
            end = Math.min(json.length(), start + PART_CHARS);
            end -= Character.isHighSurrogate(json.charAt(end - 1)) ? 1 : 0;
            insertRejection(Value.Struct.builder()
                    .put(
                            ColumnValues.ID,
                            RejectionListing.partId(rejection.documentId(), ++parts)
                                    .value())
                    .put("state", Value.of("part"))
                    .put("json", Value.of(json.substring(start, end)))
                    .build());
        }
        return parts;
    }

    /** Removes the listing of a wait, unless a resync has put a lost server's rejection in its place. */
    public void unlistWaiting(DocumentId id) {
        if (RejectedWrite.find(keys, head, id) == null) {
            unlist(id);
        }
    }

    /** Removes a rejection with its parts and the copy of its write. */
    public void unlist(DocumentId id) {
        transaction.delete(Connector.REJECTIONS, id);
        RejectedWrite write = RejectedWrite.find(keys, head, id);
        if (write != null) {
            transaction.put(new SidePut(RejectedWrite.key(keys, id), null));
            for (int part = 1; part <= write.parts(); part++) {
                transaction.delete(Connector.REJECTIONS, RejectionListing.partId(id, part));
            }
        }
    }

    /** Leaves the rejection as it is if it has no space for the remedy. */
    public void changeRemedy(DocumentId rejection, String remedy) {
        DocumentKey key = new DocumentKey(Connector.REJECTIONS, rejection);
        attempt(() -> modify(key, List.of(new Modification.Set(Path.of("remedy"), Value.of(remedy)))));
    }

    public void removeRetryRequest(DocumentId rejection) {
        transaction.delete(Connector.RETRIES, rejection);
    }

    private void insertRejection(Value.Struct document) {
        transaction.insert(Connector.REJECTIONS, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
    }

    /** Runs writes, and undoes them if the store refuses their values. A failure of the store itself is thrown. */
    private @Nullable IbidException attempt(Runnable writes) {
        transaction.savepoint();
        try {
            writes.run();
            actors.add(transaction.lastActor());
            return null;
        } catch (IbidException e) {
            if (!VALUE_ERRORS.contains(e.code())) {
                throw e;
            }
            transaction.rollbackToSavepoint();
            return e;
        } finally {
            transaction.warnings(); // they would pile up in a large transaction
        }
    }
}
