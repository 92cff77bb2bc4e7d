/**
 * Encryption at rest. The user's {@link io.ibid.runtime.encryption.EncryptionKey} wraps the random key of a
 * {@link io.ibid.runtime.encryption.DataCipher}, which seals everything in one folder or backup. To seal is to encrypt
 * and authenticate.
 */
@NullMarked
package io.ibid.runtime.encryption;

import org.jspecify.annotations.NullMarked;
