/**
 * Which sessions exist. {@link io.ibid.core.sync.connection.SessionRegistry} owns them, a {@code Dialer} reconnects
 * after a {@code ReconnectBackoff}, and {@code Admission} rejects the unwanted ones.
 */
@NullMarked
package io.ibid.core.sync.connection;

import org.jspecify.annotations.NullMarked;
