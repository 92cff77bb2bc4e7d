package io.ibid.core.attachment.delivery;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_LISTED_ROWS;
import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_OFFERS_IN_FLIGHT;
import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_PEER_WANTS;
import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_SCAN_ROWS;

import io.ibid.core.attachment.fetch.AttachmentPeer;
import io.ibid.core.attachment.fetch.BlobCodec;
import io.ibid.core.attachment.fetch.BlobMessage;
import io.ibid.core.attachment.fetch.BlobMessage.Receipt;
import io.ibid.core.attachment.fetch.BlobMessage.Receipt.Outcome;
import io.ibid.core.attachment.fetch.Fetches;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.ReferenceTrust.Reference;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.image.UndeliveredBlobTable.Entry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Offers this store's undelivered blobs, a few at a time and the oldest first, until a receipt confirms their arrival.
 * The remote peer fetches an offered blob like any other. Loop only.
 *
 * <p>A <i>round</i> scans all entries. It pauses, with exponential backoff, at its end and after several declined
 * offers. A remote peer that ends a fetch gets an offer at once, so that it sends a receipt.
 */
final class OutgoingOffers {
    private static final Logger log = Logs.of(OutgoingOffers.class);

    private static final long PAUSE_MS_MIN = 50;
    private static final long PAUSE_MS_MAX = 10_000;

    /** Limits the share of the loop that rounds take when no remote peer accepts their many entries. */
    private static final long PAUSE_MS_PER_ENTRY = 5;

    private final Fetches fetches;
    private final Supplier<Published> published;
    private final Destinations destinations;
    private final Routes routes;
    private final UndeliveredBlobs undelivered;

    /** The offers without a receipt, and those whose entries are being removed. */
    private final SortedMap<Reference, Pending> pending = new TreeMap<>();

    /** The blobs that a remote peer has stopped fetching, which it therefore probably has. */
    private final LinkedHashMap<AttachmentId, AttachmentPeer> dropped = new LinkedHashMap<>();

    /**
     * The blobs that a server has refused for their size. They are still offered, since the server may get an object
     * store.
     */
    private final Set<AttachmentId> tooLarge = new ConcurrentSkipListSet<>();

    /**
     * The blobs that are delivered by the word of a reader, which could be false. They stay undelivered, and are offered
     * only to peers whose receipts count.
     */
    private final Set<Reference> claimedByReader = new TreeSet<>();

    private @Nullable Entry position;

    /** The number of entries that this round has read. */
    private long scanned;

    private Timers.@Nullable Timer pause;
    private long pauseMs = PAUSE_MS_MIN;
    private int declinedSincePause;

    /** Counts the pauses after declined offers, and so rotates among the remote peers that could accept a blob. */
    private int rotation;

    private sealed interface Pending {}

    private record Offered(Entry entry, AttachmentPeer peer) implements Pending {}

    private record Releasing() implements Pending {}

    OutgoingOffers(
            Fetches fetches,
            Supplier<Published> published,
            Destinations destinations,
            Routes routes,
            UndeliveredBlobs undelivered) {
        this.fetches = fetches;
        this.published = published;
        this.destinations = destinations;
        this.routes = routes;
        this.undelivered = undelivered;
    }

    // ---- events

    /** Starts a round soon, because there may be a new entry or a new route. */
    void wake() {
        if (pause == null || pauseMs > 2 * PAUSE_MS_MIN) {
            pauseMs = PAUSE_MS_MIN;
            pause();
        }
    }

    void disconnected(AttachmentPeer peer) {
        dropped.values().removeIf(peer::equals);
        if (pending.values().removeIf(each -> each instanceof Offered offered && offered.peer == peer)) {
            position = null;
            wake();
        }
    }

    void onDrop(AttachmentPeer peer, AttachmentId id) {
        Entry entry = firstEntry(id);
        if (entry != null
                && !pending.containsKey(entry.reference())
                && !ATTACHMENT_PEER_WANTS.isReachedBy(dropped.size())) {
            dropped.put(id, peer);
            proceed();
        }
    }

