package io.ibid.core.sync.receive;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.shared.CreditWindow;
import io.ibid.core.sync.shared.Scratch;
import io.ibid.core.sync.shared.StagingRoom;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts away what a supplier sends on one lane until its CUT: in memory as far as there is room, and in scratch from the first frame above it.
 * Bytes count as put away, and so make room for more credit, only once they are where they stay. Loop only.
 */
final class Staging {
    private final Scratch scratch;
    private final StagingRoom room;
    private final CreditWindow credit;
    private final Runnable onProgress;
    private final Consumer<Throwable> onFailure;
    private List<Segment> sealed = new ArrayList<>();
    /** What the next entry goes to; null while there is nothing in it. */
    private @Nullable Segment open;
    /** What waits for the write before it. */
    private @Nullable Batch spilling;

    private long spillingStreamBytes;
    private long writesBegun;
    private long writesDone;
    private long readAt;
    private Message.@Nullable Milestone reached;
    private long sealedBytes;
    private boolean closed;

    /**
     * @param onProgress more bytes were put away, or a sealed segment has settled
     * @param onFailure scratch cannot be written
     */
    Staging(
            Scratch scratch,
            StagingRoom room,
            CreditWindow credit,
            Runnable onProgress,
            Consumer<Throwable> onFailure) {
        this.scratch = scratch;
        this.room = room;
        this.credit = credit;
        this.onProgress = onProgress;
        this.onFailure = onFailure;
    }

    /**
     * What comes from now on was read at this commit of the supplier.
     *
     * @param isApart whether it must be possible to take what came before alone
     */
    void readAt(long commit, boolean isApart) {
        if (isApart && commit != readAt) {
            seal();
        }
        readAt = commit;
    }

    /** So far is the supplier with what has come; null: it has to begin again. */
    void reached(Message.@Nullable Milestone place) {
        reached = place;
    }

    void add(DocumentKey key, Delta delta) {
        byte[] bytes = DeltaCodec.encode(delta);
        scratch.quota().take(bytes.length);
        Segment segment = open == null ? new Segment(scratch.newArea(), room) : open;
        open = segment;
        if (!segment.keep(key, bytes)) {
            Segment.KeyValue entry = segment.spill(key, bytes);
            Batch batch = spilling == null ? new Batch() : spilling;
            spilling = batch;
            batch.put(entry.key(), entry.value());
        }
    }

    /** The entries of one frame have been added, which took so many bytes of the lane's stream. */
    void endFrame(int streamBytes) {
        if (spilling == null) {
            credit.putAway(streamBytes);
            return;
        }
        spillingStreamBytes += streamBytes;
        if (writesBegun == writesDone) {
            spill(spilling);
        }
    }

    private void spill(Batch batch) {
        long streamBytes = spillingStreamBytes;
        spilling = null;
        spillingStreamBytes = 0;
        writesBegun++;
        scratch.write(batch, failure -> {
            writesDone++;
            if (failure != null) {
                onFailure.accept(failure);
                return;
            }
            credit.putAway(streamBytes);
            if (closed) {
                return;
            }
            if (spilling != null) {
                spill(spilling);
            }
            onProgress.run();
        });
    }

    long bytes() {
        return (open == null ? 0 : open.bytes()) + sealedBytes;
    }

    /** All that is staged; what comes later is not among it. */
    List<Segment> seal() {
        Segment segment = open;
        if (segment != null) {
            long write = writesBegun + (spilling == null ? 0 : 1);
            segment.seal(readAt, reached, () -> writesDone >= write);
            sealed.add(segment);
            sealedBytes += segment.bytes();
            open = null;
        }
        return List.copyOf(sealed);
    }

    /** Hands over all that is staged. */
    List<Segment> take() {
        List<Segment> taken = seal();
        if (spilling != null) {
            spill(spilling);
        }
        sealed = new ArrayList<>();
        sealedBytes = 0;
        return taken;
    }

    /** Hands over what was read up to this commit, unless some of it is still on its way to scratch. */
    List<Segment> takeReadUpTo(long commit) {
        List<Segment> ready = new ArrayList<>();
        for (Segment segment : seal()) {
            if (segment.readAt() > commit) {
                break;
            }
            ready.add(segment);
        }
        if (!ready.stream().allMatch(Segment::isSettled)) {
            return List.of();
        }
        sealed.subList(0, ready.size()).clear();
        ready.forEach(segment -> sealedBytes -= segment.bytes());
        return ready;
    }

    /** Takes segments back, or those of an earlier session: they come before all others. */
    void adopt(List<Segment> segments) {
        sealed.addAll(0, segments);
        segments.forEach(segment -> sealedBytes += segment.bytes());
    }

    /** All that is staged is of no more use. */
    void discard() {
        take().forEach(segment -> segment.discard(scratch));
    }

    /** The session is over, and what was not taken goes with it. */
    void close() {
        closed = true;
        discard();
    }
}
