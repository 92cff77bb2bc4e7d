package io.ibid.core.store.undo;

import io.ibid.core.crdt.Mistake;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.crdt.UnseenUpdate;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What connectors have made of the mistakes in a {@link MistakeTable}. A cascade, an echo and the removal of a husk continue a
 * mistake, and a rejection has taken it back already. A {@link SpanScan} reports the commits. Confined to one thread.
 */
public final class ConnectorTrail {
    private final MistakeTable mistakes;
    private final Set<String> collections;
    private final List<ParentLink> references;
    private final List<? extends ConnectorState> connectors;

    /** The documents with a rejection in the present commit. */
    private final Set<DocumentKey> justRejected = new TreeSet<>();

    /** The writes that the present commit rejects, by their mistakenly deleted document. */
    private final Map<DocumentKey, List<ConnectorEvent>> rejectedHusks = new TreeMap<>();

    /** The documents whose mistakes the present commit confirms; null until an echo may have come. */
    private @Nullable Set<DocumentKey> justConfirmed;

    /** Decodes what a connector keeps in the store. */
    public interface ConnectorState {
        /** Returns the rejected write that the connector stores by this put, or null. */
        @Nullable
        ConnectorEvent rejectedWrite(Batch.Put put);

        /** Returns the update of a row that a pending deletion has kept from its document, with that deletion's writes. */
        @Nullable
        ConnectorEvent overtakenUpdate(Image present, DocumentKey document);

        /** Whether a field is a counter's column, and no write of its document waits. */
        boolean isSettledCounter(Image state, DocumentKey document, Path field);

        /** Passes on the writes whose push a commit has confirmed. */
        void forEachConfirmed(Image before, Image after, Consumer<ConnectorEvent> action);
    }

    /** A parent that a mistake has deleted, and whether its children may go for that reason. */
    private record DeletedParent(DocumentKey key, boolean takesChildren) {}

    /** @param collections the connected ones */
    public ConnectorTrail(
            MistakeTable mistakes,
            Set<String> collections,
            List<ParentLink> references,
            List<? extends ConnectorState> connectors) {
        this.mistakes = mistakes;
        this.collections = collections;
        this.references = references;
        this.connectors = connectors;
    }

    boolean isConnected(String collection) {
        return collections.contains(collection);
    }

    /** Whether a cascade may pass through a collection, so that a scan must read it even if it is not undone. */
    public boolean isParent(String collection) {
        return references.stream().anyMatch(reference -> reference.parent().equals(collection));
    }

    /**
     * Notes the rejection of a mistake, or of an undo's write.
     *
     * @param before the state before the put's commit
     * @param isMistaken whether that commit is undone too
     */
    void onPut(Batch.Put put, Image before, boolean isMistaken) {
        for (ConnectorState connector : connectors) {
            ConnectorEvent rejected = connector.rejectedWrite(put);
            Mistake mistake = rejected == null ? null : mistakes.get(rejected.key());
            if (rejected != null && mistake != null && before.snapshot().get(put.key()) == null) {
                onRejected(rejected, mistake, before, isMistaken);
            }
        }
    }

    private void onRejected(ConnectorEvent rejected, Mistake mistake, Image before, boolean isMistaken) {
        justRejected.add(rejected.key());
        if (mistake.hasDeleted()) {
            rejectedHusks
                    .computeIfAbsent(rejected.key(), key -> new ArrayList<>())
                    .add(rejected);
        }
        Value.Struct from = rejected.before();
        Value.Struct to = rejected.after();
        if (isRepair(rejected)) {
            mistakes.putNote(
                    MistakeTable.Note.REJECTED_REPAIR,
                    nameOf(rejected.key()),
                    rejected.encode(0).encode());
        } else if (!isMistaken
                && from != null
                && (to == null || exists(before.record(rejected.key())))
                && isPartOf(mistake, rejected)) {
            mistake.dropRejected(from, to == null ? Value.Struct.EMPTY : to);
            mistakes.put(rejected.key(), mistake);
        }
    }

    /** Whether an undo has caused the event. The events of a connector's copy have the commit 0. */
    public static boolean isRepair(ConnectorEvent event) {
        return event.origin() == ConnectorEvent.Origin.STORE
                && event.commit() > 0
                && event.writes().stream()
                        .allMatch(write -> UndoActors.contains(write.dot().actor()));
    }

    /** Adds the updates that mistaken deletions have removed in PostgreSQL alone. Call it once, after their push. */
    public void addOvertakenUpdate(Image present, DocumentKey key, Mistake mistake) {
        for (ConnectorState connector : connectors) {
            ConnectorEvent update = mistake.hasDeleted() ? connector.overtakenUpdate(present, key) : null;
            if (update != null && isPartOf(mistake, update)) {
                new UnseenUpdate(mistake, AttachmentToken::is)
                        .add(Objects.requireNonNull(update.before()), Objects.requireNonNull(update.after()));
                mistakes.put(key, mistake);
            }
        }
    }

