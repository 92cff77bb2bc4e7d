/**
 * Turns a parsed statement into its program.
 *
 * <p>{@link io.ibid.core.query.preparation.Binder} resolves names. {@link io.ibid.core.query.preparation.SelectPlanner}
 * and {@link io.ibid.core.query.preparation.MutationPlanner} arrange the clauses, and
 * {@link io.ibid.core.query.preparation.SourcePlanner} analyzes the conditions for access paths. The result, a
 * {@link io.ibid.core.query.preparation.Program}, depends on no data, and can be cached and shared. Every error that
 * can be found without data is reported here.
 *
 * <p>Entry point: {@link io.ibid.core.query.preparation.Preparation}, called by the classes of {@code query} itself.
 */
@NullMarked
package io.ibid.core.query.preparation;

import org.jspecify.annotations.NullMarked;
