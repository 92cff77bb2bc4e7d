package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Collector;
import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.attachment.store.Pins;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * All fetches of one database, and the remote peers that can serve them. A remote peer is asked at once, and again
 * every few seconds while it has nothing. The fetches share a bounded number of requests in flight, in round-robin
 * order. Loop only.
 */
public final class Fetches {
    private static final Logger LOG = Logs.of(Fetches.class);

    static final long TICK_MS = 1_000;
    private static final int TICKS_TO_ASK_AGAIN = 5;

    /** The state of {@link #assign}, which the requests that it sends can call again. */
    private enum Assignment {
        IDLE,
        RUNNING,
        /** Another round must follow the running one. */
        REPEAT
    }

    public final Inventory inventory;
    public final Sharing sharing;
    public final Collector collector;
    final Sources.PartialChunks partialChunks = new Sources.PartialChunks();
    final Writer writer;
    private final Pins pins;
    private final Supplier<DeliveryHooks> delivery;
    private final SortedMap<AttachmentId, Fetch> byId = new ConcurrentSkipListMap<>();
    private final List<AttachmentPeer> peers = new ArrayList<>();
    private final SortedSet<AttachmentId> grown = new TreeSet<>();
    private final SortedSet<AttachmentId> becomingLocal = new TreeSet<>();
    private final AtomicLong started = new AtomicLong();
    private @Nullable AutoFetch autoFetch;
    private int inFlight;
    private Assignment assignment = Assignment.IDLE;
    private int ticks;

    /** Whether the last fetch could not be stored. Retries on a full disk are then not logged again. */
    private boolean isFailing;

    private Timers.@Nullable Timer ticking;

    /** @param delivery is first called after this constructor has returned */
    public Fetches(
            Inventory inventory,
            Supplier<Published> published,
            Writer writer,
            Pins pins,
            BooleanSupplier checksPermissions,
            Collector collector,
            Supplier<DeliveryHooks> delivery) {
        this.sharing = new Sharing(this, published, writer, checksPermissions);
        this.inventory = inventory;
        this.writer = writer;
        this.pins = pins;
        this.collector = collector;
        this.delivery = delivery;
    }

    DeliveryHooks delivery() {
        return delivery.get();
    }

    /** Lets the automatic fetch, if there is one, replace a blob that was found damaged. */
    public void onDamaged() {
        if (autoFetch != null) {
            autoFetch.missed();
        }
    }

    public long now() {
        return inventory.env.clock().monotonicMs();
    }

    /** From now on, reports the remote peers and their responses to the observer. */
    public void reportTo(AutoFetch observer) {
        autoFetch = observer;
        peers.forEach(observer::connected);
    }

    // ---- remote peers

    public List<AttachmentPeer> peers() {
        return Collections.unmodifiableList(peers);
    }

    public void connected(AttachmentPeer peer) {
        peers.add(peer);
        if (autoFetch != null) {
            autoFetch.connected(peer);
        }
        byId.values().stream().filter(fetch -> !peer.wasAskedFor(fetch.id)).forEach(fetch -> want(peer, fetch));
        delivery().connected(peer);
    }

    void disconnected(AttachmentPeer peer) {
        peers.remove(peer);
        if (autoFetch != null) {
            autoFetch.disconnected(peer);
        }
        List.copyOf(byId.values()).forEach(fetch -> fetch.onDisconnected(peer));
    }

    private void want(AttachmentPeer peer, Fetch fetch) {
        BlobMessage.Want want = fetch.asks(peer) ? sharing.want(peer.link(), fetch.id, fetch.ttl) : null;
        if (want != null) {
            peer.want(want);
        }
    }

    /** Repeats the WANTs that no source serves. */
    void wantAgain(AttachmentPeer peer) {
        byId.values().stream().filter(fetch -> fetch.needsWant(peer)).toList().forEach(fetch -> want(peer, fetch));
    }

    void renewWant(AttachmentPeer peer, AttachmentId id) {
        Fetch fetch = byId.get(id);
        if (fetch != null) {
            want(peer, fetch);
        }
    }

