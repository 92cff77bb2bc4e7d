package io.ibid.core.sync.send;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.TombstoneTtl;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.sync.reconcile.Reconciliation;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sender's half of reconciliation, which finds the documents of a subscription that the remote peer lacks. The peer
 * opens one for each subscription without a known position, and for complete subscriptions as anti-entropy. One runs at
 * a time. Loop only; the scans run off the loop.
 *
 * <pre>
 * remote peer            sender                     phase afterwards
 * OPEN (fingerprint) --&gt;                            FINGERPRINTING
 *                    &lt;-- EQUAL or DECLINED          finished
 *                    &lt;-- perhaps ABRIDGED; RANGES   COMPARING_RANGES
 * REPLIES            --&gt;
 *                    &lt;-- RANGES, and so on
 * WANT               --&gt;                            COLLECTING_WANTS
 * last WANT          --&gt;                            LOOKING_UP, then finished
 * PLAIN, at any step --&gt;                            finished: everything is sent
 * </pre>
 */
final class SendReconciliation {
    private sealed interface Phase extends CheckedPhase<Phase> {
        /** A scan computes our fingerprint, and then our ranges if the fingerprints differ. */
        record Fingerprinting() implements Phase {}

        record ComparingRanges(Reconciliation ranges) implements Phase {}

        /** @param wanted the remote peer's version of each document that it wants, by the document's hash */
        record CollectingWants(Map<Long, VersionVector> wanted) implements Phase {}

        /**
         * A scan finds the wanted documents by their hashes. The remote peer is done, and may open its next
         * reconciliations.
         */
        record LookingUp() implements Phase {}

