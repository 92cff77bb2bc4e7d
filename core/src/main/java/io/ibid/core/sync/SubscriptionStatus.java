package io.ibid.core.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.receive.Receiver;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.shared.ProgressiveSync;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** One row of {@code system:sync_subscriptions}, as it was at one moment. Immutable; any thread. */
record SubscriptionStatus(SubscriptionQuery query, List<Supplier> suppliers, boolean isShownInPart) {

    /** @param commit its own, up to which all that the query selects has come from it; negative before that */
    record Supplier(PeerKey key, long commit) {
        boolean isComplete() {
            return commit >= 0;
        }
    }

    static SubscriptionStatus of(
            SubscriptionQuery query, SortedMap<PeerKey, Session> connected, ProgressiveSync preview) {
        List<Supplier> suppliers = new ArrayList<>();
        connected.forEach((key, session) -> {
            Receiver receive = session.receive();
            suppliers.add(new Supplier(key, receive == null ? -1 : receive.completeUpTo(query)));
        });
        return new SubscriptionStatus(query, List.copyOf(suppliers), preview.shows(QueryKey.of(query)));
    }

    Value.Struct row() {
        Value.Struct.Builder links = Value.Struct.builder();
        for (Supplier supplier : suppliers) {
            links.put(
                    supplier.key.toString(),
                    Value.Struct.builder()
                            .put("state", Value.of(supplier.isComplete() ? "complete" : "syncing"))
                            .put("commit", Value.of(Math.max(supplier.commit, 0)))
                            .build());
        }
        boolean isComplete = !isShownInPart && suppliers.stream().allMatch(Supplier::isComplete);
        return Value.Struct.builder()
                .put("_id", Value.of(query.name()))
                .put("query", Value.of(query.canonicalText()))
                .put("args", query.arguments())
                .put("state", Value.of(suppliers.isEmpty() ? "waiting" : isComplete ? "complete" : "syncing"))
                .put("links", links.build())
                .build();
    }
}