    /** Announces the chunks that are here now to the remote peers that want the blob. */
    void announce(AttachmentId id) {
        peers.forEach(peer -> peer.announce(id));
    }

    /** Downloads a blob's file from the object store, and then announces it to the remote peers that want it. */
    void makeLocal(Blob blob) {
        AttachmentId id = blob.id();
        if (collector.isBeingDeleted(id, () -> {}) || inventory.blob(id) == null || !becomingLocal.add(id)) {
            return;
        }
        pins.add(id);
        inventory.env.transfers().run(() -> blob.open().close(), failure -> {
            pins.remove(id);
            becomingLocal.remove(id);
            if (failure == null) {
                announce(id);
            } else {
                LOG.warn("Downloading the attachment {} for a remote peer failed: {}", id, failure.getMessage());
            }
        });
    }

    /** Announces a blob after a short delay, so that one message covers several new chunks. */
    void announceSoon(AttachmentId id) {
        if (grown.add(id) && grown.size() == 1) {
            inventory.env.timers().after(ChannelThreshold.ATTACHMENT_OFFER_DELAY_MS.startTimer(), () -> {
                ChannelThreshold.ATTACHMENT_OFFER_DELAY_MS.expired();
                List<AttachmentId> ids = List.copyOf(grown);
                grown.clear();
                ids.forEach(this::announce);
            });
        }
    }

    // ---- fetches

    public void fetch(AttachmentId id, long length, FetchListener listener) {
        Fetch fetch = start(id, BlobCodec.TTL_MAX);
        askAll(fetch);
        fetch.add(listener, length);
    }

    /** Asks only these remote peers, and those that another listener of the blob has named. */
    public void fetchFrom(Collection<AttachmentPeer> audience, int ttl, AttachmentId id, FetchListener listener) {
        start(id, ttl).add(listener, Fetch.ANY_LENGTH);
        List.copyOf(audience).forEach(peer -> include(peer, id));
    }

    /** Asks one more remote peer for a blob that is being fetched. */
    void include(AttachmentPeer peer, AttachmentId id) {
        Fetch fetch = byId.get(id);
        if (fetch != null) {
            if (fetch.audience != null) {
                fetch.audience.add(peer);
            }
            if (fetch.needsWant(peer) || !peer.wasAskedFor(id)) {
                want(peer, fetch);
            }
        }
    }

    /** Returns the running fetch, or a new one that asks no remote peer yet. */
    private Fetch start(AttachmentId id, int ttl) {
        Fetch fetch = byId.get(id);
        if (fetch == null) {
            fetch = new Fetch(this, id, ttl);
            byId.put(id, fetch);
            started.incrementAndGet();
        }
        fetch.ttl = Math.max(fetch.ttl, ttl);
        keepTicking();
        return fetch;
    }

    private void askAll(Fetch fetch) {
        if (fetch.audience != null) {
            fetch.audience = null;
            peers.forEach(peer -> want(peer, fetch));
        }
    }

    /** Fetches a missing blob for a remote peer that wants it. */
    void relay(AttachmentId id, int ttl) {
        Fetch running = byId.get(id);
        if (running != null) {
            askAll(running);
        } else if (!ChannelThreshold.ATTACHMENT_RELAYED_FETCHES.isReachedBy(byId.size())
                && !collector.isBeingDeleted(id, () -> {})) {
            askAll(start(id, ttl));
        }
    }

    public void cancel(AttachmentId id, FetchListener listener) {
        Fetch fetch = byId.get(id);
        if (fetch != null) {
            fetch.remove(listener);
            endUnlessWanted(fetch);
        }
    }

    boolean isOffered(AttachmentId id) {
        Fetch fetch = byId.get(id);
        return fetch != null && fetch.isOffered();
    }

    /** Returns the time at which the last piece of the blob arrived. */
    public long lastDataMs(AttachmentId id) {
        Fetch fetch = byId.get(id);
        return fetch == null ? Long.MIN_VALUE : fetch.lastDataMs;
    }

