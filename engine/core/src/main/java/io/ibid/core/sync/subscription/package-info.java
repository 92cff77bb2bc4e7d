/**
 * Subscription queries. {@link io.ibid.core.sync.subscription.Subscriptions} is what this database asks of remote
 * peers, and {@link io.ibid.core.sync.subscription.QueryCache} holds the compiled queries that remote peers ask of this
 * database.
 */
@NullMarked
package io.ibid.core.sync.subscription;

import org.jspecify.annotations.NullMarked;
