/**
 * Finds the peers of a database on the local network.
 *
 * <p>{@link io.ibid.peer.discovery.Discovery} is the part that depends on the platform: it publishes and browses DNS-SD
 * services, and knows nothing about their meaning. The other classes create this peer's announcements, filter those of
 * others, and remember the neighbours.
 */
@NullMarked
package io.ibid.peer.discovery;

import org.jspecify.annotations.NullMarked;
