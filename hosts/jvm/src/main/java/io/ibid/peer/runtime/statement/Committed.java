package io.ibid.peer.runtime.statement;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a transaction.
 *
 * @param value the value that its callback returned
 * @param commitId the commit that it has made or read. If a read-write transaction has changed nothing, this is the
 *     newest commit
 */
public record Committed<T>(@Nullable T value, long commitId) {}
