package io.ibid.legacy;

import org.jspecify.annotations.Nullable;

/** Receives the changes of one document. */
@FunctionalInterface
public interface DittoSingleDocumentLiveQueryCallback {

    /** Receives the current document, or null if it does not exist. */
    void update(@Nullable DittoDocument document, DittoSingleDocumentLiveQueryEvent event) throws Exception;
}
