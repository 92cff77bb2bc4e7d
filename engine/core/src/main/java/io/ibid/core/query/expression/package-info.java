/**
 * Compiles expressions to closures.
 *
 * <p>A condition is evaluated for every document of a collection. An interpreted tree would dispatch on the type of
 * each node every time, while a closure already knows its operands. {@link io.ibid.core.query.expression.Compiler}
 * turns a bound expression into an {@link io.ibid.core.query.expression.Evaluator}. The state of one execution (the
 * current rows, arguments, memory and the clock) is in a {@link io.ibid.core.query.expression.Scope}.
 *
 * <p>Called by all packages that plan or run statements. Calls {@code data}, {@code function} and {@code syntax}.
 */
@NullMarked
package io.ibid.core.query.expression;

import org.jspecify.annotations.NullMarked;
