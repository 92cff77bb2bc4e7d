package io.ibid.core.sync.receive;

import io.ibid.core.storage.Batch;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stages the changes of one lane in {@link Segment}s. Bytes release their credit only once they are in memory or
 * written to the scratch storage, so a slow disk slows the sender down. Loop only.
 */
final class Staging {
    /**
     * A segment holds this fraction of what was staged before it, so their number grows with the logarithm of the size.
     */
    private static final int SEGMENTS_PER_SIZE = 128;

    /** A segment is saved in one write, which holds it in memory. */
    private static final long SEGMENT_BYTES_MAX = 4 << 20;

    /** Credit does not count what bases add to entries, so this bounds the memory of those that wait for the disk. */
    private static final long UNWRITTEN_BASE_BYTES_MAX = 128 << 20;

    private final StagingStorage.Allowance memory;
    private final CreditWindow credit;
    private final ToIntFunction<Message.Entry> runLength;
    private final Runnable onFlushed;
    private final Consumer<Throwable> onFailure;

    private List<Segment> sealed = new ArrayList<>();
    private long sealedBytes;

    /** The last result of {@link #flushed}, which is a prefix of {@link #sealed}. Every CHUNK asks for it. */
    private List<Segment> knownFlushed = List.of();

    /** The segment that takes the next entry; null until there is such an entry. */
    private @Nullable Segment open;

    /** How many more entries the open segment takes; positive while there is one. */
    private int entriesLeft;

    /** The entries that wait for the write in flight, and the bytes that they took of the lane's credit. */
    private @Nullable Batch pending;

    private long pendingCreditBytes;
    /** The sum of {@link Message.Entry#baseBytes} over the entries that have spilled. */
    private long spilledBaseBytes;
    /** The part of that sum that is written. */
    private long writtenBaseBytes;

    private long writesStarted;
    private long writesDone;

    /** The sender's commit at which the latest entries were read. */
    private long readAt;

    /** How far the sender has come with the lane; null if unknown. */
    private Message.@Nullable LaneCheckpoint checkpoint;

    /**
     * @param runLength how many entries a segment may have that begins with a given one
     * @param onFlushed called after each write to the scratch storage
     * @param onFailure called instead if the write has failed
     */
    Staging(
            StagingStorage.Allowance memory,
            CreditWindow credit,
            ToIntFunction<Message.Entry> runLength,
            Runnable onFlushed,
            Consumer<Throwable> onFailure) {
        this.memory = memory;
        this.credit = credit;
        this.runLength = runLength;
        this.onFlushed = onFlushed;
        this.onFailure = onFailure;
    }

    /**
     * Notes the sender's commit at which the following entries were read.
     *
     * @param splitsByCommit whether another commit starts another segment, which {@link #readUpTo} needs
     */
    void setReadAt(long commit, boolean splitsByCommit) {
        if (splitsByCommit && commit != readAt) {
            sealOpen();
        }
        readAt = commit;
    }

    Message.@Nullable LaneCheckpoint checkpoint() {
        return checkpoint;
    }

    void setCheckpoint(Message.@Nullable LaneCheckpoint next) {
        checkpoint = next;
    }

    /** Adds entries as one block, unless a segment must end among them. */
    void add(List<Message.Entry> entries) {
        if (spilledBaseBytes - writtenBaseBytes > UNWRITTEN_BASE_BYTES_MAX) {
            throw new ProtocolException(
                    FaultCode.BUSY,
                    "changes arrive faster than the disk stages them; the next session resumes the transfer");
        }
        for (int from = 0; from < entries.size(); ) {
            if (open == null) {
                entriesLeft = runLength.applyAsInt(entries.get(from));
            }
            if (entriesLeft <= 0) {
                throw new AssertionError(
                        "a run that was read at commit " + readAt + " takes " + entriesLeft + " entries");
            }
            int count = Math.min(entries.size() - from, entriesLeft);
            addBlock(entries.subList(from, from + count));
            from += count;
            entriesLeft -= count;
            if (entriesLeft == 0) {
                sealOpen();
            }
        }
    }

    private void addBlock(List<Message.Entry> entries) {
        byte[] block = memory.storage().encoder().encode(entries);
        long segmentBytes = Math.max(
                SyncThreshold.SEGMENT_BYTES.value(), Math.min(SEGMENT_BYTES_MAX, sealedBytes / SEGMENTS_PER_SIZE));
        if (open != null && SyncThreshold.SEGMENT_BYTES.observe(open.bytes() + block.length > segmentBytes)) {
            sealOpen();
        }
        open = open == null ? new Segment(new Blocks(memory), false) : open;
        open.add(block, this::pendingBatch);
        if (pending != null) {
            entries.forEach(entry -> spilledBaseBytes += entry.baseBytes());
        }
    }

