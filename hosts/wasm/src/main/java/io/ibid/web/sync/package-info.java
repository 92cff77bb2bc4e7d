/**
 * Logins and sync over the host's {@code fetch} and WebSocket. Begin with {@link io.ibid.web.sync.SyncCalls}. The rules
 * are those of the JVM, in {@code io.ibid.peer.transport.login}; these classes only drive them with timers and
 * callbacks. Loop only.
 */
@NullMarked
package io.ibid.web.sync;

import org.jspecify.annotations.NullMarked;
