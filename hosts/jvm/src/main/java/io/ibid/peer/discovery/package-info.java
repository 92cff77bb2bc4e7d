/**
 * Finds the peers of a database on the local network.
 *
 * <p>{@link io.ibid.peer.discovery.Discovery} is the part that depends on the platform: it publishes and browses DNS-SD
 * services, and knows nothing about their meaning. The other classes decide what is announced, whose announcements
 * count, and what is remembered.
 */
@NullMarked
package io.ibid.peer.discovery;

import org.jspecify.annotations.NullMarked;
