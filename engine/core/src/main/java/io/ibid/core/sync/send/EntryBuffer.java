package io.ibid.core.sync.send;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.sync.send.RemoteStaging.OfferedRun;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.LaneWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.Piece;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unsent part of one lane's stream. It encodes entries, and puts a reference in place of each run of entries and
 * each piece of an entry that the {@link RemoteStaging} holds already. Positions count the encoded bytes since the
 * session began, and one for each run. Loop only.
 */
final class EntryBuffer {
    /**
     * An item of STAGED that replaces {@code bytes} encoded bytes at this position. A run replaces none, since it is
     * never encoded.
     */
    record Reference(long position, int bytes, boolean isPiece, int index) {
        long end() {
            return position + (isPiece ? bytes : 1);
        }
    }

    /** The positions of a {@link Message.LaneCheckpoint}. */
    record ScanProgress(long commit, DocumentKey document, Message.@Nullable ScanPosition checked) {}

    private record ScanCheckpoint(long position, ScanProgress scan) {}

    /**
     * An entry that is not encoded yet.
     *
     * @param scan how far the scan had come before the next entry was appended; null if unknown
     */
    private record Held(
            DocumentKey key,
            Delta delta,
            byte[] signature,
            int bytes,
            @Nullable ScanProgress scan) {
        Held at(@Nullable ScanProgress reached) {
            return new Held(key, delta, signature, bytes, reached);
        }
    }

    /** An estimate of the objects that one held entry takes besides its bytes. */
    private static final int HELD_OVERHEAD_BYTES = 128;

    /**
     * While the memory for staging is used up, a lane holds only this fraction of its limit. That is enough for the
     * first runs of a transfer.
     */
    private static final int SCARCITY_DIVISOR = 32;

    private final int lane;
    private final FrameWriter out;
    private final RemoteStaging remote;
    private final MemoryAccount memory;

    /** The position of the first byte that no CHUNK has taken. */
    private long start;
    /** The position behind the last encoded entry. */
    private long end;
    /** Entries that begin like a staged run, and wait until there are enough of them to compare. */
    private final Deque<Held> held = new ArrayDeque<>(0);

    private long heldBytes;
    private final Deque<Reference> references = new ArrayDeque<>(0);
    /** The positions after {@link #start} that no CHUNK may span; see {@link LaneWriter#lastStartsChunk}. */
    private final Deque<Long> chunkEnds = new ArrayDeque<>(0);
    /**
     * The checkpoints that no CHUNK has reported yet. Allocated on demand and dropped at the CUT, to keep idle sessions
     * small.
     */
    private @Nullable Deque<ScanCheckpoint> checkpoints;

    EntryBuffer(int lane, FrameWriter out, RemoteStaging remote, MemoryAccount memory) {
        this.lane = lane;
        this.out = out;
        this.remote = remote;
        this.memory = memory;
    }

    // ---- appending

    /**
     * Returns whether the entry of this version may be part of a staged run, so that it must be appended as a
     * {@link Delta}.
     */
    boolean mayBeStaged(DocumentKey key, VersionVector vv) {
        return !held.isEmpty() || !remote.runsFrom(key, vv).isEmpty();
    }

    void append(DocumentKey key, PlainFields plain, byte[] signature) {
        if (!held.isEmpty()) {
            throw new AssertionError("the entry of " + key + " would overtake held entries: " + this);
        }
        onEncoded(out.lane(lane).signed(signature).append(key, plain));
    }

    /** @param signature encoded; empty for none */
    void append(DocumentKey key, Delta delta, byte[] signature) {
        if (mayBeStaged(key, delta.vv())) {
            int bytes =
                    HELD_OVERHEAD_BYTES + key.id().bytes().length + DeltaCodec.encode(delta).length + signature.length;
            held.add(new Held(key, delta, signature, bytes, null));
            heldBytes += bytes;
            memory.reserve(bytes);
            compareHeld(true);
        } else {
            encode(key, delta, signature);
        }
    }

    /** Stops waiting for the rest of a run, because a CUT follows. */
    void releaseHeld() {
        compareHeld(false);
    }

    private void compareHeld(boolean mayWait) {
        while (!held.isEmpty()) {
            List<OfferedRun> alike =
                    remote.runsFrom(held.element().key, held.element().delta.vv());
            boolean isShort =
                    alike.stream().anyMatch(run -> held.size() < run.run().entries());
            if (isShort && mayWait && mayHoldMore()) {
                return;
            }
            OfferedRun offered = alike.stream()
                    .filter(run -> beginsWith(run.run()))
                    .max(Comparator.comparingInt(run -> run.run().entries()))
                    .orElse(null);
            if (offered != null) {
                remote.use(offered);
                addReference(new Reference(end++, 0, false, offered.index()));
                for (int i = 0; i < offered.run().entries(); i++) {
                    addCheckpoint(removeHeld().scan);
                }
            } else {
                Held first = removeHeld();
                encode(first.key, first.delta, first.signature);
                addCheckpoint(first.scan);
            }
        }
    }

