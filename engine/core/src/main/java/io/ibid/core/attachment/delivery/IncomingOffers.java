package io.ibid.core.attachment.delivery;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_ACCEPTED_OFFERS;
import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_OFFERS_IN_FLIGHT;
import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_STALL_MS;
import static io.ibid.core.threshold.ChannelThreshold.AUTO_FETCH_STALL_MS;

import io.ibid.core.attachment.fetch.AttachmentPeer;
import io.ibid.core.attachment.fetch.BlobCodec;
import io.ibid.core.attachment.fetch.BlobMessage.Offer;
import io.ibid.core.attachment.fetch.BlobMessage.Receipt;
import io.ibid.core.attachment.fetch.BlobMessage.Receipt.Outcome;
import io.ibid.core.attachment.fetch.FetchListener;
import io.ibid.core.attachment.fetch.Fetches;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Collector;
import io.ibid.core.attachment.store.Pins;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.ReferenceTrust.Reference;
import io.ibid.core.store.image.References;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Responds to each offer of an undelivered blob with one receipt. A peer at which the delivery can end fetches the blob
 * first. Any other peer forwards the offer toward a server, and the receipt back. Meanwhile the offer counts as a
 * reference, so that a relay needs no document. Nothing is stored, because the sender offers again in its next session.
 * Loop only.
 */
final class IncomingOffers {
    private static final long TICK_MS = 5_000;

    /** A gateway forwards the offers of several devices, and still leaves capacity for other peers. */
    private static final int SENDERS_PER_PEER = 8;

    private final Fetches fetches;
    private final Supplier<Published> published;
    private final Destinations destinations;
    private final Routes routes;
    private final Pins pins;
    private final Collector collector;
    private final CoalescingTimer tick;
    private final SortedMap<AttachmentId, List<Accepted>> accepted = new TreeMap<>();
    private int count;

    IncomingOffers(
            Fetches fetches,
            Supplier<Published> published,
            Destinations destinations,
            Routes routes,
            Pins pins,
            Collector collector) {
        this.fetches = fetches;
        this.published = published;
        this.destinations = destinations;
        this.routes = routes;
        this.pins = pins;
        this.collector = collector;
        this.tick = new CoalescingTimer(fetches.inventory.env.timers(), this::declineStalled);
    }

    // ---- events

    void on(AttachmentPeer peer, Offer offer) {
        if (!AttachmentId.ofContent(offer.root(), offer.length()).equals(offer.id())) {
            peer.reportFault("offered the attachment " + offer.id() + " with a root hash that does not match it");
            send(peer, offer, Outcome.DECLINED);
            return;
        }
        Accepted earlier = find(offer.id(), offer.document());
        if (earlier != null && !earlier.peer.name().equals(peer.name())) {
            if (!isStalled(earlier)) {
                send(peer, offer, Outcome.DECLINED); // it has come by another way already, or in a circle
                return;
            }
            send(earlier.peer, earlier.offer, Outcome.DECLINED);
        }
        if (earlier != null) {
            remove(earlier);
        }
        Outcome outcome = decide(peer, offer);
        if (outcome != null) {
            answer(peer, offer, outcome);
        }
        if (earlier != null) {
            fetches.cancel(offer.id(), earlier); // only now, so that a running fetch continues
        }
    }

    /** No message withdraws an offer, so one that a relay has forwarded stays after its sender has left that relay. */
    private boolean isStalled(Accepted offered) {
        long progressMs = Math.max(offered.sinceMs, fetches.lastDataMs(offered.offer.id()));
        return ATTACHMENT_STALL_MS.isReachedBy(fetches.now() - progressMs);
    }

