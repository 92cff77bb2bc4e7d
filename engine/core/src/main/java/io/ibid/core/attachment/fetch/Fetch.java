package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Decided;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fetches one blob, for listeners or for remote peers that have requested it. Loop only.
 *
 * <p>A remote peer first sends the blob's length and the root of its hash tree, which are checked against the id. The
 * pages of hashes follow, and are checked against the root. Then the chunks come from any source that has them, and are
 * checked against the hashes. A source that sends wrong data is not asked again.
 *
 * <p>The phases are {@link Searching}, {@link Opening}, {@link Receiving} and {@link Finishing}. Before the last one,
 * the fetch ends if the blob is no longer wanted or referenced, or cannot be stored. It then passes through
 * {@link Closing} if it has a partial download, and reaches {@link Ended}.
 */
public final class Fetch {
    /** The expected length of a listener that has no token, and accepts a blob of any length. */
    static final long ANY_LENGTH = -1;

    private static final Logger LOG = Logs.of(Fetch.class);

    private sealed interface Phase {}

    /** No remote peer has sent a valid HAVE yet. */
    private record Searching() implements Phase {}

    /** A worker opens the partial download, and verifies the chunks of an earlier fetch. */
    private record Opening() implements Phase {}

    /** Hashes and chunks are requested, verified and written. */
    private static final class Receiving implements Phase {
        final PartialDownload download;
        final Verification verification;

        /** The bytes that the last finished checkpoint covers. */
        long savedBytes;

        /** The bytes that the newest checkpoint covers. They exceed {@link #savedBytes} while it is in flight. */
        long savingBytes;

        long checkpointMs;

        Receiving(PartialDownload download, Verification verification, long nowMs) {
            this.download = download;
            this.verification = verification;
            this.savedBytes = download.bytesPresent();
            this.savingBytes = savedBytes;
            this.checkpointMs = nowMs;
        }

        boolean isSaving() {
            return savingBytes > savedBytes;
        }

        /** Returns whether no worker and no checkpoint uses the file. */
        boolean isIdle() {
            return verification.isIdle() && !isSaving();
        }
    }

    /** All chunks are verified, and {@link Fetches} makes the blob durable. That can take long in a cluster. */
    private record Finishing(PartialDownload download) implements Phase {}

    /** The fetch has ended early, and closes its file once no worker and no checkpoint uses that. */
    private record Closing(Receiving interrupted) implements Phase {}

    private record Ended() implements Phase {}

    final AttachmentId id;
    private final Fetches all;
    private final Map<FetchListener, Long> lengthByListener = new LinkedHashMap<>();
    private final Sources sources;
    private Phase phase = new Searching();

    /** Whether a document referred to the blob at the last tick. */
    private boolean wasReferenced;

    /** How many hops further a remote peer may search for the blob. */
    int ttl;

    /** The time at which the last piece of the blob arrived. */
    long lastDataMs = Long.MIN_VALUE;

    /** Whether a server has announced the complete blob. */
    boolean isOnServer;

    /** The remote peers that are asked for the blob; null if all are. */
    @Nullable
    Set<AttachmentPeer> audience = new LinkedHashSet<>();

    Fetch(Fetches all, AttachmentId id, int ttl) {
        this.all = all;
        this.id = id;
        this.ttl = ttl;
        this.sources = new Sources(all, id);
        this.wasReferenced = all.inventory.isReferenced(id);
    }

    private void enter(Phase next) {
        boolean isAllowed = switch (next) {
            case Searching first -> false;
            case Opening opening -> phase instanceof Searching;
            case Receiving receiving -> phase instanceof Opening;
            case Finishing finishing -> phase instanceof Receiving last && last.isIdle();
            case Closing closing -> phase instanceof Receiving;
            case Ended ended -> phase instanceof Searching || phase instanceof Opening || phase instanceof Closing;
        };
        if (!isAllowed) {
            throw new AssertionError("the fetch of " + id + " cannot pass from " + phase + " to " + next);
        }
        phase = next;
    }

    /** Returns whether the fetch requests nothing more, because it is complete or has ended early. */
    boolean hasStopped() {
        return phase instanceof Finishing || phase instanceof Closing || phase instanceof Ended;
    }

    boolean isFinishing() {
        return phase instanceof Finishing;
    }

    /** Returns null until the partial download is open, and after an early end. */
    @Nullable
    PartialDownload download() {
        return switch (phase) {
            case Receiving receiving -> receiving.download;
            case Finishing finishing -> finishing.download();
            default -> null;
        };
    }

    // ---- listeners

    void add(FetchListener listener, long length) {
        PartialDownload download = download();
        if (download != null && contradicts(length, download.layout.length())) {
            listener.failed(wrongLength(id, length, download.layout.length()));
            return;
        }
        lengthByListener.put(listener, length);
    }

