package io.ibid.core.sync.receive;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.reconcile.ItemSet;
import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.sync.reconcile.Reconciliation;
import io.ibid.core.sync.reconcile.Slice;
import io.ibid.core.sync.reconcile.SortKey;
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
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents of one query that we lack. Each step runs only if the step before it has found a difference:
 *
 * <ol>
 * <li>OPEN carries a fingerprint of all documents that the query selects here. Equal sets cost about twenty bytes.
 * <li>RANGES and REPLIES narrow the difference down to single documents.
 * <li>WANT names the documents that differ, with our version of each.
 * </ol>
 *
 * <p>Loop only; the scans run off the loop.
 */
final class QueryReconciliation {
    private static final int BYTES_PER_WANTED = 9;

    enum Purpose {
        /** We have no position for the query at this sender. */
        FIRST_SYNC,
        /**
         * We have no position either, and the sender may have purged deletions that we have missed, so we make a
         * {@link SurplusOffer}.
         */
        RESYNC,
        /** Like {@link #RESYNC}, but offers only the documents that the sender subscribes to. */
        RESYNC_SUBSCRIBED,
        /**
         * The query is complete and live. Another surplus offer would only repeat the documents that the sender has
         * declined.
         */
        ANTI_ENTROPY
    }

    /** Notified once, unless the reconciliation is cancelled or the session ends. */
    interface Listener {
        /** @param unnamed the unselected copies that WANT had no capacity for; null for none */
        void onFinished(int differences, @Nullable UnselectedCopies unnamed);
    }

    private sealed interface Phase extends CheckedPhase<Phase> {
        /** A scan collects the selected documents. */
        record Fingerprinting() implements Phase {}

        /** OPEN is sent. The items are not sorted yet, since equal sets never need that. */
        record Opened(ItemSet.Builder items) implements Phase {}

        /** The fingerprints differ, and a worker sorts the items. */
        record Sorting() implements Phase {}

        /** We exchange ranges with the sender. */
        record Narrowing(Reconciliation ranges) implements Phase {}

        /** We look up our versions and make the surplus offer. Our last message follows. */
        record Concluding() implements Phase {}

