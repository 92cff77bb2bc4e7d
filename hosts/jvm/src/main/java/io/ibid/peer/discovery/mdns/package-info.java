/**
 * {@link io.ibid.peer.discovery.Discovery} for the JVM, by multicast DNS (RFC 6762) and DNS-SD (RFC 6763).
 *
 * <p>JmDNS reads and writes the messages. The sockets and timers are here, because JmDNS's own responder caches every
 * record that it hears and takes seconds to start and stop. The only package that knows JmDNS.
 */
@NullMarked
package io.ibid.peer.discovery.mdns;

import org.jspecify.annotations.NullMarked;
