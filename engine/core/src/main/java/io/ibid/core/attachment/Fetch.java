package io.ibid.core.attachment;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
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
 * One content being fetched, for listeners or for remote peers that requested it. First a remote peer sends its length
 * and the root of its tree, which the id proves. Then come the pages of hashes, which the root proves, and the chunks,
 * which the hashes prove, each from any source that has it; what is wrong costs one message and its source. It ends
 * when all is here, when nobody wants it, or when no document refers to it any more. Loop only.
 */
final class Fetch {
    /** The length of a listener that has no token, and takes the content at any length. */
    static final long ANY_LENGTH = -1;

    private static final Logger LOG = Logs.of(Fetch.class);

    final AttachmentId id;
    private final Fetches all;
    private final Map<FetchListener, Long> lengthByListener = new LinkedHashMap<>();
    private final Sources sources;
    private final Verification verification;
    private @Nullable PartialDownload download;
    private boolean opens;
    private boolean saves;
    private boolean ended;
    /** All is here, and the file is being finished. */
    private boolean completes;

    private boolean wasReferenced;
    private long savedBytes;
    private long savedMs;
    int ttl;

    /** When a piece of this content last arrived. */
    long lastDataMs = Long.MIN_VALUE;

    /** Whether a server has offered all of the content. */
    boolean isOnServer;

    /** The remote peers that are asked for the content; null for all. */
    @Nullable
    Set<AttachmentPeer> audience = new LinkedHashSet<>();

    Fetch(Fetches all, AttachmentId id, int ttl) {
        this.all = all;
        this.id = id;
        this.ttl = ttl;
        this.sources = new Sources(all, id);
        this.verification = new Verification(all, this);
        this.wasReferenced = all.inventory.isReferenced(id);
    }

    // ---- who wants it

    void add(FetchListener listener, long length) {
        PartialDownload open = download;
        if (open != null && contradicts(length, open.shape.length())) {
            listener.failed(wrongLength(id, length, open.shape.length()));
            return;
        }
        lengthByListener.put(listener, length);
    }

    private static boolean contradicts(long told, long real) {
        return told != ANY_LENGTH && told != real;
    }

    boolean asks(AttachmentPeer peer) {
        return audience == null || audience.contains(peer);
    }

    /** Whether some remote peer has the content or is fetching it, or all of it has arrived. */
    boolean isOffered() {
        return completes || sources.hasAnyFound();
    }

    /** Whether all has arrived and is being stored, which can take long in a cluster. */
    boolean isFinishing() {
        return completes;
    }

    boolean needsWant(AttachmentPeer peer) {
        return !completes && sources.needsWant(peer);
    }

    void remove(FetchListener listener) {
        lengthByListener.remove(listener);
    }

    boolean hasListeners() {
        return !lengthByListener.isEmpty();
    }

    static IbidException wrongLength(AttachmentId id, long told, long real) {
        return new IbidException(
                ErrorCode.STORE_ATTACHMENT_TOKEN_INVALID,
                "The token of the attachment " + id + " gives a length of " + told + " bytes, but its content has "
                        + real);
    }

    @Nullable
    PartialDownload download() {
        return download;
    }

    // ---- sources

    void on(AttachmentPeer peer, BlobMessage.None none) {
        Source source = sources.of(peer);
        if (source != null) {
            sources.rest(source);
            all.assign();
        }
    }

    void on(AttachmentPeer peer, BlobMessage.Have have) {
        if (ended || sources.isLiar(peer)) {
            return;
        }
        if (!AttachmentId.ofContent(have.root(), have.length()).equals(id)) {
            lied(peer, "sent a root hash that does not match the attachment " + id);
            return;
        }
        sources.offers(peer, have.ranges());
        isOnServer |= have.ranges() == null && all.handover.routes.isServer(peer.link());
        open(have);
        all.assign();
    }

    /** The first true HAVE says what the content is. */
    private void open(BlobMessage.Have have) {
        if (download != null || opens) {
            return;
        }
        for (FetchListener listener : List.copyOf(lengthByListener.keySet())) {
            long told = lengthByListener.getOrDefault(listener, 0L);
            if (contradicts(told, have.length())) {
                lengthByListener.remove(listener);
                listener.failed(wrongLength(id, told, have.length()));
            }
        }
        opens = true;
        PartialDownload[] opened = new PartialDownload[1];
        all.inventory
                .env
                .offload()
                .run(
                        () -> {
                            opened[0] = PartialDownload.open(
                                    all.inventory.table, all.inventory.blobs(), id, have.length(), have.root());
                            all.writer.reserveSpace(have.length() - opened[0].bytesPresent());
                        },
                        failure -> {
                            opens = false;
                            if (ended) {
                                close(opened[0]);
                            } else if (failure != null) {
                                close(opened[0]);
                                all.fail(this, failure);
                            } else {
                                begin(opened[0]);
                            }
                        });
    }

    private void begin(PartialDownload opened) {
        download = opened;
        sources.resume(opened.present);
        savedBytes = opened.bytesPresent();
        savedMs = all.now();
        all.announce(id);
        if (opened.isComplete()) {
            complete();
        } else {
            if (savedBytes > 0) {
                progress();
            }
            all.assign();
        }
    }

    void left(AttachmentPeer peer) {
        if (audience != null) {
            audience.remove(peer);
        }
        if (sources.remove(peer)) {
            checkpoint();
            all.assign();
        }
    }

    private void lied(AttachmentPeer peer, String what) {
        LOG.warn("{} {}", peer.name(), what);
        peer.reportFault(what);
        sources.liar(peer);
    }