    private boolean mayHoldMore() {
        return !SyncThreshold.COMPARED_RUN_BYTES.isExceededBy(
                memory.freeBytes() > 0 ? heldBytes : SCARCITY_DIVISOR * heldBytes);
    }

    /** Frees the held entries at the end of the session. Idempotent. */
    void close() {
        while (!held.isEmpty()) {
            removeHeld();
        }
    }

    private boolean beginsWith(Message.Run run) {
        if (held.size() < run.entries()) {
            return false;
        }
        ContentHash.OfEntries hash = new ContentHash.OfEntries();
        held.stream()
                .limit(run.entries())
                .forEach(entry -> hash.add(entry.key, entry.delta, entry.signature.length > 0));
        return hash.finish().equals(run.hash());
    }

    private Held removeHeld() {
        heldBytes -= held.element().bytes;
        memory.release(held.element().bytes);
        return held.remove();
    }

    private void encode(DocumentKey key, Delta delta, byte[] signature) {
        LaneWriter writer = out.lane(lane).signed(signature);
        onEncoded(delta.isDigest() ? writer.appendDigest(key, delta.vv()) : writer.append(key, delta));
    }

    private void onEncoded(int bytes) {
        if (out.lane(lane).lastStartsChunk() && end > start) {
            chunkEnds.add(end);
        }
        if (remote.hasPieces()) {
            for (Piece piece : out.lane(lane).piecesOfLast(bytes)) {
                Integer index = remote.usePiece(piece.hash());
                if (index != null) {
                    addReference(new Reference(end + piece.offset(), piece.length(), true, index));
                }
            }
        }
        end += bytes;
    }

    private void addReference(Reference next) {
        Reference last = references.peekLast();
        if (next.position < (last == null ? start : last.end())) {
            throw new AssertionError("a REUSE at " + next.position + " overlaps earlier content: " + this);
        }
        references.add(next);
    }

    // ---- checkpoints

    /** Records that all entries up to this position of the scan are appended. */
    void checkpoint(ScanProgress scan) {
        if (held.isEmpty()) {
            addCheckpoint(scan);
        } else {
            held.add(held.removeLast().at(scan));
        }
    }

    private void addCheckpoint(@Nullable ScanProgress scan) {
        if (scan != null) {
            checkpoints = checkpoints == null ? new ArrayDeque<>() : checkpoints;
            if (!checkpoints.isEmpty() && checkpoints.getLast().position == end) {
                checkpoints.removeLast();
            }
            checkpoints.add(new ScanCheckpoint(end, scan));
        }
    }

    boolean hasCheckpoint() {
        return checkpoints != null && !checkpoints.isEmpty();
    }

    void discardCheckpoints() {
        checkpoints = null;
        for (int i = held.size(); i > 0; i--) {
            held.add(held.remove().at(null));
        }
    }

    /** Removes the checkpoints whose entries were all taken, and returns the last of them; null if there is none. */
    @Nullable
    ScanProgress takeCheckpoint() {
        ScanProgress last = null;
        while (checkpoints != null && !checkpoints.isEmpty() && checkpoints.element().position <= start) {
            last = checkpoints.remove().scan;
        }
        return last;
    }

    // ---- taking

    /** Returns the bytes that a CHUNK may take now: those before the next reference, and before its forced end. */
    int sendableBytes() {
        long limit = references.isEmpty() ? end : references.element().position;
        return (int) (Math.min(limit, chunkEnds.isEmpty() ? end : chunkEnds.element()) - start);
    }

    boolean hasChunkEnd() {
        return !chunkEnds.isEmpty();
    }

    boolean hasReference() {
        return !references.isEmpty();
    }

    boolean isEmpty() {
        return held.isEmpty() && start == end;
    }

    /** Called when a CHUNK takes so many of the {@link #sendableBytes} from the {@link LaneWriter}. */
    void onTaken(int bytes) {
        if (bytes > sendableBytes()) {
            throw new AssertionError("a CHUNK would overtake a REUSE, or the end: " + this);
        }
        advanceTo(start + bytes);
    }

    private void advanceTo(long position) {
        start = position;
        while (hasChunkEnd() && chunkEnds.element() <= start) {
            chunkEnds.remove();
        }
    }

    /** Removes the next reference, and the bytes that it stands for. All bytes before it must be sent. */
    Reference takeReference() {
        if (sendableBytes() != 0) {
            throw new AssertionError("a REUSE would overtake " + sendableBytes() + " bytes: " + this);
        }
        Reference reference = references.remove();
        out.lane(lane).skip(reference.bytes);
        advanceTo(reference.end());
        return reference;
    }

    @Override
    public String toString() {
        return "lane " + lane + " taken=" + start + " encoded=" + end + " held=" + held.size();
    }
}
