package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionMatcher;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.progress.AntiEntropyRound;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.reconcile.Slice;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which queries are reconciled and why, and runs one {@link QueryReconciliation} at a time. A query is
 * reconciled when it has no valid resume token, and again in each round of {@link AntiEntropy}. Loop only.
 */
final class ReceiveReconciliation {
    /**
     * If we have so many times more documents than the sender, receiving all of the sender's is cheaper than scanning
     * our own.
     */
    private static final int OWN_PER_REMOTE_MAX = 8;

    /** The bytes that the two peers exchange to find one document that we lack. */
    private static final int BYTES_PER_DIFFERENCE = 35;

    private static final long PRECEDENCE_POLL_MS = 250;

    /** An anti-entropy round: its unfinished queries, each of which is queued or running, and what follows the last. */
    private record Round(Set<Long> unfinished, Runnable onEnd) {}

    private final ReceiveContext context;
    private final LocalSubscriptions queries;
    private final SessionKey key;
    private final BackfillPrecedence precedence;

    /** Whether the query with this id waits for a more urgent one; see {@link BackfillScheduler}. */
    private final Predicate<Long> isHeld;

    /** The ids of the queries that wait. None starts while a barrier is pending. */
    private final List<Long> queue = new ArrayList<>(0);

    private int pendingBarriers;
    private @Nullable QueryReconciliation running;

    /** By query id: the RESUME_OK of each lane that is held back. Its estimate applies once the lane starts. */
    private final Map<Long, Message.ResumeOk> postponed = new TreeMap<>();

    /** The sender's estimate for the lane that has started last. */
    private long remoteDocuments;

    private long remoteBytes;
    /** How many sessions in a row before this one have ended during a reconciliation. */
    private final int interruptions;

    /** The collections in which the sender may have purged tombstones; null for all collections. */
    private @Nullable Set<String> purgedCollections = new TreeSet<>();

    /** The collections in which the query for all collections has lost its position; null for all. */
    private @Nullable List<String> wildcardCollections;

    /** Null between two anti-entropy rounds. */
    private @Nullable Round round;

    /**
     * The collections whose {@link UnselectedCopies} were named since the latest round started. They are named once for
     * all queries on a collection.
     */
    private final Set<String> copiesNamed = new TreeSet<>();

    /** The purpose of a reconciliation whose sender has reported no purge. */
    private QueryReconciliation.Purpose purposeWithoutPurge = QueryReconciliation.Purpose.FIRST_SYNC;

    ReceiveReconciliation(
            ReceiveContext context,
            LocalSubscriptions queries,
            SessionKey key,
            BackfillPrecedence precedence,
            Predicate<Long> isHeld) {
        this.isHeld = isHeld;
        this.precedence = precedence;
        this.context = context;
        this.queries = queries;
        this.key = key;
        this.interruptions = context.progress().interruptedReconciliations();
    }

    /**
     * Notes that the sender may have purged tombstones of these collections since we last synced; an empty list means
     * all. See {@link SurplusOffer}.
     */
    void offerSurplusOf(List<String> collections) {
        if (collections.isEmpty()) {
            purgedCollections = null;
        } else if (purgedCollections != null) {
            purgedCollections.addAll(collections);
        }
    }

    /**
     * Notes that we have presented no token, so that the sender cannot report a purge. A device purges no tombstone until a
     * server has it, so its server offers only the documents that the device subscribes to, and not those of all tenants.
     */
    void onTokenDropped() {
        if (context.access().serves(context.remote())
                && !context.remote().isServer()
                && !context.remote().claimsServer()) {
            purposeWithoutPurge = QueryReconciliation.Purpose.RESYNC_SUBSCRIBED;
        } else {
            offerSurplusOf(List.of());
        }
    }

    /** Makes the query for all collections compare only these, except in anti-entropy. */
    void restrictWildcardTo(List<String> collections) {
        wildcardCollections = queries.isWanted(Message.Query.EVERYTHING) ? collections : null;
    }

    boolean isWildcardRestricted() {
        return wildcardCollections != null;
    }

    /**
     * Enqueues the queries that the sender starts from nothing. Documents can leave a filtered query, so such a query
     * needs the barrier.
     */
    void enqueue(Message.ResumeOk ok) {
        List<Long> wanted = ok.queries().stream().filter(queries::isWanted).toList();
        queue.addAll(wanted);
        if (wanted.stream().anyMatch(isHeld)) {
            wanted.forEach(id -> postponed.put(id, ok));
        } else {
            useEstimate(ok);
        }
        if (wanted.stream().anyMatch(this::isFiltered)) {
            pendingBarriers++;
            context.barrier(this::onBarrierPassed);
        }
        startNext();
    }

