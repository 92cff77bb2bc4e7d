package io.ibid.core.store.change;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.image.RetainedDocuments.Size;
import io.ibid.core.store.image.UndeliveredContents;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RetainedKeys;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the table of {@link RetainedDocuments}, each document at most once. Part of {@link Apply}; one instance per change. */
final class RetainedWriter {
    private final Image base;
    private final RetainedDocuments before;
    private final Batch batch;
    private final long commit;
    private final SortedMap<String, Size> changedSizes = new TreeMap<>();

    RetainedWriter(Image base, Batch batch, long commit) {
        this.base = base;
        this.before = new RetainedDocuments(base);
        this.batch = batch;
        this.commit = commit;
    }

    /** The copy that was retained before this change, or null. */
    @Nullable
    Record get(DocumentKey key) {
        return before.get(key);
    }

    /** Retains a copy in place of the one before, which it must include. */
    void retain(DocumentKey key, Encoded copy) {
        int collection = number(key);
        byte[] stored = RetainedKeys.copy(collection, key.id());
        byte[] value = copy.at(commit);
        batch.put(stored, value);
        batch.put(RetainedKeys.order(commit, collection, key.id()), new byte[0]);
        Record now = Record.read(base.names(), base.ablation(), stored, key, value);
        replaced(key, before.get(key), now);
        ReferenceTrust.retain(base, batch, now);
        new UndeliveredContents(base).write(batch, commit, base.record(key), now, true);
    }

    /** Drops the document's copy, if there is one. */
    void release(DocumentKey key) {
        Record copy = before.get(key);
        if (copy != null) {
            batch.remove(RetainedKeys.copy(number(key), key.id()));
            replaced(key, copy, null);
        }
    }

    private void replaced(DocumentKey key, @Nullable Record old, @Nullable Record now) {
        int collection = number(key);
        Size size = changedSizes.computeIfAbsent(
                key.collection(), name -> before.sizes().getOrDefault(name, Size.NONE));
        if (old != null) {
            batch.removeOnce(RetainedKeys.order(old.commit(), collection, key.id()));
            size = size.minus(Size.of(old));
        }
        changedSizes.put(key.collection(), now == null ? size : size.plus(Size.of(now)));
        References.write(
                batch, id -> RetainedKeys.reference(id, collection, key.id()), References.of(old), References.of(now));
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
