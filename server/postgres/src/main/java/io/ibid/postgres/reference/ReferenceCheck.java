package io.ibid.postgres.reference;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SenderReceipt;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.reference.ReferenceMeaning.Holder;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectorEntries;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.ReferencedKey;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.store.UnappliedInserts;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the facts for each {@link ReferenceMeaning}. It serves one attempt of a push, or one request for retries, and
 * one thread at a time.
 */
public final class ReferenceCheck {
    private static final int SENDERS_MAX = 16;

    /** A key from here on is random, so an author who inserts it again means the same row. */
    private static final long RANDOM_KEY_MIN = 1L << 32;

    /** A reference that a change writes. */
    public record Reference(ForeignKey key, List<Value> values, UUID hash) {}

    /**
     * An unapplied insert that a reference means.
     *
     * @param mayBeTaken whether another row may have the key, so that PostgreSQL would accept the reference
     * @param isFinal false if the insert waits, or if its table cannot be read now
     */
    public record Parent(ForeignKey key, UnappliedInsert insert, boolean mayBeTaken, boolean isFinal) {}

    private final ConnectorFeed feed;
    private final Map<String, Table> tables;
    private final Map<String, List<ForeignKey>> byChild;
    private final Set<ReferencedKey> referenced = new LinkedHashSet<>();

    /** The keys that have stored inserts. */
    private final Set<ReferencedKey> indexed = new HashSet<>();

    /** The unapplied inserts of the push in flight, by {@link ReferencedKey#hash}. */
    private final Map<UUID, List<UnappliedInsert>> unstored = new HashMap<>();

    /** The author and the time of each insert that the push in flight has applied. */
    private final Map<DocumentKey, Dot> applied = new HashMap<>();

    private final Map<StoreId, Predicate<Actor>> senders = new HashMap<>();
    private final KeyHolders holders;
    private final TenantReferences tenants;

    private ReferenceCheck(ConnectorSession session, Connection sql, List<ForeignKey> keys) {
        this.feed = session.feed();
        this.tables = session.tables();
        this.byChild = keys.stream().collect(Collectors.groupingBy(ForeignKey::collection));
        this.holders = new KeyHolders(sql, tables);
        this.tenants = new TenantReferences(session.settings().tables(), tables, holders);
        keys.forEach(key -> referenced.add(key.parent()));
    }

    /** Reads the foreign keys, and brings the stored index up to date with them. */
    public static ReferenceCheck begin(ConnectorSession session, Connection sql)
            throws SQLException, InterruptedException {
        ReferenceCheck check = new ReferenceCheck(session, sql, ForeignKey.read(session, sql));
        ConnectorFeed feed = session.feed();
        ReferenceIndex.update(feed, check.referenced);
        check.indexed.addAll(feed.read(image -> check.referenced.stream()
                .filter(new UnappliedInserts(feed.entries(), image)::hasAny)
                .toList()));
        return check;
    }

    /** Whether an earlier push may have left an insert unapplied. */
    public static boolean mayHaveInserts(ConnectorFeed feed) {
        return feed.read(image -> Stream.of(
                        ConnectorEntries.Kind.TOTALS,
                        ConnectorEntries.Kind.UNAPPLIED_INSERT,
                        ConnectorEntries.Kind.REJECTED)
                .anyMatch(kind -> feed.entries().hasAny(image, kind)));
    }

    public boolean hasKeys() {
        return !referenced.isEmpty();
    }

    public boolean hasInserts() {
        return !indexed.isEmpty() || !unstored.isEmpty();
    }

    /** Adds an insert that the push in flight does not apply, and returns the hashes of its referenced keys. */
    public List<UUID> addUnapplied(long sequence, ConnectorEvent insert, boolean waits) {
        List<UUID> hashes = new ArrayList<>();
        for (ReferencedKey key : referenced) {
            List<Value> values = key.collection().equals(insert.key().collection()) ? key.valuesIn(insert) : null;
            if (values != null) {
                hashes.add(key.hash(values));
                unstored.computeIfAbsent(hashes.getLast(), any -> new ArrayList<>())
                        .add(UnappliedInsert.of(
                                sequence, insert, waits ? UnappliedInsert.WAITING : UnappliedInsert.REJECTING, 0));
            }
        }
        return hashes;
    }

