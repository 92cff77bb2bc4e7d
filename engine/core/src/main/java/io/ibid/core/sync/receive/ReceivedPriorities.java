package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.subscription.Subscriptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the priorities for which a commit has brought changes, for {@code system:data_sync_info}. Loop only. */
final class ReceivedPriorities {
    private static final int EXAMINED_DOCUMENTS_MAX = 1_000;

    private record Filter(SubscriptionQuery query, Priority priority) {
        boolean selects(@Nullable Record record) {
            return record != null
                    && record.key().collection().equals(query.collection())
                    && !record.isTombstone()
                    && query.matches(record.row(query.typing()));
        }
    }

    private ReceivedPriorities() {}

    /**
     * Returns the priorities of the subscriptions that select a changed document, before or after the commit. To
     * bound the loop's work, a commit of more than {@link #EXAMINED_DOCUMENTS_MAX} documents counts for all
     * subscriptions to its collections.
     */
    static Set<Priority> of(Commit commit, Subscriptions subscriptions) {
        Set<Priority> received = new TreeSet<>();
        List<Filter> filters = new ArrayList<>();
        for (SubscriptionQuery query : subscriptions.queries()) {
            if (commit.collections().contains(query.collection())) {
                Priority priority = Objects.requireNonNull(subscriptions.priorityOf(QueryKey.of(query)));
                if (query.isUnfiltered()) {
                    received.add(priority);
                } else {
                    filters.add(new Filter(query, priority));
                }
            }
        }
        int examined = 0;
        for (Touch touch : filters.isEmpty() ? List.<Touch>of() : commit.touched()) {
            if (++examined > EXAMINED_DOCUMENTS_MAX) {
                filters.forEach(filter -> received.add(filter.priority));
            }
            if (filters.stream().allMatch(filter -> received.contains(filter.priority))) {
                break;
            }
            Record after = commit.after().record(touch.key());
            Record before = commit.before().record(touch.key());
            if (after != null && (before == null || !after.vv().isAtMost(before.vv()))) {
                filters.stream()
                        .filter(filter -> filter.selects(after) || filter.selects(before))
                        .forEach(filter -> received.add(filter.priority));
            }
        }
        return received;
    }
}
