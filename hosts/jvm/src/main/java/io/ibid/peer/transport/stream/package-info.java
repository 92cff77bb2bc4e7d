/** Addresses and byte streams: TCP connections, an application's own streams, and the errors of both. */
@NullMarked
package io.ibid.peer.transport.stream;

import org.jspecify.annotations.NullMarked;