    /** Asks one source for one more thing, while it has capacity; whether something was asked. */
    boolean assignOne() {
        PartialDownload open = download;
        return open != null
                && !ended
                && !open.isComplete()
                && sources.assignOne(open, audience == null && hasListeners());
    }

    // ---- answers

    void on(AttachmentPeer peer, BlobMessage.Hashes message) {
        PartialDownload open = download;
        Source source = sources.of(peer);
        if (open == null || source == null || source.askedPage != message.page() || ended) {
            return;
        }
        source.askedPage = -1;
        peer.requests.remove(1);
        all.released(1);
        int page = message.page();
        TreeHash hash = new TreeHash();
        byte[] root = message.hashes().length == open.shape.leaves(page) * TreeHash.BYTES
                ? hash.rootOf(hash.root(message.hashes()), page, open.shape.pages(), message.path())
                : null;
        if (root == null || !Arrays.equals(root, open.root())) {
            lied(peer, "has sent wrong hashes of the attachment " + id);
        } else if (!open.leaves.has(page)) {
            open.leaves.put(page, message.hashes());
            if (open.leaves.isComplete()) {
                all.announce(id);
            }
        }
        all.assign();
    }

    void on(AttachmentPeer peer, BlobMessage.Data data) {
        PartialDownload open = download;
        Source source = sources.of(peer);
        Source.Pieces pieces = source == null ? null : source.asked.get(data.chunk());
        if (open == null || source == null || pieces == null || ended) {
            return; // asked for once, and not any more
        }
        lastDataMs = all.now();
        BlobMessage.Data whole = pieces.add(data);
        if (whole != null) {
            peer.requests.chunkArrived(all.now());
            source.asked.remove(data.chunk());
            check(source, open, whole);
        }
    }

    private void check(Source source, PartialDownload open, BlobMessage.Data whole) {
        int chunk = whole.chunk();
        if (open.present.get(chunk)) {
            all.released(1);
            all.assign();
            return;
        }
        verification.add(open, source, whole);
        all.assign();
    }

    /** A chunk was looked at, and is in its place if it is the right one. */
    void verified(PartialDownload open, Source source, int chunk, boolean isRight) {
        if (isRight) {
            source.arrived(all.now());
            arrived(open, chunk);
        } else {
            if (!open.present.get(chunk)) {
                sources.untake(chunk);
            }
            lied(source.peer, "has sent a wrong chunk " + chunk + " of the attachment " + id);
            all.assign();
        }
    }

    private void arrived(PartialDownload open, int chunk) {
        open.arrived(chunk);
        sources.took(chunk);
        progress();
        if (ended) {
            return;
        }
        if (open.isComplete()) {
            complete();
        } else {
            if (ChannelThreshold.ATTACHMENT_CHECKPOINT_BYTES.isReachedBy(open.bytesPresent() - savedBytes)) {
                checkpoint();
            }
            all.partGrew(id);
            all.assign();
        }
    }

    private void progress() {
        PartialDownload open = download;
        if (open != null) {
            List.copyOf(lengthByListener.keySet())
                    .forEach(listener -> listener.progress(open.bytesPresent(), open.shape.length()));
        }
    }

    // ---- time

    void tick() {
        sources.restStalled();
        if (download != null && ChannelThreshold.ATTACHMENT_CHECKPOINT_MS.isReachedBy(all.now() - savedMs)) {
            checkpoint();
        }
        boolean isReferenced = all.inventory.isReferenced(id);
        if (wasReferenced && !isReferenced) {
            List<FetchListener> told = List.copyOf(lengthByListener.keySet());
            all.end(this);
            told.forEach(FetchListener::deleted);
        }
        wasReferenced = isReferenced;
    }

    /** Writes down what is here, so that nothing of it is fetched twice. */
    private void checkpoint() {
        PartialDownload open = download;
        if (open == null || saves || ended || open.bytesPresent() <= savedBytes) {
            return;
        }
        saves = true;
        savedMs = all.now();
        long bytes = open.bytesPresent();
        List<SidePut> puts = open.checkpoint();
        all.inventory.env.offload().run(open::sync, failure -> {
            if (failure != null) {
                saves = false;
                if (ended) {
                    closeIfIdle();
                } else {
                    all.fail(this, failure);
                }
                return;
            }
            all.save(id, puts, decided -> {
                saves = false;
                savedBytes = bytes;
                if (ended) {
                    closeIfIdle();
                } else if (open.isComplete()) {
                    complete();
                }
            });
        });
    }

    // ---- the end

    private void complete() {
        PartialDownload open = download;
        if (open == null || saves || !open.leaves.isComplete()) {
            return; // comes back when what is in flight is done
        }
        stop();
        completes = true;
        all.completed(this, open);
    }

    private void stop() {
        ended = true;
        sources.clear();
        verification.stop();
    }

    boolean hasEnded() {
        return ended;
    }

    List<FetchListener> listeners() {
        return List.copyOf(lengthByListener.keySet());
    }

    /** Keeps what is here for another time. */
    void end() {
        if (!ended) {
            checkpoint();
            stop();
            closeIfIdle();
        }
    }

    void closeIfIdle() {
        if (verification.isIdle() && !saves && !completes) {
            close(download);
            download = null;
        }
    }

    private void close(@Nullable PartialDownload open) {
        if (open != null) {
            all.inventory.env.offload().run(open::close, failure -> {
                if (failure != null) {
                    LOG.warn("{}: {}", id, failure.getMessage());
                }
            });
        }
    }
}
