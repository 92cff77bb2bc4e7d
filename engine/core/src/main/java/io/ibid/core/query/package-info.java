/**
 * DQL: from the text of a statement to its rows and changes. Knows values, never storage or CRDTs.
 *
 * <p><b>The door.</b> {@link io.ibid.core.query.Statement} is prepared once and executed often,
 * {@link io.ibid.core.query.LiveSelect} is what an observer needs of one, {@link io.ibid.core.query.SubscriptionQuery}
 * is what sync needs.
 *
 * <p><b>The way of a statement.</b> {@code syntax} turns text into a tree. {@code preparation} gives its names a
 * meaning and makes a program of it. {@code execution} runs that: {@code access} chooses how rows are found, which
 * gives a {@code plan}, and the {@code cursor}s of the plan read them, asking the closures of {@code expression}, which
 * call what is in {@code function}. {@code data} is what the store implements. {@code explain} shows all this;
 * {@code legacy} translates what was written before DQL.
 *
 * <p>Each subpackage calls only those further down: execution, explain, cursor, preparation, access, plan, expression,
 * data.
 *
 * <p>Refusals are {@link io.ibid.core.query.syntax.QueryException}s with a place; whatever can be said about a
 * statement without its data is said when it is prepared. A clause that is not served is refused by name; nothing is
 * accepted and ignored.
 *
 * <p>Callers: {@code live} (observers), {@code sync} (subscriptions), {@code store}, {@code database}. Imports
 * {@code value}, {@code error}.
 */
@NullMarked
package io.ibid.core.query;

import org.jspecify.annotations.NullMarked;
