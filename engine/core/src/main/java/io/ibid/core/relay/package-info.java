/**
 * Lets a device pass on documents that it may read but not write, without letting it forge them.
 *
 * <p>A writer signs each version that it sends to such a reader ({@link io.ibid.core.relay.VersionSigner}). The reader
 * stores the signature with the version, and sends both on ({@link io.ibid.core.relay.RelayPolicy}). The receiver
 * verifies the signature and checks the signer's right ({@link io.ibid.core.relay.VersionVerifier}), and then accepts
 * the entry although its sender may not write it. A server signs with the key of the certificate authority. A device
 * signs with its own key, and proves its right by a permit ({@link io.ibid.core.relay.KnownPermits}). A later
 * user of the device sees a former one's work in such versions too ({@link io.ibid.core.relay.FormerWork}). See
 * docs/internals/decisions/security.md.
 */
@NullMarked
package io.ibid.core.relay;

import org.jspecify.annotations.NullMarked;
