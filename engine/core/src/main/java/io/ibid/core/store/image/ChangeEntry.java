package io.ibid.core.store.image;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the change index: the newest change of one document. Immutable.
 *
 * @param commit the commit that made the change
 * @param evicted true if the document was evicted on this device and has no record, false if it was written or deleted
 * @param origin the store whose unit brought the change, if that store then had every change of the document that this
 *     one has; otherwise null
 */
public record ChangeEntry(
        long commit,
        DocumentKey key,
        boolean evicted,
        @Nullable StoreId origin) {}
