package io.ibid.core.store.change;

import io.ibid.core.crdt.Author;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Recent;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The entries of a unit's new documents, which go into a bulk write before the unit is decided. They are what
 * {@link Apply} would write into an empty store, under a commit number that lies ahead of the head.
 *
 * <p>A document that turns out to need a merge is <em>withdrawn</em>. The commit then computes its entries again and
 * undoes them, before it applies the document like any other. Guarded by the write lock.
 */
public final class PrebuiltTables {
    private final BulkWrite bulk;
    private final long commit;
    private final Change.Unit change;
    private final Author author;
    private final IntFunction<IncomingUnit.Staged> deltaAt;

    /** The store's dictionaries and indexes, without any data. */
    private final Image empty;

    private final Apply added;
    private final int sender;

    /** The positions of the withdrawn documents in the unit. */
    private final BitSet withdrawn = new BitSet();

    /**
     * @param unit supplies only the sender and the rules of reception
     * @param hlc the time against which the ages of removals are measured
     */
    public PrebuiltTables(
            BulkWrite bulk,
            Image start,
            long commit,
            long hlc,
            Author author,
            IncomingUnit unit,
            IntFunction<IncomingUnit.Staged> deltaAt) {
        this.bulk = bulk;
        this.commit = commit;
        this.author = author;
        this.deltaAt = deltaAt;
        BitSet none = new BitSet();
        change = new Change.Unit(
                hlc,
                unit,
                none,
                new Repetitions(),
                none,
                none,
                new UnitSignatories(),
                0,
                0,
                Collections.emptyMap(),
                List.of(),
                NodeEffects.NONE);
        empty = new Image(
                new MemoryStorage().snapshot(),
                start.names(),
                start.head(),
                start.identity(),
                0,
                0,
                0,
                Recent.NONE,
                start.indexes(),
                FeedSet.NONE);
        added = newApply();
        sender = start.names().stores.number(unit.sender());
    }

    private Apply newApply() {
        return Apply.forNewDocuments(empty, commit, change, author);
    }

    long commit() {
        return commit;
    }

    BulkWrite bulk() {
        return bulk;
    }

    /** Returns the collections of the added documents. */
    public SortedSet<String> collections() {
        return added.tables().collections();
    }

    /** Whether the entries still suit the store's commit numbers, dictionaries, feeds and indexes. */
    public boolean fit(Image now) {
        return now.head().commit() < commit
                && now.names().equals(empty.names())
                && now.feeds().definitions().isEmpty()
                && collections().stream()
                        .allMatch(name ->
                                now.indexes().of(name).equals(empty.indexes().of(name)));
    }

    /**
     * Adds the entries of a document of which the store has no trace, and new names to the store's dictionaries.
     *
     * @return false if the document must be withdrawn, because one of its attachments has left a trace
     */
    public boolean add(IncomingUnit.Staged staged, Image now) {
        List<Batch.Operation> entries = added.batch().operations();
        int first = entries.size();
        added.addNew(staged, sender);
        for (int i = first; i < entries.size(); i++) {
            if (entries.get(i).key()[0] == Keys.ATTACHMENTS) {
                DocumentKey key = staged.key();
                Batch.Put record = (Batch.Put) entries.get(first);
                return References.of(Record.read(now.names(), record.key(), key, record.value())).stream()
                        .noneMatch(id -> ReferenceTrust.hasPast(now, id, key));
            }
        }
        return true;
    }

    /** Returns the heap size of the entries that {@link #take} would return. */
    public long pendingBytes() {
        return added.batch().weight();
    }

    /** Returns the entries that were added since the last call. The caller adds them to the bulk write. */
    public Batch take() {
        return added.batch().detach();
    }

    public void withdraw(int position) {
        withdrawn.set(position);
    }

    public boolean isWithdrawn(int position) {
        return withdrawn.get(position);
    }

    public int withdrawnCount() {
        return withdrawn.cardinality();
    }

    /**
     * Whether the entries of a document can be undone in this state. They cannot if the store has one of them too, and
     * relies on that key being put only once.
     */
    public boolean canUndo(int position, Image now) {
        return entriesOf(position, newApply()).stream()
                .map(Batch.Operation::key)
                .allMatch(key -> bulk.accepts(removalOf(key)) || now.snapshot().get(key) == null);
    }

    /** Makes the documents part of a change, and yields the operations that undo the withdrawn ones. */
    void join(Image base, TableWriter tables, Consumer<Batch.Operation> undo) {
        if (!fit(base) || !added.batch().isEmpty()) {
            throw new AssertionError("the tables of commit " + commit + " are stale or incomplete");
        }
        Apply undone = newApply();
        for (int at = withdrawn.nextSetBit(0); at >= 0; at = withdrawn.nextSetBit(at + 1)) {
            for (Batch.Operation entry : entriesOf(at, undone)) {
                byte[] stored = base.snapshot().get(entry.key());
                undo.accept(stored == null ? removalOf(entry.key()) : new Batch.Put(entry.key(), stored));
            }
        }
        tables.include(added.tables(), undone.tables());
    }

    private List<Batch.Operation> entriesOf(int position, Apply apply) {
        apply.addNew(deltaAt.apply(position), sender);
        return apply.batch().take();
    }

    private static Batch.Operation removalOf(byte[] key) {
        boolean isPutOnce = key[0] == Keys.CHANGES
                || key[0] == Keys.TOMBSTONES
                || key[0] == Keys.INDEX_ENTRIES
                || (key[0] == Keys.ATTACHMENTS && key[1] == Keys.REFERENCE);
        return isPutOnce ? new Batch.RemoveOnce(key) : new Batch.Remove(key);
    }
}
