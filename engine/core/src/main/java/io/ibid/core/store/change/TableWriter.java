package io.ibid.core.store.change;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.ManyWriters;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.FirstArrivalTable;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.IndexTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.RefusedTable;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.image.Stubs;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the tables that belong to a document consistent with it: the record, its one entry in the change index, the
 * expiry of its tombstone, its eviction entry, and the counts. Part of {@link Apply}; one instance per change.
 */
final class TableWriter {

    private final Image base;
    private final Batch batch;
    private final FeedWriter feeds;
    private final long commit;
    private final NodeEffects node;
    private final Author author;
    private final IndexTable indexes;
    private final FirstArrivalTable firstArrivals;
    private final boolean trustsReferences;

    /** Read on first use. */
    private @Nullable Boolean hasRefusedWork;

    private final TreeSet<String> collections = new TreeSet<>();
    private final TreeMap<Integer, long[]> countChanges = new TreeMap<>();
    private final TreeMap<Integer, Long> reaped = new TreeMap<>();
    private final List<AttachmentId> newReferences = new ArrayList<>();
    private final List<DocumentKey> withManyWriters = new ArrayList<>();
    private final List<DocumentKey> evictedInPlace = new ArrayList<>();
    private Metadata.Identity identity;
    private long evictions;

    /** @param trustsReferences whether the references to attachments that the change adds are confirmed */
    TableWriter(
            Image base,
            Batch batch,
            FeedWriter feeds,
            long commit,
            NodeEffects node,
            Author author,
            boolean trustsReferences) {
        this.trustsReferences = trustsReferences;
        this.base = base;
        this.batch = batch;
        this.feeds = feeds;
        this.commit = commit;
        this.node = node;
        this.author = author;
        this.indexes = new IndexTable(base.indexes(), batch);
        this.firstArrivals = new FirstArrivalTable(base, batch);
        this.identity = base.identity();
        this.evictions = base.evictions();
        if (node.startsEpoch()) {
            startEpoch();
        }
    }

    IndexTable indexes() {
        return indexes;
    }

    Metadata.Identity identity() {
        return identity;
    }

    long evictions() {
        return evictions;
    }

    SortedSet<String> collections() {
        return collections;
    }

    List<DocumentKey> withManyWriters() {
        return withManyWriters;
    }

    List<DocumentKey> evictedInPlace() {
        return evictedInPlace;
    }

    /** Each actor takes a byte beside the value, so few vectors need to be read. */
    private static boolean hasManyWriters(Encoded document, Supplier<VersionVector> vv) {
        return !document.isTombstone()
                && document.body().length - document.valueBytes() >= StoreThreshold.WARNED_DOCUMENT_ACTORS.value()
                && ManyWriters.deserveWarning(vv.get().size());
    }

    List<AttachmentId> newReferences() {
        return newReferences;
    }

    /** Returns the collection's number, and assigns one if it has none. */
    int collection(String name) {
        return base.names().collections.number(name);
    }

    /**
     * Replaces a document's record.
     *
     * @param stub the document's stub after a local write; null for a change from a remote peer
     * @param vv the document's version vector
     * @param entry the value for the change index
     */
    void write(
            int collection,
            DocumentKey key,
            @Nullable Record before,
            Encoded after,
            @Nullable Stub stub,
            Supplier<VersionVector> vv,
            ChangeValue entry) {
        DocumentId id = key.id();
        collections.add(key.collection());
        batch.put(Keys.document(collection, id), after.at(commit));
        if (before != null) {
            batch.removeOnce(Keys.change(collection, before.commit(), id));
        }
        batch.put(Keys.change(collection, commit, id), entry.encode());
        Record pending = base.pending(key, after);
        indexes.write(key.collection(), id, before, pending);
        feeds.write(collection, key, before, pending);
        if (before != null && node.isServer()) {
            firstArrivals.write(collection, before, pending, commit);
        }
        references(collection, key, before, after.mayHaveTokens() ? pending : null);
        boolean addsWork = stub != null && !(after.mayHaveTokens() && pending.isLocalSeed());
        new UndeliveredBlobTable(base)
                .write(batch, addsWork ? commit : 0, References.of(before), before, pending, after.mayHaveTokens());
        if (node.isServer() && pending.isTombstone() && (before == null || !before.isTombstone())) {
            eraseRefused(key);
        }
        expiry(collection, id, before, after);
        count(collection, before == null ? 0 : before.flags(), after.flags());
        if (stub != null && before != null && pending.isLocalSeed()) {
            // A local seed is never sent, so no repair would bring back the version that it replaces.
            evictInPlace(collection, key, stub);
        } else {
            updateEviction(collection, id, before, stub, vv);
        }
        if (withManyWriters.size() < ManyWriters.LISTED_MAX && hasManyWriters(after, vv)) {
            withManyWriters.add(key);
        }
    }

