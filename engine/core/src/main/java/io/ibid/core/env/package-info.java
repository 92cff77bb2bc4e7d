/**
 * The interfaces through which the pure core reaches its effects: clock, randomness, timers, links, signatures, blobs
 * and offloaded work. The package also has {@link io.ibid.core.env.PeerKey}, the identity of a device, and {@link io.ibid.core.env.Backoff}, the delays between retries.
 *
 * <p>Each host implements the interfaces, and so does the simulation; the core is the same code in all of them. Imports
 * only {@code storage}, {@code memory} and {@code error}.
 */
@NullMarked
package io.ibid.core.env;

import org.jspecify.annotations.NullMarked;
