package io.ibid.core.sync.receive;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;

/** How many documents or queries one message's list takes; the first one always fits. */
final class ListBudget {
    private static final int BYTES_PER_ITEM = 8;
    private static final int BYTES_PER_ACTOR = 26;
    private static final int BYTES_PER_CHAR = 3;

    private int items;
    private int bytes;

    /** Whether one more fits, which then counts. */
    boolean takes(DocumentKey key, int actors) {
        return takes(BYTES_PER_CHAR * key.collection().length() + key.id().bytes().length + BYTES_PER_ACTOR * actors);
    }

    /** Likewise for an item of this size. */
    boolean takes(int itemBytes) {
        bytes += BYTES_PER_ITEM + itemBytes;
        items++;
        return items == 1
                || !(SyncThreshold.LIST_BYTES.isExceededBy(bytes) || SyncThreshold.LIST_ITEMS.isExceededBy(items));
    }
}
