package io.ibid.core.sync.receive;

import io.ibid.core.storage.Batch;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stages the changes of one lane in {@link Segment}s. Bytes release their credit only once they are in memory or written to the scratch
 * storage, so a slow disk slows the sender down. Loop only.
 */
final class Staging {
    private final StagingStorage.Allowance memory;
    private final CreditWindow credit;
    private final Runnable onFlushed;
    private final Consumer<Throwable> onFailure;

    private List<Segment> sealed = new ArrayList<>();
    private long sealedBytes;

    /** Takes the next entry; null until there is one. */
    private @Nullable Segment open;

    /** The entries that wait for the write in flight, and the bytes that they took of the lane's credit. */
    private @Nullable Batch pending;

    private long pendingCreditBytes;
    private long writesStarted;
    private long writesDone;

    /** The sender's commit at which the latest entries were read. */
    private long readAt;

    /** How far the sender has come with the backfill; null if unknown. */
    private Message.@Nullable Checkpoint checkpoint;

    /**
     * @param onFlushed called after each write to the scratch storage
     * @param onFailure called instead if the write has failed
     */
    Staging(StagingStorage.Allowance memory, CreditWindow credit, Runnable onFlushed, Consumer<Throwable> onFailure) {
        this.memory = memory;
        this.credit = credit;
        this.onFlushed = onFlushed;
        this.onFailure = onFailure;
    }

    /**
     * The following entries were read at this commit of the sender.
     *
     * @param splitsByCommit whether another commit starts another segment, which {@link #takeReadUpTo} needs
     */
    void setReadAt(long commit, boolean splitsByCommit) {
        if (splitsByCommit && commit != readAt) {
            seal();
        }
        readAt = commit;
    }

    Message.@Nullable Checkpoint checkpoint() {
        return checkpoint;
    }

    void setCheckpoint(Message.@Nullable Checkpoint next) {
        checkpoint = next;
    }

    /** Adds the entries of one CHUNK. */
    void add(List<Message.Entry> entries) {
        byte[] block = memory.storage().encoder().encode(entries);
        if (open == null) {
            open = new Segment(memory);
        }
        if (!open.tryAddInMemory(block)) {
            pending = pending == null ? new Batch() : pending;
            open.spill(block, pending);
        }
    }

    /** All entries of a CHUNK of this length were added. */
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
        pending = null;
        pendingCreditBytes = 0;
        writesStarted++;
        memory.storage().write(batch, failure -> {
            writesDone++;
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
        Segment segment = open;
        if (segment != null) {
            long lastWrite = writesStarted + (pending == null ? 0 : 1);
            segment.seal(readAt, checkpoint, () -> writesDone >= lastWrite);
            sealed.add(segment);
            sealedBytes += segment.bytes();
            open = null;
        }
        return List.copyOf(sealed);
    }

    /** Removes and returns all segments. */
    List<Segment> takeAll() {
        List<Segment> taken = seal();
        flush();
        sealed = new ArrayList<>();
        sealedBytes = 0;
        return taken;
    }

    /** Removes and returns the first segments that were read at this commit or before; none while one of them is not flushed. */
    List<Segment> takeReadUpTo(long commit) {
        List<Segment> taken =
                seal().stream().takeWhile(segment -> segment.readAt() <= commit).toList();
        if (!Segment.areFlushed(taken)) {
            return List.of();
        }
        sealed.subList(0, taken.size()).clear();
        taken.forEach(segment -> sealedBytes -= segment.bytes());
        return taken;
    }

    /** Puts segments before all others: ones that were taken in vain, or those of an earlier session. */
    void prepend(List<Segment> segments) {
        sealed.addAll(0, segments);
        segments.forEach(segment -> sealedBytes += segment.bytes());
    }

    void discard() {
        takeAll().forEach(Segment::discard);
    }
}
