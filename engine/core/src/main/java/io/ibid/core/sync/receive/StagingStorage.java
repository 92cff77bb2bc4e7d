package io.ibid.core.sync.receive;

import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.Keys;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.progress.MergeDeferrals;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Where all sessions of a database stage changes: in memory up to an {@link Allowance} per session, and beyond it in
 * the scratch storage. Only the copies that a {@link StagingSaver} puts into the store survive a restart. Loop only,
 * except for reading.
 */
final class StagingStorage {
    private static final Logger log = Logs.of(StagingStorage.class);

    private final Storage scratch;
    private final Storage durable;
    private final Writer writer;
    private final MergeDeferrals merges;
    private final Offload offload;
    private final Timers timers;
    private final MemoryAccount memory;
    private final long sessionBytesMax;
    private final StagingQuota quota;

    private final StagedBlock.Encoder encoder = new StagedBlock.Encoder();

    /** The writes that no worker has taken yet. */
    private final Deque<Write> writes = new ArrayDeque<>();

    /** The write that a worker has, or that waits for its retry; null for none. */
    private @Nullable Write running;

    /** Whether the last attempt has failed, so that a full disk causes one warning. */
    private boolean isFailing;

    private long lastSegmentId;

    /** Removals from the store that a timer is about to submit together. */
    private List<SidePut> removals = new ArrayList<>();

    private record Write(Batch batch, boolean isRemoval, Consumer<@Nullable Throwable> done) {}

    StagingStorage(Env env, SyncConfig config, Writer writer, MergeDeferrals merges) {
        this.merges = merges;
        this.durable = env.durable();
        this.writer = writer;
        this.scratch = env.scratch();
        this.offload = env.offload();
        this.timers = env.timers();
        this.memory = env.memory().of(MemoryUse.SYNC_STAGING);
        this.sessionBytesMax = config.stagedBytesInMemoryMax();
        this.quota = new StagingQuota(config.stagingBytesMax());
    }

    StagedBlock.Encoder encoder() {
        return encoder;
    }

    StagingQuota quota() {
        return quota;
    }

    /** Any thread. */
    Snapshot snapshot() {
        return scratch.snapshot();
    }

    long newSegmentId() {
        return ++lastSegmentId;
    }

    /**
     * Writes the batch off the loop, after all earlier ones. {@code done} is called on the loop with null or the
     * failure.
     */
    void write(Batch batch, Consumer<@Nullable Throwable> done) {
        writes.add(new Write(batch, false, done));
        startNextWrite();
    }

    /** Removes an entry after all earlier writes. Successive removals share a batch, whatever their segments. */
    void remove(byte[] key) {
        Write last = writes.peekLast();
        if (last != null
                && last.isRemoval
                && !SyncThreshold.STAGING_REMOVALS.isReachedBy(
                        last.batch.operations().size())) {
            last.batch.removeOnce(key);
        } else {
            Batch batch = new Batch();
            batch.removeOnce(key);
            writeRemovals(batch);
        }
    }

    /**
     * Writes a batch of removals, and retries for as long as the disk is full. After any other failure, the entries
     * stay until the next start clears the scratch storage.
     */
    private void writeRemovals(Batch batch) {
        writes.add(new Write(batch, true, failure -> {
            if (failure != null && StorageRetry.isDue(failure, 0)) {
                writeRemovals(batch);
            }
        }));
        startNextWrite();
    }

    private void startNextWrite() {
        if (running == null && !writes.isEmpty()) {
            running = writes.remove();
            attempt(running, 0);
        }
    }

    private void attempt(Write write, int failures) {
        offload.run(() -> scratch.write(write.batch), failure -> {
            if (failure != null && !isFailing) {
                log.warn("Staging received changes failed, and will be retried: {}", failure.getMessage());
            }
            isFailing = failure != null;
            if (failure != null && StorageRetry.isDue(failure, failures)) {
                timers.after(StorageRetry.DELAY_MS, () -> attempt(write, failures + 1));
                return;
            }
            running = null;
            write.done.accept(failure);
            startNextWrite();
        });
    }

