package io.ibid.core.query.preparation;

import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.syntax.Expression;

/**
 * An expression of a mutation that tests for NULL. In DQL a missing field is not NULL, whereas a reader of SQL expects
 * that it is. A mutation fails on a row for which the two readings differ.
 *
 * @param first the first such test, which the error names
 * @param asInSql the expression, in which these tests take MISSING for NULL
 */
public record NullTests(Expression first, Compiled asInSql) {}
