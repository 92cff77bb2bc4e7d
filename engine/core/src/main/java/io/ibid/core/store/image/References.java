package io.ibid.core.store.image;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The index from each blob to the documents that have its token. It is updated in the batch that writes the document.
 * It covers every token that a reader may come to see, including losing siblings and hidden variants, since a later
 * removal can reveal them. Stateless.
 */
public final class References {

    private References() {}

    /** Updates the index for a document whose references change from {@code before} to {@code after}. */
    public static void write(
            Batch batch, int collection, DocumentId id, Set<AttachmentId> before, Set<AttachmentId> after) {
        write(batch, content -> Keys.reference(content, collection, id), before, after);
    }

    /** As above, for another table with these keys. */
    public static void write(
            Batch batch, Function<AttachmentId, byte[]> key, Set<AttachmentId> old, Set<AttachmentId> now) {
        for (AttachmentId gone : old) {
            if (!now.contains(gone)) {
                batch.removeOnce(key.apply(gone));
            }
        }
        for (AttachmentId fresh : now) {
            if (!old.contains(fresh)) {
                batch.put(key.apply(fresh), new byte[0]);
            }
        }
    }

    /**
     * Returns the blobs that a document's tokens name. For a document without tokens, the usual case, this only checks
     * the types of its fields.
     */
    public static SortedSet<AttachmentId> of(@Nullable Record record) {
        return writtenAfter(null, record);
    }

    /** Returns the blobs whose tokens were written after an earlier version, or all of them if that version is null. */
    static SortedSet<AttachmentId> writtenAfter(@Nullable VersionVector earlier, @Nullable Record record) {
        if (record == null || record.isTombstone() || !record.mayHaveTokens()) {
            return Collections.emptySortedSet();
        }
        SortedSet<AttachmentId> ids = new TreeSet<>();
        forEachToken(record, (id, event) -> {
            if (earlier == null || !earlier.covers(event)) {
                ids.add(id);
            }
        });
        return ids;
    }

    /** Returns the newest event that has written one of the document's tokens, for each blob. */
    static SortedMap<AttachmentId, Dot> newestWrites(Record record) {
        SortedMap<AttachmentId, Dot> events = new TreeMap<>();
        if (!record.isTombstone() && record.mayHaveTokens()) {
            forEachToken(record, (id, event) -> events.merge(id, event, BinaryOperator.maxBy(Dot::compareTo)));
        }
        return events;
    }

    private static void forEachToken(Record record, BiConsumer<AttachmentId, Dot> action) {
        Slots slots = record.typedSlots();
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.slot(i);
            for (int j = 0; j < slot.size(); j++) {
                AttachmentId id =
                        slot.cell(j) instanceof Cell.Attachment(var token) ? AttachmentToken.idOf(token) : null;
                if (id != null) {
                    action.accept(id, slot.dot(j));
                }
            }
        }
    }

    /**
     * Returns up to {@code max} of the blobs that stored documents refer to, starting after the given one. Reads one
     * row for each.
     */
    public static List<AttachmentId> contents(Image image, @Nullable AttachmentId after, int max) {
        byte[] table = Keys.attachments(Keys.REFERENCE);
        byte[] from = after == null ? table : Keys.after(Keys.attachment(Keys.REFERENCE, after));
        List<AttachmentId> ids = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(table), false)) {
            while (ids.size() < max && cursor.next()) {
                ids.add(BlobTable.idOf(cursor.key()));
                cursor.seek(Keys.after(Keys.attachment(Keys.REFERENCE, ids.getLast())));
            }
        }
        return ids;
    }

    /** Whether any document refers to the blob. */
    public static boolean exist(Image image, AttachmentId id) {
        return first(image, id, collection -> true, document -> true) != null;
    }

    /**
     * Returns the first document that passes both filters and refers to the blob, or null. A reference by a hidden
     * copy or by an undelivered token counts too. Reads one row for each
     * collection that it skips.
     */
    public static @Nullable DocumentKey first(
            Image image, AttachmentId id, Predicate<String> collections, Predicate<DocumentKey> documents) {
        DocumentKey stored = firstStored(image, id, collections, documents);
        if (stored != null) {
            return stored;
        }
        for (byte kind : new byte[] {HiddenKeys.REFERENCE, HiddenKeys.DELIVERED_REFERENCE}) {
            DocumentKey hidden = first(image, HiddenKeys.references(kind, id), collections, documents);
            if (hidden != null) {
                return hidden;
            }
        }
        UndeliveredBlobTable.Entry undelivered = new UndeliveredBlobTable(image)
                .first(
                        id,
                        entry -> collections.test(entry.document().collection()) && documents.test(entry.document()));
        return undelivered == null ? null : undelivered.document();
    }

    /** As {@link #first}, but only among the documents that a query can find. */
    public static @Nullable DocumentKey firstStored(
            Image image, AttachmentId id, Predicate<String> collections, Predicate<DocumentKey> documents) {
        return first(image, Keys.attachment(Keys.REFERENCE, id), collections, documents);
    }

    private static @Nullable DocumentKey first(
            Image image, byte[] prefix, Predicate<String> collections, Predicate<DocumentKey> documents) {
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                DocumentKey document = image.documentKey(key, prefix.length);
                if (!collections.test(document.collection())) {
                    cursor.seek(Keys.after(
                            Arrays.copyOf(key, key.length - document.id().orderedKey().length)));
                } else if (documents.test(document)) {
                    return document;
                }
            }
        }
        return null;
    }
}
