/**
 * The Java side of {@code ibid.h}. C calls {@link io.ibid.bridge.Bridge}, which passes each request to its
 * {@link io.ibid.bridge.CallQueue}. See {@code hosts/native/README.md}.
 */
@NullMarked
package io.ibid.bridge;

import org.jspecify.annotations.NullMarked;
