package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.wire.ByLane;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open lanes of a sender. The live lane, number 0, carries the complete subscriptions. Each set of subscriptions
 * that is still behind has a backfill lane, so that a long backfill does not delay live changes. A backfill lane ends
 * with the CUT that completes it, and its subscriptions move to the live lane. Loop only.
 */
final class SendLanes {
    private final SendContext context;
    private final BackfillOrder order;

    /** The stream of each lane number that was ever used. A backfill lane that reuses a number continues its stream. */
    private final ByLane<SendStream> streams = new ByLane<>();

    private final SendLane live;

    /**
     * The live lane, then the backfill lanes in the order of their opening. Replaced on change, so callers may iterate
     * freely.
     */
    private List<SendLane> all;

    SendLanes(SendContext context) {
        this.context = context;
        this.order = new BackfillOrder(context);
        this.live = newLane(0);
        this.all = List.of(live);
    }

    private SendLane newLane(int number) {
        return new SendLane(context, order, streams.get(number, n -> new SendStream(n, context, this::takeTagChanges)));
    }

    SendLane live() {
        return live;
    }

    List<SendLane> all() {
        return all;
    }

    /** Returns the lane that carries the subscription. */
    SendLane of(RemoteSubscription subscription) {
        return all.stream()
                .filter(lane -> lane.subscriptions().contains(subscription.id()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no lane of " + all + " carries " + subscription));
    }

    /**
     * Asserts that the lanes carry exactly these subscriptions, each on one lane except the wildcard, and that those of
     * the live lane are complete. It visits them all, so it is called only when subscriptions have moved.
     */
    void assertPlacement(List<RemoteSubscription> subscriptions) {
        long placed = 0;
        for (RemoteSubscription subscription : subscriptions) {
            int carriers = 0;
            for (SendLane lane : all) {
                carriers += lane.subscriptions().contains(subscription.id()) ? 1 : 0;
            }
            if (carriers == 0 || (carriers > 1 && subscription.query() != null)) {
                throw new AssertionError(subscription + " is on " + carriers + " of the lanes " + all);
            }
            if (!subscription.isComplete() && live.subscriptions().contains(subscription.id())) {
                throw new AssertionError("the live lane " + live + " carries the incomplete " + subscription);
            }
            placed += carriers;
        }
        long carried = all.stream()
                .mapToLong(lane -> lane.subscriptions().all().size())
                .sum();
        if (carried != placed) {
            throw new AssertionError("the lanes " + all + " carry " + (carried - placed) + " removed subscriptions");
        }
    }

    // ---- opening and closing

    /** Returns a new backfill lane, or the newest one if all numbers are in use. */
    SendLane allocateBackfill() {
        for (int number = 1; number < Limits.LANES; number++) {
            if (!isOpen(number)) {
                SendLane lane = newLane(number);
                all = Stream.concat(all.stream(), Stream.of(lane)).toList();
                return lane;
            }
        }
        return all.getLast();
    }

    private boolean isOpen(int number) {
        return all.stream().anyMatch(lane -> lane.number() == number);
    }

    /**
     * Rescans collections that a sync scope withheld until now. Their live subscriptions move to a backfill lane, so
     * that other changes need not wait. Returns that lane, or null if no subscription has moved.
     */
    @Nullable
    SendLane reopen(List<String> collections) {
        SendLane backfill = null;
        for (String collection : collections) {
            for (SendLane lane : all) {
                if (!lane.subscriptions().covers(collection)) {
                    continue;
                }
                if (lane == live) {
                    backfill = backfill == null ? allocateBackfill() : backfill;
                    live.subscriptions().reopenOn(backfill.subscriptions(), collection);
                } else {
                    lane.subscriptions().reopen(collection);
                    lane.rewindTo(0);
                }
            }
        }
        return backfill;
    }

    /** @param completed the backfill lane that the CUT has closed together with the live lane, if any */
    void onCut(long commit, @Nullable SendLane completed) {
        if (completed != null) {
            completed.stream().onCut();
            completed.dropShortlist();
            live.subscriptions().absorb(completed.subscriptions());
            all = all.stream().filter(lane -> lane != completed).toList();
        }
        live.onCut(commit);
        context.staging().onCut(hasBackfill());
        if (!hasBackfill()) {
            order.reset();
        }
    }

    void close() {
        all.forEach(SendLane::dropShortlist);
        all.forEach(lane -> lane.stream().close());
    }

    // ---- the remote peer's messages

    void on(Message.Credit credit) {
        SendStream stream = streams.find(credit.lane());
        if (stream == null) {
            throw new ProtocolException("CREDIT on lane " + credit.lane() + ", which was never open");
        }
        stream.on(credit);
    }

    void removeSubscriptions(List<Long> ids) {
        all.forEach(lane -> lane.subscriptions().removeAll(ids));
    }

    /**
     * Records that the remote peer has evicted the document, and sends the document again if a subscription still
     * selects it.
     */
    void enqueueEvicted(DocumentKey key) {
        context.evictions().add(key);
        for (SendLane lane : all) {
            if (lane.subscriptions().covers(key.collection())) {
                lane.enqueueEvicted(key);
            }
        }
    }

    /** Returns the filter tags that the next CHUNK or CUT must carry. */
    SortedMap<String, Long> takeTagChanges() {
        return context.tags().takeChanges(this::covers);
    }

    // ---- state of all lanes

    /**
     * Returns the live lane, and then the backfills that have sent least first. They share one pacing window, and a
     * large backfill must not starve the others. So a receiver makes a backfill urgent by giving it a new lane.
     */
    List<SendLane> inSendingOrder() {
        if (!hasBackfill()) {
            return all;
        }
        return all.stream()
                .sorted(Comparator.comparingLong(
                        lane -> lane == live ? -1 : lane.stream().bytesSinceCut()))
                .toList();
    }

    boolean hasBackfill() {
        return all.size() > 1;
    }

    /**
     * Returns whether a CUT may close this lane and the live lane. While no subscription is complete, a CUT must
     * complete one. Otherwise the remote peer would apply the live lane's documents without those that they depend on.
     */
    boolean mayCut(SendLane lane) {
        return !live.subscriptions().isEmpty()
                || !lane.subscriptions().isEmpty()
                || all.stream().allMatch(other -> other.subscriptions().isEmpty());
    }

    boolean hasReopenedCollection() {
        return all.stream().anyMatch(lane -> lane.subscriptions().hasReopenedCollection());
    }

    /** Returns whether any subscription is on the collection. */
    boolean covers(String collection) {
        return all.stream().anyMatch(lane -> lane.subscriptions().covers(collection));
    }

    /** Returns whether any subscription selects the document. */
    boolean selects(Record record) {
        return all.stream()
                .anyMatch(lane -> lane.subscriptions().selects(record.key().collection(), record));
    }

    boolean areFlushed() {
        return all.stream().allMatch(lane -> lane.stream().isFlushed());
    }

    List<SendLane> withFullQueue() {
        return all.stream().filter(SendLane::hasFullQueue).toList();
    }

    int queuedEvictions() {
        return all.stream().mapToInt(SendLane::queuedEvictions).sum();
    }

    /** Returns the scan position of each lane that has subscriptions. */
    List<BacklogEstimate.Position> positions() {
        return all.stream()
                .filter(lane -> !lane.subscriptions().isEmpty())
                .map(SendLane::position)
                .toList();
    }
}