    /** Adds the bytes of an entry whose end did not arrive. */
    void addPartialEntry(byte[] bytes) {
        sealOpen();
        open = new Segment(new Blocks(memory), true);
        open.add(bytes, this::pendingBatch);
        sealOpen();
    }

    /** Appends a segment of an earlier session, unless the lane has already resumed with that segment. */
    void reuse(Segment segment) {
        if (segment.isPartialEntry()) {
            throw new AssertionError("the partial entry in " + segment + " is reused as a run");
        }
        if (sealed.stream().anyMatch(staged -> staged.includes(segment))) {
            segment.discard();
            return;
        }
        sealOpen();
        segment.seal(readAt, checkpoint, () -> true);
        sealed.add(segment);
        sealedBytes += segment.bytes();
    }

    private Batch pendingBatch() {
        pending = pending == null ? new Batch() : pending;
        return pending;
    }

    /** Called when all entries of a CHUNK of this length were added. */
    void endChunk(int length) {
        if (pending == null) {
            credit.release(length);
            return;
        }
        pendingCreditBytes += length;
        if (writesStarted == writesDone) {
            flush();
        }
    }

    private void flush() {
        Batch batch = pending;
        if (batch == null) {
            return;
        }
        long creditBytes = pendingCreditBytes;
        long baseBytes = spilledBaseBytes;
        pending = null;
        pendingCreditBytes = 0;
        writesStarted++;
        memory.storage().write(batch, failure -> {
            writesDone++;
            writtenBaseBytes = baseBytes;
            if (failure != null) {
                onFailure.accept(failure);
                return;
            }
            credit.release(creditBytes);
            flush();
            onFlushed.run();
        });
    }

    long bytes() {
        return (open == null ? 0 : open.bytes()) + sealedBytes;
    }

    /** Seals the open segment and returns all segments. Later entries go into a new one. */
    List<Segment> seal() {
        sealOpen();
        return List.copyOf(sealed);
    }

    private void sealOpen() {
        Segment segment = open;
        if (segment != null) {
            long lastWrite = writesStarted + (pending == null ? 0 : 1);
            segment.seal(readAt, checkpoint, () -> writesDone >= lastWrite);
            sealed.add(segment);
            sealedBytes += segment.bytes();
            open = null;
        }
    }

    /** Removes and returns all segments. */
    List<Segment> takeAll() {
        List<Segment> taken = seal();
        flush();
        sealed = new ArrayList<>();
        sealedBytes = 0;
        knownFlushed = List.of();
        return taken;
    }

    /** Returns the first segments, as far as they are sealed and flushed. */
    List<Segment> flushed() {
        int count = knownFlushed.size();
        if (count > sealed.size() || (count > 0 && knownFlushed.get(count - 1) != sealed.get(count - 1))) {
            throw new AssertionError("the flushed " + knownFlushed.getLast() + " has left position " + (count - 1));
        }
        while (count < sealed.size() && sealed.get(count).isFlushed()) {
            count++;
        }
        if (count > knownFlushed.size()) {
            knownFlushed = List.copyOf(sealed.subList(0, count));
        }
        return knownFlushed;
    }

    /** Returns the first segments that were read at this commit or before; none while one of them is not flushed. */
    List<Segment> readUpTo(long commit) {
        List<Segment> read =
                seal().stream().takeWhile(segment -> segment.readAt() <= commit).toList();
        return Segment.areFlushed(read) ? read : List.of();
    }

    /** Removes and returns the first sealed segments. */
    List<Segment> takeFirst(int count) {
        List<Segment> taken = List.copyOf(sealed.subList(0, count));
        sealed.subList(0, count).clear();
        knownFlushed = List.of();
        taken.forEach(segment -> sealedBytes -= segment.bytes());
        if (sealedBytes < 0 || (sealed.isEmpty() && sealedBytes != 0)) {
            throw new AssertionError(sealed.size() + " staged segments are counted as " + sealedBytes + " bytes");
        }
        return taken;
    }

    /** Puts segments before all others: a batch that could not be committed, or the segments of an earlier session. */
    void prepend(List<Segment> segments) {
        sealed.addAll(0, segments);
        knownFlushed = List.of();
        segments.forEach(segment -> sealedBytes += segment.bytes());
    }

    void discard() {
        takeAll().forEach(Segment::discard);
    }
}
