/**
 * The JVM's part of {@linkplain io.ibid.runtime.encryption encryption at rest}: its ciphers, sealed files and streams.
 */
@NullMarked
package io.ibid.peer.encryption;

import org.jspecify.annotations.NullMarked;
