/**
 * Runs one database: threads, loop, clock, directory. It executes and decides nothing: back-off, group commit,
 * keepalive and credit are decided in {@code io.ibid.core}, which asks for effects through {@code Env}.
 *
 * <p>The entry point, {@link io.ibid.peer.runtime.OpenDatabase}, wires the subpackages together. {@code statement} runs
 * statements and transactions for their callers. {@code remote}, {@code sync} and {@code attachment} pass the SDK's
 * calls to the loop. {@code thread} has the loop and the thread pools, and {@code folder} the files beside the store.
 * The subpackages have no cycles.
 */
@NullMarked
package io.ibid.peer.runtime;

import org.jspecify.annotations.NullMarked;