    /**
     * After a restore or an eviction, a device may bring a husk increments that the deleted row had included. The push
     * rejects only the other increments, so only those may count when the husk's edits come back.
     */
    void dropDuplicateIncrements(Image before, Image after) {
        for (ConnectorState connector : connectors) {
            connector.forEachConfirmed(before, after, event -> {
                Mistake mistake = mistakes.get(event.key());
                if (mistake != null
                        && mistake.hasDeleted()
                        && !isPartOf(mistake, event)
                        && (event.isHusk() || isEvictedCopy(before.record(event.key()), before))) {
                    event.writes().stream()
                            .map(FieldWrite::path)
                            .distinct()
                            .filter(path -> connector.isSettledCounter(after, event.key(), path))
                            .forEach(counter -> mistake.addExcess(counter, duplicateAmount(mistake, event, counter)));
                    mistakes.put(event.key(), mistake);
                }
            });
        }
    }

    /** Returns what a husk's event has added to a counter beyond its rejection, or 0 if either amount is unknown. */
    private long duplicateAmount(Mistake mistake, ConnectorEvent event, Path counter) {
        long amount = 0;
        for (FieldWrite write : event.writes()) {
            if (write.path().equals(counter)) {
                FieldWrite.CounterShare share = write.share();
                Long removed = mistake.removedIncrementsBefore(counter, write.dot());
                if (share == null || removed == null) {
                    return 0;
                }
                amount += share.after() - (share.before() == 0 ? removed : share.before());
            }
        }
        for (ConnectorEvent rejected : rejectedHusks.getOrDefault(event.key(), List.of())) {
            if (rejected.commit() == event.commit()) {
                Value.Struct from = rejected.before();
                Value.Struct to = rejected.after();
                return from != null
                                && to != null
                                && counter.valueIn(from) instanceof Value.Int(long start)
                                && counter.valueIn(to) instanceof Value.Int(long end)
                        ? amount - (end - start)
                        : 0;
            }
        }
        return amount;
    }

    void onCommitEnd() {
        rejectedHusks.clear();
        justRejected.clear();
        justConfirmed = null;
    }

    /** Adds a connector's update if it only brings mistaken values back in the spelling of their type or of a trigger. */
    void addIfEcho(Record old, Record now, Image before, Image after) {
        Mistake mistake = exists(old) && exists(now) ? mistakes.get(now.key()) : null;
        if (mistake != null
                && !justRejected.contains(now.key())
                && mistake.isOverwrittenBy(old.document(), now.document())
                && confirmedMistakes(before, after).contains(now.key())) {
            mistake.addEcho(old.document(), now.document());
            mistakes.put(now.key(), mistake);
        }
    }

    private Set<DocumentKey> confirmedMistakes(Image before, Image after) {
        if (justConfirmed == null) {
            Set<DocumentKey> keys = new TreeSet<>();
            connectors.forEach(connector -> connector.forEachConfirmed(before, after, event -> {
                Mistake mistake = mistakes.get(event.key());
                if (mistake != null && isPartOf(mistake, event)) {
                    keys.add(event.key());
                }
            }));
            justConfirmed = keys;
        }
        return justConfirmed;
    }

    private static boolean isPartOf(Mistake mistake, ConnectorEvent event) {
        return event.writes().stream().anyMatch(write -> mistake.includes(write.dot()));
    }

    /** Notes a mistaken deletion. One that a connector has read may be a TRUNCATE, which passes any foreign key. */
    void onDeleted(Record old, boolean isOfConnector) {
        for (ParentLink reference : references) {
            if (reference.parent().equals(old.key().collection())) {
                byte[] name = nameOf(reference, reference.to(), old.row().document());
                if (name != null) {
                    ByteWriter parent = new ByteWriter().u8(reference.cascades() || isOfConnector ? 1 : 0);
                    mistakes.putNote(
                            MistakeTable.Note.DELETED_PARENT,
                            name,
                            parent.blob(old.key().id().bytes()).toByteArray());
                }
            }
        }
    }

    /** Notes an insertion that is not mistaken. A row has the whole value of its counters, so no old share may return. */
    void onInserted(Record now) {
        Mistake mistake = mistakes.get(now.key());
        if (mistake != null && mistake.hasDeleted() && !mistake.isUndoneIn(now.document())) {
            Value.Struct inserted = now.row().document();
            if (mistake.hasRemovedOtherValuesThan(inserted)) {
                mistakes.putNote(MistakeTable.Note.REPLACED, nameOf(now.key()), new byte[0]);
            }
            mistake.dropCountersOf(inserted);
            mistakes.put(now.key(), mistake);
        }
    }

