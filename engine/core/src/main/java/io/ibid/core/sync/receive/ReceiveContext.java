package io.ibid.core.sync.receive;

import io.ibid.core.env.Env;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.AntiEntropyRound;
import io.ibid.core.sync.progress.BackfillHistory.HistoryUpdate;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects that every part of one {@link Receiver} works with: the database, the session and the remote peer. Loop
 * only.
 */
record ReceiveContext(
        SyncHost host, ReceiverRegistry registry, SessionContext session, RemotePeer remote, PeerProgress progress) {

    SyncConfig config() {
        return host.config();
    }

    Env env() {
        return host.env();
    }

    Access access() {
        return host.access();
    }

    /** Opens a snapshot of the newest durable state, which the caller closes. */
    Published published() {
        return host.published();
    }

    void refreshStatus() {
        host.refreshStatus();
    }

    /** Shows the error as the remote peer's {@code last_error}. */
    void reportError(String error) {
        host.reportError(remote, error);
    }

    /** Returns the sender's store, under which resume tokens and interrupted backfills are kept. */
    StoreId sender() {
        return remote.storeId();
    }

    /** Returns the queries to which we subscribe at this remote peer now. */
    List<SubscriptionQuery> wanted() {
        boolean isServedByRegion = !host.access().sendsSubscriptionsTo(remote);
        return isServedByRegion ? List.of() : host.subscriptions().queriesFor(remote);
    }

    /** Returns the {@link #wanted} queries by collection. */
    SortedMap<String, List<SubscriptionQuery>> wantedByCollection() {
        return host.access().sendsSubscriptionsTo(remote)
                ? host.subscriptions().queriesByCollectionFor(remote)
                : new TreeMap<>();
    }

    /** Returns whether fingerprints and filters for the remote peer may include the document. Any thread. */
    boolean mayCompare(DocumentKey key) {
        return host.access().mayCompare(remote, key);
    }

    /** Returns the documents for which {@link #mayCompare} is true. Any thread. */
    Permitted comparable() {
        return host.access().comparable(remote);
    }

    /** See {@link PeerProgress#antiEntropy}. */
    AntiEntropyRound antiEntropy() {
        return progress.antiEntropy(env().randomness());
    }

    /** Returns our newest published commit. */
    long head() {
        try (Published published = host.published()) {
            return published.commitId();
        }
    }

    long wallMs() {
        return host.env().clock().wallMs();
    }

    long monotonicMs() {
        return host.env().clock().monotonicMs();
    }

    /**
     * Queues a write of so many staged bytes. A write that takes the lock by itself waits for an iteration of the loop,
     * and with many sessions those iterations are long. So their short writes share the lock.
     */
    void submit(Decision decision, long bytes, Consumer<Decided> done) {
        if (session.isCrowded() && !SyncThreshold.SHARED_UNIT_BYTES.isExceededBy(bytes)) {
            host.writer().submitShared(decision, done);
        } else {
            host.writer().submit(decision, done);
        }
    }

    /** Continues in an event of the session once all writes that were submitted so far are durable and published. */
    void afterPendingWrites(Runnable then) {
        submit(
                head -> Change.NOTHING,
                0,
                decided -> session.whenRightsAreCurrent(() -> {
                    if (decided instanceof Decided.Failed) { // unconfirmed writes may still be published
                        retryLater(() -> afterPendingWrites(then));
                    } else {
                        then.run();
                    }
                }));
    }

    /**
     * Returns whether the sets that the sender has published are in effect in the store. No resume token may be written before
     * that, since it would claim the documents of a lost value.
     */
    boolean areSetsApplied() {
        return !remote.publishesSets() || access().ownSets().isApplied();
    }

    /** Continues in an event of the session once the sets that have arrived so far {@linkplain #areSetsApplied are applied}. */
    void afterSets(Runnable then) {
        access().ownSets()
                .whenApplied(
                        failure -> session.event(failure == null ? then : () -> retryLater(() -> afterSets(then))));
    }

    /** Repeats a write that the storage has rejected, unless the session ends first. */
    void retryLater(Runnable write) {
        host.env().timers().after(StorageRetry.DELAY_MS, () -> session.event(write));
    }

    /**
     * Continues once every change that the sender has ever sent is published, or staged in this session. Only then may
     * we report which documents we hold, because the sender sends a document that has left a query only to peers that
     * hold it. The barrier waits for a unit that is being committed, which is neither staged nor visible. It also ends
     * older sessions, whose links may still carry a unit.
     */
    void barrier(Runnable then) {
        registry.endOtherSessions(sender(), session);
        afterPendingWrites(then);
    }

    /**
     * Runs the scan off the loop, closes the snapshot and continues in an event of the session. A failed scan ends the
     * session.
     */
    <T> void scan(Published snapshot, Supplier<T> work, Consumer<T> then) {
        offload(work, task -> {
            snapshot.close();
            continueWith(task, then);
        });
    }

    /**
     * Runs the work off the loop. {@code done} is called on the loop, even if the work has failed or the session has
     * ended.
     */
    <T> void offload(Supplier<T> work, Consumer<Task<T>> done) {
        Task<T> task = new Task<>();
        host.env().offload().run(() -> task.result = work.get(), failure -> {
            task.failure = failure;
            done.accept(task);
        });
    }

    /** Passes the task's result on in an event of the session, or ends the session if the task has failed. */
    <T> void continueWith(Task<T> task, Consumer<T> then) {
        session.whenRightsAreCurrent(() -> {
            if (task.failure == null) {
                then.accept(Objects.requireNonNull(task.result));
            } else {
                session.fail(FaultCode.BUSY, "the store cannot be read: " + task.failure.getMessage());
            }
        });
    }

    /** The outcome of work that ran off the loop. */
    static final class Task<T> {
        private @Nullable T result;
        private @Nullable Throwable failure;

        /** Empty if the work has failed. */
        Optional<T> result() {
            return Optional.ofNullable(result);
        }
    }

    /** Returns the facts about backfills that must be stored together with this token of the sender. */
    HistoryUpdate historyUpdate(ResumeToken token) {
        return registry.history().updateFor(sender(), token, host.subscriptions()::contains);
    }
}
