/**
 * Runs programs: reads, changes documents, declares indexes, sets parameters, advises.
 *
 * <p>{@link io.ibid.core.query.execution.Result} is what all of them answer.
 * {@link io.ibid.core.query.execution.Schema} and {@link io.ibid.core.query.execution.Settings} are what statements
 * about indexes and parameters change; {@code database} and {@code settings} implement them.
 *
 * <p>Called by {@link io.ibid.core.query.Statement}.
 */
@NullMarked
package io.ibid.core.query.execution;

import org.jspecify.annotations.NullMarked;
