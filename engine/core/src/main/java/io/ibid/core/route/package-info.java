/**
 * Connections between peers that have no link to each other, in three layers. {@link io.ibid.core.route.Routes} picks a
 * path in the presence graph. {@link io.ibid.core.route.Circuits} carries a byte stream along that path, with flow
 * control on every link. A {@link io.ibid.core.route.Tunnel} runs mutual TLS over the stream, so that the relays need
 * not be trusted. docs/internals/side-channels.md has the wire format.
 */
@NullMarked
package io.ibid.core.route;

import org.jspecify.annotations.NullMarked;
