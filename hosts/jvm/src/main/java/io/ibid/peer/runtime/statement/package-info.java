/**
 * Statements and transactions, run in the thread of who asks for them.
 *
 * <p>Entry point: {@link io.ibid.peer.runtime.statement.Statements}. A SELECT reads a published snapshot at once; what
 * writes waits for the write lock with {@link io.ibid.peer.runtime.statement.LocalWriter} and comes back when its
 * commit is durable. {@link io.ibid.runtime.statement.Rights} says who may do what,
 * {@link io.ibid.runtime.statement.StatementLimits} how long and with how much memory.
 * {@link io.ibid.runtime.statement.StatementRunner} is the part without threads, which the web engine shares.
 */
@NullMarked
package io.ibid.peer.runtime.statement;

import org.jspecify.annotations.NullMarked;
