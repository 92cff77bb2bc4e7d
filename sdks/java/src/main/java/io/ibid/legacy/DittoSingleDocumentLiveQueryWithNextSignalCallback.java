package io.ibid.legacy;

import org.jspecify.annotations.Nullable;

/** Receives the changes of one document, and signals when it is ready for the next one. */
@FunctionalInterface
public interface DittoSingleDocumentLiveQueryWithNextSignalCallback {

    /**
     * Receives the current document, or null if it does not exist. No further change is delivered until
     * {@code signalNext} is called.
     */
    void update(
            @Nullable DittoDocument document,
            DittoSingleDocumentLiveQueryEvent event,
            DittoSignalNextCallback signalNext)
            throws Exception;
}
