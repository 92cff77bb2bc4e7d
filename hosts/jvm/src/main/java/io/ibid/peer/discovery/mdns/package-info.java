/**
 * {@link io.ibid.peer.discovery.Discovery} for the JVM, by multicast DNS (RFC 6762) and DNS-SD (RFC 6763).
 *
 * <p>{@code MdnsProtocol} has the rules, without sockets or a clock. {@code DnsReader} and {@code DnsWriter} convert
 * its messages.
 */
@NullMarked
package io.ibid.peer.discovery.mdns;

import org.jspecify.annotations.NullMarked;
