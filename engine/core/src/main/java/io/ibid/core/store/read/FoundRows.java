package io.ibid.core.store.read;

import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.Row;

/**
 * Documents found through an index, in its order. Each of them matches under the requested typing. Confined to one
 * thread.
 */
public interface FoundRows extends IndexRows {

    /** Returns the key by which the documents are ordered: the untruncated values of the index's keys, and the id. */
    byte[] wholeKey();

    /** Never returns null, because only matching documents are found. */
    @Override
    Row row();
}
