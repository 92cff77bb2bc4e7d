/**
 * DQL, from the text of a statement to its rows and changes. The package knows values, but neither storage nor CRDTs.
 *
 * <p><b>Entry points.</b> A {@link io.ibid.core.query.Statement} is prepared once and executed often.
 * {@link io.ibid.core.query.LiveSelect} is a statement as an observer needs it, and
 * {@link io.ibid.core.query.SubscriptionQuery} as sync needs it.
 *
 * <p><b>The stages of a statement.</b> {@code syntax} parses the text into a tree. {@code preparation} binds its names,
 * and turns it into a program, which {@code execution} runs. For that, {@code access} chooses how rows are found, which
 * gives a {@code plan}. The operators in {@code cursor} read the plan's rows, and evaluate the closures of
 * {@code expression}, which call {@code function}. The store implements the interfaces of {@code data}. {@code explain}
 * describes plans, and {@code legacy} translates the language that came before DQL.
 *
 * <p>Each subpackage calls only those that follow it in this list: execution, save, explain, cursor, preparation,
 * access, plan, expression, data.
 *
 * <p>An error is a {@link io.ibid.core.query.syntax.QueryException} with a position. Every error that can be found
 * without the data is reported when the statement is prepared. An unsupported clause is rejected by name, and never
 * ignored.
 *
 * <p>Callers: {@code live} (observers), {@code sync} (subscriptions), {@code store}, {@code database}. Imports
 * {@code value}, {@code error}.
 */
@NullMarked
package io.ibid.core.query;

import org.jspecify.annotations.NullMarked;
