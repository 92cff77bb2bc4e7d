package io.ibid.core.store.change;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.image.RetainedDocuments.Copy;
import io.ibid.core.store.image.RetainedDocuments.Size;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RetainedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the table of {@link RetainedDocuments}: for each document at most one release, and then at most one new copy.
 * Part of {@link Apply}; one instance per change.
 */
final class RetainedWriter {
    private final Image base;
    private final RetainedDocuments before;
    private final Batch batch;
    private final long commit;
    private final SortedMap<String, Size> changedSizes = new TreeMap<>();

    /** The copies that remain of the documents for which {@link #release} was called. */
    private final SortedMap<DocumentKey, List<Copy>> remaining = new TreeMap<>();

    RetainedWriter(Image base, Batch batch, long commit) {
        this.base = base;
        this.before = new RetainedDocuments(base);
        this.batch = batch;
        this.commit = commit;
    }

    /** As {@link RetainedDocuments#toMerge}, before this change. */
    @Nullable
    Record toMerge(DocumentKey key) {
        return before.toMerge(key);
    }

    /** Returns the document's copies, without those that were released. */
    List<Copy> copies(DocumentKey key) {
        List<Copy> left = remaining.get(key);
        return left == null ? before.copies(key) : left;
    }

    boolean hasReleased(DocumentKey key) {
        return remaining.containsKey(key);
    }

    /** Retains a copy for the present user. It replaces that user's previous copy, whose changes it must include. */
    void retain(DocumentKey key, Encoded copy) {
        int collection = number(key);
        int user = before.presentUser();
        byte[] stored = RetainedKeys.copy(user, collection, key.id());
        byte[] value = copy.at(commit);
        batch.put(stored, value);
        batch.put(RetainedKeys.order(commit, collection, key.id()), new byte[0]);
        Record now = Record.read(base.names(), stored, key, value);
        replace(key, List.of(user), new Copy(user, now));
        ReferenceTrust.retain(base, batch, now);
        Set<AttachmentId> known = RetainedDocuments.references(before.copies(key));
        known.addAll(References.of(base.record(key)));
        Record changed = before.copies(key).isEmpty() ? base.record(key) : null;
        new UndeliveredBlobTable(base).write(batch, commit, known, changed, now, true);
    }

    /** Drops the copies of these users, and returns them. */
    List<Copy> release(DocumentKey key, List<Integer> users) {
        List<Copy> released =
                copies(key).stream().filter(copy -> users.contains(copy.user())).toList();
        for (Copy copy : released) {
            batch.remove(RetainedKeys.copy(copy.user(), number(key), key.id()));
            if (before.suspension(copy.user(), key) != null) {
                batch.remove(RetainedKeys.suspension(copy.user(), number(key), key.id()));
            }
        }
        if (!released.isEmpty()) {
            remaining.put(key, replace(key, users, null));
        }
        return released;
    }

    /** Drops the copy that a document has been merged with, if there is one. */
    void releaseMerged(DocumentKey key) {
        if (toMerge(key) != null) {
            release(key, List.of(before.presentUser()));
            remaining.remove(key); // a unit may bring back any number of documents
        }
    }

    /**
     * Updates the order, sizes and references when these users' copies are removed and a new one is added. Returns the
     * resulting copies.
     */
    private List<Copy> replace(DocumentKey key, List<Integer> users, @Nullable Copy added) {
        int collection = number(key);
        Size size = changedSizes.computeIfAbsent(
                key.collection(), name -> before.sizes().getOrDefault(name, Size.NONE));
        List<Copy> old = copies(key);
        List<Copy> now = new ArrayList<>();
        for (Copy copy : old) {
            if (users.contains(copy.user())) {
                batch.removeOnce(RetainedKeys.order(copy.record().commit(), collection, key.id()));
                size = size.minus(Size.of(copy.record()));
            } else {
                now.add(copy);
            }
        }
        if (added != null) {
            now.add(added);
            size = size.plus(Size.of(added.record()));
        }
        changedSizes.put(key.collection(), size);
        References.write(
                batch,
                id -> RetainedKeys.reference(id, collection, key.id()),
                RetainedDocuments.references(old),
                RetainedDocuments.references(now));
        return now;
    }

    private int number(DocumentKey key) {
        return base.names().collections.number(key.collection());
    }

    /** Writes the sizes, which are known only after the last document. */
    void finish() {
        changedSizes.forEach((collection, size) -> {
            byte[] key = RetainedKeys.size(base.names().collections.number(collection));
            if (size.documents() == 0) {
                batch.remove(key);
            } else {
                batch.put(key, size.encode());
            }
        });
    }
}