    boolean removesHusk(Record old, Record now, Image state) {
        return !old.isTombstone() && now.isTombstone() && (!exists(old) || isEvictedCopy(old, state));
    }

    /**
     * Whether a mistakenly deleted document exists only by an insert that the server had evicted. A device has brought that
     * back, but no row. So the connector removes the document like a husk.
     */
    boolean isEvictedCopy(@Nullable Record version, Image state) {
        EvictedVersion evicted = version != null && exists(version) ? EvictedVersion.find(state, version.key()) : null;
        Slot inserts = version == null || evicted == null
                ? null
                : version.document().slots().get(SlotKey.EXIST);
        return evicted != null
                && inserts != null
                && evicted.version().covers(inserts.dot(inserts.winner()))
                && isDeletedByMistake(version);
    }

    /** Whether a mistaken deletion is the only one that this version has. */
    boolean isDeletedByMistake(@Nullable Record version) {
        Mistake mistake = version == null ? null : mistakes.get(version.key());
        return version != null
                && mistake != null
                && mistake.hasDeleted()
                && mistake.isIncludedIn(version.document())
                && !mistake.isUndoneIn(version.document())
                && !mistake.isDeletedIn(version.document());
    }

    /** Whether a connector's change of a document has ended its reference to a parent that is deleted by mistake. */
    boolean isCascade(Record old, Record now, Image after) {
        for (ParentLink reference : references) {
            if (reference.child().equals(old.key().collection()) && exists(old)) {
                DeletedParent parent = deletedParent(reference, old.row().document());
                if (parent != null
                        && parent.takesChildren()
                        && !(exists(now)
                                && parent.equals(
                                        deletedParent(reference, now.row().document())))
                        && !exists(after.record(parent.key()))
                        && isDeletedByMistake(after.record(parent.key()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a child refers to a deleted parent whose key a sequence has given to another row since. */
    public boolean refersToReusedKey(String collection, Value.Struct child) {
        for (ParentLink reference : references) {
            if (reference.isToSequenceKey() && reference.child().equals(collection)) {
                DeletedParent parent = deletedParent(reference, child);
                if (parent != null && mistakes.note(MistakeTable.Note.REPLACED, nameOf(parent.key())) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether an undo's write of a document was rejected, and the document still lacks its values. */
    public boolean lacksRejectedRepair(DocumentKey key, @Nullable Record present) {
        byte[] note = mistakes.note(MistakeTable.Note.REJECTED_REPAIR, nameOf(key));
        if (note == null || present == null || !exists(present)) {
            return note != null;
        }
        ConnectorEvent repair = ConnectorEvent.decode(FeedEvent.decode(note));
        Value.Struct before = repair.before();
        Value.Struct after = repair.after();
        if (before == null || after == null) {
            return false;
        }
        Value.Struct document = present.row().document();
        for (Value.Struct version : List.of(before, after)) {
            for (int i = 0; i < version.size(); i++) {
                String field = version.name(i);
                if (!before.get(field).equals(after.get(field))
                        && !orNull(document.get(field)).equals(orNull(after.get(field)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private @Nullable DeletedParent deletedParent(ParentLink reference, Value.Struct child) {
        byte[] name = nameOf(reference, reference.from(), child);
        byte[] note = name == null ? null : mistakes.note(MistakeTable.Note.DELETED_PARENT, name);
        if (note == null) {
            return null;
        }
        ByteReader in = new ByteReader(note);
        boolean takesChildren = in.u8() == 1;
        return new DeletedParent(new DocumentKey(reference.parent(), DocumentId.ofBytes(in.blob())), takesChildren);
    }

    /** Returns the same bytes for a child and its parent, or null if a value is NULL. */
    private byte @Nullable [] nameOf(ParentLink reference, List<Path> paths, Value.Struct document) {
        ByteWriter name = new ByteWriter().varint(references.indexOf(reference));
        for (Path path : paths) {
            Value value = orNull(path.valueIn(document));
            if (value instanceof Value.Null) {
                return null;
            }
            // A number is an integer in a key, and may be a float in a field.
            Cbor.write(
                    name,
                    value instanceof Value.Float(double real) && real == Math.floor(real)
                            ? Value.of((long) real)
                            : value);
        }
        return name.toByteArray();
    }

    private static byte[] nameOf(DocumentKey key) {
        return new ByteWriter().text(key.collection()).bytes(key.id().bytes()).toByteArray();
    }

    private static Value orNull(Value value) {
        return value instanceof Value.Missing ? Value.NULL : value;
    }

    private static boolean exists(@Nullable Record version) {
        return version != null && version.isVisible(true);
    }
}
