package io.ibid.legacy;

import java.util.List;

/** Receives the results of a live query. */
@FunctionalInterface
public interface DittoLiveQueryCallback {

    /** Receives the current documents, and the changes since the previous call. */
    void update(List<DittoDocument> documents, DittoLiveQueryEvent event) throws Exception;
}
