/**
 * Subscription queries. {@link io.ibid.core.sync.subscription.Subscriptions} holds the queries that this database sends
 * to remote peers, and {@link io.ibid.core.sync.subscription.QueryCache} the compiled queries that remote peers send to
 * this database.
 */
@NullMarked
package io.ibid.core.sync.subscription;

import org.jspecify.annotations.NullMarked;
