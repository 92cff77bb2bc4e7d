/**
 * Runs statements and transactions on the thread of their caller.
 *
 * <p>The entry point is {@link io.ibid.peer.runtime.statement.Statements}. A SELECT reads a published snapshot at once.
 * A mutation waits for the write lock in {@link io.ibid.peer.runtime.statement.LocalWriter}, and returns when its
 * commit is durable. The rights and limits of statements are in {@code io.ibid.runtime.statement}.
 */
@NullMarked
package io.ibid.peer.runtime.statement;

import org.jspecify.annotations.NullMarked;
