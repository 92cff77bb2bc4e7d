/**
 * What this database knows about remote peers, across sessions.
 *
 * <p>{@link io.ibid.core.sync.peer.RemotePeer} is what a peer's HELLO states, and {@link io.ibid.core.sync.peer.Access} what the peer may
 * read and write. {@link io.ibid.core.sync.peer.PeerProgress} holds its position in both directions, and {@link
 * io.ibid.core.sync.peer.PeerRegistry} stores and expires those. {@link io.ibid.core.sync.peer.Subscriptions} is what this database asks of
 * remote peers, and a {@link io.ibid.core.sync.peer.ResumeToken} states how much of that has arrived.
 */
@NullMarked
package io.ibid.core.sync.peer;

import org.jspecify.annotations.NullMarked;