    /** Like {@link #addUnapplied}, for a rejected insert whose row the open transaction may have. */
    public List<UUID> addOrphan(long sequence, ConnectorEvent insert) {
        List<UUID> hashes = addUnapplied(sequence, insert, false);
        if (applied.remove(insert.key()) != null) {
            hashes.forEach(holders::withdraw);
        }
        return hashes;
    }

    public void addApplied(ConnectorEvent insert) {
        applied.put(insert.key(), new Dot(ConnectorEvents.timeOf(insert), ConnectorEvents.authorOf(insert)));
    }

    public List<Reference> referencesOf(RowChange change) {
        List<Reference> references = new ArrayList<>();
        for (ForeignKey key : byChild.getOrDefault(change.table().collection(), List.of())) {
            List<Value> values = key.valuesIn(change);
            if (values != null) {
                references.add(new Reference(key, values, key.parent().hash(values)));
            }
        }
        return references;
    }

    /** Returns the refusal of a change's references to rows of other tenants, or null if it has none. */
    public PendingChange.@Nullable Dangling findForeignTenant(RowChange change) throws SQLException {
        return tenants.find(change, referencesOf(change));
    }

    /** Reads the rows that {@link #parentsOf} needs, and returns whether an unapplied insert has a referenced key. */
    public boolean prepare(RowChange change) throws SQLException {
        boolean hasRivals = false;
        for (Reference reference : referencesOf(change)) {
            if (!feed.read(image -> rivals(image, reference)).isEmpty()) {
                holders.read(reference.key.parent(), reference.values);
                hasRivals = true;
            }
        }
        return hasRivals;
    }

    private List<UnappliedInsert> rivals(Image image, Reference reference) {
        List<UnappliedInsert> rivals = new ArrayList<>();
        if (indexed.contains(reference.key.parent())) {
            rivals.addAll(new UnappliedInserts(feed.entries(), image).find(reference.key.parent(), reference.values));
        }
        rivals.addAll(unstored.getOrDefault(reference.hash, List.of()));
        rivals.removeIf(insert -> insert.waits() && applied.containsKey(insert.document()));
        return rivals;
    }

    /**
     * Returns the unapplied inserts that a change means. This runs no SQL, so the caller may hold the write lock.
     *
     * @param isWriterKnown a reference that fails this test is taken to mean every unapplied insert of its key
     */
    public List<Parent> parentsOf(Image image, RowChange change, Predicate<ForeignKey> isWriterKnown) {
        List<Parent> parents = new ArrayList<>();
        for (Reference reference : referencesOf(change)) {
            List<UnappliedInsert> rivals = rivals(image, reference);
            KeyHolders.Holder row = holders.get(reference.hash);
            boolean isOwnRow = reference.key.parent().isId();
            boolean namesRow = isOwnRow || (!change.isInsert() && reference.key.isInIdOf(change.table()));
            for (UnappliedInsert insert : rivals) {
                boolean isItself = change.isInsert()
                        && !isOwnRow
                        && insert.document().equals(change.event().key());
                UnappliedInsert last = lastRetryOf(insert, rivals);
                if (isItself
                        || (namesRow && !row.mayExist())
                        || isSuperseded(insert, rivals, reference.key.dotsIn(change))) {
                    continue;
                }
                boolean isSame = isSameRow(image, last, row);
                boolean isListed = last.waits() || RejectedWrite.isListed(image, last.rejection());
                Predicate<ReferenceWriter> meansInsert = writer -> ReferenceMeaning.UNAPPLIED_INSERT
                        == ReferenceMeaning.of(
                                writer.hasMade(insert),
                                writer.timeOf(insert, isListed, isOwnRow),
                                isSame ? Holder.SAME : viewOf(image, change, writer, insert, rivals, row));
                if (isWriterKnown.test(reference.key)
                        ? writersOf(reference, change).anyMatch(meansInsert)
                        : !isSame) {
                    parents.add(new Parent(reference.key, last, row.mayExist(), !last.waits() && row.isKnown()));
                }
            }
        }
        return parents;
    }

    private Stream<ReferenceWriter> writersOf(Reference reference, RowChange change) {
        return reference.key.dotsIn(change).stream()
                .map(dot -> ReferenceWriter.of(dot, change.event(), this::actorsOf));
    }

