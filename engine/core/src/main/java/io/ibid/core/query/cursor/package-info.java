/**
 * Runs plans.
 *
 * <p>A cursor does not return rows. It moves the scope to the next row, and reports whether there is one. So a pipeline
 * of scan, filter, projection and limit neither keeps nor copies rows. Only the operators that must see all their input
 * first (sort, groups, DISTINCT) buffer rows, and charge them to {@link io.ibid.core.query.expression.Memory}. A join
 * is a pipeline too: {@link io.ibid.core.query.cursor.JoinCursor} opens the plan of the inner term again for each outer
 * row.
 *
 * <p>Entry point: {@link io.ibid.core.query.cursor.Cursors}, called by {@code execution}.
 * {@link io.ibid.core.query.cursor.Profiler} measures the cursors for {@code explain}.
 */
@NullMarked
package io.ibid.core.query.cursor;

import org.jspecify.annotations.NullMarked;
