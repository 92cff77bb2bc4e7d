package io.ibid.core.storage.sorted;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.EntrySource;
import io.ibid.core.storage.Memtable;
import io.ibid.core.storage.journal.RecoveredFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes frozen memtables to tables, one at a time, and starts no table that cannot fit on the disk. Thread-safe.
 *
 * <p>A replayed memtable may hold the whole journal. On a short disk it is flushed in <i>pieces</i>: each has the
 * batches of one journal file, whose deletion then makes space for the next. Readers see the memtable on top of its
 * pieces until the last one is committed.
 */
final class Flusher {
    /** The least size of an entry without its key and value: its length, its offset, and its bits in the filter. */
    private static final int ENTRY_BYTES_MIN = 4;

    private record Replayed(Batch batch, LogPosition end) {}

    /** @param end where the table's batches end in the journal */
    private record LeastSize(LogPosition end, long bytes) {}

    private final TableFiles tables;
    private final Head head;
    private final Catalog catalog;
    private final OldSnapshots oldSnapshots;

    /** Where the frozen memtable's batches end in the journal; null if none is frozen. */
    private volatile @Nullable LogPosition frozenAt;

    /** The replayed batches that no table holds yet. No write follows them before all are flushed. */
    private final List<Replayed> replayed = new ArrayList<>();

    /** Null while the replay still reads the files. */
    private @Nullable RecoveredFiles recoveredFiles;

    /**
     * The least size of the last table that may not have fitted, so that its retries cost nothing until enough is free.
     */
    private @Nullable LeastSize leastSize;

    Flusher(TableFiles tables, Head head, Catalog catalog, OldSnapshots oldSnapshots) {
        this.tables = tables;
        this.head = head;
        this.catalog = catalog;
        this.oldSnapshots = oldSnapshots;
    }

    boolean isIdle() {
        return frozenAt == null;
    }

    synchronized void onReplayed(Batch batch, LogPosition end) {
        if (!batch.isEmpty()) {
            replayed.add(new Replayed(batch, end));
        }
    }

    synchronized void onRecovered(RecoveredFiles files) {
        recoveredFiles = files;
    }

    /**
     * Freezes the active memtable, after flushing the one before it if the background has not. Only the writer calls
     * this.
     */
    synchronized void freeze(LogPosition position) throws IOException {
        flush();
        head.freeze();
        frozenAt = position;
    }

    /** Flushes the frozen memtable, if there is one. After a failure it stays frozen. */
    synchronized void flush() throws IOException {
        LogPosition position = frozenAt;
        if (position == null) {
            return;
        }
        catalog.resolveDoubt();
        Memtable frozen = head.view().frozen();
        RecoveredFiles files = recoveredFiles;
        if (files != null && !replayed.isEmpty() && !surelyFits(frozen)) {
            flushInPieces(position, files);
        } else {
            commit(frozen, position, Head.Cause.FLUSH);
        }
        frozenAt = null;
        oldSnapshots.limitMemory();
        oldSnapshots.limitFiles();
    }

    private void flushInPieces(LogPosition end, RecoveredFiles files) throws IOException {
        for (boolean isLast = false; !isLast; ) {
            files.deleteFlushed();
            LogPosition pieceEnd = endOfPiece(files.firstEnd(), end);
            requireSpace(pieceEnd);
            Memtable piece = Memtable.EMPTY;
            for (Replayed next : replayed) {
                piece = next.end.offset() <= pieceEnd.offset() ? piece.with(next.batch) : piece;
            }
            isLast = pieceEnd.equals(end);
            // Like a merge, an earlier piece changes no content and leaves the memtables.
            commit(piece, pieceEnd, isLast ? Head.Cause.FLUSH : Head.Cause.MERGE);
        }
    }

    /**
     * Returns the end of the next piece. That is the first batch after a file's end, so that the manifest's position
     * lies in a file that stays.
     */
    private LogPosition endOfPiece(long fileEnd, LogPosition memtableEnd) {
        for (Replayed next : replayed) {
            if (next.end.offset() > fileEnd && next.end.offset() < memtableEnd.offset()) {
                return next.end;
            }
        }
        return memtableEnd;
    }

    private void commit(Memtable memtable, LogPosition end, Head.Cause cause) throws IOException {
        List<Run> flushed = write(memtable, end);
        leastSize = null;
        catalog.commit(cause, runs -> runs.addAll(flushed), manifest -> manifest.withFlushed(end));
        replayed.removeIf(batch -> batch.end.offset() <= end.offset());
    }

    private List<Run> write(Memtable memtable, LogPosition end) throws IOException {
        EntrySource entries = memtable.entries(false);
        byte[] key = entries.seek(Run.LEAST_KEY);
        if (key == null) {
            return List.of();
        }
        if (knownBytes(end) == 0 && !surelyFits(memtable)) {
            leastSize = new LeastSize(end, leastTableBytes(memtable));
        }
        requireSpace(end);
        try (TableWriter writer = tables.create()) {
            try {
                for (; key != null; key = entries.next()) {
                    writer.add(key, entries);
                }
                return List.of(new Run(List.of(writer.finish())));
            } catch (IOException failure) {
                leastSize = new LeastSize(end, Math.max(knownBytes(end), writer.bytes()));
                throw failure;
            }
        }
    }

    /** An entry weighs more in memory than in a table. The index may repeat each key. */
    private boolean surelyFits(Memtable memtable) {
        return tables.folder.freeBytes() >= memtable.weight() + memtable.bytes() + TableWriter.HEADROOM_BYTES;
    }

    private static long leastTableBytes(Memtable memtable) {
        EntrySource entries = memtable.entries(false);
        long bytes = 0;
        byte[] previous = Run.LEAST_KEY;
        for (byte[] key = entries.seek(previous); key != null; key = entries.next()) {
            int sharedBytes = Math.max(0, Arrays.mismatch(previous, key));
            bytes += ENTRY_BYTES_MIN + key.length - sharedBytes + entries.valueLength();
            previous = key;
        }
        return bytes;
    }

    private long knownBytes(LogPosition end) {
        return leastSize != null && leastSize.end.equals(end) ? leastSize.bytes : 0;
    }

    private void requireSpace(LogPosition end) throws IOException {
        if (knownBytes(end) == 0) {
            return;
        }
        long neededBytes = knownBytes(end) + TableWriter.HEADROOM_BYTES;
        long freeBytes = tables.folder.freeBytes();
        if (freeBytes < neededBytes) {
            throw new IOException(Failures.DISK_FULL + "no space left for a table: at least " + neededBytes
                    + " bytes are needed, and " + freeBytes + " are free");
        }
    }

    /** Waits for a flush in progress, and drops the memtables. */
    synchronized void close() {
        frozenAt = null;
        replayed.clear();
        head.dropMemtables();
    }
}
