package io.ibid.core.sync.receive;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.store.Commit;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.threshold.TransportThreshold;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Holds back a large backfill over Bluetooth while another sender delivers the same query. The links of a radio share
 * its airtime, so three copies take three times as long as one. Afterwards, a reconciliation finds what only the
 * waiting sender has. On any link, it also tells when two senders deliver the same documents. Loop only.
 */
final class BackfillPrecedence {
    /**
     * A backfill waits no longer than it would take at this speed, so that a trickling sender cannot hold it for ever.
     */
    private static final long SLOWEST_BYTES_PER_MS = 4;

    /** The sessions of one database that have begun a backfill, and not yet applied it. */
    static final class Group {
        private final Set<BackfillPrecedence> running = new LinkedHashSet<>();
    }

    private final ReceiveContext context;
    private final Group group;
    private final LocalSubscriptions subscriptions;

    /**
     * The ids of the queries on open backfills. Their keys are costly to compare, so only a session that may wait looks
     * those up.
     */
    private final Supplier<Set<Long>> openQueries;

    /**
     * The queries that this session is delivering. They stay here until the unit is applied, although its CUT closes
     * the lane.
     */
    private Set<Long> runningQueries = Collections.emptySet();

    /** The sender's estimate for the backfill that has started last. */
    private long estimatedDocuments;

    private long progressMs;
    private long waitsUntilMs = Long.MIN_VALUE;

    BackfillPrecedence(ReceiveContext context, LocalSubscriptions subscriptions, Supplier<Set<Long>> openQueries) {
        this.subscriptions = subscriptions;
        this.context = context;
        this.group = context.registry().backfillGroup();
        this.openQueries = openQueries;
    }

    void onLaneOpened(long documents, long estimatedBytes) {
        estimatedDocuments = documents;
        boolean mayWait = context.session().profile() == LinkProfile.BLUETOOTH_LE
                && TransportThreshold.PARALLEL_BACKFILL_BYTES.isExceededBy(estimatedBytes);
        // Queries are reconciled in order, so a small backfill also ends the wait of the backfills before it.
        waitsUntilMs = mayWait ? context.monotonicMs() + estimatedBytes / SLOWEST_BYTES_PER_MS : Long.MIN_VALUE;
        if (!runningQueries.isEmpty()) {
            runningQueries = openQueries.get();
        }
    }

    /**
     * Returns whether the backfill must wait. A session that has begun never waits, so no two sessions wait for each
     * other.
     */
    boolean mustWait() {
        return context.monotonicMs() < waitsUntilMs
                && !group.running.contains(this)
                && group.running.stream()
                        .anyMatch(other -> other.deliversAnyOf(subscriptions.keysOf(openQueries.get())));
    }

    private boolean deliversAnyOf(Set<QueryKey> queries) {
        return !Collections.disjoint(subscriptions.keysOf(runningQueries), queries)
                && !TransportThreshold.STALLED_BACKFILL_MS.isReachedBy(context.monotonicMs() - progressMs);
    }

    /**
     * Returns whether this session probably delivers the documents that another sender's commit has just brought. That
     * commit has more than doubled its collections, and our backfill of them was announced with over half of what they
     * hold now. A progressive batch does not count, because it says nothing about the size of its backfill. Nor does
     * any commit of a server, whose devices each bring their own documents.
     */
    boolean duplicates(Commit commit) {
        if (runningQueries.isEmpty()
                || !commit.isLarge()
                || !context.access().isDevice()
                || context.sender().equals(commit.origin())
                || !context.registry().progressiveSync().isAvailableTo(context.sender())) {
            return false;
        }
        List<String> delivered = subscriptions.keysOf(runningQueries).stream()
                .map(QueryKey::collection)
                .toList();
        if (!delivered.containsAll(commit.collections())) {
            return false;
        }
        long half = documentsOf(commit.collections(), commit.after()) / 2;
        return documentsOf(commit.collections(), commit.before()) < half && estimatedDocuments > half;
    }

    private static long documentsOf(Set<String> collections, Published state) {
        return collections.stream()
                .mapToLong(name -> state.image().count(name).existing())
                .sum();
    }

    void onProgress() {
        progressMs = context.monotonicMs();
        if (runningQueries.isEmpty()) {
            runningQueries = openQueries.get();
            if (!runningQueries.isEmpty()) {
                group.running.add(this);
            }
        }
    }

    /** Called when the session's backfills are applied, or the session has ended. */
    void leave() {
        runningQueries = Collections.emptySet();
        group.running.remove(this);
    }
}