    private void useEstimate(Message.ResumeOk ok) {
        ok.queries().forEach(postponed::remove);
        remoteDocuments = ok.documents();
        remoteBytes = ok.bytes();
        precedence.onLaneOpened(remoteDocuments, remoteBytes);
    }

    private void onBarrierPassed() {
        if (--pendingBarriers < 0) {
            throw new AssertionError("a barrier has passed twice: " + context.session());
        }
        startNext();
    }

    private boolean isFiltered(long id) {
        SubscriptionQuery query = queries.query(id);
        return query != null && !query.isUnfiltered();
    }

    /** Starts an anti-entropy round over complete queries. They stay live meanwhile, and their CUTs continue. */
    void startRound(List<Long> complete, Runnable onEnd) {
        if (!isIdle()) {
            throw new AssertionError("an anti-entropy round started during a reconciliation: " + this);
        }
        if (round != null) {
            throw new AssertionError("the last anti-entropy round has lost the queries " + round.unfinished);
        }
        if (complete.isEmpty()) {
            throw new AssertionError("an anti-entropy round without queries would never end: " + context.session());
        }
        round = new Round(new TreeSet<>(complete), onEnd);
        copiesNamed.clear();
        queue.addAll(complete);
        startNext();
    }

    boolean isIdle() {
        return running == null && queue.isEmpty();
    }

    /** Returns whether one of these queries has not finished its first reconciliation. */
    boolean blocksCutOf(Collection<Long> ids) {
        Predicate<Long> blocks = id -> ids.contains(id) && !isInRound(id);
        return (running != null && blocks.test(running.query()))
                || queue.stream().anyMatch(blocks);
    }

    /** Stops reconciling the queries that are no longer wanted. */
    void dropCancelled() {
        queue.removeIf(id -> !queries.isWanted(id));
        postponed.keySet().removeIf(id -> !queries.isWanted(id));
        if (round != null) {
            round.unfinished.stream()
                    .filter(id -> !queries.isWanted(id))
                    .toList()
                    .forEach(this::leaveRound);
        }
        if (running != null && !queries.isWanted(running.query())) {
            running.cancel();
            running = null;
            startNext();
        }
    }

    void on(Message.Recon message) {
        if (running != null && running.query() == message.query()) {
            precedence.onProgress();
            running.on(message.step());
        } else if (!queries.wasSent(message.query())) {
            throw new ProtocolException("RECON of query " + message.query() + ", which was not opened");
        }
        // Otherwise the query was cancelled while the message was in flight.
    }

    /** Starts the first query that is not held back, unless another is running. */
    void startNext() {
        while (running == null && pendingBarriers == 0 && !queue.stream().allMatch(isHeld)) {
            Long id = queue.stream().filter(isHeld.negate()).findFirst().orElseThrow();
            Message.ResumeOk opening = postponed.get(id);
            if (opening != null) {
                useEstimate(opening);
            }
            if (precedence.mustWait()) {
                pendingBarriers++;
                context.env()
                        .timers()
                        .after(PRECEDENCE_POLL_MS, () -> context.session().event(this::onBarrierPassed));
                return;
            }
            queue.remove(id);
            if (queries.isWanted(id)) {
                precedence.onProgress();
                start(id);
            }
        }
    }

    private void start(long id) {
        Published snapshot = context.published();
        Selection selection = Selection.of(queries.query(id), snapshot);
        if (id == Message.Query.EVERYTHING && wildcardCollections != null && !isInRound(id)) {
            selection = selection.within(wildcardCollections::contains);
        }
        QueryReconciliation.Purpose purpose = purposeOf(id, selection);
        long own = selection.documents(snapshot, context.comparable());
        if (own == 0 || (purpose == QueryReconciliation.Purpose.FIRST_SYNC && isCheaperWhole(selection, own))) {
            // An empty fingerprint asks for everything that the query selects.
            snapshot.close();
            context.session().send(new Message.Recon(id, new ReconStep.Open(Fingerprint.EMPTY)));
            if (purpose == QueryReconciliation.Purpose.ANTI_ENTROPY) {
                context.antiEntropy().finish(queries.keysOf(List.of(id)).first(), null, 0);
                selection.collections().forEach(context.antiEntropy().copiesLeft()::remove);
            }
            leaveRound(id);
            return;
        }

        if (purpose == QueryReconciliation.Purpose.ANTI_ENTROPY) {
            startAntiEntropy(id, selection, snapshot);
            return;
        }
        context.progress().setInterruptedReconciliations(interruptions + 1);
        running = new QueryReconciliation(
                context, key, id, selection, purpose, null, (differences, unnamed) -> onFinished(id));
        if (outlastsSessions(own)
                || (purpose == QueryReconciliation.Purpose.RESYNC_SUBSCRIBED && isCheaperWhole(selection, own))) {
            snapshot.close();
            running.requestAll();
        } else {
            running.start(
                    snapshot,
                    purpose == QueryReconciliation.Purpose.FIRST_SYNC
                            ? null
                            : copiesToName(selection, key.hash(), Collections.emptyMap()));
        }
    }