    private void references(int collection, DocumentKey key, @Nullable Record before, @Nullable Record after) {
        Set<AttachmentId> old = References.of(before);
        Set<AttachmentId> now = References.of(after);
        if (!old.isEmpty() || !now.isEmpty()) {
            References.write(batch, collection, key.id(), old, now);
            now.stream().filter(id -> !old.contains(id)).forEach(id -> Grace.end(base.snapshot(), batch, id));
            if (!ChannelThreshold.AUTO_FETCH_QUEUED_IDS.isReachedBy(newReferences.size())) {
                now.stream().filter(id -> !old.contains(id)).forEach(newReferences::add);
            }
            // An evicted document that comes back continues its retained copy.
            Set<AttachmentId> known = before == null ? References.of(new HiddenCopies(base).get(key)) : old;
            ReferenceTrust.write(base, batch, key, known, now, trustsReferences);
        }
    }

    private void expiry(int collection, DocumentId id, @Nullable Record before, Encoded after) {
        int hourBefore = before != null && before.isTombstone() ? before.tombstoneHour() : -1;
        int hour = after.isTombstone() ? after.tombstoneHour() : -1;
        if (hour == hourBefore) {
            return;
        }
        if (hourBefore >= 0) {
            batch.removeOnce(Keys.tombstone(hourBefore, collection, id));
        }
        if (hour >= 0) {
            batch.put(Keys.tombstone(hour, collection, id), new byte[0]);
        }
    }

    /**
     * Updates the eviction entry of a document that is written again. The write replaces the eviction in the change
     * index, but the stub stays until all evicted events have come back.
     */
    private void updateEviction(
            int collection, DocumentId id, @Nullable Record record, @Nullable Stub local, Supplier<VersionVector> vv) {
        Eviction before = base.eviction(collection, id);
        Stub stub = local == null ? Eviction.stubOf(before) : local;
        if (before == null && stub.isEmpty()) {
            return;
        }
        if (before != null && before.commit() > 0 && record == null) {
            batch.removeOnce(Keys.change(collection, before.commit(), id));
        }
        put(collection, id, before, new Eviction(before == null ? 0 : before.commit(), stub.afterMerge(vv, author)));
    }

    /**
     * Evicts a document.
     *
     * @param record null if the document is not stored, because it was written in the same change or evicted earlier
     */
    void evict(int collection, DocumentKey key, @Nullable Record record, Stub stub) {
        DocumentId id = key.id();
        collections.add(key.collection());
        Eviction before = base.eviction(collection, id);
        if (record != null) {
            remove(collection, record);
            if (node.isServer()) {
                eraseRefused(key);
            }
        } else if (before != null && before.commit() > 0) {
            batch.removeOnce(Keys.change(collection, before.commit(), id));
        }
        batch.put(Keys.change(collection, commit, id), new ChangeValue(true, 0).encode());
        put(collection, id, before, new Eviction(commit, stub));
    }

    /** The refused versions of a document hold its values, so they must not outlast it. */
    private void eraseRefused(DocumentKey key) {
        if (hasRefusedWork == null) {
            hasRefusedWork = !RefusedTable.isEmpty(base.snapshot());
        }
        if (hasRefusedWork) {
            RefusedTable.erasure(base.snapshot(), key).forEach(put -> put.writeTo(batch, commit));
        }
    }

    /** Lists a stored document as evicted at this commit, so that the next RESUME names it. */
    void evictInPlace(int collection, DocumentKey key) {
        evictInPlace(collection, key, Eviction.stubOf(base.eviction(collection, key.id())));
    }

    private void evictInPlace(int collection, DocumentKey key, Stub stub) {
        put(collection, key.id(), base.eviction(collection, key.id()), new Eviction(commit, stub));
        evictedInPlace.add(key);
    }

    private void remove(int collection, Record record) {
        DocumentId id = record.id();
        batch.remove(Keys.document(collection, id));
        batch.removeOnce(Keys.change(collection, record.commit(), id));
        if (record.isTombstone()) {
            batch.removeOnce(Keys.tombstone(record.tombstoneHour(), collection, id));
        }
        indexes.write(record.key().collection(), id, record, null);
        if (node.isServer()) {
            firstArrivals.write(collection, record, null, commit);
        }
        references(collection, record.key(), record, null);
        count(collection, record.flags(), 0);
    }

    /** Purges a tombstone. */
    void reap(int collection, Record record, Stub stub) {
        DocumentId id = record.id();
        batch.remove(Keys.document(collection, id));
        batch.removeOnce(Keys.change(collection, record.commit(), id));
        batch.removeOnce(Keys.tombstone(record.tombstoneHour(), collection, id));
        reaped.merge(collection, record.commit(), Math::max);
        put(collection, id, base.eviction(collection, id), new Eviction(0, stub));
    }

