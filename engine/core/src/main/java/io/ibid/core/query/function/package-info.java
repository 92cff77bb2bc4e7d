/**
 * DQL's operators and functions on values: logic, comparison, arithmetic, patterns, casts and dates. They are pure
 * computations, without statements, rows or collections.
 *
 * <p>Unless a function has its own rule, its result is MISSING if an operand is MISSING, else NULL if one is NULL, and
 * else MISSING if one has the wrong type. A wrong type is never an error, because one odd document must not fail a
 * query over all of them. It is counted instead, and becomes a warning. The only errors are mistakes in the statement
 * itself, such as an invalid constant pattern, and results that would exhaust memory. These errors have no position,
 * which the caller adds.
 */
@NullMarked
package io.ibid.core.query.function;

import org.jspecify.annotations.NullMarked;
