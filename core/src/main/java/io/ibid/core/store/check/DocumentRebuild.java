package io.ibid.core.store.check;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.IndexTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.RetainedDocuments.Size;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.store.record.RetainedKeys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The part of a {@link Rebuild} that copies documents, evictions and retained copies, and derives the entries that follow from them. One use. */
final class DocumentRebuild {
    private final DamagedTables source;
    /** The metadata of the new store. */
    private final Image image;

    private final BatchedWrites writes;
    private final Check check;
    private final DocumentCheck documents;
    private final SortedMap<Integer, Metadata.Count> counts = new TreeMap<>();
    private final SortedMap<Integer, Size> retainedSizes = new TreeMap<>();
    private long evictions;

    DocumentRebuild(DamagedTables source, Image image, BatchedWrites writes) {
        this.source = source;
        this.image = image;
        this.writes = writes;
        this.check = new Check(image.snapshot());
        this.documents = new DocumentCheck(check, image, new BlobCheck(check, image));
    }

    /** Returns how many documents exist in the new store. */
    long run() {
        source.forEach(new byte[] {Keys.DOCUMENTS}, this::document);
        source.forEach(new byte[] {Keys.EVICTED}, this::eviction);
        source.forEach(RetainedKeys.prefix(RetainedKeys.COPY), this::retained);
        source.forEach(RetainedKeys.prefix(RetainedKeys.USER_COPY), this::retained);
        retainedSizes.forEach((collection, size) -> writes.batch().put(RetainedKeys.size(collection), size.encode()));
        counts.forEach((collection, count) -> writes.batch().put(Keys.meta(Keys.COUNT, collection), count.encode()));
        writes.batch().put(Keys.meta(Keys.EVICTIONS), Metadata.number(evictions));
        return counts.values().stream().mapToLong(Metadata.Count::existing).sum();
    }

    private void document(byte[] key, byte[] value) {
        Owner owner = owner(Keys.reader(key));
        if (isEvicted(owner.collection, owner.key.id())) {
            return; // the removal of its record was lost
        }
        Record record = sound(owner, key, value, "the document ");
        if (record != null) {
            keep(owner.collection, record, value);
        }
    }

    /** An evicted document with changes that no remote peer has yet. */
    private void retained(byte[] key, byte[] value) {
        Owner owner = owner(new ByteReader(key, RetainedKeys.documentOffset(key), key.length));
        Record copy = sound(owner, key, value, "the unsynced changes of the evicted document ");
        if (copy != null) {
            Batch batch = writes.batch();
            batch.put(key, value);
            batch.put(RetainedKeys.order(copy.commit(), owner.collection, copy.id()), new byte[0]);
            References.write(
                    batch,
                    content -> RetainedKeys.reference(content, owner.collection, copy.id()),
                    Collections.emptySet(),
                    References.of(copy));
            retainedSizes.merge(owner.collection, Size.of(copy), Size::plus);
            byte[] suspended = RetainedKeys.suspension(RetainedKeys.user(key), owner.collection, copy.id());
            byte[] suspension = source.snapshot().get(suspended);
            if (suspension != null) {
                batch.put(suspended, suspension);
            }
        }
    }

    /** The document that an entry belongs to; the name of its collection may be lost. */
    private record Owner(int collection, DocumentKey key) {}

    private Owner owner(ByteReader key) {
        int collection = key.varint(Integer.MAX_VALUE);
        DocumentId id = DocumentId.readOrderedKey(key);
        key.expectEnd();
        return new Owner(collection, new DocumentKey(name(collection), id));
    }

    /** The record if it passes the check. Otherwise reports it as dropped, rescues its fields, and returns null. */
    private @Nullable Record sound(Owner owner, byte[] key, byte[] value, String what) {
        String problem = problemOf(Keys.document(owner.collection, owner.key.id()), value);
        if (problem == null) {
            return Record.read(image.names(), key, owner.key, value);
        }
        source.report().loss("dropped " + what + describe(owner.key) + ": " + problem);
        rescue(owner.collection, key, owner.key, value);
        return null;
    }

