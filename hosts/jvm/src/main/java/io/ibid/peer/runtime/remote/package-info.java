/**
 * The blocking client of remote queries. The engine's {@code RemoteQueryRunner} runs them on a device.
 */
@NullMarked
package io.ibid.peer.runtime.remote;

import org.jspecify.annotations.NullMarked;
