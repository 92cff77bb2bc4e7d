package io.ibid.core.store.change;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * One document that a commit changed.
 *
 * @param evicted true if the document was evicted on this device, false if it was written or deleted
 * @param origin the store whose unit brought the change, as in the change index; null for a local change
 */
public record Touch(
        DocumentKey key, boolean evicted, @Nullable StoreId origin) {

    /** Creates the touch of a local change. */
    public Touch(DocumentKey key, boolean evicted) {
        this(key, evicted, null);
    }
}
