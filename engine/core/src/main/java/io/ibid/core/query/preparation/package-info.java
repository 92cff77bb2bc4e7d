/**
 * From a parsed statement to its program.
 *
 * <p>{@link io.ibid.core.query.preparation.Binder} gives names a meaning,
 * {@link io.ibid.core.query.preparation.SelectPlanner} and {@link io.ibid.core.query.preparation.MutationPlanner} put
 * the parts in order, {@link io.ibid.core.query.preparation.SourcePlanner} finds what the conditions say of where rows
 * are. The result, a {@link io.ibid.core.query.preparation.Program}, knows no data and can be cached and shared.
 * Whatever can be refused without data is refused here.
 *
 * <p>Entry point: {@link io.ibid.core.query.preparation.Preparation}, called by the classes at the door of
 * {@code query}.
 */
@NullMarked
package io.ibid.core.query.preparation;

import org.jspecify.annotations.NullMarked;
