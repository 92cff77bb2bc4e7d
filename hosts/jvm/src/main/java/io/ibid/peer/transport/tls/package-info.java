/** Certificates, keys and the TLS handshakes by which peers authenticate each other, directly and through tunnels. */
@NullMarked
package io.ibid.peer.transport.tls;

import org.jspecify.annotations.NullMarked;
