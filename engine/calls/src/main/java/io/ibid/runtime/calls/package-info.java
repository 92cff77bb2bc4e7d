/**
 * The interface of the {@link io.ibid.runtime.Engine} for every language but Java: named requests and watches in CBOR.
 * {@code hosts/native/include/ibid-calls.md} specifies them.
 *
 * <p>{@link io.ibid.runtime.calls.Calls} routes each call to its handler, and {@link io.ibid.runtime.calls.EngineCalls}
 * registers the handlers that all hosts have. Handlers run on the loop, so they must not block.
 */
@NullMarked
package io.ibid.runtime.calls;

import org.jspecify.annotations.NullMarked;
