/**
 * The syntax of DQL: tokens, the syntax tree, the parser, the printer, and errors with a position.
 *
 * <p>The parser is written by hand: statements by recursive descent, and expressions by precedence climbing (Pratt
 * 1973). It is five times as fast as a generated parser on our statements, and knows at every token what it expected,
 * which a good message needs. It accepts the whole language, including clauses that are not supported, so that such a
 * clause is rejected by its name and position instead of as a syntax error. It knows nothing of collections, functions
 * or types, which the binder resolves.
 *
 * <p>Hostile input costs linear time and a bounded stack: a tree is never higher than
 * {@link io.ibid.core.query.syntax.Parser#NESTING_MAX}, and chains of AND and OR are lists. Everything here is
 * immutable except the parser itself, which is confined to one call.
 */
@NullMarked
package io.ibid.core.query.syntax;

import org.jspecify.annotations.NullMarked;