    /** Removes an eviction from the change index, once it has been reported to every sender. */
    void removeEviction(int collection, DocumentKey key) {
        DocumentId id = key.id();
        Eviction before = base.eviction(collection, id);
        if (before != null && before.commit() > 0) {
            if (base.record(collection, key) == null) {
                batch.removeOnce(Keys.change(collection, before.commit(), id));
            }
            put(collection, id, before, new Eviction(0, before.stub()));
        }
    }

    /** Replaces an entry of the table of evictions. Both entries refer to the epoch in which the change was decided. */
    private void put(int collection, DocumentId id, @Nullable Eviction before, Eviction after) {
        byte[] key = Keys.evicted(collection, id);
        boolean exists = before != null && !inThisEpoch(before).isVoid();
        Eviction entry = inThisEpoch(after);
        if (!entry.isVoid()) {
            batch.put(key, entry.encode());
            evictions += exists ? 0 : 1;
        } else if (exists) {
            batch.remove(key);
            evictions--;
        }
    }

    private Eviction inThisEpoch(Eviction eviction) {
        return node.startsEpoch()
                ? new Eviction(
                        eviction.commit(),
                        eviction.stub().inNextEpoch(base.head().hlc()))
                : eviction;
    }

    /** Begins a new epoch. Its author has issued no events that could have been evicted, so most stubs are dropped. */
    private void startEpoch() {
        identity = identity.withEpoch(node.epoch());
        batch.put(Keys.meta(Keys.IDENTITY), identity.encode());
        evictions -= Stubs.startEpoch(base.snapshot(), batch);
    }

    /** Takes a new store id, and so new actors for all documents. */
    void renew(StoreId storeId) {
        FormerIdentities.addPresent(base.snapshot(), batch);
        identity = identity.renewed(storeId);
        batch.put(Keys.meta(Keys.INHERITED), Metadata.number(base.head().commit()));
        batch.put(Keys.meta(Keys.IDENTITY), identity.encode());
        evictions -= Stubs.clear(base.snapshot(), batch);
        // The resume tokens go, because remote peers have omitted the changes that they knew from the lost history.
        try (Cursor tokens = base.snapshot().scan(new byte[] {Keys.TOKENS}, new byte[] {Keys.TOKENS + 1}, false)) {
            while (tokens.next()) {
                batch.remove(tokens.key());
            }
        }
    }

    private void count(int collection, int flagsBefore, int flagsAfter) {
        boolean existed = RecordFlags.has(flagsBefore, RecordFlags.EXISTS);
        boolean exists = RecordFlags.has(flagsAfter, RecordFlags.EXISTS);
        boolean wasHusk = !existed && RecordFlags.has(flagsBefore, RecordFlags.FIELDS);
        boolean isHusk = !exists && RecordFlags.has(flagsAfter, RecordFlags.FIELDS);
        if (existed != exists || wasHusk != isHusk) {
            long[] changes = countChanges.computeIfAbsent(collection, any -> new long[2]);
            changes[0] += (exists ? 1 : 0) - (existed ? 1 : 0);
            changes[1] += (isHusk ? 1 : 0) - (wasHusk ? 1 : 0);
        }
    }

    /** Counts the documents of {@code added} as part of this change, except those of {@code withdrawn}. */
    void include(TableWriter added, TableWriter withdrawn) {
        collections.addAll(added.collections);
        newReferences.addAll(added.newReferences);
        added.countChanges.forEach((collection, more) -> {
            long[] fewer = withdrawn.countChanges.getOrDefault(collection, new long[2]);
            long[] changes = countChanges.computeIfAbsent(collection, any -> new long[2]);
            changes[0] += more[0] - fewer[0];
            changes[1] += more[1] - fewer[1];
        });
    }

    /** Writes the values that are known only after the last document. */
    void finish() {
        countChanges.forEach((collection, changes) -> {
            Metadata.Count before = collection > base.collections()
                    ? Metadata.Count.NONE
                    : Metadata.Count.read(base.snapshot(), collection);
            Metadata.Count after = new Metadata.Count(before.existing() + changes[0], before.husks() + changes[1]);
            if (after.existing() < 0 || after.husks() < 0) {
                throw Corruption.of(
                        Keys.meta(Keys.COUNT, collection),
                        "the count is lower than the number of removed documents",
                        null);
            }
            batch.put(Keys.meta(Keys.COUNT, collection), after.encode());
        });
        reaped.forEach((collection, newest) -> {
            long known = Metadata.reaped(base.snapshot(), collection);
            batch.put(Keys.meta(Keys.REAPED, collection), Metadata.number(Math.max(known, newest)));
        });
        if (evictions != base.evictions()) {
            batch.put(Keys.meta(Keys.EVICTIONS), Metadata.number(evictions));
        }
        if (node.lease() != 0) {
            batch.put(Keys.meta(Keys.LEASE), Metadata.number(node.lease()));
        }
        base.names().appendUnwritten(batch);
    }
}
