/**
 * The client side of HTTP/1.1 and of WebSockets, as far as logins and sync need them, on blocking sockets. Android has
 * no {@code java.net.http}; docs/internals/decisions/portability.md says why no library takes its place. A cluster's
 * forwarding and the benchmarks have connections of their own, and use the parsers of this package.
 */
@NullMarked
package io.ibid.peer.transport.http;

import org.jspecify.annotations.NullMarked;