    private void startAntiEntropy(long id, Selection selection, Published snapshot) {
        AntiEntropyRound progress = context.antiEntropy();
        QueryKey query = queries.keysOf(List.of(id)).first();
        Slice slice = progress.start(query, selection.isFiltered());
        UnselectedCopies copies = copiesToName(selection, progress.copyOrder(), progress.copiesLeft());
        running = new QueryReconciliation(
                context,
                key,
                id,
                selection,
                QueryReconciliation.Purpose.ANTI_ENTROPY,
                slice,
                (differences, unnamed) -> {
                    progress.finish(query, slice, differences);
                    if (unnamed != null) {
                        progress.copiesLeft().put(unnamed.collection(), unnamed.fromHash());
                    } else if (copies != null) {
                        progress.copiesLeft().remove(copies.collection());
                    }
                    onFinished(id);
                });
        running.start(snapshot, copies);
    }

    /** Returns whether receiving all that the query selects costs less than finding out what we lack. */
    private boolean isCheaperWhole(Selection selection, long own) {
        if (SyncThreshold.RECONCILIATION_SURPLUS_DOCUMENTS.isExceededBy(own - OWN_PER_REMOTE_MAX * remoteDocuments)) {
            return true;
        }
        // The estimate ignores conditions. A small reconciliation is always worth a try, since the sets may be equal.
        long savedBytes = selection.isFiltered() ? 0 : BYTES_PER_DIFFERENCE * (remoteDocuments - own);
        return SyncThreshold.RECONCILIATION_BYTES.isExceededBy(savedBytes) && savedBytes > commonBytes(own);
    }

    /**
     * Returns whether to skip the reconciliation because sessions keep ending during it. A reconciliation does not
     * resume, while a plain backfill does. So each interruption doubles the bytes that we are willing to receive
     * needlessly.
     */
    private boolean outlastsSessions(long own) {
        return interruptions > 1
                && SyncThreshold.RECONCILIATION_BYTES.value() << Math.min(interruptions, Integer.SIZE)
                        > commonBytes(own);
    }

    /** Returns the most bytes that a plain backfill spends on documents that we have already. */
    private long commonBytes(long own) {
        return remoteDocuments == 0 ? 0 : Math.min(own, remoteDocuments) * (remoteBytes / remoteDocuments);
    }

    /**
     * Called when changes have arrived on a backfill lane, which shows that the sender has received our last message.
     */
    void onBackfillProgress() {
        precedence.onProgress();
        if (running == null && queue.stream().allMatch(isHeld)) {
            context.progress().setInterruptedReconciliations(0);
        }
    }

    private QueryReconciliation.Purpose purposeOf(long id, Selection selection) {
        if (isInRound(id)) {
            return QueryReconciliation.Purpose.ANTI_ENTROPY;
        }
        boolean mayHavePurged = queries.wasParked(id)
                || purgedCollections == null
                || !Collections.disjoint(purgedCollections, selection.collections());
        return mayHavePurged ? QueryReconciliation.Purpose.RESYNC : purposeWithoutPurge;
    }

    /**
     * Returns the unselected copies to name, or null. They are named in each anti-entropy round, and after a lost
     * resume token, which restarts the interval between rounds.
     */
    private @Nullable UnselectedCopies copiesToName(Selection selection, ItemHash order, Map<String, Long> left) {
        SubscriptionQuery query = selection.query();
        if (query == null || !selection.isFiltered() || copiesNamed.contains(query.collection())) {
            return null;
        }
        String collection = query.collection();
        copiesNamed.add(collection);

        return new UnselectedCopies(
                collection,
                new SubscriptionMatcher(queries.on(collection)),
                context::mayCompare,
                order,
                left.getOrDefault(collection, UnselectedCopies.FIRST_HASH));
    }

    private void onFinished(long id) {
        if (running == null || running.query() != id) {
            throw new AssertionError("query " + id + " was reconciled beside another, or after its end: " + this);
        }
        running = null;
        leaveRound(id);
        startNext();
    }

    private boolean isInRound(long id) {
        return round != null && round.unfinished.contains(id);
    }

    private void leaveRound(long id) {
        Round current = round;
        if (current != null && current.unfinished.remove(id) && current.unfinished.isEmpty()) {
            round = null;
            current.onEnd.run();
        }
    }

    @Override
    public String toString() {
        return "reconciling=" + (running == null ? "none" : "[" + running + "]") + " queued=" + queue.size();
    }
}