    /** Any thread. */
    public boolean isRunning(AttachmentId id) {
        return byId.containsKey(id);
    }

    /** Returns a value that changes whenever a fetch starts or ends. Any thread. */
    public Object stamp() {
        return List.of(started.get(), byId.size());
    }

    @Nullable
    PartialDownload download(AttachmentId id) {
        Fetch fetch = byId.get(id);
        return fetch == null ? null : fetch.download();
    }

    /** Returns the HAVE for a blob that is being fetched, or null while no source is known. */
    BlobMessage.@Nullable Have have(AttachmentId id) {
        PartialDownload download = download(id);
        if (download == null) {
            return null;
        }
        List<BlobMessage.Range> ranges =
                download.leaves.isComplete() ? AttachmentSender.ranges(download.present) : List.of();
        return new BlobMessage.Have(id, download.layout.length(), download.root(), ranges);
    }

    // ---- responses

    void on(AttachmentPeer peer, BlobMessage message) {
        Fetch fetch = byId.get(message.id());
        if (fetch != null) {
            switch (message) {
                case BlobMessage.None none -> {
                    fetch.on(peer, none);
                    if (autoFetch != null) {
                        autoFetch.onNone(peer, none.id());
                    }
                }
                case BlobMessage.Have have -> {
                    if (peer.link().usesLogins()) {
                        sharing.askToVouch(List.of(peer), have.id());
                    }
                    fetch.on(peer, have);
                }
                case BlobMessage.Hashes hashes -> fetch.on(peer, hashes);
                case BlobMessage.Data data -> fetch.on(peer, data);
                default -> throw new AssertionError(message);
            }
        }
    }

    // ---- requests in flight

    boolean isFull() {
        return ChannelThreshold.ATTACHMENT_IN_FLIGHT_REQUESTS.isReachedBy(inFlight);
    }

    void taken() {
        if (isFull()) {
            throw new AssertionError("a request for an attachment exceeds the limit, with " + inFlight + " in flight");
        }
        inFlight++;
    }

    void released(int requests) {
        inFlight -= requests;
        if (inFlight < 0) {
            throw new AssertionError("more attachment requests have ended than were sent");
        }
    }

    /** Lets the fetches send requests in round-robin order, until none can send another. */
    void assign() {
        boolean isNested = assignment != Assignment.IDLE;
        assignment = Assignment.REPEAT;
        if (isNested) {
            return;
        }
        while (assignment == Assignment.REPEAT) {
            assignment = Assignment.RUNNING;
            for (Fetch fetch : List.copyOf(byId.values())) {
                if (fetch.assignOne()) {
                    assignment = Assignment.REPEAT;
                }
            }
        }
        assignment = Assignment.IDLE;
    }

    // ---- time

    public void resumeWork() {
        keepTicking();
        if (autoFetch != null) {
            autoFetch.resumeWork();
        }
    }

    private void keepTicking() {
        if (ticking == null && !byId.isEmpty()) {
            ticking = inventory.env.timers().after(TICK_MS, () -> {
                ticking = null;
                tick();
                keepTicking();
            });
        }
    }

    private void tick() {
        ticks++;
        peers.forEach(AttachmentPeer::expireWants);
        for (Fetch fetch : List.copyOf(byId.values())) {
            if (!endUnlessWanted(fetch)) {
                fetch.tick();
            }
        }
        if (ticks % TICKS_TO_ASK_AGAIN == 0) {
            for (Fetch fetch : List.copyOf(byId.values())) {
                peers.stream()
                        .filter(peer -> fetch.asks(peer) && fetch.needsWant(peer))
                        .toList()
                        .forEach(peer -> want(peer, fetch));
            }
        }
        assign();
    }

