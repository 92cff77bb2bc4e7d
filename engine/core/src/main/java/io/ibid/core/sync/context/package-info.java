/**
 * The interfaces through which a sender or receiver works. It reaches its session through
 * {@link io.ibid.core.sync.context.SessionContext}, and the rest of the database through
 * {@link io.ibid.core.sync.context.SyncHost}.
 */
@NullMarked
package io.ibid.core.sync.context;

import org.jspecify.annotations.NullMarked;
