package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.ChunkLayout;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which peers have each chunk of a blob, and which requests are in flight. Each chunk is requested from the
 * first source that has capacity. Only when all chunks are in flight, an idle source also gets the oldest open request
 * of a slower one. Loop only.
 */
final class Sources {
    private final Fetches all;
    private final AttachmentId id;
    private final LinkedHashMap<AttachmentPeer, Source> byPeer = new LinkedHashMap<>();
    private final SortedSet<String> banned = new TreeSet<>();
    /** The chunks that are here. */
    private BitSet present = new BitSet();
    /** The chunks that are here or in flight. */
    private BitSet taken = new BitSet();

    Sources(Fetches all, AttachmentId id) {
        this.all = all;
        this.id = id;
    }

    /** Starts from the chunks of an earlier download. */
    void resume(BitSet chunks) {
        taken = (BitSet) chunks.clone();
        present = chunks;
    }

    boolean hasAnyFound() {
        return byPeer.values().stream().anyMatch(source -> source.hasFound());
    }

    /**
     * Returns whether the remote peer must get the WANT again. Renewals could fill a slow link, so they stop while a
     * source has the complete blob, except to the sources that have open requests.
     */
    boolean needsWant(AttachmentPeer peer) {
        Source source = byPeer.get(peer);
        if (source != null && source.hasFound()) {
            return peer.isWantOld(id) && !(source.offersAll() && source.isIdle());
        }
        return byPeer.values().stream().noneMatch(other -> other.offersAll() && !other.isStalled(all.now()));
    }

    boolean isBanned(AttachmentPeer peer) {
        return banned.contains(peer.name());
    }

    @Nullable
    Source of(AttachmentPeer peer) {
        return byPeer.get(peer);
    }

    /** @param ranges null for all chunks */
    void onHave(AttachmentPeer peer, @Nullable List<BlobMessage.Range> ranges) {
        if (isBanned(peer)) {
            throw new AssertionError(peer.name() + " becomes a source of " + id + " after it has sent wrong data");
        }
        Source source = byPeer.computeIfAbsent(peer, any -> new Source(peer, all.now()));
        BitSet chunks = null;
        if (ranges != null) {
            chunks = new BitSet();
            for (BlobMessage.Range range : ranges) {
                chunks.set(range.from(), range.from() + range.count());
            }
        }
        source.availability = chunks == null ? Source.ALL : new Source.Some(chunks);
    }

    /** Returns whether the remote peer was a source. */
    boolean remove(AttachmentPeer peer) {
        Source source = byPeer.remove(peer);
        if (source != null) {
            release(source);
        }
        return source != null;
    }

    /** Requests nothing more of this blob from the remote peer. */
    void ban(AttachmentPeer peer) {
        banned.add(peer.name());
        remove(peer);
    }

    /** Drops the requests to a source, which gets no others until its next HAVE. */
    void suspend(Source source) {
        release(source);
        source.availability = Source.NONE;
    }

    /**
     * Suspends the stalled sources whose requests others could use. Any other keeps its requests, because it still has
     * them queued and would respond twice.
     */
    void suspendStalled() {
        for (Source source : byPeer.values()) {
            if (source.isStalled(all.now())
                    && (all.isFull()
                            || byPeer.values().stream().anyMatch(other -> other != source && other.offersAnything()))) {
                suspend(source);
            }
        }
    }

    void clear() {
        byPeer.values().forEach(this::release);
        byPeer.clear();
    }

    private void release(Source source) {
        source.asked.keySet().forEach(chunk -> taken.set(chunk, present.get(chunk)));
        source.asked.forEach((chunk, pieces) -> all.partialChunks.keep(source.peer, id, chunk, pieces));
        int requests = source.asked.size() + (source.askedPage < 0 ? 0 : 1);
        all.released(requests);
        source.peer.requests.remove(requests);
        source.asked.clear();
        source.askedPage = -1;
    }

    void markPresent(int chunk) {
        taken.set(chunk);
    }

    void markMissing(int chunk) {
        if (present.get(chunk)) {
            throw new AssertionError("chunk " + chunk + " of " + id + " was verified again after it was written");
        }
        taken.clear(chunk);
    }

    /**
     * Sends one more request to a source that has capacity. Returns false if there is nothing to send.
     *
     * @param isAwaited whether an application waits for the blob, which then never queues behind other fetches
     */
    boolean assignOne(PartialDownload open, boolean isAwaited) {
        for (Source source : byPeer.values()) {
            boolean hasCapacity = source.peer.requests.hasCapacity() || (isAwaited && source.isIdle());
            if (hasCapacity && source.offersAnything() && (askPage(open, source) || askChunks(open, source))) {
                return true;
            }
        }
        return false;
    }

