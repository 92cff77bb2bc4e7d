/**
 * Shows plans to people: EXPLAIN and PROFILE.
 *
 * <p>Called by {@code execution}; reads programs, plans and what the profiler measured, and changes nothing.
 */
@NullMarked
package io.ibid.core.query.explain;

import org.jspecify.annotations.NullMarked;
