/**
 * Lets a device pass on documents that it may read but not write, without letting it forge them.
 *
 * <p>A server signs each version that it sends to such a device ({@link io.ibid.core.relay.VersionSigner}). The device
 * stores the signature with the version, and sends both to its neighbours ({@link io.ibid.core.relay.RelayPolicy}).
 * They verify the signature against the database's certificate authority ({@link io.ibid.core.relay.VersionVerifier}),
 * and then accept the entry although its sender may not write it. See docs/internals/decisions/security.md.
 */
@NullMarked
package io.ibid.core.relay;

import org.jspecify.annotations.NullMarked;