    /** Returns the outcome for the receipt, or null if the offer is accepted and its receipt follows later. */
    private @Nullable Outcome decide(AttachmentPeer peer, Offer offer) {
        ChannelLink link = peer.link();
        DocumentKey document = offer.document();
        boolean isHere = fetches.inventory.blob(offer.id()) != null;
        try (Published now = published.get()) {
            Record record = now.record(document);
            boolean mayCompare = link.mayRead(document) || link.mayWrite(document);
            if ((destinations.isServer() || offer.endsAtPeer())
                    && mayCompare
                    && offer.version().isDroppedBy(record, offer.id())) {
                return Outcome.OBSOLETE;
            }
            if (!isHere && mayCompare && wasErased(now, offer)) {
                return Outcome.OBSOLETE;
            }
            // A server may have evicted the document, and the sender cannot know that the blob is no longer needed.
            boolean isNeeded = destinations.isServer()
                    ? now.refersTo(document, offer.id()) || (offer.isDue() && link.mayWrite(document))
                    : offer.endsAtPeer()
                            && mayCompare
                            && References.of(record).contains(offer.id())
                            && (isHere || offer.isDue());
            if (isNeeded) {
                return isHere && !collector.isBeingDeleted(offer.id(), () -> {})
                        ? Outcome.STORED
                        : accept(peer, offer, null);
            }
        }
        if (destinations.isServer()) {
            return offer.isDue() ? Outcome.UNREFERENCED : Outcome.DECLINED;
        }
        if (offer.ttl() == 0 || !offer.isConfirmed() || !(link.mayWrite(document) || link.mayRead(document))) {
            return Outcome.DECLINED;
        }
        for (AttachmentPeer next : routes.towardServer(document, true)) {
            if (!next.name().equals(peer.name())) {
                return accept(peer, offer, next);
            }
        }
        return Outcome.DECLINED;
    }

    /** Whether this server had the missing blob when it evicted the offered version, and has no use for it since. */
    private static boolean wasErased(Published now, Offer offer) {
        return offer.version().wasEvictedWith(EvictedVersion.find(now.image(), offer.document()), offer.id())
                && !now.refersTo(offer.document(), offer.id());
    }

    /** @param next the remote peer to forward the offer to; null to fetch the blob */
    private @Nullable Outcome accept(AttachmentPeer peer, Offer offer, @Nullable AttachmentPeer next) {
        if (find(offer.id(), offer.document()) != null) {
            throw new AssertionError("a second offer of " + offer.id() + " for one document would get a receipt");
        }
        long ofPeer = all().stream().filter(each -> each.peer == peer).count();
        if (ATTACHMENT_ACCEPTED_OFFERS.isReachedBy(count)
                || ofPeer >= SENDERS_PER_PEER * ATTACHMENT_OFFERS_IN_FLIGHT.value()
                || collector.isBeingDeleted(offer.id(), () -> {})) {
            return Outcome.DECLINED;
        }
        Accepted added = new Accepted(peer, offer, next);
        accepted.computeIfAbsent(offer.id(), id -> new ArrayList<>()).add(added);
        count++;
        pins.add(offer.id());
        if (next == null) {
            tick.schedule(TICK_MS);
            fetches.fetchFrom(List.of(peer), BlobCodec.TTL_MAX, offer.id(), added);
        } else {
            next.send(offer.forwarded(peer.link().mayWrite(offer.document())));
        }
        return null;
    }

    void on(AttachmentPeer peer, Receipt receipt) {
        Accepted forwarded = find(receipt.id(), receipt.document());
        if (forwarded != null && forwarded.next == peer) {
            // The sender believes a writer, which must not lend its word to a reader.
            boolean isHearsay =
                    destinations.mayWrite(receipt.document()) && !Routes.isTrusted(peer.link(), receipt.document());
            finish(forwarded, isHearsay ? Outcome.DECLINED : receipt.outcome());
        }
    }

    void disconnected(AttachmentPeer peer) {
        for (Accepted each : all()) {
            if (each.peer == peer || each.next == peer) {
                finish(each, Outcome.DECLINED);
            }
        }
    }

    /** Ends the uploads that a server has accepted only because the remote peer could write their documents. */
    void declineForbidden(AttachmentPeer peer) {
        for (Accepted each : destinations.isServer() ? all() : List.<Accepted>of()) {
            if (each.peer == peer && !peer.link().mayWrite(each.offer.document()) && !isReferenced(each.offer)) {
                finish(each, Outcome.DECLINED);
            }
        }
    }

    private boolean isReferenced(Offer offer) {
        try (Published now = published.get()) {
            return now.refersTo(offer.document(), offer.id());
        }
    }

