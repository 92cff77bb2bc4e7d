/**
 * Plans as data: a tree of operators, and their parts.
 *
 * <p>A {@link io.ibid.core.query.plan.Plan} states how rows are found and processed. A
 * {@link io.ibid.core.query.plan.Restriction} is the part of a condition that restricts single fields, and that an
 * index could serve. All classes here are immutable, and depend only on the text and the options of a statement.
 *
 * <p>{@code access} and {@code preparation} create plans, {@code cursor} runs them, and {@code explain} describes them.
 */
@NullMarked
package io.ibid.core.query.plan;

import org.jspecify.annotations.NullMarked;
