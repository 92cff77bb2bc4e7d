/**
 * Runs programs, which read or change documents, declare indexes, set parameters or advise.
 *
 * <p>All of them return a {@link io.ibid.core.query.execution.Result}. Statements about indexes and parameters change a
 * {@link io.ibid.core.query.execution.Schema} or {@link io.ibid.core.query.execution.Settings}, which {@code database}
 * and {@code settings} implement.
 *
 * <p>{@code Execution} leaves a mutation to {@code InsertRun}, {@code UpdateRun} or {@code RemoveRun}.
 *
 * <p>{@code Subqueries} answers the subqueries of expressions. Each has a {@code SubqueryRunner} behind a
 * {@code SubqueryCache}, and {@code PendingWrites} keeps a mutation's writes out of their sight.
 *
 * <p>Called by {@link io.ibid.core.query.Statement}.
 */
@NullMarked
package io.ibid.core.query.execution;

import org.jspecify.annotations.NullMarked;
