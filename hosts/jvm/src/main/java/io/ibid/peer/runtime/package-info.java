/**
 * The JVM as the host of one database. It supplies threads, a clock and a folder, and adds a blocking API. The rules
 * are in {@code io.ibid.core} and {@code io.ibid.runtime}.
 *
 * <p>The entry point, {@link io.ibid.peer.runtime.OpenDatabase}, runs an {@link io.ibid.runtime.Engine} and connects
 * the subpackages. {@code statement} runs statements and transactions on their callers' threads. {@code remote},
 * {@code sync} and {@code attachment} pass calls to the loop, and wait for them. {@code thread} has the loop and the
 * thread pools, and {@code folder} has the files beside the store. The subpackages have no cycles.
 */
@NullMarked
package io.ibid.peer.runtime;

import org.jspecify.annotations.NullMarked;
