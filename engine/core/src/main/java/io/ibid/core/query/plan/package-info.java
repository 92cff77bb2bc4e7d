/**
 * Plans as data: a tree of operators, and what they are made of.
 *
 * <p>{@link io.ibid.core.query.plan.Plan} says how rows are found and what becomes of them. A
 * {@link io.ibid.core.query.plan.Restriction} is what a condition says of single fields, so far as an index could serve
 * it. Everything here is immutable and depends on the text and the options of a statement alone.
 *
 * <p>{@code access} and {@code preparation} make plans, {@code cursor} runs them, {@code explain} shows them.
 */
@NullMarked
package io.ibid.core.query.plan;

import org.jspecify.annotations.NullMarked;
