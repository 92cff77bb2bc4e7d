/**
 * Describes plans for EXPLAIN and PROFILE.
 *
 * <p>Called by {@code execution}. It reads programs, plans and the profiler's measurements, and changes nothing.
 */
@NullMarked
package io.ibid.core.query.explain;

import org.jspecify.annotations.NullMarked;
