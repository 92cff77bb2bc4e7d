/**
 * Expressions as closures.
 *
 * <p>A condition is asked for every document of a collection. A tree that is interpreted pays for finding out at each
 * node what it is; a closure knows its operands. {@link io.ibid.core.query.expression.Compiler} makes an
 * {@link io.ibid.core.query.expression.Evaluator} of a bound expression; what one execution needs (the rows at hand,
 * arguments, memory, the clock) is in a {@link io.ibid.core.query.expression.Scope}.
 *
 * <p>Called by all that plans or runs; calls {@code data}, {@code function} and {@code syntax}.
 */
@NullMarked
package io.ibid.core.query.expression;

import org.jspecify.annotations.NullMarked;
