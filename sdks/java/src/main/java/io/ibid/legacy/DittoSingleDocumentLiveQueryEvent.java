package io.ibid.legacy;

import org.jspecify.annotations.Nullable;

/**
 * Describes the change of one document.
 *
 * @param isInitial whether this is the first callback, which has no old document
 * @param getOldDocument the document in the previous callback, or null if it did not exist
 * @param getNewDocument the current document, or null if it does not exist
 */
public record DittoSingleDocumentLiveQueryEvent(
        boolean isInitial,
        @Nullable DittoDocument getOldDocument,
        @Nullable DittoDocument getNewDocument) {}
