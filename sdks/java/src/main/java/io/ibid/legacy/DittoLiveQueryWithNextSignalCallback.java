package io.ibid.legacy;

import java.util.List;

/** Receives the results of a live query, and signals when it is ready for the next one. */
@FunctionalInterface
public interface DittoLiveQueryWithNextSignalCallback {

    /** Receives a result. No further result is delivered until {@code signalNext} is called. */
    void update(List<DittoDocument> documents, DittoLiveQueryEvent event, DittoSignalNextCallback signalNext)
            throws Exception;
}
