package io.ibid.core.attachment.fetch;

import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.MalformedException;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which chunks one remote peer has for one fetch, and which were requested from it. The window of requests holds
 * about a quarter of a second of chunks at that peer's pace, so that the link is neither idle nor keeps documents
 * waiting. Loop only.
 */
final class Source {
    private static final int WINDOW_MIN = 2;
    private static final int WINDOW_START = 4;
    private static final long WINDOW_MS = 250;

    final AttachmentPeer peer;
    /** The chunks that the remote peer has announced. */
    sealed interface Availability {}

    /** The remote peer has responded with NONE, or has stalled. */
    private record None() implements Availability {}

    /** The set may be empty: a relay announces a blob as soon as it has found a source itself. */
    record Some(BitSet chunks) implements Availability {}

    private record All() implements Availability {}

    static final Availability NONE = new None();
    static final Availability ALL = new All();

    Availability availability = NONE;
    /** The requested chunks, each with the bytes that have arrived. */
    final Map<Integer, Pieces> asked = new TreeMap<>();

    int askedPage = -1;

    /**
     * The number of chunks that have arrived and are not verified yet. They count against the window, so a source gets
     * further requests only as its chunks prove correct.
     */
    int checking;

    private long busySinceMs;
    private long paceFromMs;
    private int paceChunks;
    private int window = WINDOW_START;

    /** The bytes of one chunk that have arrived so far. */
    static final class Pieces {
        final long askedMs;
        private final int length;
        private byte[] bytes = new byte[0];
        private int filled;

        /** The bytes that an earlier request has brought. {@link #filled} exceeds them once the response has begun. */
        private final int resumedBytes;

        /** @param earlier the bytes of an interrupted request for the chunk, or null */
        Pieces(int length, long askedMs, @Nullable Pieces earlier) {
            this.length = length;
            this.askedMs = askedMs;
            if (earlier != null) {
                bytes = earlier.bytes;
                filled = earlier.filled;
            }
            this.resumedBytes = filled;
        }

        int filled() {
            return filled;
        }

        /** Adds the next piece. Returns the whole chunk once it is complete, and otherwise null. */
        BlobMessage.@Nullable Data add(BlobMessage.Data piece) {
            if (filled == resumedBytes && piece.offset() != filled) {
                return null; // the rest of the answer to an earlier request, which was given up
            }
            if (piece.offset() != filled || piece.length() == 0 || piece.length() > length - filled) {
                throw new MalformedException("a piece of a chunk that does not follow the one before");
            }
            if (piece.length() == length) {
                return piece;
            }
            if (filled == 0) {
                bytes = new byte[length];
            }
            System.arraycopy(piece.array(), piece.from(), bytes, filled, piece.length());
            filled += piece.length();
            return filled == length ? new BlobMessage.Data(piece.id(), piece.chunk(), 0, bytes, 0, length) : null;
        }
    }

    Source(AttachmentPeer peer, long nowMs) {
        this.peer = peer;
        this.busySinceMs = nowMs;
        this.paceFromMs = nowMs;
    }

    /** Returns whether the remote peer's last response was a HAVE, even one without chunks. */
    boolean hasFound() {
        return !(availability instanceof None);
    }

    boolean offersAnything() {
        return offersAll() || (availability instanceof Some(BitSet chunks) && !chunks.isEmpty());
    }

    boolean offersAll() {
        return availability instanceof All;
    }

    boolean offers(int chunk) {
        return offersAll() || (availability instanceof Some(BitSet chunks) && chunks.get(chunk));
    }

    /**
     * Returns how many chunks may be requested now. That is 0 until there is capacity for a few, so that fewer messages
     * are sent.
     */
    int capacity() {
        int capacity = window - asked.size() - checking;
        int run = ChannelThreshold.ATTACHMENT_REQUEST_CHUNKS.cap(capacity);
        return run >= Math.min(window / 2, ChannelThreshold.ATTACHMENT_REQUEST_CHUNKS.value()) ? run : 0;
    }

    boolean isIdle() {
        return asked.isEmpty() && askedPage < 0;
    }

    /**
     * Returns whether the peer has open requests and sends nothing. It serves requests in order, so data for another
     * fetch counts as progress too.
     */
    boolean isStalled(long nowMs) {
        long heardMs = Math.max(busySinceMs, peer.lastDataMs());
        return !isIdle() && ChannelThreshold.ATTACHMENT_STALL_MS.isReachedBy(nowMs - heardMs);
    }

    void begins(long nowMs) {
        if (isIdle()) {
            busySinceMs = nowMs;
            paceFromMs = nowMs;
            paceChunks = 0;
        }
    }

    /** Adapts the window after a chunk has passed its verification. */
    void arrived(long nowMs) {
        paceChunks++;
        long ms = Math.max(1, nowMs - paceFromMs);
        if (paceChunks >= window || ms >= WINDOW_MS) {
            window = (int)
                    ChannelThreshold.ATTACHMENT_WINDOW_CHUNKS.cap(Math.max(paceChunks * WINDOW_MS / ms, WINDOW_MIN));
            paceFromMs = nowMs;
            paceChunks = 0;
        }
    }
}