        /** Finished or cancelled. */
        record Ended() implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Fingerprinting first -> false;
                case Opened opened -> this instanceof Fingerprinting;
                case Sorting sorting -> this instanceof Opened;
                case Narrowing narrowing -> this instanceof Sorting;
                case Concluding concluding -> this instanceof Narrowing || this instanceof Fingerprinting;
                case Ended ended -> !(this instanceof Ended);
            };
        }
    }

    /**
     * What the first scan has found.
     *
     * @param items null if the query selects too many documents to reconcile
     */
    private record Inventory(ItemSet.@Nullable Builder items, boolean hasUnselectedCopies) {}

    private final ReceiveContext context;
    private final RelayPolicy relay;

    private final SessionKey key;
    private final long query;
    private final Selection selection;
    private final Purpose purpose;
    private final @Nullable Slice slice;
    private final Listener listener;

    private Phase phase = new Phase.Fingerprinting();
    private int rounds;
    private int differences;

    /** Whether the sender has left its expired tombstones out of the comparison. */
    private boolean isAbridged;

    /** The unselected copies that WANT names besides the differences; null if there are none. */
    private @Nullable UnselectedCopies copies;

    QueryReconciliation(
            ReceiveContext context,
            SessionKey key,
            long query,
            Selection selection,
            Purpose purpose,
            @Nullable Slice slice,
            Listener listener) {
        this.slice = slice;
        this.context = context;
        this.relay = context.access().relayPolicy(context.remote());

        this.key = key;
        this.query = query;
        this.selection = selection;
        this.purpose = purpose;
        this.listener = listener;
    }

    long query() {
        return query;
    }

    /** Scans the snapshot, closes it and sends OPEN. Our sender reuses the fingerprint if it needs the same one. */
    void start(Published snapshot, @Nullable UnselectedCopies candidates) {
        long commit = snapshot.commitId();
        key.onScanStarted(selection, commit);
        Supplier<Inventory> scan = () -> new Inventory(
                selection.items(snapshot, key.hash(), context.comparable(), relay),
                candidates != null && candidates.exist(snapshot));
        context.offload(scan, task -> {
            key.onScanEnded(
                    selection,
                    commit,
                    task.result()
                            .map(Inventory::items)
                            .map(ItemSet.Builder::fingerprint)
                            .orElse(null));
            snapshot.close();
            continueWith(task, inventory -> {
                copies = inventory.hasUnselectedCopies ? candidates : null;
                open(inventory.items);
            });
        });
    }

    /** Requests all documents that the query selects. Called in place of {@link #start}. */
    void requestAll() {
        requestAll(new ReconStep.Open(Fingerprint.EMPTY));
    }

    private void open(ItemSet.@Nullable Builder items) {
        if (items == null) {
            requestAll();
            return;
        }
        Fingerprint own = copies == null ? items.fingerprint() : announceUnselectedCopies(items.fingerprint());
        openWithCountOfUnpurged(items, own);
    }

    /** WANT will name the copies, and is legal only after the fingerprints have differed. */
    private static Fingerprint announceUnselectedCopies(Fingerprint own) {
        return own.mismatching();
    }

    /** Sends OPEN. From the fingerprint's count, the sender infers up to which hour we have purged our tombstones. */
    private void openWithCountOfUnpurged(ItemSet.Builder items, Fingerprint own) {
        phase = phase.transitionTo(new Phase.Opened(items), this);
        send(new ReconStep.Open(own));
        if (own.count() == 0) {
            finish(null);
        }
    }

    void on(ReconStep step) {
        if (!(phase instanceof Phase.Opened || phase instanceof Phase.Narrowing)) {
            throw new ProtocolException("RECON of query " + query + " out of order");
        }
        switch (step) {
            case ReconStep.Equal equal -> finish(null);
            case ReconStep.Declined declined -> {
                offerSurplus(selection::selects, () -> {});
                finish(null);
            }
            case ReconStep.Abridged abridged -> onAbridged();
            case ReconStep.Ranges(List<Range> ranges) -> onRanges(ranges);
            default -> throw new AssertionError("not a step of the sender: " + step);
        }
    }

    private void onAbridged() {
        if (isAbridged || !(phase instanceof Phase.Opened)) {
            throw new ProtocolException("RECON of query " + query + " out of order");
        }
        isAbridged = true;
        if (slice != null) {
            slice.countSurplus();
        }
    }

    private void onRanges(List<Range> ranges) {
        if (phase instanceof Phase.Narrowing(Reconciliation state)) {
            narrow(state, ranges);
        } else if (phase instanceof Phase.Opened(ItemSet.Builder items)) {
            phase = phase.transitionTo(new Phase.Sorting(), this);
            context.offload(
                    () -> new Reconciliation(items.build(), true, slice),
                    task -> continueWith(task, state -> {
                        phase = phase.transitionTo(new Phase.Narrowing(state), this);
                        narrow(state, ranges);
                    }));
        }
    }

    private void narrow(Reconciliation state, List<Range> ranges) {
        List<Range> replies;
        try {
            replies = state.respondTo(ranges);
        } catch (IllegalArgumentException e) {
            throw new ProtocolException("RECON with " + e.getMessage());
        }
        rounds++;
        boolean isOverLimit =
                SyncThreshold.RECONCILIATION_WANTED.isExceededBy(state.wanted().size())
                        || SyncThreshold.RECONCILIATION_ROUNDS.isExceededBy(rounds);
        if (replies.isEmpty() || isOverLimit) {
            conclude(state, replies.isEmpty());
        } else {
            send(new ReconStep.Replies(replies));
        }
    }

    /**
     * Requests the documents that we lack, and those that a filtered query selects only in our version: the sender may
     * have a later version that has left the query. In an abridged comparison it may likewise have a tombstone.
     *
     * <p>When the differences are too many to name, or not all known, a new query is sent whole, and the sender then
     * asks what we hold. A sender cannot do that for a complete query, so anti-entropy repairs as many documents as it
     * may name, and more on the next day.
     */
    private void conclude(Reconciliation state, boolean knowsAllDifferences) {
        SortedSet<Long> surplus = new TreeSet<>(state.surplus());
        surplus.removeAll(state.wanted());
        SortedSet<Long> departed = selection.isFiltered() || isAbridged ? surplus : Collections.emptySortedSet();
        boolean namesAll = knowsAllDifferences
                && !SyncThreshold.RECONCILIATION_WANTED.isExceededBy(
                        state.wanted().size() + departed.size());
        if (!namesAll && purpose != Purpose.ANTI_ENTROPY) {
            requestAll(new ReconStep.Plain());
            return;
        }
        phase = phase.transitionTo(new Phase.Concluding(), this);
        SortedMap<Long, VersionVector> wanted = pickWanted(state.wanted(), departed);
        differences = wanted.size();
        scan(snapshot -> withOwnVersions(wanted, snapshot), versions -> {
            if (surplus.isEmpty()) {
                addCopiesAndFinish(versions);
            } else {
                ItemHash hash = key.hash();
                offerSurplus(record -> surplus.contains(hash.hash(record.key())), () -> addCopiesAndFinish(versions));
            }
        });
    }

    /**
     * Picks as many hashes as WANT may name. The departed ones start at random, since those that the sender simply
     * lacks recur every day.
     */
    private SortedMap<Long, VersionVector> pickWanted(SortedSet<Long> missing, SortedSet<Long> departed) {
        long max = SyncThreshold.RECONCILIATION_WANTED.value();
        long start = missing.size() + departed.size() > max
                ? context.env().randomness().below(Long.MAX_VALUE) << 1
                : Long.MIN_VALUE;
        SortedMap<Long, VersionVector> wanted = new TreeMap<>();
        Stream.of(missing, departed.tailSet(start), departed.headSet(start))
                .flatMap(Collection::stream)
                .limit(max)
                .forEach(hash -> wanted.put(hash, VersionVector.EMPTY));
        return wanted;
    }

    private SortedMap<Long, VersionVector> withOwnVersions(SortedMap<Long, VersionVector> wanted, Published snapshot) {
        selection.find(
                snapshot,
                key.hash(),
                context.comparable(),
                wanted.keySet(),
                // A new query would read the whole collection, only to save the bytes of a rare unselected copy.
                purpose == Purpose.FIRST_SYNC ? Selection.SearchScope.SELECTED : Selection.SearchScope.COLLECTION,
                (record, hash) -> wanted.put(hash, relay.namedInWant(snapshot, record)));
        return wanted;
    }

    private void addCopiesAndFinish(SortedMap<Long, VersionVector> wanted) {
        UnselectedCopies unselected = copies;
        if (unselected == null || (slice != null && !slice.end().equals(SortKey.END))) {
            requestAndFinish(wanted, unselected);
            return;
        }
        long max = Math.min(
                SyncThreshold.RECONCILIATION_WANTED.value(), slice == null ? Long.MAX_VALUE : slice.documents());
        long capacity = Math.max(0, max - wanted.size());
        scan(snapshot -> unselected.page(snapshot, key.hash(), capacity), page -> {
            wanted.putAll(page.vectors());
            requestAndFinish(wanted, page.rest());
        });
    }

    /**
     * Sends WANT and finishes. Anti-entropy first waits until the request has reached the sender, which stores it as
     * repairs.
     */
    private void requestAndFinish(SortedMap<Long, VersionVector> wanted, @Nullable UnselectedCopies unnamed) {
        sendWant(wanted);
        if (purpose == Purpose.ANTI_ENTROPY && !wanted.isEmpty()) {
            context.session().afterRoundTrip(() -> {
                if (!(phase instanceof Phase.Ended)) {
                    finish(unnamed);
                }
            });
        } else {
            finish(unnamed);
        }
    }

    private void sendWant(SortedMap<Long, VersionVector> wanted) {
        if (wanted.size() > SyncThreshold.RECONCILIATION_WANTED.value()) {
            throw new AssertionError("WANT would exceed its limit with " + wanted.size() + " documents: " + this);
        }
        List<ReconStep.Wanted> part = new ArrayList<>();
        int bytes = 0;
        for (Map.Entry<Long, VersionVector> entry : wanted.entrySet()) {
            part.add(new ReconStep.Wanted(entry.getKey(), entry.getValue()));
            bytes += BYTES_PER_WANTED
                    + ListBudget.BYTES_PER_ACTOR * entry.getValue().size();
            if (SyncThreshold.LIST_ITEMS.isReachedBy(part.size())
                    || SyncThreshold.LIST_BYTES.observe(bytes > context.config().listBytesMax())) {
                send(new ReconStep.Want(part, false));
                part = new ArrayList<>();
                bytes = 0;
            }
        }
        send(new ReconStep.Want(part, true));
    }

    /**
     * Gives up with a step that requests all that the query selects. Then any selected document may be one that the
     * sender has purged.
     */
    private void requestAll(ReconStep step) {
        phase = phase.transitionTo(new Phase.Concluding(), this);
        offerSurplus(selection::selects, () -> {
            send(step);
            finish(null);
        });
    }

    private boolean offersSurplus() {
        return purpose == Purpose.RESYNC || purpose == Purpose.RESYNC_SUBSCRIBED;
    }

    /** Makes the surplus offer if the purpose calls for it, and continues unless the query was cancelled meanwhile. */
    private void offerSurplus(Predicate<Record> isSurplus, Runnable then) {
        if (offersSurplus()) {
            SurplusOffer.start(context, selection, purpose, isSurplus, () -> {
                if (!(phase instanceof Phase.Ended)) {
                    then.run();
                }
            });
        } else {
            then.run();
        }
    }

    private <T> void scan(Function<Published, T> work, Consumer<T> then) {
        Published snapshot = context.published();
        context.offload(() -> work.apply(snapshot), task -> {
            snapshot.close();
            continueWith(task, then);
        });
    }

    /** Continues with the task's result, unless the query was cancelled while the task ran. */
    private <T> void continueWith(ReceiveContext.Task<T> task, Consumer<T> then) {
        if (!(phase instanceof Phase.Ended)) {
            context.continueWith(task, then);
        }
    }

    private void send(ReconStep step) {
        context.session().send(new Message.Recon(query, step));
    }

    private void finish(@Nullable UnselectedCopies unnamed) {
        phase = phase.transitionTo(new Phase.Ended(), this);
        listener.onFinished(differences, unnamed);
    }

    void cancel() {
        phase = phase.transitionTo(new Phase.Ended(), this);
    }

    @Override
    public String toString() {
        return "reconciliation of query " + query + " " + purpose + " " + phase.name() + " rounds=" + rounds;
    }
}
