/**
 * Runs plans.
 *
 * <p>A cursor does not hand rows up; it moves the scope to the next one and says that there is one. So a pipeline of
 * scan, filter, projection and limit keeps nothing and copies nothing, and only what must see all its input before it
 * can answer (sort, groups, DISTINCT) sets rows aside, under the account of
 * {@link io.ibid.core.query.expression.Memory}. A join is such a pipeline too:
 * {@link io.ibid.core.query.cursor.JoinCursor} opens the plan of the inner term anew for each row before it.
 *
 * <p>Entry point: {@link io.ibid.core.query.cursor.Cursors}, called by {@code execution}.
 * {@link io.ibid.core.query.cursor.Profiler} measures the cursors for {@code explain}.
 */
@NullMarked
package io.ibid.core.query.cursor;

import org.jspecify.annotations.NullMarked;
