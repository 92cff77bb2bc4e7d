package io.ibid.core.attachment;

import io.ibid.core.store.record.AttachmentId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Who offers what of one content, and who was asked for what. Each chunk is asked of one source, the first that has room for it; only when all are
 * in flight, a source that has nothing to do is asked for what a slower one owes longest. Loop only.
 */
final class Sources {
    private final Fetches all;
    private final AttachmentId id;
    private final SequencedMap<AttachmentPeer, Source> byPeer = new LinkedHashMap<>();
    private final SortedSet<String> liars = new TreeSet<>();
    /** Chunks that are here. */
    private BitSet present = new BitSet();
    /** Chunks that are here or in flight. */
    private BitSet taken = new BitSet();

    Sources(Fetches all, AttachmentId id) {
        this.all = all;
        this.id = id;
    }

    /** These chunks are here from before. */
    void resume(BitSet chunks) {
        present = chunks;
        taken = (BitSet) chunks.clone();
    }

    boolean offerAnything() {
        return byPeer.values().stream().anyMatch(Source::offersAnything);
    }

    boolean isLiar(AttachmentPeer peer) {
        return liars.contains(peer.name());
    }

    @Nullable
    Source of(AttachmentPeer peer) {
        return byPeer.get(peer);
    }

    /** @param ranges null: everything */
    void offers(AttachmentPeer peer, @Nullable List<BlobMessage.Range> ranges) {
        Source source = byPeer.computeIfAbsent(peer, any -> new Source(peer, all.now()));
        BitSet chunks = null;
        if (ranges != null) {
            chunks = new BitSet();
            for (BlobMessage.Range range : ranges) {
                chunks.set(range.from(), range.from() + range.count());
            }
        }
        source.offers(chunks);
    }

    /** Whether it was a source. */
    boolean remove(AttachmentPeer peer) {
        Source source = byPeer.remove(peer);
        if (source != null) {
            release(source);
        }
        return source != null;
    }

    /** Nothing more is asked of it for this content. */
    void liar(AttachmentPeer peer) {
        liars.add(peer.name());
        remove(peer);
    }

    /** It has nothing for the time being. */
    void rest(Source source) {
        release(source);
        source.offers(new BitSet());
    }

    void restStalled() {
        for (Source source : byPeer.values()) {
            if (source.isStalled(all.now())) {
                rest(source);
            }
        }
    }

    void clear() {
        byPeer.values().forEach(this::release);
        byPeer.clear();
    }

    private void release(Source source) {
        source.asked.keySet().forEach(taken::clear);
        all.released(source.asked.size() + (source.askedPage < 0 ? 0 : 1));
        source.asked.clear();
        source.askedPage = -1;
        taken.or(present);
    }

    void took(int chunk) {
        taken.set(chunk);
    }

    void untake(int chunk) {
        taken.clear(chunk);
    }

    /** Asks one source for one more thing, while it has room; whether something was asked. */
    boolean assignOne(Landing open) {
        for (Source source : byPeer.values()) {
            if (source.offersAnything() && (askPage(open, source) || askChunks(open, source))) {
                return true;
            }
        }
        return false;
    }

    private boolean askPage(Landing open, Source source) {
        if (source.askedPage >= 0 || open.leaves.isComplete() || all.isFull()) {
            return false;
        }
        for (int page = 0; page < open.shape.pages(); page++) {
            if (!open.leaves.has(page) && !isPageAsked(page)) {
                source.begins(all.now());
                source.askedPage = page;
                all.taken();
                source.peer.send(new BlobMessage.AskHashes(id, page));
                return true;
            }
        }
        return false;
    }

    private boolean isPageAsked(int page) {
        return byPeer.values().stream().anyMatch(source -> source.askedPage == page);
    }

    private boolean askChunks(Landing open, Source source) {
        int room = source.room();
        int first = room == 0 || all.isFull() ? -1 : next(open, source);
        if (first < 0) {
            return false;
        }
        source.begins(all.now());
        int end = first;
        do {
            source.asked.put(end, new Source.Pieces(open.shape.chunkBytes(end), all.now()));
            taken.set(end);
            all.taken();
            end++;
        } while (end - first < room && !all.isFull() && isFree(open, source, end));
        source.peer.send(new BlobMessage.Ask(id, new BlobMessage.Range(first, end - first)));
        return true;
    }

    private boolean isFree(Landing open, Source source, int chunk) {
        return chunk < open.shape.chunks()
                && !taken.get(chunk)
                && source.offers(chunk)
                && open.leaves.has(Shape.page(chunk));
    }

    /** The first chunk that nobody was asked for; when all are, one that a slower source has been asked for longest. */
    private int next(Landing open, Source source) {
        int chunks = open.shape.chunks();
        for (int chunk = taken.nextClearBit(0); chunk < chunks; chunk = taken.nextClearBit(chunk + 1)) {
            if (source.offers(chunk) && open.leaves.has(Shape.page(chunk))) {
                return chunk;
            }
        }
        return taken.cardinality() == chunks && source.isIdle() ? stolen(open, source) : -1;
    }

    private int stolen(Landing open, Source thief) {
        int oldest = -1;
        long askedMs = Long.MAX_VALUE;
        for (Source source : byPeer.values()) {
            for (Map.Entry<Integer, Source.Pieces> asked : source.asked.entrySet()) {
                int chunk = asked.getKey();
                boolean isEligible = source != thief && !open.present.get(chunk) && thief.offers(chunk);
                if (isEligible && asked.getValue().askedMs < askedMs) {
                    oldest = chunk;
                    askedMs = asked.getValue().askedMs;
                }
            }
        }
        return oldest;
    }
}