    /** At startup: the segments that earlier processes have saved, newest first. */
    List<SavedSegment> loadSaved() {
        List<SavedSegment> saved = new ArrayList<>();
        try (Snapshot snapshot = durable.snapshot();
                Cursor rows = snapshot.scan(Keys.savedSegments(), Keys.after(Keys.savedSegments()), false)) {
            while (rows.next()) {
                try {
                    lastSegmentId = SavedSegment.idOf(rows.key());
                    saved.add(SavedSegment.read(rows.key(), rows.value()).withBaselineFrom(snapshot));
                } catch (MalformedException e) {
                    log.warn(
                            "Cannot read a part of an interrupted transfer, so it will be received again: {}",
                            e.getMessage());
                }
            }
        }
        Collections.reverse(saved);
        return saved;
    }

    /** Any thread. */
    byte[] readSaved(long id, int number) {
        try (Snapshot snapshot = durable.snapshot()) {
            return SavedSegment.readBlock(snapshot, id, number);
        }
    }

    /**
     * Removes saved rows, and retries while the disk is full. After any other failure, the next process loads the rows
     * and discards them again.
     */
    void removeSaved(List<SidePut> rows) {
        if (removals.isEmpty()) {
            timers.after(0, () -> {
                List<SidePut> due = removals;
                removals = new ArrayList<>();
                writer.submit(head -> head.sidePutsOnly(due), decided -> {
                    if (decided instanceof Decided.Failed(Throwable cause) && StorageRetry.isDue(cause, 0)) {
                        timers.after(StorageRetry.DELAY_MS, () -> removeSaved(due));
                    }
                });
            });
        }
        removals.addAll(rows);
    }

    /** Makes the following saves bulk writes that no merge rewrites, so that the disk gets each of their bytes once. */
    void deferMerges(StagingSaver saver) {
        merges.set(saver, true);
    }

    /**
     * Ends the deferral once the pending removals are published. The merges then drop the saved rows, which they would
     * copy for as long as a snapshot shows them.
     */
    void resumeMerges(StagingSaver saver) {
        if (merges.has(saver)) {
            timers.after(
                    0, () -> writer.submit(head -> head.localState(List.of()), decided -> merges.set(saver, false)));
        }
    }

    Allowance newAllowance() {
        return new Allowance();
    }

    /** The memory in which one session stages changes: up to its own limit, while the budget of the process lasts. */
    final class Allowance {
        /** A slab has space for at least so many blocks, and is used once so many slabs' worth is staged. */
        private static final int SLAB_FACTOR = 4;

        /** The capacity of all slabs that have a block. */
        private long bytes;

        /** The slab that takes the next blocks. */
        private @Nullable Slab open;

        StagingStorage storage() {
            return StagingStorage.this;
        }

        /** Keeps a block in memory. Returns null if the memory is used up. */
        Slab.@Nullable Slice tryKeep(byte[] block) {
            Slab slab = open != null && open.fits(block) ? open : tryNewSlab(block.length);
            if (slab != null) {
                open = slab;
                return slab.append(block);
            }
            return tryReserve(block.length) ? Slab.wrap(block) : null;
        }

        private @Nullable Slab tryNewSlab(int blockBytes) {
            int capacity = SyncThreshold.STAGING_SLAB_BYTES.intValue();
            if (!SyncThreshold.STAGING_SLAB_BYTES.isReachedBy(bytes / SLAB_FACTOR)
                    || blockBytes > capacity / SLAB_FACTOR
                    || !tryReserve(capacity)) {
                return null;
            }
            try {
                return new Slab(new byte[capacity]);
            } catch (OutOfMemoryError full) { // the block stays in its own array
                release(capacity);
                return null;
            }
        }

        private boolean tryReserve(long more) {
            if (bytes + more > sessionBytesMax || !memory.tryReserve(more)) {
                return false;
            }
            bytes += more;
            return true;
        }

        void release(Slab.Slice slice) {
            Slab slab = slice.slab();
            if (slab.release()) {
                open = slab.equals(open) ? null : open;
                release(slab.capacity());
            }
        }

        private void release(long reserved) {
            bytes -= reserved;
            if (bytes < 0) {
                throw new AssertionError("a session has freed " + -bytes + " bytes more than it has staged in memory");
            }
            memory.release(reserved);
        }
    }
}
