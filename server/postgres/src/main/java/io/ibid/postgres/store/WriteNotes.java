package io.ibid.postgres.store;

import io.ibid.core.crdt.Dot;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.WaitingWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Stores what a document's cells do not show about its pushed writes, for the case that PostgreSQL loses those pushes.
 * A note with a share is a rejected increment: it stays in its actor's share, and must not be listed again. Any other note
 * is an accepted assignment whose cell the connector has replaced, because a type or a trigger has changed the value.
 * One instance for each transaction; confined to the holder of the write lock.
 */
public final class WriteNotes {
    /** A document keeps this many of its newest notes. */
    private static final int NOTES_MAX = 256;

    private final ConnectorEntries keys;
    private final Image head;
    private final Transaction transaction;
    private final Map<DocumentKey, List<FieldWrite>> changed = new HashMap<>();

    WriteNotes(ConnectorEntries keys, Image head, Transaction transaction) {
        this.keys = keys;
        this.head = head;
        this.transaction = transaction;
    }

    public static List<FieldWrite> read(ConnectorEntries keys, Image image, DocumentKey document) {
        List<FieldWrite> notes = new ArrayList<>();
        ByteReader in = ConnectorEntries.get(image, key(keys, document));
        while (in != null && in.remaining() > 0) {
            notes.add(FieldWrite.read(in));
        }
        return notes;
    }

    /**
     * Notes the assignments that this transaction has replaced by the row of their push. Those of an insert need no note,
     * because a lost insert is listed as a whole.
     */
    public void onEchoed(DocumentKey key, Value.Struct row, Function<Record, List<FieldWrite>> writesOf) {
        Record old = transaction.dotOf(key) == null ? null : head.record(key);
        if (old == null || !old.isVisible(true)) {
            return;
        }
        Value.Struct document = old.row().document();
        List<FieldWrite> writes = writesOf.apply(old);
        List<Dot> inserts = writes.stream()
                .filter(write -> write.path().depth() == 0)
                .map(FieldWrite::dot)
                .toList();
        List<FieldWrite> replaced = writes.stream()
                .filter(write -> write.share() == null && !inserts.contains(write.dot()))
                .filter(write -> row.indexOf(write.path().key(0)) >= 0
                        && !ColumnValues.areSame(
                                write.path().valueIn(document), write.path().valueIn(row)))
                .toList();
        if (!replaced.isEmpty()) {
            Set<Path> paths = replaced.stream().map(FieldWrite::path).collect(Collectors.toSet());
            change(key, note -> note.share() == null && paths.contains(note.path()), replaced);
        }
    }

    /** Must follow {@link #onEchoed}, which cannot tell the undo of a rejected assignment from a changed value. */
    void onListed(RejectionListing rejection) {
        ConnectorEvent event = rejection.write();
        if (event == null
                || rejection.isWaiting()
                || !(rejection.contents().get("values") instanceof Value.Struct values)
                || transaction
                                .source()
                                .find(event.key().collection(), event.key().id(), Typing.FLEXIBLE)
                        == null) {
            return;
        }
        List<FieldWrite> shares = new ArrayList<>();
        if (rejection.contents().get("increments") instanceof Value.Struct increments) {
            for (String counter : ColumnValues.names(increments)) {
                shares.addAll(sharesOf(event, Path.of(counter), ((Value.Int) increments.get(counter)).value()));
            }
        }
        change(
                event.key(),
                note -> note.share() == null && values.indexOf(note.path().key(0)) >= 0,
                shares);
    }

    /** Returns an event's shares of a counter. If only some were rejected, the last one is corrected to give that sum. */
    private static List<FieldWrite> sharesOf(ConnectorEvent event, Path counter, long rejected) {
        List<FieldWrite> writes = event.writes().stream()
                .filter(write -> write.share() != null && write.path().equals(counter))
                .toList();
        List<FieldWrite> notes = new ArrayList<>();
        long rest = rejected;
        for (FieldWrite write : writes) {
            FieldWrite.CounterShare share = Objects.requireNonNull(write.share());
            long amount = notes.size() == writes.size() - 1 ? rest : share.after() - share.before();
            notes.add(
                    new FieldWrite(counter, write.dot(), new FieldWrite.CounterShare(share.epochHlc(), 0, 0, amount)));
            rest -= amount;
        }
        return notes;
    }

    void onDeleted(DocumentKey key) {
        change(key, note -> true, List.of());
    }

    private void change(DocumentKey document, Predicate<FieldWrite> isRemoved, List<FieldWrite> added) {
        List<FieldWrite> notes = Objects.requireNonNullElseGet(changed.get(document), () -> read(keys, head, document));
        if (notes.removeIf(isRemoved) || !added.isEmpty()) {
            notes.addAll(added);
            notes.subList(0, Math.max(0, notes.size() - NOTES_MAX)).clear();
            changed.put(document, notes);
            ByteWriter out = new ByteWriter(64);
            notes.forEach(note -> note.write(out));
            transaction.put(new SidePut(key(keys, document), notes.isEmpty() ? null : out.toByteArray()));
        }
    }

    private static byte[] key(ConnectorEntries keys, DocumentKey document) {
        UUID hash = WaitingWrite.queueOf(document);
        return keys.key(ConnectorEntries.Kind.NOTES)
                .fixed64(hash.getMostSignificantBits())
                .fixed64(hash.getLeastSignificantBits())
                .toByteArray();
    }
}
