package io.ibid.core.attachment.fetch;

import static io.ibid.core.threshold.ChannelThreshold.AUTO_FETCH_OFFER_WAIT_MS;
import static io.ibid.core.threshold.ChannelThreshold.AUTO_FETCH_QUEUED_IDS;
import static io.ibid.core.threshold.ChannelThreshold.AUTO_FETCH_RETRY_MAX_MS;
import static io.ibid.core.threshold.ChannelThreshold.AUTO_FETCH_RUNNING;
import static io.ibid.core.threshold.ChannelThreshold.AUTO_FETCH_STALL_MS;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Collector;
import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.attachment.store.Pins;
import io.ibid.core.env.Timers;
import io.ibid.core.store.Commit;
import io.ibid.core.store.record.AttachmentId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the attachments that documents refer to, without being asked, so that they survive the device that created
 * them. Loop only.
 *
 * <p>A server has thousands of peers, so it asks as few as it can. The work comes from three sources, in this order:
 *
 * <ol>
 *   <li>A commit adds a reference. The peer that sent the commit is asked, and may relay the request to its neighbours.
 *   <li>Peers connect while blobs may be missing, as after a restart. A {@link Sweep} asks those peers for what they
 *       have themselves.
 *   <li>Blobs are still missing. A sweep asks all peers and their neighbours, with exponential backoff.
 * </ol>
 *
 * <p>A bounded number of attempts run at once. One that gets no offer, or stalls, gives its place to the next. Nothing
 * is stored: the table of references says what is wanted, and a fetch resumes from its own checkpoint.
 */
public final class AutoFetch {
    private static final long TICK_MS = 1_000;
    private static final long FIRST_RETRY_MS = 10_000;

    /** A blob that was found but could not be stored should arrive soon after the disk has space again. */
    private static final long STORAGE_RETRY_MS = 3_000;

    private final Inventory inventory;
    private final Fetches fetches;
    private final Pins pins;
    private final Collector collector;

    /** The newest first, so that a backlog of missing blobs does not delay a new one. */
    private final Deque<NewReference> newReferences = new ArrayDeque<>();

    private final SortedMap<AttachmentId, Attempt> attempts = new TreeMap<>();

    /** The connected peers that no sweep has asked yet. */
    private final Set<AttachmentPeer> newcomers = new LinkedHashSet<>();

    private @Nullable Sweep newcomerSweep;
    private @Nullable Sweep retrySweep;

    /** Whether a blob may be missing that no queue, attempt or running sweep covers. */
    private boolean mayMissBlobs = true;

    private long nextNewcomerSweepMs;
    private long retryDelayMs = FIRST_RETRY_MS;
    private Timers.@Nullable Timer tick;
    private Timers.@Nullable Timer retry;

    /** @param origin the peer that sent the commit; null for a local commit, or if that peer is gone */
    private record NewReference(AttachmentId id, @Nullable AttachmentPeer origin) {}

    public AutoFetch(Inventory inventory, Fetches fetches, Pins pins, Collector collector) {
        this.inventory = inventory;
        this.fetches = fetches;
        this.pins = pins;
        this.collector = collector;
        this.nextNewcomerSweepMs = fetches.now();
    }

    // ---- events

    public void onCommit(Commit commit) {
        List<AttachmentId> ids = commit.newReferences();
        if (ids.isEmpty()) {
            return;
        }
        AttachmentPeer origin = fetches.peers().stream()
                .filter(peer -> peer.link().storeId().equals(commit.origin()))
                .findAny()
                .orElse(null);
        if (AUTO_FETCH_QUEUED_IDS.isReachedBy(newReferences.size() + ids.size())) {
            newcomers.addAll(origin == null ? fetches.peers() : List.of(origin));
            missed();
        } else {
            ids.forEach(id -> newReferences.push(new NewReference(id, origin)));
        }
        proceed();
    }

    void connected(AttachmentPeer peer) {
        newcomers.add(peer);
        List.copyOf(attempts.values()).forEach(attempt -> attempt.include(peer));
        keepTicking(); // peers that connect at about the same time share a sweep
    }

    void disconnected(AttachmentPeer peer) {
        newcomers.remove(peer);
        // An attempt would wait in vain for this peer's response, and take the place of another.
        if (newReferences.removeIf(reference -> reference.origin() == peer)) {
            missed();
        }

        attempts.values().forEach(attempt -> attempt.awaited.remove(peer));
        for (Sweep sweep : new @Nullable Sweep[] {newcomerSweep, retrySweep}) {
            if (sweep != null) {
                sweep.peers().remove(peer);
            }
        }
    }

    /** The peer has responded that it does not have the blob. */
    void onNone(AttachmentPeer peer, AttachmentId id) {
        Attempt attempt = attempts.get(id);
        if (attempt != null && attempt.awaited.remove(peer) && attempt.awaited.isEmpty() && attempt.ttl == 0) {
            attempt.giveUp();
        }
    }

    void close() {
        newReferences.clear();
        newcomers.clear();
        attempts.clear();
        newcomerSweep = null;
        retrySweep = null;
        for (Timers.Timer timer : new Timers.@Nullable Timer[] {tick, retry}) {
            if (timer != null) {
                timer.cancel();
            }
        }
    }

    // ---- choosing the next blob

