/**
 * The HTTP side of a server, or of any peer through {@link io.ibid.peer.runtime.HttpListener}.
 * {@link io.ibid.server.Server} starts and stops it, and {@code Features} lists its routes and filters.
 */
@NullMarked
package io.ibid.server;

import org.jspecify.annotations.NullMarked;
