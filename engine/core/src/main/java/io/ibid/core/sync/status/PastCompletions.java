package io.ibid.core.sync.status;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds {@code was_complete}: whether a subscription was complete under the present read rules, and nothing of its
 * collection was evicted since. The stored resume tokens tell that after a restart, but may be a minute old, so this class
 * also remembers what the status has said. Any thread, unless a method says otherwise.
 */
final class PastCompletions {
    private final SyncHost host;
    private final Supplier<List<PeerStatus>> peers;
    private final AtomicLong evictingCommits = new AtomicLong();

    /** The last status whose sources had caught up; null before the first. */
    private volatile @Nullable CaughtUpStatus last;

    /** @param commit our newest commit at that moment */
    private record CaughtUpStatus(SubscriptionStatuses statuses, long commit) {}

    PastCompletions(SyncHost host, Supplier<List<PeerStatus>> peers) {
        this.host = host;
        this.peers = peers;
    }

    /** Loop only. */
    void onRefreshed(SubscriptionStatuses statuses) {
        if (statuses.areSourcesCaughtUp()) {
            try (Published now = host.published()) {
                last = new CaughtUpStatus(statuses, now.commitId());
            }
        }
    }

    void onEviction() {
        evictingCommits.incrementAndGet();
    }

    Object stamp(Published now) {
        return List.of(evictingCommits.get(), readRulesSince(now));
    }

    private static long readRulesSince(Published now) {
        LoginTable.ReadRules rules = LoginTable.readRules(now.image());
        return rules == null ? 0 : rules.since();
    }

    List<Value.Struct> rows(List<SubscriptionStatus> subscriptions) {
        if (subscriptions.stream().allMatch(SubscriptionStatus::isComplete)) {
            return subscriptions.stream().map(each -> each.row(true)).toList();
        }
        try (Published now = host.published()) {
            Evidence evidence = new Evidence(now);
            return subscriptions.stream()
                    .map(each -> each.row(each.isComplete() || evidence.wasComplete(each)))
                    .toList();
        }
    }

    private record SenderToken(boolean isOfServer, ResumeToken token) {}

    /** What one snapshot shows. */
    private final class Evidence {
        private final Published now;
        private final long rulesSince;
        private final List<PeerStatus> servers =
                peers.get().stream().filter(PeerStatus::isServer).toList();
        private final List<SenderToken> tokens = new ArrayList<>();

        /** By collection; read on first use. */
        private @Nullable Map<String, Long> lastEvictions;

        Evidence(Published now) {
            this.now = now;
            this.rulesSince = readRulesSince(now);
            now.tokens().forEach((sender, stored) -> {
                if (rulesSince == 0 || stored.ownCommit() > rulesSince) {
                    addToken(sender, stored.bytes());
                }
            });
        }

        private void addToken(StoreId sender, byte[] stored) {
            try {
                boolean isOfServer = servers.stream().anyMatch(server -> sender.equals(server.storeId()));
                tokens.add(new SenderToken(isOfServer, ResumeToken.decode(stored)));
            } catch (MalformedException unreadable) {
                // The token proves nothing. The next session with this sender reports it, and starts from the
                // beginning.
            }
        }

        boolean wasComplete(SubscriptionStatus subscription) {
            QueryKey key = QueryKey.of(subscription.query());
            CaughtUpStatus said = last;
            long commit = said != null
                            && (rulesSince == 0 || said.commit > rulesSince)
                            && said.statuses.isCompleteAtAllSources(key)
                    ? said.commit
                    : -1;
            boolean needsServer = awaitsServer(subscription);
            for (SenderToken each : tokens) {
                if ((each.isOfServer || !needsServer) && each.token.complete().contains(key)) {
                    commit = Math.max(commit, each.token.asOf());
                }
            }
            return commit >= 0 && lastEvictionIn(subscription.query().collection()) <= commit;
        }

        /** An empty neighbour may have completed the query while the server is still being dialled, or sends its backfill. */
        private boolean awaitsServer(SubscriptionStatus subscription) {
            return (subscription.awaitsDial()
                            && host.deliveries()
                                    .endsAtServer(subscription.query().collection()))
                    || subscription.sources().stream()
                            .anyMatch(source -> servers.stream()
                                    .anyMatch(server -> server.key().equals(source.key())));
        }

        /** Omits the documents that the login may not read, which no subscription brings back. */
        private long lastEvictionIn(String collection) {
            if (lastEvictions == null) {
                Map<String, Long> found = new TreeMap<>();
                Permissions rights = LoginTable.presentPermissions(now.image());
                now.image().scanEvictions(0, (key, commit) -> {
                    if (rights.mayRead(key.collection(), key.id())) {
                        found.merge(key.collection(), commit, Math::max);
                    }
                    return true;
                });
                lastEvictions = found;
            }
            return lastEvictions.getOrDefault(collection, 0L);
        }
    }
}