    private @Nullable Entry firstEntry(AttachmentId id) {
        try (Published now = published.get()) {
            return new UndeliveredBlobTable(now.image())
                    .first(id, entry -> !(pending.get(entry.reference()) instanceof Releasing));
        }
    }

    void on(AttachmentPeer peer, Receipt receipt) {
        if (pending.get(new Reference(receipt.id(), receipt.document())) instanceof Offered offered
                && offered.peer == peer) {
            answered(offered, receipt.outcome());
        }
    }

    /** Withdraws the offers of a damaged blob, which would otherwise wait long for a receipt and block others. */
    void onDamaged(AttachmentId id) {
        pending.values()
                .removeIf(each ->
                        each instanceof Offered offered && offered.entry.id().equals(id));
        proceed();
    }

    /** Handles a HAVE of the complete blob. A server's serves as the receipt if the blob is damaged here. */
    void onHaveWhole(AttachmentPeer peer, AttachmentId id) {
        Entry damaged = fetches.inventory.isDamaged(id) && routes.isServer(peer.link()) ? firstEntry(id) : null;
        if (damaged != null) {
            release(damaged);
        }
    }

    private void answered(Offered offered, Outcome claimed) {
        Entry entry = offered.entry;
        Outcome outcome = Routes.isTrusted(offered.peer.link(), entry.document()) ? claimed : Outcome.DECLINED;
        if (outcome != claimed && !ATTACHMENT_LISTED_ROWS.isReachedBy(claimedByReader.size())) {
            claimedByReader.add(entry.reference());
        }
        if (outcome == Outcome.STORED || outcome == Outcome.OBSOLETE) {
            release(entry);
            return;
        }
        pending.remove(entry.reference());
        if (outcome == Outcome.UNREFERENCED && entry.commit() > 0) {
            undelivered.stopWaiting(entry, this::proceed);
        } else if (outcome == Outcome.TOO_LARGE) {
            noteTooLarge(entry);
        }
        if (ATTACHMENT_OFFERS_IN_FLIGHT.isReachedBy(++declinedSincePause) && pause == null) {
            pause();
        }
        proceed();
    }

    private void noteTooLarge(Entry entry) {
        if (!ATTACHMENT_LISTED_ROWS.isReachedBy(tooLarge.size()) && tooLarge.add(entry.id())) {
            log.warn(
                    "The server cannot keep the attachment {} of document {} in {} because of its size, so its commit does not count as"
                            + " synced. A cluster needs --object-store for it; or give it up with DELETE FROM system:undelivered",
                    entry.id(),
                    entry.document().id(),
                    entry.document().collection());
        }
    }

    /** Returns a live view. Any thread. */
    Set<AttachmentId> tooLarge() {
        return Collections.unmodifiableSet(tooLarge);
    }

    void onGivenUp(Reference token) {
        tooLarge.remove(token.id());
        claimedByReader.remove(token);
    }

    private void release(Entry entry) {
        tooLarge.remove(entry.id());
        claimedByReader.remove(entry.reference());
        pending.put(entry.reference(), new Releasing());
        undelivered.release(entry, () -> {
            pending.remove(entry.reference());
            proceed();
        });
    }

    // ---- rounds

