/**
 * The threads of one open database.
 *
 * <p>They are the loop (order), the sync thread (durability), a bounded pool of platform threads (statements, units,
 * listeners), and the callers themselves, who hold the write lock for their own transactions. Virtual threads only move
 * frames. {@link io.ibid.peer.runtime.thread.InFlight} knows who is still inside when the database closes.
 */
@NullMarked
package io.ibid.peer.runtime.thread;

import org.jspecify.annotations.NullMarked;