    private static boolean contradicts(long expected, long real) {
        return expected != ANY_LENGTH && expected != real;
    }

    void remove(FetchListener listener) {
        lengthByListener.remove(listener);
    }

    boolean hasListeners() {
        return !lengthByListener.isEmpty();
    }

    List<FetchListener> listeners() {
        return List.copyOf(lengthByListener.keySet());
    }

    public static IbidException wrongLength(AttachmentId id, long expected, long real) {
        return new IbidException(
                ErrorCode.STORE_ATTACHMENT_TOKEN_INVALID,
                "The token of the attachment " + id + " gives a length of " + expected + " bytes, but its content has "
                        + real);
    }

    private void reportProgress(PartialDownload download) {
        listeners().forEach(listener -> listener.progress(download.bytesPresent(), download.layout.length()));
    }

    // ---- sources

    boolean asks(AttachmentPeer peer) {
        return audience == null || audience.contains(peer);
    }

    /** Returns whether a remote peer has the blob or is fetching it, or all of it has arrived. */
    boolean isOffered() {
        return isFinishing() || sources.hasAnyFound();
    }

    boolean needsWant(AttachmentPeer peer) {
        return !isFinishing() && sources.needsWant(peer);
    }

    void on(AttachmentPeer peer, BlobMessage.None none) {
        Source source = sources.of(peer);
        if (source != null) {
            sources.suspend(source);
            all.assign();
        }
    }

    void on(AttachmentPeer peer, BlobMessage.Have have) {
        if (hasStopped() || sources.isBanned(peer)) {
            return;
        }
        if (!AttachmentId.ofContent(have.root(), have.length()).equals(id)) {
            ban(peer, "sent a root hash that does not match the attachment " + id);
            return;
        }
        sources.onHave(peer, have.ranges());
        isOnServer |= have.ranges() == null && all.delivery().isServer(peer.link());
        if (phase instanceof Searching) {
            open(have);
        }
        all.assign();
    }

    /** Opens the partial download with the length and the root of the first valid HAVE. */
    private void open(BlobMessage.Have have) {
        enter(new Opening());
        for (FetchListener listener : listeners()) {
            long expected = lengthByListener.getOrDefault(listener, 0L);
            if (contradicts(expected, have.length())) {
                lengthByListener.remove(listener);
                listener.failed(wrongLength(id, expected, have.length()));
            }
        }
        PartialDownload[] opened = new PartialDownload[1];
        Runnable opening = () -> {
            opened[0] =
                    PartialDownload.open(all.inventory.table, all.inventory.blobs(), id, have.length(), have.root());
            all.writer.reserveSpace(have.length() - opened[0].bytesPresent());
        };
        all.inventory.env.offload().run(opening, failure -> {
            if (hasStopped()) {
                close(opened[0]);
            } else if (failure != null) {
                close(opened[0]);
                all.fail(this, failure);
            } else {
                receive(opened[0]);
            }
        });
    }

    private void receive(PartialDownload download) {
        Receiving receiving = new Receiving(download, new Verification(all, this, download), all.now());
        enter(receiving);
        sources.resume(download.present);
        all.announce(id);
        if (download.isComplete()) {
            finishIfReady();
        } else {
            if (receiving.savedBytes > 0) {
                reportProgress(download);
            }
            all.assign();
        }
    }

    void onDisconnected(AttachmentPeer peer) {
        if (audience != null) {
            audience.remove(peer);
        }
        if (sources.remove(peer)) {
            checkpoint();
            all.assign();
        }
    }

    private void ban(AttachmentPeer peer, String fault) {
        LOG.warn("{} {}", peer.name(), fault);
        peer.reportFault(fault);
        sources.ban(peer);
    }

    /** Sends one more request to a source that has capacity. Returns false if there is nothing to send. */
    boolean assignOne() {
        return phase instanceof Receiving receiving
                && !receiving.download.isComplete()
                && sources.assignOne(receiving.download, audience == null && hasListeners());
    }

    // ---- responses

    void on(AttachmentPeer peer, BlobMessage.Hashes message) {
        Source source = sources.of(peer);
        if (!(phase instanceof Receiving receiving) || source == null || source.askedPage != message.page()) {
            return;
        }
        PartialDownload download = receiving.download;
        source.askedPage = -1;
        peer.requests.remove(1);
        all.released(1);
        int page = message.page();
        TreeHash hash = new TreeHash();
        byte[] root = message.hashes().length == download.layout.leaves(page) * TreeHash.BYTES
                ? hash.rootOf(hash.root(message.hashes()), page, download.layout.pages(), message.path())
                : null;
        if (root == null || !Arrays.equals(root, download.root())) {
            ban(peer, "has sent wrong hashes of the attachment " + id);
        } else if (!download.leaves.has(page)) {
            download.leaves.put(page, message.hashes());
            if (download.leaves.isComplete()) {
                all.announce(id);
            }
        }
        all.assign();
    }

