package io.ibid.core.store.decision;

import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.DocumentRow;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads the stored state of the documents that a transaction touches. Documents that a statement has announced are
 * prefetched in one lookup, which halves the storage's time. Confined like its transaction.
 */
final class Expected {

    private final Image image;
    private final Map<DocumentKey, Pending> found = new LinkedHashMap<>();

    private final long documentsMax;

    /** @param spill its memory limit also bounds a prefetch; null for no bound */
    Expected(Image image, WriteSettings settings, @Nullable Spill spill) {
        this.image = image;
        // The size of a record is unknown until it is read, so each is assumed to be as large as a document may be.
        long documentBytes = Math.max(settings.hardBytesMax(), WriteSettings.STANDARD.hardBytesMax());
        this.documentsMax = spill == null ? Long.MAX_VALUE : 2 * spill.keptBytesMax() / documentBytes;
    }

    /**
     * Prefetches the documents that are about to be inserted. Ids other than short strings are left to {@link #take},
     * and so is their validation.
     */
    void prefetch(String collection, List<Value> documents) {
        found.clear();
        int number = image.collection(collection);
        List<DocumentKey> keys = new ArrayList<>(documents.size());
        for (Value document : documents) {
            if (keys.size() < documentsMax
                    && document instanceof Value.Struct fields
                    && DocumentId.isShortText(fields.get(DocumentRow.ID))) {
                keys.add(new DocumentKey(collection, DocumentId.of(fields.get(DocumentRow.ID))));
            }
        }
        if (number == 0 || keys.size() < 2) {
            return;
        }
        List<@Nullable Record> records = image.records(number, keys);
        for (int i = 0; i < keys.size(); i++) {
            DocumentKey key = keys.get(i);
            found.put(key, new Pending(key, records.get(i), image.eviction(number, key.id())));
        }
    }

    /** Returns the stored state of a document that the transaction has not touched yet. */
    Pending take(DocumentKey key) {
        Pending known = found.remove(key);
        return known == null ? Pending.load(image, key) : known;
    }
}
