package io.ibid.core.sync.receive;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;

/** Limits the documents or queries in the list of one message. The first item always fits. */
final class ListBudget {
    /** The most bytes that one entry of a version vector takes. */
    static final int BYTES_PER_ACTOR = 26;

    /** The size of a list that even a short session carries. */
    static final int SHORT_BYTES = 4 << 10;

    private static final int BYTES_PER_ITEM = 8;
    private static final int BYTES_PER_CHAR = 3;

    private final int bytesMax;
    private int items;
    private int bytes;

    ListBudget(SyncConfig config) {
        this(config.listBytesMax());
    }

    ListBudget(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns how many of the first documents fit into one list. */
    static int countFitting(SyncConfig config, List<DocumentKey> documents) {
        ListBudget budget = new ListBudget(config);
        int count = 0;
        while (count < documents.size() && budget.tryAdd(documents.get(count), 0)) {
            count++;
        }
        return count;
    }

    /** Counts a document with a version vector of so many actors, and returns whether it fits. */
    boolean tryAdd(DocumentKey key, int actors) {
        return tryAdd(BYTES_PER_CHAR * key.collection().length() + key.id().bytes().length + BYTES_PER_ACTOR * actors);
    }

    /** Counts an item of this size, and returns whether it fits. */
    boolean tryAdd(int itemBytes) {
        bytes += BYTES_PER_ITEM + itemBytes;
        items++;
        return items == 1
                || !(SyncThreshold.LIST_BYTES.observe(bytes > bytesMax)
                        || SyncThreshold.LIST_ITEMS.isExceededBy(items));
    }
}
