/**
 * Decides which server should lead each database. {@link io.ibid.cluster.placement.Membership} is a Kafka consumer
 * group whose assignor is {@link io.ibid.cluster.placement.Placement}. A wrong or late decision costs availability,
 * never data: only a claim in the log makes a leader.
 */
@NullMarked
package io.ibid.cluster.placement;

import org.jspecify.annotations.NullMarked;