    void on(AttachmentPeer peer, BlobMessage.Data data) {
        Source source = sources.of(peer);
        Source.Pieces pieces = source == null ? null : source.asked.get(data.chunk());
        if (!(phase instanceof Receiving receiving) || source == null || pieces == null) {
            return; // the request was given up
        }
        lastDataMs = all.now();
        BlobMessage.Data chunk = pieces.add(data);
        if (chunk == null) {
            return;
        }
        peer.requests.chunkArrived(all.now());
        source.asked.remove(data.chunk());
        if (receiving.download.present.get(data.chunk())) {
            all.released(1);
        } else {
            receiving.verification.add(source, chunk);
        }
        all.assign();
    }

    /** Handles a chunk that a worker has checked against its hash, and has written if it matches. */
    void onVerified(Source source, int chunk, boolean matches) {
        if (!(phase instanceof Receiving receiving)) {
            throw new AssertionError("the fetch of " + id + " got a verified chunk in the phase " + phase);
        }
        if (matches) {
            source.arrived(all.now());
            onArrived(receiving, chunk);
        } else {
            sources.markMissing(chunk);
            ban(source.peer, "has sent a wrong chunk " + chunk + " of the attachment " + id);
            all.assign();
        }
    }

    private void onArrived(Receiving receiving, int chunk) {
        PartialDownload download = receiving.download;
        download.arrived(chunk);
        sources.markPresent(chunk);
        reportProgress(download);
        if (hasStopped()) {
            return; // a listener has cancelled the fetch
        }
        if (download.isComplete()) {
            finishIfReady();
        } else {
            if (ChannelThreshold.ATTACHMENT_CHECKPOINT_BYTES.isReachedBy(
                    download.bytesPresent() - receiving.savedBytes)) {
                checkpoint();
            }
            all.announceSoon(id);
            all.assign();
        }
    }

    // ---- timers

    void tick() {
        sources.suspendStalled();
        if (phase instanceof Receiving receiving
                && ChannelThreshold.ATTACHMENT_CHECKPOINT_MS.isReachedBy(all.now() - receiving.checkpointMs)) {
            checkpoint();
        }
        boolean isReferenced = all.inventory.isReferenced(id);
        if (wasReferenced && !isReferenced) {
            List<FetchListener> listeners = listeners();
            all.end(this);
            listeners.forEach(FetchListener::deleted);
        }
        wasReferenced = isReferenced;
    }

    /** Stores which chunks are here, so that a later fetch does not request them again. */
    private void checkpoint() {
        if (!(phase instanceof Receiving receiving)
                || receiving.isSaving()
                || receiving.download.bytesPresent() <= receiving.savedBytes) {
            return;
        }
        PartialDownload download = receiving.download;
        receiving.savingBytes = download.bytesPresent();
        receiving.checkpointMs = all.now();
        List<SidePut> puts = download.checkpoint();
        all.inventory.env.offload().run(download::sync, failure -> {
            if (failure != null) {
                receiving.savingBytes = receiving.savedBytes;
                download.onCheckpointFailed();
                if (hasStopped()) {
                    closeIfIdle();
                } else {
                    all.fail(this, failure);
                }
                return;
            }
            all.save(id, puts, decided -> {
                if (decided instanceof Decided.Failed) {
                    download.onCheckpointFailed();
                }
                receiving.savedBytes = receiving.savingBytes;
                if (hasStopped()) {
                    closeIfIdle();
                } else if (download.isComplete()) {
                    finishIfReady();
                }
            });
        });
    }

    // ---- the end

    /** Finishes a download that has all chunks. A checkpoint in flight delays this, and calls it again at its end. */
    private void finishIfReady() {
        if (phase instanceof Receiving receiving && !receiving.isSaving() && receiving.download.leaves.isComplete()) {
            enter(new Finishing(receiving.download));
            sources.clear();
            receiving.verification.stop();
            all.finish(this, receiving.download);
        }
    }

    /** Ends the fetch early, and keeps its chunks for a later one. Does nothing if it has stopped already. */
    void end() {
        if (phase instanceof Receiving receiving) {
            checkpoint();
            enter(new Closing(receiving));
            sources.clear();
            receiving.verification.stop();
            closeIfIdle();
        } else if (!hasStopped()) {
            enter(new Ended());
            sources.clear();
        }
    }

    void closeIfIdle() {
        if (phase instanceof Closing(Receiving interrupted) && interrupted.isIdle()) {
            enter(new Ended());
            close(interrupted.download);
        }
    }

    private void close(@Nullable PartialDownload download) {
        if (download != null) {
            all.inventory.env.offload().run(download::close, failure -> {
                if (failure != null) {
                    LOG.warn("Closing the partial download of the attachment {} failed: {}", id, failure.getMessage());
                }
            });
        }
    }
}
