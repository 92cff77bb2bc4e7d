/**
 * The application's control over sync: subscriptions, addresses, and the approval of connections.
 *
 * <p>{@link io.ibid.peer.runtime.sync.SyncControl} passes these calls to the loop.
 */
@NullMarked
package io.ibid.peer.runtime.sync;

import org.jspecify.annotations.NullMarked;
