package io.ibid.core.sync.peer;

import io.ibid.core.query.SubscriptionQuery;
import java.util.List;

/**
 * What decides which documents a remote peer receives: its login, and its subscriptions, of which a server has none.
 * Immutable.
 */
public record Recipient(RemotePeer remote, List<SubscriptionQuery> queries) {}
