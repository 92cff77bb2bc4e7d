package io.ibid.core.sync.send;

import io.ibid.core.crdt.Known;
import io.ibid.core.env.Logs;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.image.RetainedDocuments.Entry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.Deliveries;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Offers the {@link RetainedDocuments} to one remote peer, on the live lane, and finds out which of them it has. Every CUT waits until all
 * that are retained in its snapshot were offered, so no acknowledgement passes an evicted change unseen.
 *
 * <p>A server accepts everything: it is sent the copies, and its ACK confirms them. Any other peer also acknowledges documents that it drops
 * as unwanted, so only a digest confirms: the peer acknowledges a digest if it has that version, and otherwise states in NEED what it has. It
 * is then sent the copy if it has an older version or subscribes to it, and after the ACK a second digest.
 *
 * <p>The maps hold at most one entry for each retained document. Loop only.
 */
final class RetainedOffers {
    private static final Logger log = Logs.of(RetainedOffers.class);

    private final SendContext context;
    private final RemotePeer remote;
    private final SendLanes lanes;

    /** The last entry that the scan has passed; null before the first. */
    private @Nullable Entry position;

    private Scan scan = Scan.BEHIND;

    /** The next step for each document that the remote peer's answers have named. */
    private final NavigableMap<DocumentKey, Step> queued = new TreeMap<>();

    /** Sent since the last CUT. */
    private final Map<DocumentKey, Offer> open = new TreeMap<>();

    /** Closed by a CUT whose unit is not acknowledged yet. */
    private final Map<DocumentKey, Offer> closed = new TreeMap<>();

    private enum Scan {
        /** There may be entries after the position. */
        BEHIND,
        CAUGHT_UP,
        /** Starts again from the first entry after the next ACK. Not earlier: a document may be needed only a few times in one unit. */
        RESTART_PENDING
    }

    private enum Step {
        FIRST_DIGEST,
        COPY_IF_SELECTED,
        COPY,
        SECOND_DIGEST
    }

    /** @param commit of the copy that was offered: a later eviction of the document replaces it */
    private record Offer(Step step, long commit) {}

    RetainedOffers(SendContext context, SendLanes lanes) {
        this.context = context;
        this.remote = context.remote();
        this.lanes = lanes;
    }

    /** Called after a commit that has evicted documents, and may have retained some. */
    void onEviction() {
        if (scan == Scan.CAUGHT_UP) {
            scan = Scan.BEHIND;
        }
    }

    /** Offers all documents again, because the remote peer's subscriptions or our sync scopes have changed. */
    void restart(boolean isUnitInFlight) {
        if (isUnitInFlight) {
            scan = Scan.RESTART_PENDING;
        } else {
            position = null;
            scan = Scan.BEHIND;
        }
    }

    boolean isCaughtUp() {
        return scan == Scan.CAUGHT_UP && queued.isEmpty();
    }

    /** Appends the next offers to the live lane. Returns whether nothing is left to offer in this snapshot. */
    boolean offerNext(Published snapshot) {
        if (isCaughtUp()) {
            return true;
        }
        RetainedDocuments retained = snapshot.retained();
        while (!queued.isEmpty()) {
            if (stream().isFull()) {
                return false;
            }
            Map.Entry<DocumentKey, Step> next = queued.pollFirstEntry();
            offer(retained, next.getKey(), next.getValue());
        }
        return continueScan(retained);
    }

    private boolean continueScan(RetainedDocuments retained) {
        List<Entry> entries = retained.after(position, SyncThreshold.CHANGE_SCAN_ENTRIES.intValue());
        for (Entry entry : entries) {
            if (stream().isFull()) {
                return false;
            }
            position = entry;
            if (lanes.covers(entry.key().collection())) {
                offer(retained, entry.key(), firstStep());
            }
        }
        if (SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(entries.size())) {
            return false;
        }
        if (scan == Scan.BEHIND) {
            scan = Scan.CAUGHT_UP;
        }
        return true;
    }