    private void proceed() {
        while (hasCapacity() && !newReferences.isEmpty()) {
            NewReference next = newReferences.pop();
            if (next.origin() == null) {
                attempt(next.id(), fetches.peers(), 0);
            } else if (inventory.blob(next.id()) != null) {
                // A restricted peer's token gives no access until that peer proves that it has the blob.
                fetches.sharing.askToVouch(List.of(next.origin()), next.id());
            } else {
                attempt(next.id(), List.of(next.origin()), BlobCodec.TTL_MAX);
            }
        }
        Sweep newcomersAsked = newcomerSweep;
        if (newcomersAsked != null && advance(newcomersAsked, 0)) {
            nextNewcomerSweepMs = fetches.now() + newcomersAsked.restMs();
            newcomerSweep = null;
        }
        if (retrySweep != null && advance(retrySweep, BlobCodec.TTL_MAX)) {
            retrySweep = null;
        }
        keepTicking();
    }

    /** Starts attempts for the sweep's next blobs while there is capacity. Returns whether the sweep is over. */
    private boolean advance(Sweep sweep, int ttl) {
        if (sweep.peers().isEmpty() || sweep.hasFailed()) {
            missed();
            return true;
        }
        while (hasCapacity()) {
            AttachmentId id = sweep.poll();
            if (id == null) {
                break;
            }
            attempt(id, sweep.peers(), ttl);
        }
        if (sweep.isDone() && !sweep.hasFoundAny()) {
            retryDelayMs = FIRST_RETRY_MS;
        }
        return sweep.isDone();
    }

    private boolean hasCapacity() {
        return !AUTO_FETCH_RUNNING.isReachedBy(attempts.size());
    }

    private void attempt(AttachmentId id, Collection<AttachmentPeer> peers, int ttl) {
        Attempt running = attempts.get(id);
        if (running != null) {
            peers.forEach(running::include);
            return;
        }
        if (inventory.blob(id) != null || !inventory.isReferenced(id)) {
            return;
        }
        if (peers.isEmpty() || collector.isBeingDeleted(id, () -> {})) {
            missed();
            return;
        }
        Attempt attempt = new Attempt(id, peers, ttl);
        attempts.put(id, attempt);
        fetches.fetchFrom(peers, ttl, id, attempt);
        // A restricted peer is not asked for a blob that it must not know of.
        attempt.awaited.removeIf(peer -> !peer.wasAskedFor(id));
        if (attempt.awaited.isEmpty()) {
            attempts.remove(id);
            fetches.cancel(id, attempt);
            missed();
        }
    }

    // ---- time

    /** Notes that a blob stays missing for now, and schedules a retry. */
    void missed() {
        mayMissBlobs = true;
        if (retry == null) {
            retry = inventory.env.timers().after(retryDelayMs, this::retry);
        }
    }

    /** A failed read may have dropped a reference or a tick. */
    void resumeWork() {
        missed();
        proceed();
    }

    private void retry() {
        retry = null;
        if (retrySweep == null && !fetches.peers().isEmpty()) {
            retryDelayMs = AUTO_FETCH_RETRY_MAX_MS.cap(2 * retryDelayMs);
            retrySweep = new Sweep(inventory, fetches.peers(), this::proceed);
            proceed();
        }
    }

    private boolean needsNewcomerSweep() {
        return mayMissBlobs && newcomerSweep == null && !newcomers.isEmpty();
    }

    private void keepTicking() {
        if (tick == null && (!attempts.isEmpty() || needsNewcomerSweep())) {
            tick = inventory.env.timers().after(TICK_MS, this::tick);
        }
    }

    private void tick() {
        tick = null;
        for (Attempt attempt : List.copyOf(attempts.values())) {
            if (attempt.isHopeless()) {
                attempt.giveUp();
            }
        }
        if (needsNewcomerSweep() && fetches.now() >= nextNewcomerSweepMs) {
            newcomerSweep = new Sweep(inventory, newcomers, this::proceed);
            newcomers.clear();
            mayMissBlobs = false;
        }
        proceed();
    }

    /** One attempt to fetch one blob from some peers. */
    private final class Attempt implements FetchListener {
        private final AttachmentId id;
        private final int ttl;
        private final Set<AttachmentPeer> awaited;
        private final long startedMs = fetches.now();

        Attempt(AttachmentId id, Collection<AttachmentPeer> peers, int ttl) {
            this.id = id;
            this.ttl = ttl;
            this.awaited = new LinkedHashSet<>(peers);
        }

        void include(AttachmentPeer peer) {
            if (!peer.wasAskedFor(id)) {
                fetches.include(peer, id);
                if (peer.wasAskedFor(id)) {
                    awaited.add(peer);
                }
            }
        }

        /**
         * Returns whether to give up. On a slow link even the first response takes long, so a peer that has not
         * responded gets as much time as a stalled one.
         */
        boolean isHopeless() {
            long idleMs = fetches.now() - Math.max(startedMs, fetches.lastDataMs(id));
            return fetches.isOffered(id) || !awaited.isEmpty()
                    ? AUTO_FETCH_STALL_MS.isReachedBy(idleMs)
                    : AUTO_FETCH_OFFER_WAIT_MS.isReachedBy(idleMs);
        }

        void giveUp() {
            fetches.cancel(id, this);
            endWithoutBlob();
        }

        private void endWithoutBlob() {
            if (attempts.remove(id, this)) {
                missed();
                proceed();
            }
        }

        private void end() {
            attempts.remove(id, this);
            proceed();
        }

        @Override
        public void progress(long bytes, long length) {}

        @Override
        public void completed(Blob blob) {
            pins.remove(id);
            end();
        }

        @Override
        public void deleted() {
            end();
        }

        /** The fetch has logged the cause, such as a full disk. */
        @Override
        public void failed(Throwable cause) {
            retryDelayMs = STORAGE_RETRY_MS;
            endWithoutBlob();
        }
    }
}