    private void declineStalled() {
        for (Accepted each : all()) {
            long idleMs = fetches.now() - Math.max(each.sinceMs, each.peer.lastDataMs());
            if (each.next == null && AUTO_FETCH_STALL_MS.isReachedBy(idleMs)) {
                finish(each, Outcome.DECLINED);
            } else if (each.next == null) {
                tick.schedule(TICK_MS);
            }
        }
    }

    private void finish(Accepted offered, Outcome outcome) {
        if (remove(offered)) {
            fetches.cancel(offered.offer.id(), offered);
            answer(offered.peer, offered.offer, outcome);
        }
    }

    private boolean remove(Accepted offered) {
        AttachmentId id = offered.offer.id();
        List<Accepted> ofBlob = accepted.get(id);
        if (ofBlob == null || !ofBlob.remove(offered)) {
            return false;
        }
        if (ofBlob.isEmpty()) {
            accepted.remove(id);
        }
        count--;
        pins.remove(id);
        return true;
    }

    /**
     * Sends the receipt. A blob is readable here before its fsync, so STORED waits for that fsync. The offer is also
     * the sender's last chance to vouch for the token.
     */
    private void answer(AttachmentPeer peer, Offer offer, Outcome outcome) {
        if (outcome == Outcome.STORED) {
            Consumer<Boolean> reply = isDurable -> send(peer, offer, isDurable ? outcome : Outcome.DECLINED);
            if (offer.isConfirmed()) {
                fetches.sharing.recordConfirmation(new Reference(offer.id(), offer.document()), reply);
            } else {
                fetches.awaitFsync(reply);
            }
        } else {
            send(peer, offer, outcome);
        }
    }

    private static void send(AttachmentPeer peer, Offer offer, Outcome outcome) {
        peer.send(new Receipt(offer.id(), offer.document(), outcome));
    }

    // ---- queries

    /** Returns the accepted offers of a blob. */
    List<Offer> of(AttachmentId id) {
        return accepted.getOrDefault(id, List.of()).stream()
                .map(each -> each.offer)
                .toList();
    }

    /** Returns the document for which the remote peer offers the blob, or null. */
    @Nullable
    DocumentKey offeredBy(ChannelLink link, AttachmentId id) {
        for (Accepted each : accepted.getOrDefault(id, List.of())) {
            if (each.peer.link() == link) {
                return each.offer.document();
            }
        }
        return null;
    }

    /** Returns the document for which the blob's offer was forwarded to the remote peer, or null. */
    @Nullable
    DocumentKey forwardedTo(ChannelLink link, AttachmentId id) {
        for (Accepted each : accepted.getOrDefault(id, List.of())) {
            if (each.next != null && each.next.link() == link) {
                return each.offer.document();
            }
        }
        return null;
    }

    private @Nullable Accepted find(AttachmentId id, DocumentKey document) {
        return accepted.getOrDefault(id, List.of()).stream()
                .filter(each -> each.offer.document().equals(document))
                .findAny()
                .orElse(null);
    }

    private List<Accepted> all() {
        return accepted.values().stream().flatMap(List::stream).toList();
    }

    /** An offer whose receipt is still due. It pins the blob. */
    private final class Accepted implements FetchListener {
        private final AttachmentPeer peer;
        private final Offer offer;
        private final long sinceMs = fetches.now();

        /** The remote peer to which the offer was forwarded; null if this peer fetches the blob for itself. */
        private final @Nullable AttachmentPeer next;

        Accepted(AttachmentPeer peer, Offer offer, @Nullable AttachmentPeer next) {
            this.peer = peer;
            this.offer = offer;
            this.next = next;
        }

        @Override
        public void progress(long bytes, long length) {}

        @Override
        public void completed(Blob blob) {
            pins.remove(blob.id());
            finish(this, Outcome.STORED);
        }

        @Override
        public void deleted() {
            finish(this, Outcome.DECLINED);
        }

        /** The fetch has logged the cause, such as a full disk. */
        @Override
        public void failed(Throwable cause) {
            boolean isTooLarge = cause.getCause() instanceof IbidException e && e.code() == ErrorCode.VALIDATION;
            finish(this, isTooLarge ? Outcome.TOO_LARGE : Outcome.DECLINED);
        }
    }
}