    private Step firstStep() {
        return remote.isServer() ? Step.COPY_IF_SELECTED : Step.FIRST_DIGEST;
    }

    private void offer(RetainedDocuments retained, DocumentKey key, Step step) {
        Record copy = context.mayShare(key) ? retained.get(key) : null;
        if (copy == null || (step == Step.COPY_IF_SELECTED && !lanes.selects(copy))) {
            return;
        }
        boolean isDigest = step == Step.FIRST_DIGEST || step == Step.SECOND_DIGEST;
        // A copy that cannot be sent counts as refused for good, like those that a server refuses.
        if (stream().write(copy, Known.NOTHING, isDigest) || remote.isServer()) {
            open.put(key, new Offer(isDigest ? step : Step.COPY, copy.commit()));
        } else {
            context.setAside().clearIfGone(key);
        }
    }

    private SendStream stream() {
        return lanes.live().stream();
    }

    void onCut() {
        closed.putAll(open);
        open.clear();
    }

    /** A remote peer asks by FORGET for what it has refused and would accept now. */
    void on(Message.Forget forget) {
        forget.documents().stream()
                .filter(context.setAside()::isListed)
                .forEach(key -> queued.putIfAbsent(key, firstStep()));
    }

    /** The remote peer has dropped all entries of these documents from the unit. */
    void on(Message.Need need) {
        for (Message.NeededDocument wanted : need.documents()) {
            Offer offer = closed.remove(wanted.key());
            if (offer != null && offer.step != Step.SECOND_DIGEST) {
                queued.put(wanted.key(), wanted.vector().isEmpty() ? Step.COPY_IF_SELECTED : Step.COPY);
            }
        }
    }

    /**
     * The remote peer has left these documents out of the unit that it is about to acknowledge. A server's refusal is final, so its ACK
     * releases the copy, unless only the timestamp was too far ahead. All other copies stay.
     */
    void on(Message.Refused refused) {
        Map<DocumentKey, Offer> discarded = new TreeMap<>();
        for (Message.Refusal refusal : refused.documents()) {
            Offer offer = closed.remove(refusal.key());
            if (offer != null && remote.isServer() && refusal.reason() != SetAsideReason.CLOCK) {
                if (discarded.isEmpty()) {
                    log.warn(
                            "server {} refuses evicted document {} in {} ({}): its unsynced changes are discarded, as are those of others like it",
                            remote.peerKey(),
                            refusal.key().id(),
                            refusal.key().collection(),
                            refusal.reason().label());
                }
                discarded.put(refusal.key(), offer);
            }
        }
        if (refused.isTruncated()) {
            // Any other one may have been refused too. With fewer refusals, the next round will tell.
            closed.clear();
            scan = discarded.isEmpty() ? scan : Scan.RESTART_PENDING;
        }
        closed.putAll(discarded);
    }

    /** Releases the copies whose delivery the ACK confirms, and queues the second digests. */
    void onAck() {
        Deliveries deliveries = context.host().deliveries();
        List<Entry> confirmed = new ArrayList<>();
        List<DocumentKey> lacking = new ArrayList<>();
        closed.forEach((key, offer) -> {
            if (!deliveries.endsAt(remote.isServer(), key.collection())) {
                if (offer.step == Step.COPY) {
                    lacking.add(key);
                }
            } else if (offer.step != Step.COPY || remote.isServer()) {
                confirmed.add(new Entry(offer.commit, key));
            } else if (!open.containsKey(key)) {
                // An open offer may be of a newer copy. A NEED of that one must not pass for a refusal of this one.
                queued.put(key, Step.SECOND_DIGEST);
            }
        });
        closed.clear();
        deliveries.release(confirmed);
        // The remote peer assumes that we hold what we sent it. A release reports the eviction again by itself.
        if (!lacking.isEmpty()) {
            context.session().reportEvicted(lacking);
        }
        if (scan == Scan.RESTART_PENDING) {
            restart(false);
        }
    }
}
