package io.ibid.core.sync.receive;

import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps a device's hidden copies from bringing back the documents that this server has evicted. A device sends its
 * copies again when the server has a new store id or no token, even if the server has lost nothing.
 *
 * <p>On the wire a copy looks like a document that the device still stores, and such a document does return after an
 * eviction. So the server skips the evicted version once, and names it in FORGET after the ACK. That ACK releases a
 * copy, so only a stored document is sent again, and is then accepted. A carried copy may come in any session, but
 * first as a digest. FORGET is never answered by a digest, so the server skips every digest. Loop only.
 */
final class EvictedCopyFilter {
    private final EvictionReporter evictions;
    private final ResumeTokenTracker tokens;
    private final boolean isServing;
    private final long startCommit;

    /** Whether the sender may doubt its deliveries in this session. Once true, it stays so. */
    private boolean expectsCopies;

    /** The documents that this session has skipped and then requested. Unchanged while the writer has a unit. */
    private final Set<DocumentKey> requested = new TreeSet<>();

    EvictedCopyFilter(ReceiveContext context, EvictionReporter evictions, ResumeTokenTracker tokens) {
        this.evictions = evictions;
        this.tokens = tokens;
        this.isServing = context.host().access().serves(context.remote());
        try (Published now = context.published()) {
            this.startCommit = now.commitId();
            this.expectsCopies = isServing && Metadata.inheritedUpTo(now.image().snapshot()) > 0;
        }
    }

    /** @param liveSegments the unit's segments of lane 0, which alone carries copies */
    Pass newPass(List<Segment> liveSegments) {
        expectsCopies |= isServing && !tokens.hasPosition();
        return new Pass(expectsCopies ? liveSegments : List.of());
    }

    /** Requests the documents that a unit has skipped. Called after its ACK, which has released the hidden copies among them. */
    void requestUnlessHiddenCopies(Pass pass) {
        if (pass.hasSkipped()) {
            requested.addAll(pass.skippedWhole);
            evictions.add(List.copyOf(pass.skipped), pass.firstEviction);
            evictions.flush();
        }
    }

    /** The filter's work on one unit. The holder of the write lock fills it, and the loop reads it afterwards. */
    final class Pass {
        private final List<Segment> filtered;
        private final Set<DocumentKey> skipped = new TreeSet<>();

        private final Set<DocumentKey> skippedWhole = new TreeSet<>();

        /** The earliest commit that has evicted one of the skipped documents. */
        private long firstEviction = Long.MAX_VALUE;

        private Pass(List<Segment> filtered) {
            this.filtered = filtered;
        }

        boolean hasSkipped() {
            return !skipped.isEmpty();
        }

        boolean appliesTo(Segment segment) {
            return filtered.contains(segment);
        }

        /**
         * Skips an evicted version, unless this session has requested it, as it does at each eviction while it runs.
         * The bound is above the number of copies that a device keeps.
         */
        boolean trySkipAsHiddenCopy(DocumentKey key, EvictedVersion evicted) {
            if (evicted.commit() > startCommit
                    || requested.contains(key)
                    || (!skippedWhole.contains(key)
                            && SyncThreshold.UNCONFIRMED_EVICTIONS.isReachedBy(
                                    requested.size() + skippedWhole.size()))) {
                return false;
            }
            skippedWhole.add(key);
            skip(key, evicted);
            return true;
        }

        boolean trySkipDigest(DocumentKey key, EvictedVersion evicted) {
            if (isServing) {
                skip(key, evicted);
            }
            return isServing;
        }

        private void skip(DocumentKey key, EvictedVersion evicted) {
            skipped.add(key);
            firstEviction = Math.min(firstEviction, evicted.commit());
        }

        /** Returns the unit's token such that, if this session ends now, the next one requests the skipped documents. */
        ResumeToken holdBack(ResumeToken token) {
            return skipped.isEmpty()
                    ? token
                    : token.withUnreported(token.unreported().min(new EvictionPosition(firstEviction, null)));
        }
    }
}
