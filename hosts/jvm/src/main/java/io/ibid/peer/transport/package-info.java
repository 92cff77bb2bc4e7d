/**
 * Sockets: this package moves whole frames between this process and remote peers, and authenticates those peers.
 *
 * <p>{@link io.ibid.peer.transport.Transport} implements the core's {@code Links}. A link compresses frames, bounds the
 * queues of both directions, counts bytes, and passes every event to the database's loop, with one thread per
 * direction. Below it, a {@link io.ibid.peer.transport.link.Wire} carries the frames: a TCP socket, a WebSocket to a
 * server, or mutual TLS over a socket, a WebSocket or an application's own stream. The core decides whom to dial, when
 * to retry, what a frame means and when a silent link is dead, so the simulator runs the same decisions.
 *
 * <p>This is the only package that may import {@code java.net} for peers. Without a shared key or a login it listens
 * and dials only on loopback addresses, and it reaches servers on other machines only by TLS.
 */
@NullMarked
package io.ibid.peer.transport;

import org.jspecify.annotations.NullMarked;