        default boolean awaitsRemotePeer() {
            return this instanceof ComparingRanges || this instanceof CollectingWants;
        }

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Fingerprinting first -> false;
                case ComparingRanges comparing -> this instanceof Fingerprinting;
                case CollectingWants collecting -> this instanceof ComparingRanges;
                case LookingUp lookingUp -> this instanceof CollectingWants;
            };
        }
    }

    /** The reconciliation of one subscription, against our documents at one commit. */
    private static final class Run {
        private final RemoteSubscription subscription;
        private final Selection selection;
        private final long commit;
        private final TombstoneHorizon horizon;
        private Phase phase = new Phase.Fingerprinting();

        private int receivedMessages;

        Run(RemoteSubscription subscription, Selection selection, long commit, TombstoneHorizon horizon) {
            this.horizon = horizon;
            this.subscription = subscription;
            this.selection = selection;
            this.commit = commit;
        }

        void transitionTo(Phase next) {
            phase = phase.transitionTo(next, this);
        }

        @Override
        public String toString() {
            return subscription + ", reconciliation at commit " + commit + " " + phase.name();
        }
    }

    private final SendContext context;
    private final RemoteSubscriptions subscriptions;
    private final SendLanes lanes;
    private final SendPump pump;

    /** The running reconciliation; null for none. A timer or a scan of any other run does nothing. */
    private @Nullable Run current;

    /**
     * The fingerprints of the OPENs that wait for the current run, by subscription id. Empty between events if no run
     * is current.
     */
    private final NavigableMap<Long, Fingerprint> queuedOpens = new TreeMap<>();

    SendReconciliation(SendContext context, RemoteSubscriptions subscriptions, SendLanes lanes, SendPump pump) {
        this.context = context;
        this.subscriptions = subscriptions;
        this.lanes = lanes;
        this.pump = pump;
    }

    // ---- the remote peer's messages

    void on(Message.Recon message) {
        RemoteSubscription subscription = subscriptions.find(message.query());
        if (subscription == null || !(subscription.isReconciling() || subscription.isComplete())) {
            throw outOfTurn(message);
        }
        Run run = current;
        if (run == null) {
            if (!queuedOpens.isEmpty()) {
                throw new AssertionError("the OPEN of query " + queuedOpens.firstKey()
                        + " waits for no reconciliation: " + context.session());
            }
            switch (message.step()) {
                case ReconStep.Open(Fingerprint theirs) -> open(subscription, theirs);
                case ReconStep.Plain plain -> finishWithoutComparing(subscription);
                default -> throw outOfTurn(message);
            }
        } else if (run.subscription == subscription && run.phase.awaitsRemotePeer()) {
            run.receivedMessages++;
            switch (message.step()) {
                case ReconStep.Replies(List<Range> theirs)
                when run.phase instanceof Phase.ComparingRanges(Reconciliation ranges) ->
                    compareRanges(run, ranges, theirs);
                case ReconStep.Want want -> collect(run, want);
                case ReconStep.Plain plain -> finishWithoutComparing(subscription);
                default -> throw outOfTurn(message);
            }
        } else if (run.phase instanceof Phase.LookingUp
                && message.step() instanceof ReconStep.Open(Fingerprint theirs)) {
            enqueueOpen(run, subscription, theirs);
        } else {
            throw outOfTurn(message);
        }
        openQueued();
    }

    private static ProtocolException outOfTurn(Message.Recon message) {
        return new ProtocolException("RECON of query " + message.query() + " out of order");
    }

    /** Abandons the reconciliations of subscriptions that SUBS has removed. */
    void cancel(List<Long> ids) {
        if (current != null && ids.contains(current.subscription.id())) {
            current = null;
        }
        if (!queuedOpens.isEmpty()) {
            ids.forEach(queuedOpens::remove);
            openQueued();
        }
    }

    // ---- opening

    private void enqueueOpen(Run run, RemoteSubscription subscription, Fingerprint theirs) {
        if (queuedOpens.containsKey(subscription.id())
                || (subscription == run.subscription && !subscription.isComplete())) {
            throw new ProtocolException("RECON opens query " + subscription.id() + " again");
        }
        queuedOpens.put(subscription.id(), theirs);
    }

    /** Starts the next queued reconciliation. Must follow every event that can end a run. */
    private void openQueued() {
        while (current == null && !queuedOpens.isEmpty()) {
            Map.Entry<Long, Fingerprint> next = queuedOpens.pollFirstEntry();
            open(Objects.requireNonNull(subscriptions.find(next.getKey())), next.getValue());
        }
    }

    private void open(RemoteSubscription subscription, Fingerprint theirs) {
        if (subscription.isComplete() && !subscription.admitAntiEntropy(context.nowMs())) {
            send(subscription, new ReconStep.Declined());
        } else if (theirs.count() == 0) {
            finishWithoutComparing(subscription);
        } else {
            startRun(subscription, theirs);
        }
    }

    private void assertNoOtherRun(RemoteSubscription subscription) {
        if (current != null && current.subscription != subscription) {
            throw new AssertionError("the reconciliation of " + subscription + " would displace " + current);
        }
    }

    private void startRun(RemoteSubscription subscription, Fingerprint theirs) {
        assertNoOtherRun(subscription);
        Access access = context.access();
        RemotePeer remote = context.remote();
        Published snapshot = context.published();
        Selection selection = Selection.of(subscription.query(), snapshot)
                .within(collection ->
                        access.isInScope(remote, collection) && !subscription.keepsPositionOf(collection));
        Run run = new Run(subscription, selection, snapshot.commitId(), horizonOf(subscription));
        current = run;
        if (selection.collections().stream().allMatch(collection -> access.mayReadAll(remote, collection))
                && reuseReceiversScan(run, theirs)) {
            snapshot.close();
            return;
        }
        offload(
                run,
                () -> scanItems(run, snapshot, access.relayPolicy(remote), theirs),
                snapshot::close,
                ours -> ours.ifPresentOrElse(items -> compareFingerprints(run, items, theirs), () -> decline(run)));
    }

    private TombstoneHorizon horizonOf(RemoteSubscription subscription) {
        long nowMs = context.env().clock().wallMs();
        long keptFrom = TombstoneTtl.oldestHour(context.host().tombstones().hours(), nowMs);
        RemotePeer remote = context.remote();
        return TombstoneHorizon.of(
                new TombstoneHorizon.Party(context.config().isServer(), keptFrom),
                new TombstoneHorizon.Party(remote.isServer(), remote.keepsTombstonesFrom(nowMs)),
                subscription.isComplete());
    }

    /** Runs off the loop. Returns nothing if the subscription selects too many documents. */
    private Optional<ComparedItems> scanItems(Run run, Published snapshot, RelayPolicy relay, Fingerprint theirs) {
        ComparedItems items = new ComparedItems(run.horizon);
        if (!run.selection.addItems(snapshot, context.key().hash(), context.readable(), relay, items::setOf)) {
            return Optional.empty();
        }
        items.inferPurgedHours(theirs.count());
        return Optional.of(items);
    }

    /**
     * Both directions of a session often reconcile the same documents. Finishes the run if our receiver's fingerprint
     * of them equals the remote peer's, or restarts the run after the receiver's scan if that is in progress. Returns
     * false if the run needs its own scan.
     */
    private boolean reuseReceiversScan(Run run, Fingerprint theirs) {
        if (theirs.equals(context.key().fingerprint(run.selection, run.commit))) {
            send(run.subscription, new ReconStep.Equal());
            finish(run.subscription, run.commit, List.of());
            return true;
        }
        return context.key()
                .awaitScan(run.selection, run.commit, () -> continueRun(run, () -> startRun(run.subscription, theirs)));
    }

    // ---- comparing

    /** Declines the reconciliation, because the subscription selects too many documents to compare. */
    private void decline(Run run) {
        sendWithTimeout(run, new ReconStep.Declined());
        finishWithoutComparing(run.subscription);
    }

    private void compareFingerprints(Run run, ComparedItems items, Fingerprint theirs) {
        Fingerprint ours = items.compared().fingerprint();
        if (Ablation.RECONCILE_BY_COUNT.isOn() ? ours.count() == theirs.count() : ours.equals(theirs)) {
            sendWithTimeout(run, new ReconStep.Equal());
            finish(run.subscription, run.commit, List.of());
            return;
        }
        offload(run, () -> new Reconciliation(items.compared().build(), false), () -> {}, ranges -> {
            run.transitionTo(new Phase.ComparingRanges(ranges));
            if (items.isAbridged() && !run.selection.isFiltered()) {
                send(run.subscription, new ReconStep.Abridged());
            }
            sendWithTimeout(run, new ReconStep.Ranges(ranges.open()));
        });
    }

    private void compareRanges(Run run, Reconciliation ranges, List<Range> theirs) {
        long maxMessages = 2 * SyncThreshold.RECONCILIATION_ROUNDS.value();
        if (run.receivedMessages > maxMessages) {
            throw new ProtocolException(
                    "RECON of query " + run.subscription.id() + " takes more than " + maxMessages + " messages");
        }
        List<Range> ours;
        try {
            ours = ranges.respondTo(theirs);
        } catch (IllegalArgumentException e) {
            throw new ProtocolException("RECON with " + e.getMessage());
        }
        sendWithTimeout(run, new ReconStep.Ranges(ours));
    }

    private void collect(Run run, ReconStep.Want want) {
        if (run.phase instanceof Phase.ComparingRanges) {
            run.transitionTo(new Phase.CollectingWants(new TreeMap<>()));
        }
        Map<Long, VersionVector> wanted = ((Phase.CollectingWants) run.phase).wanted();
        want.documents().forEach(document -> wanted.put(document.hash(), document.vector()));
        long maxWanted = SyncThreshold.RECONCILIATION_WANTED.value() * 6 / 5;
        if (wanted.size() > maxWanted) {
            throw new ProtocolException(FaultCode.LIMIT, "RECON wants more than " + maxWanted + " documents");
        }
        if (!want.isLast()) {
            return;
        }
        if (wanted.isEmpty()) {
            finish(run.subscription, run.commit, List.of());
            return;
        }
        run.transitionTo(new Phase.LookingUp());
        Published snapshot = context.published();
        List<Message.NeededDocument> missing = new ArrayList<>();
        Runnable release = () -> {
            snapshot.close();
            if (run.subscription.isComplete()) { // even if the session has ended: the next round is a day away
                context.repairs()
                        .store(missing.stream().map(Message.NeededDocument::key).toList());
            }
        };
        offload(
                run,
                () -> missing.addAll(lookUpWithUnselectedCopies(run, wanted, snapshot)),
                release,
                found -> finish(run.subscription, run.commit, missing));
    }

    /** Runs off the loop. Returns the wanted documents of which we have changes that the remote peer lacks. WANT may also name copies that no query selects, so the whole collection is searched. */
    private List<Message.NeededDocument> lookUpWithUnselectedCopies(
            Run run, Map<Long, VersionVector> wanted, Published snapshot) {
        List<Message.NeededDocument> missing = new ArrayList<>();
        run.selection.find(
                snapshot,
                context.key().hash(),
                context.readable(),
                wanted.keySet(),
                Selection.SearchScope.COLLECTION,
                (record, hash) -> {
                    VersionVector named = Objects.requireNonNull(wanted.get(hash));
                    if (run.horizon.hasExpired(record) && named.size() == 0) {
                        return;
                    }
                    VersionVector theirs = RelayPolicy.baseForWanted(named);
                    // Where the versions differ, the remote peer's may be the newer one.
                    if (!record.vv().isAtMost(theirs)) {
                        missing.add(new Message.NeededDocument(record.key(), theirs));
                    }
                });
        return missing;
    }

    // ---- finishing

    /**
     * Treats the remote peer as having nothing. A backfill then sends all that the subscription selects; anti-entropy
     * sends nothing.
     */
    private void finishWithoutComparing(RemoteSubscription subscription) {
        finish(subscription, 0, List.of());
    }

    /**
     * Ends the run. The remote peer has every document that the subscription selected at the commit, except the missing
     * ones.
     */
    private void finish(RemoteSubscription subscription, long commit, List<Message.NeededDocument> missing) {
        assertNoOtherRun(subscription);
        current = null;
        SendLane lane = lanes.of(subscription);
        if (subscription.isComplete()) {
            for (Message.NeededDocument document : missing) {
                if (context.repairs().add(document.key())) {
                    lanes.live().enqueueNeeded(document);
                }
            }
        } else {
            missing.forEach(lane::enqueueNeeded);
            lane.finishReconciliation(subscription, commit);
        }
        pump.wake();
    }

    // ---- effects

    private void send(RemoteSubscription subscription, ReconStep step) {
        context.session().send(new Message.Recon(subscription.id(), step));
    }

    private void sendWithTimeout(Run run, ReconStep step) {
        send(run.subscription, step);
        int received = run.receivedMessages;
        context.startRequestTimeout("RECON", () -> current == run && run.receivedMessages == received);
    }

    /**
     * Does the work off the loop. Back on the loop it always calls {@code release}, and then continues the run with the
     * result.
     */
    private <T> void offload(Run run, Supplier<T> work, Runnable release, Consumer<T> then) {
        AtomicReference<T> result = new AtomicReference<>();
        context.env().offload().run(() -> result.set(work.get()), failure -> {
            release.run();
            continueRun(run, () -> {
                if (failure == null) {
                    then.accept(Objects.requireNonNull(result.get()));
                } else {
                    context.session().fail(FaultCode.BUSY, "the store cannot be read: " + failure.getMessage());
                }
            });
        });
    }

    /** Runs the step as an event of the session, unless the run was cancelled meanwhile. */
    private void continueRun(Run run, Runnable step) {
        context.session().whenRightsAreCurrent(() -> {
            if (current == run) {
                step.run();
                openQueued();
            }
        });
    }
}
