package io.ibid.core.store.check;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Size;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.IndexTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Rebuild} that drops unsound documents, evictions and retained copies, and adds the missing
 * derived entries of the sound ones. Used once.
 */
final class DocumentRebuild {
    private final DamagedTables tables;

    /** Only the image's metadata is used, which no step of this class changes. */
    private final Image image;

    private final Check check;
    private final DocumentCheck documents;
    private final SortedMap<Integer, Metadata.Count> counts = new TreeMap<>();
    private final SortedMap<Integer, Size> retainedSizes = new TreeMap<>();
    private long evictions;

    DocumentRebuild(DamagedTables tables) {
        this.tables = tables;
        this.image = Check.imageOf(tables.snapshot());
        this.check = new Check(image.snapshot());
        this.documents = new DocumentCheck(check, image, new BlobCheck(check, image));
    }

    /** Returns how many documents exist afterwards. */
    long run() {
        tables.forEach(new byte[] {Keys.DOCUMENTS}, this::document);
        tables.forEach(HiddenKeys.prefix(HiddenKeys.COPY), this::retained);
        tables.forEach(HiddenKeys.prefix(HiddenKeys.USER_COPY), this::retained);
        tables.clear(HiddenKeys.prefix(HiddenKeys.SIZE));
        tables.endStep();
        tables.forEach(new byte[] {Keys.EVICTED}, this::eviction);
        retainedSizes.forEach((collection, size) -> tables.batch().put(HiddenKeys.size(collection), size.encode()));
        counts.forEach((collection, count) -> tables.batch().put(Keys.meta(Keys.COUNT, collection), count.encode()));
        tables.batch().put(Keys.meta(Keys.EVICTIONS), Metadata.number(evictions));
        return counts.values().stream().mapToLong(Metadata.Count::existing).sum();
    }

    private void document(byte[] key, byte[] value) {
        Owner owner = Owner.read(image, Keys.reader(key));
        long commit = Rebuild.version(key, value);
        byte[] eviction = tables.snapshot().get(owner.evictionKey());
        long evictedAt = eviction == null ? 0 : Rebuild.version(owner.evictionKey(), eviction);
        if (commit > 0
                && evictedAt > commit
                && evictedAt <= image.head().commit()
                && wasEvicted(owner, commit, evictedAt)) {
            tables.batch().remove(key); // the removal of its record was lost
            return;
        }
        Record record = sound(owner, key, value, "dropped the document");
        if (record == null) {
            return;
        }
        byte[] change = tables.snapshot().get(owner.changeKey(commit));
        if (change == null && tables.mayHaveLost(Keys.DOCUMENTS) && !tables.mayHaveLost(Keys.CHANGES)) {
            // The change index is intact and does not list the record, so its tombstone or eviction was purged.
            tables.batch().remove(key);
            tables.lose(owner.loss("dropped an outdated version of the removed document", "")
                    .withUndelivered(false));
            return;
        }
        if (change == null || DamagedTables.problemOf(() -> requireWritten(key, change)) != null) {
            tables.ensure(owner.changeKey(commit), ChangeValue.LOCAL.encode());
        }
        keep(owner.collection(), record);
    }

    /**
     * Whether the document itself was evicted. Releasing a retained copy also leaves an eviction entry, but keeps the
     * stored document and its place in the change index. If that index is damaged too, the document stays, since it may
     * be the only copy of a write.
     */
    private boolean wasEvicted(Owner owner, long commit, long evictedAt) {
        return tables.snapshot().get(owner.changeKey(evictedAt)) != null
                || (tables.mayHaveLost(Keys.DOCUMENTS)
                        && !tables.mayHaveLost(Keys.CHANGES)
                        && tables.snapshot().get(owner.changeKey(commit)) == null);
    }

    private void requireWritten(byte[] key, byte[] change) {
        ChangeValue entry = ChangeValue.decode(new ByteReader(change));
        entry.origin(image.names());
        Corruption.check(!entry.evicted(), key, "it is listed as evicted");
    }

    /** Damaged signatures are dropped. The copy stays, and waits for a login that may write it. */
    private List<SignedVersion> signedVersionsOf(Record carried) {
        try {
            return new HiddenCopies(image).signedVersions(new HiddenCopies.Copy(HiddenKeys.CARRIED, carried));
        } catch (IbidException damaged) {
            return List.of();
        }
    }

