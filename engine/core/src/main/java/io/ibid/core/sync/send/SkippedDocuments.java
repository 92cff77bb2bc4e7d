package io.ibid.core.sync.send;

/**
 * How many documents of a subscribed collection have changed in the commits that a sender has skipped.
 *
 * @param areSelected whether the remote peer subscribes to the whole collection, so that only its permissions have
 *     withheld them
 */
public record SkippedDocuments(String collection, long count, boolean areSelected) {}
