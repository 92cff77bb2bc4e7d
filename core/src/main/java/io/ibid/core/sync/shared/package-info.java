/**
 * The state that outlives a session, or that its two directions share.
 *
 * <p>A sender or receiver reaches its session through {@link io.ibid.core.sync.shared.SessionContext}, and everything else in the database
 * through {@link io.ibid.core.sync.shared.SyncHost}.
 */
@NullMarked
package io.ibid.core.sync.shared;

import org.jspecify.annotations.NullMarked;
