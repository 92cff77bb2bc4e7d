/**
 * The threads of one open database.
 *
 * <p>The loop orders all changes of state, and the fsync thread makes commits durable. A bounded pool of platform
 * threads runs units and other blocking work, and a second pool calls listeners. Callers hold the write lock for their
 * own transactions. Virtual threads only move frames. {@link io.ibid.peer.runtime.thread.InFlight} counts the calls
 * that closing must wait for.
 */
@NullMarked
package io.ibid.peer.runtime.thread;

import org.jspecify.annotations.NullMarked;
