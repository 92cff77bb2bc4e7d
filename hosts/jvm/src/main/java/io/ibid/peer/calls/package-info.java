/**
 * The JVM as a host of the calls, for SDKs in other languages. {@link io.ibid.peer.calls.CallHost} is the entry point.
 */
@NullMarked
package io.ibid.peer.calls;

import org.jspecify.annotations.NullMarked;