    /** Why a record cannot be kept; null when it can. */
    private @Nullable String problemOf(byte[] key, byte[] value) {
        String unreadable = DamagedTables.problemOf(() -> documents.record(key, value));
        List<Finding> findings = check.takeFindings();
        return unreadable != null || findings.isEmpty()
                ? unreadable
                : findings.getFirst().problem();
    }

    private void keep(int collection, Record record, byte[] value) {
        DocumentId id = record.id();
        Batch batch = writes.batch();
        batch.put(Keys.document(collection, id), value);
        batch.put(Keys.change(collection, record.commit(), id), new ChangeValue(false, 0).encode());
        if (record.isTombstone()) {
            batch.put(Keys.tombstone(record.tombstoneHour(), collection, id), new byte[0]);
        }
        new IndexTable(image.indexes(), batch).write(record.key().collection(), id, null, record);
        References.write(batch, collection, id, Collections.emptySet(), References.of(record));
        boolean exists = RecordFlags.has(record.flags(), RecordFlags.EXISTS);
        boolean isHusk = !exists && RecordFlags.has(record.flags(), RecordFlags.FIELDS);
        Metadata.Count count = counts.getOrDefault(collection, Metadata.Count.NONE);
        counts.put(
                collection, new Metadata.Count(count.existing() + (exists ? 1 : 0), count.husks() + (isHusk ? 1 : 0)));
    }

    /** A record's value stands before its causal part, and needs no dictionary. */
    private void rescue(int collection, byte[] key, DocumentKey document, byte[] value) {
        String problem = DamagedTables.problemOf(() -> {
            Record record = Record.read(image.names(), key, document, value);
            if (record.isVisible(false)) {
                source.report()
                        .rescued(collection, document.collection(), record.row().document());
            }
        });
        if (problem != null) {
            source.report().loss("the fields of " + describe(document) + " cannot be read either");
        }
    }

    /** Stubs are dropped: the new store id makes a new actor. */
    private void eviction(byte[] key, byte[] value) {
        DocumentKey document = image.documentKey(key, 1);
        int collection = image.collection(document.collection());
        long commit = Eviction.decode(new ByteReader(value)).commit();
        Corruption.check(commit >= 0 && commit <= image.head().commit(), key, "its commit is missing from the store");
        if (commit == 0) {
            return;
        }
        byte[] documentKey = Keys.document(collection, document.id());
        byte[] record = source.snapshot().get(documentKey);
        if (record == null || isEvicted(collection, document.id()) || problemOf(documentKey, record) != null) {
            writes.batch().put(Keys.change(collection, commit, document.id()), new ChangeValue(true, 0).encode());
        }
        writes.batch().put(key, new Eviction(commit, Stub.NONE).encode());
        evictions++;
    }

    /** Whether the document has a record that is older than its eviction. */
    private boolean isEvicted(int collection, DocumentId id) {
        long evictedAt = storedVersion(Keys.evicted(collection, id));
        long writtenAt = storedVersion(Keys.document(collection, id));
        return writtenAt > 0
                && evictedAt > writtenAt
                && evictedAt <= image.head().commit();
    }

    private long storedVersion(byte[] key) {
        byte[] value = source.snapshot().get(key);
        return value == null ? 0 : Rebuild.version(key, value);
    }

    /** Names the documents whose newest record is lost, as far as the old change index still knows them. */
    void reportMissing() {
        source.forEach(new byte[] {Keys.CHANGES}, (key, value) -> {
            ByteReader in = Keys.reader(key);
            int collection = in.varint(Integer.MAX_VALUE);
            long commit = in.fixed64();
            DocumentId id = DocumentId.readOrderedKey(in);
            long kept = storedVersion(Keys.document(collection, id));
            if (commit > kept && commit > storedVersion(Keys.evicted(collection, id))) {
                String document = describe(new DocumentKey(name(collection), id));
                source.report()
                        .loss(
                                kept == 0
                                        ? "lost the document " + document
                                        : "kept an older version of the document " + document);
            }
        });
    }

    private String name(int collection) {
        boolean isKnown = collection >= 1 && collection <= image.collections();
        return isKnown ? image.names().collections.name(collection) : "(collection " + collection + ")";
    }

    private static String describe(DocumentKey document) {
        return document.id() + " of " + document.collection();
    }
}
