package io.ibid.core.sync.send;

import io.ibid.core.crdt.Known;
import io.ibid.core.env.Logs;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.image.RetainedDocuments.Entry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SyncHost;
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
 * <p>A server takes everything: it is sent the copies, and its ACK confirms them. Any other peer also acknowledges documents that it drops
 * as unwanted, so only a digest confirms: the peer acknowledges a digest if it has that version, and otherwise says in NEED what it has. It
 * is then sent the copy if it has an older version or subscribes to it, and after the ACK a second digest.
 *
 * <p>The maps hold at most one entry for each retained document. Loop only.
 */
final class RetainedOffers {
    private static final Logger log = Logs.of(RetainedOffers.class);
    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final SendLanes lanes;
    private final OutwardGate gate;
    private final OutgoingSetAside setAside;

    /** The last entry that was looked at; null before the first. */
    private @Nullable Entry position;

    private Scan scan = Scan.BEHIND;

    /** What the remote peer's answers ask for. */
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

    RetainedOffers(
            SyncHost host,
            SessionContext session,
            RemotePeer partner,
            SendLanes lanes,
            OutwardGate gate,
            OutgoingSetAside setAside) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.lanes = lanes;
        this.gate = gate;
        this.setAside = setAside;
    }

    /** A commit has evicted documents, and may have retained some. */
    void evicted() {
        if (scan == Scan.CAUGHT_UP) {
            scan = Scan.BEHIND;
        }
    }

    /** The remote peer's queries or our sync scopes have changed, so it may take other documents than before. */
    void interestChanged(boolean isUnitInFlight) {
        if (isUnitInFlight) {
            scan = Scan.RESTART_PENDING;
        } else {
            position = null;
            scan = Scan.BEHIND;
        }
    }

    /** Appends the next offers to the live lane. Returns whether nothing is left to offer in this snapshot. */
    boolean gather(Published snapshot) {
        if (scan == Scan.CAUGHT_UP && queued.isEmpty()) {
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
        return scanOn(retained);
    }

    private boolean scanOn(RetainedDocuments retained) {
        List<Entry> entries = retained.after(position, SyncThreshold.CHANGE_SCAN_ENTRIES.intValue());
        for (Entry entry : entries) {
            if (stream().isFull()) {
                return false;
            }
            position = entry;
            if (lanes.concern(entry.key().collection())) {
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
        return partner.isServer() ? Step.COPY_IF_SELECTED : Step.FIRST_DIGEST;
    }

    private void offer(RetainedDocuments retained, DocumentKey key, Step step) {
        Record copy = gate.wouldAdmit(key) ? retained.get(key) : null;
        if (copy == null || (step == Step.COPY_IF_SELECTED && !lanes.select(copy))) {
            return;
        }
        boolean isDigest = step == Step.FIRST_DIGEST || step == Step.SECOND_DIGEST;
        // A copy that cannot be sent counts as refused for good, like those that a server refuses.
        if (stream().write(copy, Known.NOTHING, isDigest) || partner.isServer()) {
            open.put(key, new Offer(isDigest ? step : Step.COPY, copy.commit()));
        } else {
            setAside.missing(key);
        }
    }

    private SendStream stream() {
        return lanes.live().stream();
    }

    void cut() {
        closed.putAll(open);
        open.clear();
    }

    /** A remote peer asks by FORGET for what it has refused and would accept now. */
    void on(Message.Forget forget) {
        forget.documents().stream().filter(setAside::isListed).forEach(key -> queued.putIfAbsent(key, firstStep()));
    }

    /** The remote peer has dropped all entries of these documents from the unit. */
    void on(Message.Need need) {
        for (Message.Wanted wanted : need.documents()) {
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
            if (offer != null && partner.isServer() && refusal.reason() != SetAsideReason.CLOCK) {
                if (discarded.isEmpty()) {
                    log.warn(
                            "server {} refuses evicted document {} in {} ({}): its unsynced changes are discarded, as are those of others like it",
                            partner.peerKey(),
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

    /** The remote peer has acknowledged the unit. */
    void acknowledged() {
        List<Entry> confirmed = new ArrayList<>();
        List<DocumentKey> taken = new ArrayList<>();
        closed.forEach((key, offer) -> {
            if (offer.step == Step.COPY && !partner.isServer()) {
                queued.put(key, Step.SECOND_DIGEST);
            } else if (host.deliveries().endsAt(partner.isServer(), key.collection())) {
                confirmed.add(new Entry(offer.commit, key));
            } else if (offer.step == Step.SECOND_DIGEST) {
                taken.add(key);
            }
        });
        closed.clear();
        host.deliveries().release(confirmed);
        // The remote peer takes this side to have what it was sent from here. A release reports the eviction again by
        // itself.
        if (!taken.isEmpty()) {
            session.reportEvicted(taken);
        }
        if (scan == Scan.RESTART_PENDING) {
            interestChanged(false);
        }
    }
}
