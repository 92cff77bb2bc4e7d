package io.ibid.core.query.cursor;

import io.ibid.core.value.DocumentId;

/** Filters the documents that a scan finds, by their ids. */
interface IdFilter {

    /** Called once for each document that the scan would return. */
    boolean accepts(DocumentId id);
}