    /**
     * Ends a fetch that is no longer wanted, and returns whether it did. If only remote peers want the blob, its hop
     * limit shrinks with each round of WANTs. So two peers that want the blob only for each other eventually stop.
     */
    private boolean endUnlessWanted(Fetch fetch) {
        if (fetch.hasListeners() || fetch.isFinishing()) {
            return false;
        }
        int ttl = -1;
        for (AttachmentPeer peer : peers) {
            ttl = Math.max(ttl, peer.wantedTtl(fetch.id) - 1);
        }
        fetch.ttl = ttl;
        if (ttl < 0) {
            end(fetch);
        }
        return ttl < 0;
    }

    // ---- the end

    void end(Fetch fetch) {
        byId.remove(fetch.id, fetch);
        fetch.end();
        peers.forEach(peer -> peer.drop(fetch.id));
    }

    void fail(Fetch fetch, Throwable cause) {
        List<FetchListener> listeners = fetch.listeners();
        LOG.atLevel(isFailing ? Level.DEBUG : Level.ERROR)
                .log("Storing the fetched attachment {} failed: {}", fetch.id, cause.getMessage());
        isFailing = true;
        end(fetch);
        listeners.forEach(listener -> listener.failed(new IbidException(
                ErrorCode.STORE_FAILED_TO_FETCH_ATTACHMENT,
                "Cannot store the attachment " + fetch.id + ": " + cause.getMessage(),
                cause)));
    }

    /**
     * Makes a download durable that has all chunks. The pin keeps the file from being deleted before its rows are
     * written, even if the fetch ends.
     */
    void finish(Fetch fetch, PartialDownload download) {
        pins.add(fetch.id);
        inventory.finisher(download.layout.length()).run(download::finish, failure -> {
            if (failure != null) {
                pins.remove(fetch.id);
                fail(fetch, failure);
                return;
            }
            delivery().store(fetch.id, download.whole(), fetch.isOnServer, decided -> {
                pins.remove(fetch.id);
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    fail(fetch, cause);
                    return;
                }
                isFailing = false;
                byId.remove(fetch.id, fetch);
                peers.forEach(peer -> peer.drop(fetch.id));
                announce(fetch.id);
                arrived(fetch.id, fetch.listeners());
            });
        });
    }

    /** Completes the fetch of a blob that an upload has stored. */
    public void arrived(AttachmentId id) {
        Fetch fetch = byId.get(id);
        if (fetch != null) {
            List<FetchListener> listeners = fetch.listeners();
            end(fetch);
            arrived(id, listeners);
        }
        announce(id);
    }

    private void arrived(AttachmentId id, List<FetchListener> listeners) {
        Blob blob;
        try {
            blob = inventory.blob(id);
        } catch (IbidException unreadable) {
            listeners.forEach(listener -> listener.failed(unreadable));
            return;
        }
        for (FetchListener listener : listeners) {
            if (blob != null) {
                pins.add(id);
                listener.completed(blob);
            }
        }
    }

    /**
     * Writes the checkpoint of a partial download, unless an upload has stored the complete blob meanwhile. A damaged
     * blob keeps its rows, and so its file.
     */
    void save(AttachmentId id, List<SidePut> puts, Consumer<Decided> done) {
        writer.submitBlob(
                head -> {
                    BlobTable.Head stored = inventory.table.head(id);
                    return stored != null && stored.isWhole() ? Change.NOTHING : head.sidePutsOnly(puts);
                },
                done);
    }

    /** Reports whether all earlier writes have become durable. */
    public void awaitFsync(Consumer<Boolean> done) {
        writer.submitBlob(head -> Change.NOTHING, decided -> done.accept(!(decided instanceof Decided.Failed)));
    }

    /** Fails all fetches, because the database closes. */
    public void close(IbidException cause) {
        if (autoFetch != null) {
            autoFetch.close();
            autoFetch = null;
        }
        for (Fetch fetch : List.copyOf(byId.values())) {
            List<FetchListener> listeners = fetch.listeners();
            byId.remove(fetch.id);
            listeners.forEach(listener -> listener.failed(cause));
        }
        if (ticking != null) {
            ticking.cancel();
        }
    }
}
