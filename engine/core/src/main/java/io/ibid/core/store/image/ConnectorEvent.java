package io.ibid.core.store.image;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One event of a connector's feed. It is stored as CBOR, because JSON would lose the types of the values. Immutable.
 *
 * @param before null if the document was absent or a husk
 * @param after null if the document is deleted, even if concurrent updates have left a husk of it
 * @param isHusk whether {@code after} holds only updates that have reached a deleted document
 * @param writes the writes that the event brings
 * @param concurrentInsert the values of a merged insert whose author did not know that the document existed, or null
 * @param winningInsert null unless a new document is a merge of concurrent inserts. It is {@code after} without the
 *     writes of those that have lost
 * @param receipt as of the earliest write; null unless a remote peer has sent the writes to release 0.6.0 or later
 * @param attribution null if the author is unknown, as for the events of a copy
 */
public record ConnectorEvent(
        long commit,
        DocumentKey key,
        Value.@Nullable Struct before,
        Value.@Nullable Struct after,
        boolean isHusk,
        Origin origin,
        List<FieldWrite> writes,
        Value.@Nullable Struct concurrentInsert,
        Value.@Nullable Struct winningInsert,
        @Nullable SenderReceipt receipt,
        @Nullable Attribution attribution) {

    /** The member of the stored {@code before} that holds the concurrent insert, and of {@code after} for the winning one. */
    private static final String CONCURRENT_INSERT = "\0insert";

    /** The member of the stored {@code after}, or for a deletion of {@code before}, that holds the receipt and the attribution. Release 0.6.0 ignores the bytes after a receipt, and a member that is an array. */
    private static final String RECEIPT = "\0receipt";

    /** What has caused an event. The ordinal is stored. */
    public enum Origin {
        /** A merge, which may bring back writes that PostgreSQL has had. An event without writes may have any cause. */
        MERGE,

        /** A statement of this store, or a connector's copy. PostgreSQL lacks all that such an event changes. */
        STORE,

        /**
         * A merged write whose values have lost against concurrent ones. The event changes nothing: it has only the
         * affected paths, as they are and as they would have been.
         */
        LOSS
    }

    public ConnectorEvent(
            long commit, DocumentKey key, Value.@Nullable Struct before, Value.@Nullable Struct after, boolean isHusk) {
        this(commit, key, before, after, isHusk, Origin.MERGE, List.of());
    }

    public ConnectorEvent(
            long commit,
            DocumentKey key,
            Value.@Nullable Struct before,
            Value.@Nullable Struct after,
            boolean isHusk,
            Origin origin,
            List<FieldWrite> writes) {
        this(commit, key, before, after, isHusk, origin, writes, null, null, null, null);
    }

    /** Returns the event of a write or a merge, or null if a connector sees no change. */
    public static @Nullable ConnectorEvent of(long commit, @Nullable Record old, Record now, boolean isLocal) {
        Value.Struct before = old != null && old.isVisible(true) ? old.row().document() : null;
        Value.Struct after = now.isVisible(before != null) ? now.row().document() : null;
        if (before == null && after == null) {
            return null;
        }
        Document earlier = old == null ? new Document() : old.document();
        Document merged = now.document();
        List<FieldWrite> writes = FieldWrite.between(earlier, merged);
        ConcurrentInsert insert = null;
        if (!isLocal && before != null && after != null) {
            insert = ConcurrentInsert.find(earlier, merged);
            before = ConcurrentInsert.withNewStarts(before, earlier, merged);
        }
        if (insert != null) {
            return new ConnectorEvent(
                    commit,
                    now.key(),
                    before,
                    after,
                    false,
                    Origin.MERGE,
                    insert.withWrite(writes),
                    insert.values(),
                    null,
                    null,
                    null);
        }
        List<Dot> losers = isLocal || before != null ? List.of() : ConcurrentInsert.losers(old, now.document());
        if (after != null && !losers.isEmpty()) {
            Value.Struct winner = ConcurrentInsert.without(losers, now.document())
                    .with("_id", now.key().id().value());
            return new ConnectorEvent(
                    commit, now.key(), null, after, false, Origin.MERGE, writes, null, winner, null, null);
        }
        // Writes that change no value still make an event, because they may change one if a device brings them back.
        if (after != null && after.equals(before) && writes.isEmpty()) {
            return null;
        }
        boolean isHusk = after != null && !now.isVisible(true);
        if (isHusk && !isLocal && after != null && old != null && !old.isTombstone()) {
            return ofGrownHusk(commit, now.key(), after, writes);
        }
        return isLocal
                ? new ConnectorEvent(commit, now.key(), before, after, isHusk, Origin.STORE, withoutSameDot(writes))
                : new ConnectorEvent(commit, now.key(), before, after, isHusk, Origin.MERGE, writes);
    }

    /**
     * Returns an event that changes nothing for each insert which has lost against a concurrent one before this merge
     * has brought both. Its only write is the insert itself, since this event has the others.
     */
    public List<ConnectorEvent> losingInserts(@Nullable Record old, Record now) {
        if (concurrentInsert == null && winningInsert == null) {
            return List.of();
        }
        return ConcurrentInsert.losers(old, now.document()).stream()
                .map(dot -> new ConnectorEvent(
                                commit,
                                key,
                                after,
                                after,
                                false,
                                Origin.STORE,
                                List.of(new FieldWrite(Path.ROOT, dot, null)))
                        .withConcurrentInsert(ConcurrentInsert.valuesOf(dot, now.document())))
                .toList();
    }

    /** Returns the same change by the same author as a merge, whose writes PostgreSQL may have had. */
    public ConnectorEvent asMerge() {
        return new ConnectorEvent(commit, key, before, after, isHusk, Origin.MERGE, writes)
                .withAttribution(attribution);
    }

    /** Earlier events have the husk's other fields. Returns null if no field is written, as by a second deletion. */
    private static @Nullable ConnectorEvent ofGrownHusk(
            long commit, DocumentKey key, Value.Struct husk, List<FieldWrite> writes) {
        Map<String, Value> written = new TreeMap<>();
        for (FieldWrite write : writes) {
            if (write.path().depth() > 0) {
                written.put(write.path().key(0), husk.get(write.path().key(0)));
            }
        }
        if (written.isEmpty()) {
            return null;
        }
        written.values().removeIf(Value.MISSING::equals);
        written.put("_id", key.id().value());
        return new ConnectorEvent(commit, key, null, Value.Struct.of(written), true, Origin.MERGE, writes);
    }

    /** Whether this is one of the {@link #losingInserts}, which follow the event of their merge. */
    public boolean isLosingInsert() {
        return origin == Origin.STORE && concurrentInsert != null;
    }

    /** Returns this event with only its {@link #winningInsert}, and the writes whose values that has. */
    public ConnectorEvent withoutLosingInserts() {
        if (winningInsert == null || after == null) {
            return this;
        }
        List<FieldWrite> own = writes.stream()
                .filter(write -> write.path().depth() == 0
                        || write.path()
                                .valueIn(winningInsert)
                                .equals(write.path().valueIn(after)))
                .toList();
        return new ConnectorEvent(
                commit, key, null, winningInsert, false, origin, own, null, null, receipt, attribution);
    }

    /**
     * Returns an event for each dot of which a merge has brought values that readers do not see. A document that returns
     * after an eviction may bring the winner too.
     */
    public static Collection<ConnectorEvent> ofLosses(long commit, @Nullable Record old, Record now) {
        boolean mayHaveLosses = old != null
                ? old.isVisible(true)
                : now.vv().size() > 1
                        && ConcurrentInsert.losers(null, now.document()).isEmpty();
        if (!mayHaveLosses || !now.isVisible(true)) {
            return List.of();
        }
        Value.Struct shown = now.row().document();
        Map<Dot, Map<Path, Value>> lost = new TreeMap<>();
        VersionVector known = old == null ? VersionVector.EMPTY : old.vv();
        Predicate<Dot> isUndone = UndoActors.undoneIn(now.vv());
        Slots slots = now.document().slots();
        for (int i = 0; i < slots.size(); i++) {
            Path path = slots.key(i).path();
            Slot slot = slots.slot(i);
            for (int cell = 0; cell < slot.size(); cell++) {
                Dot dot = slot.dot(cell);
                boolean isNewEdit = !known.covers(dot) && !UndoActors.contains(dot.actor()) && !isUndone.test(dot);
                Value wanted = !isNewEdit || path.depth() == 0 ? null : assignedValue(slot, cell);
                if (wanted != null && !wanted.equals(path.valueIn(shown))) {
                    lost.computeIfAbsent(dot, any -> new TreeMap<>()).put(path, wanted);
                }
            }
        }
        List<ConnectorEvent> losses = new ArrayList<>();
        lost.forEach((dot, losers) -> {
            Map<Path, Value> winners = new TreeMap<>();
            List<FieldWrite> writes = new ArrayList<>();
            for (Path path : losers.keySet()) {
                winners.put(path, path.valueIn(shown));
                writes.add(new FieldWrite(path, dot, null));
            }
            Value.Struct before = Path.setAll(Value.Struct.EMPTY, winners);
            Value.Struct after = Path.setAll(Value.Struct.EMPTY, losers);
            losses.add(new ConnectorEvent(commit, now.key(), before, after, false, Origin.LOSS, writes));
        });
        Dot deletion = old == null ? null : losingDeletion(old, now);
        if (deletion != null) {
            losses.add(ofLostDeletion(commit, now.key(), shown, deletion));
        }
        return losses;
    }

    /**
     * Returns the event of a tombstone whose document the store has evicted, or null if the evicted version had its removals.
     * A deletion that has not seen all of that version may mean an earlier insert, and so counts as a loss.
     */
    public static @Nullable ConnectorEvent ofEvicted(long commit, VersionVector evicted, Record tombstone) {
        VersionVector removals = tombstone.document().reap().filter(dot -> !evicted.covers(dot));
        if (removals.size() == 0) {
            return null;
        }
        Value.Struct before =
                Value.Struct.EMPTY.with("_id", tombstone.key().id().value());
        return evicted.isAtMost(tombstone.vv())
                ? new ConnectorEvent(
                        commit,
                        tombstone.key(),
                        before,
                        null,
                        false,
                        Origin.MERGE,
                        List.of(new FieldWrite(Path.ROOT, removals.greatest(), null)))
                : ofLostDeletion(commit, tombstone.key(), before, removals.greatest());
    }

    /** Each write of a loss names a field in the stored form. */
    private static ConnectorEvent ofLostDeletion(long commit, DocumentKey key, Value.Struct before, Dot deletion) {
        return new ConnectorEvent(
                commit, key, before, null, false, Origin.LOSS, List.of(new FieldWrite(Path.of("_id"), deletion, null)));
    }

    /** Returns a merged removal that has changed nothing, as a deletion does that has not seen the document's insert. */
    private static @Nullable Dot losingDeletion(Record old, Record now) {
        VersionVector removals =
                now.document().reap().filter(dot -> !old.vv().covers(dot) && !UndoActors.contains(dot.actor()));
        return removals.size() > 0
                        && FieldWrite.between(old.document(), now.document()).isEmpty()
                        && old.row().document().equals(now.row().document())
                ? removals.greatest()
                : null;
    }

    /** Returns null for a cell that cannot lose, such as a share, or the removal of a type that another replaces. */
    private static @Nullable Value assignedValue(Slot slot, int index) {
        return switch (slot.cell(index)) {
            case Cell.Register(Value value) -> value;
            case Cell.Attachment(Value.Struct token) -> token;
            case Cell.Tomb removal when slot.isLive() -> Value.MISSING;
            default -> null;
        };
    }

    /** Keeps the shares of counters, and one other write for each dot, since a statement's writes are only recorded. */
    private static List<FieldWrite> withoutSameDot(List<FieldWrite> writes) {
        List<FieldWrite> kept = new ArrayList<>();
        Set<Dot> dots = new TreeSet<>();
        for (FieldWrite write : writes) {
            if (write.share() != null || dots.add(write.dot())) {
                kept.add(write);
            }
        }
        return kept;
    }

    /** Whether a merge has brought the share of a new writer. Its start value is no part of the event's change. */
    public boolean mayHaveStartedCounter() {
        return origin == Origin.MERGE
                && writes.stream()
                        .anyMatch(
                                write -> write.share() != null && write.share().knownHlc() == 0);
    }

    /** Returns this event as a change between other values. */
    public ConnectorEvent between(Value.@Nullable Struct from, Value.@Nullable Struct to) {
        return new ConnectorEvent(commit, key, from, to, isHusk, origin, writes, null, null, receipt, attribution);
    }

    public ConnectorEvent withConcurrentInsert(Value.Struct values) {
        return new ConnectorEvent(
                commit, key, before, after, isHusk, origin, writes, values, null, receipt, attribution);
    }

    public ConnectorEvent withReceipt(@Nullable SenderReceipt ofSender) {
        return new ConnectorEvent(
                commit,
                key,
                before,
                after,
                isHusk,
                origin,
                writes,
                concurrentInsert,
                winningInsert,
                ofSender,
                attribution);
    }

    public ConnectorEvent withAttribution(@Nullable Attribution other) {
        return new ConnectorEvent(
                commit, key, before, after, isHusk, origin, writes, concurrentInsert, winningInsert, receipt, other);
    }

    /** Returns the time of the earliest write, or 0 if there is none. */
    public long earliestHlc() {
        long earliest = writes.isEmpty() ? 0 : Long.MAX_VALUE;
        for (FieldWrite write : writes) {
            earliest = Math.min(earliest, write.dot().hlc());
        }
        return earliest;
    }

    public FeedEvent encode(long timeMs) {
        ByteWriter out = new ByteWriter(256);
        Cbor.write(out, key.id().value());
        out.varint(commit).varint(2L * origin.ordinal() + (isHusk ? 1 : 0));
        Cbor.write(out, stored(before, concurrentInsert, after == null ? provenance() : Value.MISSING));
        Cbor.write(out, stored(after, winningInsert, provenance()));
        for (FieldWrite write : writes) {
            write.write(out);
        }
        return new FeedEvent(timeMs, key.collection().getBytes(StandardCharsets.UTF_8), out.toByteArray());
    }

    /** Returns the value of {@link #RECEIPT}. */
    private Value provenance() {
        if (receipt == null && attribution == null) {
            return Value.MISSING;
        }
        ByteWriter out = new ByteWriter(128);
        if (receipt != null) {
            receipt.write(out);
        }
        if (attribution != null) {
            attribution.write(out);
        }
        Value bytes = new Value.Binary(out.toByteArray());
        return receipt == null ? new Value.Array(List.of(bytes)) : bytes;
    }

    /** Decodes any event but {@code requeryRequired}. */
    public static ConnectorEvent decode(FeedEvent event) {
        ByteReader in = new ByteReader(event.json());
        DocumentKey key = readKey(event, in);
        long commit = in.varint();
        int kind = in.varint(2 * Origin.values().length - 1);
        Value.Struct before = readDocument(in);
        Value.Struct after = readDocument(in);
        List<FieldWrite> writes = new ArrayList<>();
        while (in.remaining() > 0) {
            writes.add(FieldWrite.read(in));
        }
        Value provenance = member(after == null ? before : after, RECEIPT);
        SenderReceipt receipt = null;
        Attribution attribution = null;
        if (provenance instanceof Value.Binary both) {
            ByteReader parts = new ByteReader(both.bytes());
            receipt = SenderReceipt.read(parts);
            attribution = parts.remaining() > 0 ? Attribution.read(parts) : null;
        } else if (provenance instanceof Value.Array(List<Value> alone)
                && alone.getFirst() instanceof Value.Binary only) {
            attribution = Attribution.read(new ByteReader(only.bytes()));
        }
        return new ConnectorEvent(
                commit,
                key,
                plain(before),
                plain(after),
                kind % 2 == 1,
                Origin.values()[kind / 2],
                writes,
                member(before, CONCURRENT_INSERT) instanceof Value.Struct insert ? insert : null,
                before == null && member(after, CONCURRENT_INSERT) instanceof Value.Struct winner ? winner : null,
                receipt,
                attribution);
    }

    /** A document's own field of a reserved name is dropped, so that no writer can forge a receipt or an author. */
    private static Value stored(Value.@Nullable Struct document, Value.@Nullable Struct insert, Value provenance) {
        Value.Struct stored = plain(document);
        if (stored == null) {
            return Value.NULL;
        }
        stored = insert == null ? stored : stored.with(CONCURRENT_INSERT, insert);
        return provenance instanceof Value.Missing ? stored : stored.with(RECEIPT, provenance);
    }

    private static Value member(Value.@Nullable Struct stored, String name) {
        return stored == null ? Value.MISSING : stored.get(name);
    }

    private static Value.@Nullable Struct plain(Value.@Nullable Struct stored) {
        return stored == null ? null : without(without(stored, CONCURRENT_INSERT), RECEIPT);
    }

    private static Value.Struct without(Value.Struct stored, String name) {
        return stored.indexOf(name) < 0 ? stored : stored.with(name, Value.MISSING);
    }

    /** Decodes only the key. */
    public static DocumentKey keyOf(FeedEvent event) {
        return readKey(event, new ByteReader(event.json()));
    }

    private static DocumentKey readKey(FeedEvent event, ByteReader in) {
        return new DocumentKey(new String(event.key(), StandardCharsets.UTF_8), DocumentId.of(Cbor.read(in)));
    }

    private static Value.@Nullable Struct readDocument(ByteReader in) {
        return Cbor.read(in) instanceof Value.Struct document ? document : null;
    }
}
