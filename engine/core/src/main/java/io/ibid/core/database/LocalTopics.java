package io.ibid.core.database;

import io.ibid.core.mesh.SubscriptionSummary;
import io.ibid.core.mesh.Topic;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.peer.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Maintains the summary of the collections that this peer wants from other devices, or has for them. A peer that only
 * writes to a collection needs a link to a subscriber too, so the collections that it has written count as well. Loop
 * only.
 */
final class LocalTopics {
    private final SyncEngine sync;
    private final Consumer<SubscriptionSummary> listener;
    private final SortedSet<String> written;
    private SubscriptionSummary summary = SubscriptionSummary.NONE;

    /** @param stored the collections in the store, which may hold writes of an earlier run that no peer has yet */
    LocalTopics(SyncEngine sync, List<String> stored, Consumer<SubscriptionSummary> listener) {
        this.sync = sync;
        this.listener = listener;
        this.written = new TreeSet<>(stored);
    }

    void onCommit(Commit commit) {
        if (commit.origin() == null && written.addAll(commit.collections())) {
            update();
        }
    }

    /** Called when the subscriptions, the sync scopes or the login have changed. */
    void update() {
        Access access = sync.access();
        List<Topic> topics = new ArrayList<>();
        for (SubscriptionQuery query : sync.subscriptions().queries()) {
            if (access.mayReceiveSome(query.collection())) {
                topics.add(
                        query.isUnfiltered()
                                ? Topic.whole(query.collection())
                                : Topic.filtered(query.collection(), query.hashCode()));
            }
        }
        for (String collection : written) {
            if (!collection.startsWith("__") && access.scopes().of(collection).admits(false)) {
                topics.add(Topic.offered(collection));
            }
        }
        SubscriptionSummary next = SubscriptionSummary.of(topics);
        if (!next.equals(summary)) {
            summary = next;
            listener.accept(next);
        }
    }
}