    private Predicate<Actor> actorsOf(SenderReceipt receipt) {
        if (senders.size() > SENDERS_MAX) {
            senders.clear();
        }
        return senders.computeIfAbsent(receipt.store(), store -> RemotePeer.deriveActors(receipt.sender(), store));
    }

    /** Whether the writer of a reference had inserted the document anew, so that the later insert decides alone. */
    private static boolean isSuperseded(UnappliedInsert insert, List<UnappliedInsert> rivals, List<Dot> reference) {
        return rivals.stream()
                .anyMatch(later -> later.document().equals(insert.document())
                        && later.hlc() > insert.hlc()
                        && reference.stream()
                                .allMatch(dot -> dot.hlc() >= later.hlc()
                                        && Author.prefixOf(dot.actor()).equals(later.author())));
    }

    /** Follows an insert through those of its retries that are unapplied too. */
    private static UnappliedInsert lastRetryOf(UnappliedInsert insert, List<UnappliedInsert> rivals) {
        UnappliedInsert last = insert;
        for (UnappliedInsert rival : rivals) {
            if (last.retriedHlc() != 0
                    && rival.hlc() == last.retriedHlc()
                    && rival.document().equals(last.document())) {
                last = rival;
            }
        }
        return last;
    }

    /** Whether the row of an insert exists after all, or a later insert of it is pending. */
    private boolean isSameRow(Image image, UnappliedInsert insert, KeyHolders.Holder row) {
        Table table = tables.get(insert.document().collection());
        if (table == null || (row.mayExist() && !insert.document().equals(row.document()))) {
            return false;
        }
        if (insert.retriedHlc() != 0) {
            return true;
        }
        Record record = image.record(insert.document());
        Slot inserts = record != null && record.isVisible(true)
                ? record.document().slots().get(SlotKey.EXIST)
                : null;
        Dot again = inserts == null ? null : inserts.dot(inserts.winner());
        boolean isInsertedAgain = row.mayExist()
                && again != null
                && again.hlc() > insert.hlc()
                && Author.prefixOf(again.actor()).equals(insert.author());
        return table.hasSequenceKey() ? isInsertedAgain && isRandom(insert.document()) : row.mayExist();
    }

    private static boolean isRandom(DocumentKey document) {
        return ColumnValues.partsOf(document.id().value()).stream()
                .anyMatch(part -> part instanceof Value.Int(long key) && key >= RANDOM_KEY_MIN);
    }

    private Holder viewOf(
            Image image,
            RowChange change,
            ReferenceWriter writer,
            UnappliedInsert insert,
            List<UnappliedInsert> rivals,
            KeyHolders.Holder row) {
        DocumentKey document = row.document();
        if (document == null) {
            return row.mayExist() ? Holder.UNSEEN : Holder.NONE;
        }
        Dot inserted = applied.get(document);
        boolean hasInsertedAgain = inserted != null
                && writer.ownActors().test(inserted.actor())
                && inserted.hlc() > insert.hlc()
                && inserted.hlc() <= writer.hlc();
        boolean isOfRowsTenant = sharesTenant(change, document);
        if (isOfRowsTenant != sharesTenant(change, insert.document())
                && (isOfRowsTenant || writer.knownCommit() < insert.rejectedCommit())) {
            return isOfRowsTenant ? Holder.OWN : Holder.UNSEEN;
        }
        if (hasInsertedAgain) {
            return Holder.OWN;
        }
        Record record = image.record(document);
        if (record != null && record.isVisible(true)) {
            return writer.viewOf(record, insert, rivals);
        }
        // An evicted document has no arrivals left, and neither has one whose deletion is being pushed.
        boolean isGone = record == null
                ? EvictedVersion.find(image, document) != null
                : record.commit() > insert.rejectedCommit();
        return isGone ? Holder.SEEN : Holder.UNSEEN;
    }

    private boolean sharesTenant(RowChange child, DocumentKey parent) {
        Table table = tables.get(parent.collection());
        return table != null
                && child.event().key().id().value() instanceof Value.Struct own
                && parent.id().value() instanceof Value.Struct other
                && table.scope().stream()
                        .allMatch(column -> own.get(column.name()).equals(other.get(column.name())));
    }
}
