/**
 * The legacy condition language, which came before DQL: {@code color == 'red' && mileage > $args.most}. A condition is
 * parsed into DQL's own syntax tree, and is DQL from there on. Hostile input costs linear time and a bounded stack.
 * {@link io.ibid.core.query.legacy.LegacySelection} and {@link io.ibid.core.query.legacy.LegacyWrites} build the
 * statements that the SDK's query builder and the legacy HTTP routes run.
 */
@NullMarked
package io.ibid.core.query.legacy;

import org.jspecify.annotations.NullMarked;
