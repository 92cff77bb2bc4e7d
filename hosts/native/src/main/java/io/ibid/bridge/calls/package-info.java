/**
 * The calls that only the native library has; {@code hosts/native/include/ibid-calls.md} specifies them. Each getter and setter of
 * Ditto's API is one request, so that an SDK keeps no state and no rule.
 *
 * <p>{@link io.ibid.bridge.calls.CallHost} has those of one database, and
 * {@link io.ibid.bridge.calls.ProcessCalls} those that need none. The rules that the Java SDK has too are in
 * {@code io.ibid.peer.app}.
 */
@NullMarked
package io.ibid.bridge.calls;

import org.jspecify.annotations.NullMarked;
