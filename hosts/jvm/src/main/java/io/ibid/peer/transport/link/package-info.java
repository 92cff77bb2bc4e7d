/**
 * Turns an authenticated stream into a link of the core. A {@link io.ibid.peer.transport.link.Wire} carries whole
 * frames, and {@code WireLink} compresses and queues them.
 */
@NullMarked
package io.ibid.peer.transport.link;

import org.jspecify.annotations.NullMarked;
