/**
 * Encryption at rest. The user's {@link io.ibid.peer.encryption.EncryptionKey} wraps the random key of a
 * {@link io.ibid.peer.encryption.DataCipher}, which seals everything in one folder or backup. To seal is to encrypt and
 * authenticate.
 */
@NullMarked
package io.ibid.peer.encryption;

import org.jspecify.annotations.NullMarked;
