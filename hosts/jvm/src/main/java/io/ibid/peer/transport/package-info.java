/**
 * Sockets: moves whole frames between this process and remote peers, and authenticates them.
 *
 * <p>{@link io.ibid.peer.transport.Transport} implements the core's {@code Links}: a link compresses frames, bounds
 * what waits in either direction, counts bytes, and hands every event to the loop of the database, with one virtual
 * thread per direction. Below it a {@link io.ibid.peer.transport.link.Wire} carries the frames: a TCP socket, a
 * WebSocket to a server, or mutual TLS over a socket, a WebSocket or an application's own stream. Whom to dial, when to
 * dial again, what a frame means and when a silent link is dead are decided in the core, so that the simulator runs the
 * same decisions.
 *
 * <p>The only package that may import {@code java.net} for peers. Without a shared key or a login it neither listens
 * nor dials beyond loopback addresses, and servers on other machines are reached by TLS only.
 */
@NullMarked
package io.ibid.peer.transport;

import org.jspecify.annotations.NullMarked;
