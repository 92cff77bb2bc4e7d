/**
 * The interfaces between the pure core and the world: clock, randomness, timers, links, signatures, blobs, offloaded
 * work, and the name of a device in it.
 *
 * <p>Production implements them in {@code io.ibid.peer}, the simulation in {@code io.ibid.simulation}; the core is the
 * same code in both. Imports only {@code storage} and {@code error}.
 */
@NullMarked
package io.ibid.core.env;

import org.jspecify.annotations.NullMarked;