    private boolean askPage(PartialDownload open, Source source) {
        if (source.askedPage >= 0 || open.leaves.isComplete() || all.isFull()) {
            return false;
        }
        for (int page = 0; page < open.layout.pages(); page++) {
            if (!open.leaves.has(page) && !isPageAsked(page)) {
                begin(source);
                source.askedPage = page;
                count(source);
                source.peer.send(new BlobMessage.AskHashes(id, page));
                return true;
            }
        }
        return false;
    }

    private void begin(Source source) {
        source.begins(all.now());
        if (source.peer.isWantOld(id)) {
            all.renewWant(source.peer, id);
        }
    }

    private void count(Source source) {
        all.taken();
        source.peer.requests.add(all.now());
    }

    private boolean isPageAsked(int page) {
        return byPeer.values().stream().anyMatch(source -> source.askedPage == page);
    }

    private boolean askChunks(PartialDownload open, Source source) {
        int capacity = source.capacity();
        int first = capacity == 0 || all.isFull() ? -1 : next(open, source);
        if (first < 0) {
            return false;
        }
        Source.Pieces earlier = all.partialChunks.take(source.peer, id, first);
        begin(source);
        int end = first;
        do {
            if (present.get(end)) {
                throw new AssertionError("chunk " + end + " of " + id + " is requested although it is here");
            }
            if (source.asked.put(end, new Source.Pieces(open.layout.chunkBytes(end), all.now(), earlier)) != null) {
                throw new AssertionError("chunk " + end + " of " + id + " was requested twice from one source");
            }
            count(source);
            taken.set(end);
            end++;
        } while (earlier == null
                && end - first < capacity
                && !all.isFull()
                && source.peer.requests.hasCapacity()
                && isFree(open, source, end));
        source.peer.send(
                earlier == null
                        ? new BlobMessage.Ask(id, new BlobMessage.Range(first, end - first))
                        : new BlobMessage.AskRest(id, first, earlier.filled()));
        return true;
    }

    private boolean isFree(PartialDownload open, Source source, int chunk) {
        return chunk < open.layout.chunks()
                && !taken.get(chunk)
                && !source.asked.containsKey(chunk) // another source that was asked for it too may have left
                && source.offers(chunk)
                && open.leaves.has(ChunkLayout.page(chunk));
    }

    /**
     * Returns the first chunk that is not in flight or, if all are, the oldest open request of another source. Returns
     * -1 if there is none.
     */
    private int next(PartialDownload open, Source source) {
        int chunks = open.layout.chunks();
        for (int chunk = taken.nextClearBit(0); chunk < chunks; chunk = taken.nextClearBit(chunk + 1)) {
            if (isFree(open, source, chunk)) {
                return chunk;
            }
        }
        return taken.cardinality() == chunks && source.isIdle() ? oldestRequestOfOthers(open, source) : -1;
    }

    private int oldestRequestOfOthers(PartialDownload open, Source idle) {
        int oldest = -1;
        long askedMs = Long.MAX_VALUE;
        for (Source source : byPeer.values()) {
            for (Map.Entry<Integer, Source.Pieces> asked : source.asked.entrySet()) {
                int chunk = asked.getKey();
                boolean isEligible = source != idle && !open.present.get(chunk) && idle.offers(chunk);
                if (isEligible && asked.getValue().askedMs < askedMs) {
                    oldest = chunk;
                    askedMs = asked.getValue().askedMs;
                }
            }
        }
        return oldest;
    }

    /**
     * The beginnings of chunks whose transfer was interrupted, because a slow link may never last for a whole chunk.
     * They are not verified yet, so only the remote peer that sent a beginning may complete it. Loop only.
     */
    static final class PartialChunks {
        private record Key(String peer, AttachmentId id, int chunk) {}

        private final LinkedHashMap<Key, Source.Pieces> kept = new LinkedHashMap<>();

        void keep(AttachmentPeer peer, AttachmentId id, int chunk, Source.Pieces pieces) {
            if (pieces.filled() > 0) {
                if (ChannelThreshold.ATTACHMENT_PARTIAL_CHUNKS.isReachedBy(kept.size())) {
                    kept.pollFirstEntry();
                }
                kept.put(new Key(peer.name(), id, chunk), pieces);
            }
        }

        Source.@Nullable Pieces take(AttachmentPeer peer, AttachmentId id, int chunk) {
            return kept.isEmpty() ? null : kept.remove(new Key(peer.name(), id, chunk));
        }
    }
}
