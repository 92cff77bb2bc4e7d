package io.ibid.core.sync.progress;

import io.ibid.core.sync.subscription.QueryKey;
import java.util.Collections;
import java.util.SortedSet;

/**
 * The queries that are complete with one remote peer. Immutable.
 *
 * @param commit the peer's commit up to which we have all that they select
 */
public record CompletedPosition(long commit, SortedSet<QueryKey> queries) {
    public static final CompletedPosition NONE = new CompletedPosition(0, Collections.emptySortedSet());
}
