package io.ibid.core.store.change;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.DeliveredEviction;
import io.ibid.core.store.image.DeliveredEviction.Copy;
import io.ibid.core.store.image.DeliveredEvictions;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DeliveredKeys;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds {@link DeliveredEvictions}, and removes their copies for redelivery. Part of {@link Apply}; one instance per
 * change.
 */
final class DeliveredWriter {
    private final Image base;
    private final Batch batch;
    private final long commit;
    private final DeliveredEvictions before;
    private final DeliveredEvictions.Editor editor;

    /** The blobs that the change discards, by document. No copy keeps them. */
    private final SortedMap<DocumentKey, List<AttachmentId>> givenUp = new TreeMap<>();

    DeliveredWriter(Image base, Batch batch, long commit, Change change) {
        if (change instanceof Change.Local) {
            UndeliveredBlobTable.removedBy(change.sidePuts())
                    .forEach(token -> givenUp.computeIfAbsent(token.document(), first -> new ArrayList<>())
                            .add(token.id()));
        }
        this.base = base;
        this.batch = batch;
        this.commit = commit;
        this.before = new DeliveredEvictions(base);
        this.editor = before.edit(side -> side.writeTo(batch, commit));
    }

    /** Records these delivered versions of a document, merged with the record of an earlier eviction. */
    void keep(DocumentKey key, List<Record> versions, Change.Keep keep) {
        DeliveredEviction earlier = before.get(key);
        VersionVector delivered = versions.stream()
                .map(Record::vv)
                .reduce(earlier == null ? VersionVector.EMPTY : earlier.version(), VersionVector::join);
        Copy copy = keep.hasCopy() ? writeCopy(key, versions, earlier) : Copy.NONE;
        VersionVector uncopied = uncopied(delivered, copy.version());
        long upTo = Math.max(keep.commit(), earlier == null ? 0 : earlier.commit());
        givenUp.remove(key);
        editor.replace(key, earlier, new DeliveredEviction(key, keep.wallMs(), upTo, uncopied, copy));
    }

    private static VersionVector uncopied(VersionVector delivered, VersionVector copied) {
        VersionVector uncopied = VersionVector.EMPTY;
        for (int i = 0; i < delivered.size(); i++) {
            VersionVector events = VersionVector.of(delivered.actor(i), delivered.hlc(i));
            uncopied = events.isAtMost(copied) ? uncopied : uncopied.join(events);
        }
        return uncopied;
    }

    private Copy writeCopy(DocumentKey key, List<Record> versions, @Nullable DeliveredEviction earlier) {
        Document document = versions.getFirst().document();
        versions.stream()
                .skip(1)
                .forEach(other -> mergeIfFits(document, other.document().extract(Known.NOTHING)));
        if (earlier != null && !earlier.copy().version().isAtMost(document.vv())) {
            mergeIfFits(document, copyOf(key));
        }
        byte[] delta = DeltaCodec.encode(document.extract(Known.NOTHING));
        editor.putCopy(key, delta);
        List<AttachmentId> contents = new ArrayList<>();
        for (AttachmentId id : References.of(Record.of(key, document))) {
            // The eviction drops the marks of unconfirmed tokens, so only confirmed tokens may still grant access.
            boolean isConfirmed =
                    versions.stream().anyMatch(version -> References.of(version).contains(id))
                            ? !ReferenceTrust.isUnconfirmed(base, id, key)
                            : earlier != null && earlier.copy().blobs().contains(id);
            if (isConfirmed) {
                contents.add(id);
            }
        }
        return describe(key, document.vv(), delta.length, contents);
    }

    /** Describes a copy with those of its blobs that are complete here and have not been discarded. */
    private Copy describe(DocumentKey key, VersionVector version, long documentBytes, List<AttachmentId> contents) {
        List<AttachmentId> kept = new ArrayList<>();
        long contentBytes = 0;
        for (AttachmentId id : contents) {
            BlobTable.Head head = BlobTable.head(base.snapshot(), id);
            if (head != null
                    && head.isWhole()
                    && !givenUp.getOrDefault(key, List.of()).contains(id)) {
                kept.add(id);
                contentBytes += head.length();
            }
        }
        return new Copy(version, documentBytes, kept, contentBytes);
    }

    private void mergeIfFits(Document document, Delta other) {
        if (DocumentBounds.fits(document, other)) {
            document.merge(other, commit);
        }
    }

    /**
     * Removes the document's copy, and returns it joined with the present user's retained copy, which it is to replace.
     */
    Document take(DocumentKey key) {
        DeliveredEviction entry = Objects.requireNonNull(before.get(key));
        RetainedDocuments retained = new RetainedDocuments(base);
        Record undelivered = retained.get(key);
        Document document = undelivered == null ? new Document() : undelivered.document();
        document.merge(copyOf(key), Arrivals.PENDING);
        Set<AttachmentId> known = RetainedDocuments.references(retained.copies(key));
        known.addAll(References.of(base.record(key)));
        known.addAll(entry.copy().blobs());
        for (AttachmentId id : References.of(Record.of(key, document))) {
            if (!known.contains(id)) {
                ReferenceTrust.mark(id, key).writeTo(batch, commit);
            }
        }
        editor.replace(key, entry, entry.uncopied().isEmpty() ? null : entry.with(Copy.NONE));
        return document;
    }

    private Delta copyOf(DocumentKey key) {
        Delta copy = before.copy(key);
        if (copy == null) {
            throw Corruption.of(
                    DeliveredKeys.of(DeliveredKeys.COPY, base.collection(key.collection()), key.id()),
                    "the copy of a delivered eviction is missing",
                    null);
        }
        return copy;
    }

    void finish() {
        for (DocumentKey key : givenUp.keySet()) {
            DeliveredEviction entry = before.get(key);
            if (entry != null) {
                Copy copy = entry.copy();
                editor.replace(
                        key, entry, entry.with(describe(key, copy.version(), copy.documentBytes(), copy.blobs())));
            }
        }
        editor.finish();
    }
}