    private void pause() {
        if (pause != null) {
            pause.cancel();
        }
        pause = fetches.inventory.env.timers().after(pauseMs, () -> {
            pause = null;
            rotation += position == null && declinedSincePause > 0 ? 1 : 0;
            declinedSincePause = 0;
            proceed();
        });
        pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX + scanned * PAUSE_MS_PER_ENTRY);
    }

    private boolean hasCapacity() {
        return !ATTACHMENT_OFFERS_IN_FLIGHT.isReachedBy(pending.size());
    }

    private void proceed() {
        if (fetches.peers().isEmpty()) {
            return;
        }
        try (Published now = published.get()) {
            UndeliveredBlobTable entries = new UndeliveredBlobTable(now.image());
            while (hasCapacity() && !dropped.isEmpty()) {
                Map.Entry<AttachmentId, AttachmentPeer> next = dropped.pollFirstEntry();
                Entry entry = entries.first(next.getKey(), each -> !pending.containsKey(each.reference()));
                if (entry != null) {
                    offer(now, entry, next.getValue());
                }
            }
            if (pause == null && hasCapacity()) {
                scan(now, entries);
            }
        }
    }

    /** Reads at most one page of entries, because it runs on the loop. */
    private void scan(Published now, UndeliveredBlobTable entries) {
        if (entries.collections().stream().noneMatch(destinations::isExpected)) {
            position = null;
            return;
        }
        scanned = position == null ? 0 : scanned;
        List<Entry> page = entries.after(position, ATTACHMENT_SCAN_ROWS.intValue());
        for (Entry entry : page) {
            if (!hasCapacity()) {
                return;
            }
            position = entry;
            scanned++;
            if (!pending.containsKey(entry.reference())) {
                offer(now, entry, null);
            }
        }
        if (ATTACHMENT_SCAN_ROWS.isReachedBy(page.size())) {
            pause = fetches.inventory.env.timers().after(PAUSE_MS_MIN, () -> {
                pause = null;
                proceed();
            });
        } else {
            position = null;
            pause();
        }
    }

    /** @param fetcher the remote peer that has just fetched the blob, or null */
    private void offer(Published now, Entry entry, @Nullable AttachmentPeer fetcher) {
        String collection = entry.document().collection();
        if (!destinations.isExpected(collection)) {
            return;
        }
        if (destinations.isDropDelivered(now, entry)) {
            release(entry);
            return;
        }
        boolean endsAtPeer = destinations.endsAtPeer(collection);
        // Without a server, blobs travel only on demand, unless the document has left this device.
        boolean isDue =
                destinations.isTokenDelivered(now, entry) && (!endsAtPeer || now.record(entry.document()) == null);
        boolean isConfirmed = !ReferenceTrust.isUnconfirmed(now.image(), entry.id(), entry.document());
        List<AttachmentPeer> receivers = routes.towardServer(entry.document(), !endsAtPeer);
        if (endsAtPeer && (isDue || fetcher != null)) {
            receivers = routes.neighbours(entry.document());
        }
        if (claimedByReader.contains(entry.reference())) {
            receivers = receivers.stream()
                    .filter(peer -> Routes.isTrusted(peer.link(), entry.document()))
                    .toList();
        }
        if (receivers.isEmpty()) {
            return;
        }
        boolean isFetcher = fetcher != null && receivers.contains(fetcher);
        AttachmentPeer peer = fetcher != null && isFetcher ? fetcher : receivers.get(rotation % receivers.size());
        // A server needs the document first. An offer to a device reveals the root, so the token must be confirmed.
        if (routes.isServer(peer.link()) ? !isDue && !isFetcher && entry.commit() > 0 : !isConfirmed) {
            return;
        }
        if (fetches.inventory.isDamaged(entry.id())) {
            if (routes.isServer(peer.link()) && !fetches.isRunning(entry.id())) {
                peer.send(new BlobMessage.Want(entry.id(), 0, entry.document())); // it may have an intact copy
            }
            return;
        }
        Blob blob = fetches.inventory.blob(entry.id());
        if (blob == null) {
            release(entry); // a salvage has dropped the damaged blob
            return;
        }
        if (!hasCapacity()) {
            throw new AssertionError(
                    "the blob " + entry.id() + " would be offered beside " + pending.size() + " others");
        }
        if (pending.put(entry.reference(), new Offered(entry, peer)) != null) {
            throw new AssertionError("the blob " + entry.id() + " was offered again before its receipt");
        }

        peer.send(new BlobMessage.Offer(
                entry.id(),
                entry.document(),
                blob.length(),
                blob.root(),
                entry.version(),
                BlobCodec.TTL_MAX,
                isDue,
                isConfirmed,
                endsAtPeer));
    }

    void close() {
        if (pause != null) {
            pause.cancel();
        }
    }
}
