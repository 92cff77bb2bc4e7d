/**
 * What both directions of a session stand on.
 *
 * <p>A direction talks through a {@link io.ibid.core.sync.shared.SessionContext} and reaches the database through a {@link
 * io.ibid.core.sync.shared.SyncHost}; {@code session} and the engine implement them.
 */
@NullMarked
package io.ibid.core.sync.shared;

import org.jspecify.annotations.NullMarked;
