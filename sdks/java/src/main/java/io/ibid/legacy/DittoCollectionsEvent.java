package io.ibid.legacy;

import java.util.List;

/**
 * Describes how the list of collections has changed.
 *
 * @param isInitial whether this is the first call
 * @param getCollections the current collections, as {@link DittoPendingCollectionsOperation} sorts them
 * @param getOldCollections the collections of the previous call; empty in the first call
 * @param getInsertions indices in the new list
 * @param getDeletions indices in the old list
 * @param getUpdates always empty, because only the names of collections are compared
 * @param getMoves the collections whose relative order has changed
 */
public record DittoCollectionsEvent(
        boolean isInitial,
        List<DittoCollection> getCollections,
        List<DittoCollection> getOldCollections,
        List<Integer> getInsertions,
        List<Integer> getDeletions,
        List<Integer> getUpdates,
        List<DittoLiveQueryMove> getMoves) {}
