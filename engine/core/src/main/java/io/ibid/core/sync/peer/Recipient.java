package io.ibid.core.sync.peer;

import io.ibid.core.query.SubscriptionQuery;
import java.util.List;

/**
 * The facts that decide which documents a remote peer receives: its login and its subscriptions. A server has no
 * subscriptions. Immutable.
 */
public record Recipient(RemotePeer remote, List<SubscriptionQuery> queries) {}
