/**
 * Remote queries: {@code RemoteQueryClient} sends them from a server, and {@code RemoteQueryExecutor} runs them on a
 * device.
 */
@NullMarked
package io.ibid.peer.runtime.remote;

import org.jspecify.annotations.NullMarked;