    /** Rebuilds the entries of a retained copy: an evicted document with changes that no remote peer has yet. */
    private void retained(byte[] key, byte[] value) {
        Owner owner = Owner.read(image, new ByteReader(key, HiddenKeys.documentOffset(key), key.length));
        Record copy = sound(owner, key, value, "dropped the unsynced changes of the evicted document");
        if (copy != null) {
            Batch derived = new Batch();
            // A salvage starts the period of a carried copy again.
            derived.put(
                    HiddenKeys.order(copy.commit(), owner.collection(), copy.id()),
                    HiddenKeys.holder(key) == HiddenKeys.CARRIED
                            ? HiddenCopies.carriedSince(tables.nowMs(), signedVersionsOf(copy))
                            : new byte[0]);
            References.write(
                    derived,
                    content -> HiddenKeys.reference(HiddenKeys.REFERENCE, content, owner.collection(), copy.id()),
                    Collections.emptySet(),
                    References.of(copy));
            tables.ensure(derived);
            retainedSizes.merge(owner.collection(), Size.of(copy), Size::plus);
        }
    }

    /** Returns the record if it passes the check. Otherwise drops it, rescues its fields, and returns null. */
    private @Nullable Record sound(Owner owner, byte[] key, byte[] value, String what) {
        String problem = problemOf(owner.recordKey(), value);
        if (problem == null) {
            return Record.read(image.names(), key, owner.key(), value);
        }
        tables.batch().remove(key);
        tables.lose(owner.loss(what, problem).withUndelivered(key[0] == HiddenKeys.TABLE ? Boolean.TRUE : null));
        rescue(owner, key, value);
        return null;
    }

    /** Returns why a record cannot be kept, or null if it can. */
    private @Nullable String problemOf(byte[] key, byte[] value) {
        String unreadable = DamagedTables.problemOf(() -> Corruption.check(
                !LostNames.areUsedBy(documents.record(key, value)),
                key,
                "the name of its collection or of an author is lost"));
        List<Finding> findings = check.takeFindings();
        return unreadable != null || findings.isEmpty()
                ? unreadable
                : findings.getFirst().problem();
    }

    private void keep(int collection, Record record) {
        DocumentId id = record.id();
        Batch derived = new Batch();
        if (record.isTombstone()) {
            derived.put(Keys.tombstone(record.tombstoneHour(), collection, id), new byte[0]);
        }
        new IndexTable(image.indexes(), derived).write(record.key().collection(), id, null, record);
        References.write(derived, collection, id, Collections.emptySet(), References.of(record));
        tables.ensure(derived);
        boolean exists = RecordFlags.has(record.flags(), RecordFlags.EXISTS);
        boolean isHusk = !exists && RecordFlags.has(record.flags(), RecordFlags.FIELDS);
        Metadata.Count count = counts.getOrDefault(collection, Metadata.Count.NONE);
        counts.put(
                collection, new Metadata.Count(count.existing() + (exists ? 1 : 0), count.husks() + (isHusk ? 1 : 0)));
    }

    /**
     * Reports the fields of a dropped record. This often works, because the value precedes the causal metadata and
     * needs no dictionary.
     */
    private void rescue(Owner owner, byte[] key, byte[] value) {
        String problem = DamagedTables.problemOf(() -> {
            Record record = Record.read(image.names(), key, owner.key(), value);
            if (record.isVisible(false)) {
                tables.report()
                        .rescued(
                                owner.collection(),
                                owner.key().collection(),
                                record.row().document());
            }
        });
        if (problem != null) {
            tables.report().loss("the fields of " + owner + " cannot be read either");
        }
    }

    /** Rebuilds an eviction entry. Its stub is dropped, because the new store id makes a new actor. */
    private void eviction(byte[] key, byte[] value) {
        Owner owner = Owner.read(image, Keys.reader(key));
        long commit = Eviction.decode(new ByteReader(value)).commit();
        Corruption.check(commit >= 0 && commit <= image.head().commit(), key, "its commit is missing from the store");
        if (commit == 0 || LostNames.isLost(owner.key().collection())) {
            tables.batch().remove(key);
            return;
        }
        if (tables.snapshot().get(owner.recordKey()) == null) {
            tables.ensure(owner.changeKey(commit), new ChangeValue(true, 0).encode());
        }
        tables.ensure(key, new Eviction(commit, Stub.NONE).encode());
        evictions++;
    }
}
