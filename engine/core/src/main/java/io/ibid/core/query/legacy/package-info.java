/**
 * The condition language that came before DQL: {@code color == 'red' && mileage > $args.most}. Its text becomes DQL's
 * own tree, and from there on is DQL. Hostile text costs linear time and a bounded stack.
 * {@link io.ibid.core.query.legacy.LegacySelection} and {@link io.ibid.core.query.legacy.LegacyWrites} build the
 * statements that the SDK's query builder and the legacy HTTP routes run.
 */
@NullMarked
package io.ibid.core.query.legacy;

import org.jspecify.annotations.NullMarked;
