package io.ibid.peer.runtime.statement;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a transaction.
 *
 * @param value what its callback returned
 * @param commitId the commit that it made; 0 for none; of a read-only one the commit that it read
 */
public record Committed<T>(@Nullable T value, long commitId) {}
