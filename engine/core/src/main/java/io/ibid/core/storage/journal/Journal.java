package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.KeptFiles;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A write-ahead log. Entries keep the order in which they were appended, and each is durable after a later
 * {@link #sync}.
 *
 * <p>Entries gather in memory, and a sync writes and fsyncs all of them at once. No other thread touches the file
 * meanwhile, since that would slow the disk. Once all entries of a file are durable in the {@link Owner}, the file is
 * reused from its beginning.
 *
 * <p>An append reserves the space of its entry first, so a full disk rejects the entry and leaves the journal intact. A
 * failed write is repeated by the next call. A failed fsync is never repeated, because the system may have dropped the
 * pages and would report success. The journal {@linkplain #isSuspect is suspect} then, and all calls fail until
 * {@link #clear}.
 *
 * <p>Thread-safe. An append waits for the disk only if it must extend a file, or if {@code JOURNAL_BUFFER_BYTES} are
 * already waiting.
 */
public final class Journal implements AutoCloseable {

    /** The files to which the journal's owner finally flushes the entries. */
    public interface Owner {
        /** Returns the position up to which all entries are durably flushed. */
        long flushedPosition();

        /**
         * Flushes all entries so far, because the journal has many files. An implementation that bounds the journal
         * itself may do nothing.
         */
        void flush();

        Lengths lengths();
    }

    /**
     * A durable record, kept outside the journal, of its files and their least lengths. Without it a file that was
     * truncated or deleted would look like a journal that ends there. Thread-safe.
     */
    public interface Lengths {
        /** Returns the recorded lengths by file name. */
        Map<String, Long> recorded();

        /**
         * Returns whether this record cannot be lost or outdated by itself, so that a file without a length holds
         * nothing that is needed.
         */
        default boolean areComplete() {
            return false;
        }

        /**
         * Returns the position at which the recorded files were begun, so that they must reach beyond it. Negative if
         * that is unknown.
         */
        default long begin() {
            return -1;
        }

        /** Returns the last position given to {@link #recordSyncedEnd}, or 0. The recorded files must reach it. */
        long syncedEnd();

        /** Records durably that all entries before this position were fsynced. */
        void recordSyncedEnd(long position) throws IOException;

        /** Records durably that a file has this length. Costs nothing if that is already recorded. */
        void record(String file, long length) throws IOException;

        /** Records durably that these files are about to be deleted. */
        void remove(Collection<String> files) throws IOException;
    }

    /** Receives the entries that an earlier process has left. */
    public interface Replay {
        /** @param position the position after the entry */
        void entry(byte[] entry, long position);
    }

    /** Entries that are written together, from the position {@code from} on. */
    private static final class Group {
        final List<byte[]> entries;
        final long from;
        /**
         * Chosen by the first attempt. A repetition overwrites the same blocks, so that no block number occurs twice.
         */
        @Nullable
        Segment segment;

        long offset;

        Group(List<byte[]> entries, long from) {
            this.entries = entries;
            this.from = from;
        }
    }

    private final Folder folder;
    private final Owner owner;

    /** Held while a sync is in flight; taken before the other monitors. */
    private final Object syncing = new Object();

    /** Held while a file is written; taken before {@code this}, which guards the waiting entries. */
    private final Object writing = new Object();

    private final Segments segments;
    private final Framing framing = new Framing();
    private final SortedMap<String, Long> recoveredEnds = new TreeMap<>();

    private List<byte[]> waiting = new ArrayList<>();
    private long waitingBytes;
    /** The position of the first waiting entry, which is a block boundary. */
    private long begin;

    private long end;

    /** The group whose write has failed. Guarded by {@link #writing}. */
    private @Nullable Group unwritten;

    /** The file that was written last. Guarded by {@link #writing}. */
    private @Nullable Segment written;

    /** The current file has space for the entries before this position. */
    private volatile long reserved;

    /** Everything before this position is on disk. */
    private volatile long durable;

    /** The position that the last fsync of this process has reached, or 0. */
    private volatile long syncedEnd;

    private volatile List<String> doubts = List.of();
    private volatile boolean hasDoubtMarks;
    private volatile long syncs;
    private volatile @Nullable Throwable failure;

    /**
     * Creates a journal in a folder, which it may share with other files. Call {@link #recover} next.
     *
     * @param fileBytes the approximate length of its files; a single entry may be longer
     */
    public Journal(Folder folder, long fileBytes, Owner owner) {
        this.folder = folder;
        this.owner = owner;
        this.segments = new Segments(folder, fileBytes, owner);
    }

    /**
     * Replays the entries that earlier processes have appended and not flushed. New entries follow after everything
     * that was ever written.
     *
     * @return whether the journal is ready. If not, then before the first {@link #append} the owner must flush
     *     everything, record {@link #next} as its flushed position, and call {@link #clear}
     * @throws io.ibid.core.error.IbidException {@code store/corrupt}, naming the file, when one is damaged, too short
     *     or missing
     */
    public boolean recover(Replay replay) throws IOException {
        long flushed = owner.flushedPosition();
        JournalRecovery recovery = JournalRecovery.read(
                folder, owner.lengths().recorded(), owner.lengths().areComplete(), flushed);
        recovery.requireWhole();
        recovery.checkAge(owner.lengths().recorded().keySet(), owner.lengths().begin());
        recovery.checkEnd(owner.lengths().recorded().keySet(), owner.lengths().syncedEnd());
        for (String file : recovery.doubts().keySet()) {
            KeptFiles.keep(folder, file, folder);
        }
        recordDoubts(recovery.doubts());
        recovery.replay(replay);
        restart(Math.max(Block.boundary(flushed), recovery.limit()));
        recoveredEnds.putAll(recovery.fileEnds());
        return recovery.isEmpty() && next() == flushed;
    }

    private void recordDoubts(SortedMap<String, String> found) throws IOException {
        SortedMap<String, String> all = new TreeMap<>(found);
        DoubtMarks.read(folder).forEach(file -> all.putIfAbsent(file, DoubtMarks.sentence(file)));
        doubts = List.copyOf(all.values());
        hasDoubtMarks = !all.isEmpty();
        try {
            DoubtMarks.add(folder, found.keySet());
        } catch (IOException failure) {
            if (folder.freeBytes() >= Segment.PAGE_BYTES) { // on a full disk the storage still opens for reading
                throw failure;
            }
        }
    }

    /**
     * Returns a sentence for each file in which {@link #recover} has skipped bytes that may have been acknowledged
     * entries. Each later recovery reports the file too, until an entry is fsynced. So the first entry should record
     * the doubts.
     */
    public List<String> doubts() {
        return doubts;
    }

    /**
     * Replays all intact entries of a journal that may be damaged, from a position on. Changes no file.
     *
     * @param lengths as {@link Lengths#recorded}
     * @param areComplete as {@link Lengths#areComplete}
     * @param syncedEnd as {@link Lengths#syncedEnd}
     * @return a position after all data that was ever written
     */
    public static long salvage(
            Folder folder,
            Map<String, Long> lengths,
            boolean areComplete,
            long syncedEnd,
            long position,
            Replay replay,
            DamageReport report)
            throws IOException {
        JournalRecovery recovery = JournalRecovery.read(folder, lengths, areComplete, position);
        recovery.checkEnd(lengths.keySet(), syncedEnd);
        recovery.salvage(replay, report);
        DoubtMarks.read(folder).forEach(file -> report.lose(DoubtMarks.sentence(file)));
        return Math.max(Block.boundary(position), recovery.limit());
    }

    /** Returns the names of a journal's files in the folder. */
    public static List<String> files(Folder folder) throws IOException {
        return Segments.names(folder);
    }

    /**
     * Returns the files that {@link #recover} has read. They may be deleted through the result until {@link #clear}.
     */
    public RecoveredFiles recoveredFiles() {
        return new RecoveredFiles(folder, owner, recoveredEnds);
    }

    /** Returns the position from which entries continue after {@link #clear}. */
    public synchronized long next() {
        return Block.boundary(end);
    }

    /**
     * Deletes all files. All their entries must be flushed, and {@link #next} recorded as the flushed position. No
     * append may run concurrently.
     */
    public void clear() throws IOException {
        synchronized (syncing) {
            synchronized (writing) {
                segments.close();
                // The flushed entries go first. If a deletion failed, a later sync would write them to a new file,
                // which a recovery would take for an older version.
                unwritten = null;
                written = null;
                reserved = 0;
                restart(next());
                List<String> files = Segments.names(folder);
                owner.lengths()
                        .remove(List.copyOf(owner.lengths().recorded().keySet())); // also one that others have removed
                for (String file : files) {
                    folder.deleteOrEmpty(file);
                }
                failure = null;
            }
        }
    }

    private synchronized void restart(long position) {
        waiting.clear();
        waitingBytes = 0;
        begin = position;
        end = position;
        durable = position;
    }

    /**
     * Appends an entry, which must not be empty and must not change afterwards. If this throws, the entry is not
     * appended.
     *
     * @param accept receives the position after the entry, and may reject the entry by throwing
     */
    public void append(byte[] entry, LongConsumer accept) throws IOException {
        long bytes = (long) Framing.lengthBytes(entry.length) + entry.length;
        if (isBufferFull()) {
            write();
        }
        long paddedBytes = bytes + Block.CONTENT_BYTES; // a concurrent sync may pad the last block
        if (position() + paddedBytes > reserved) {
            reserve(paddedBytes);
        }
        synchronized (this) {
            waiting.add(entry); // first, because a full heap must not fail an accepted entry
            try {
                accept.accept(end + bytes);
            } catch (RuntimeException | Error rejection) {
                waiting.remove(waiting.size() - 1);
                throw rejection;
            }
            waitingBytes += entry.length;
            end += bytes;
        }
    }

    private synchronized boolean isBufferFull() {
        return DiskThreshold.JOURNAL_BUFFER_BYTES.isExceededBy(waitingBytes);
    }

    /** Makes space for further entries of this size, or throws if the disk has none. */
    public void reserve(long bytes) throws IOException {
        synchronized (writing) {
            writeGroup();
            long from = firstWaiting();
            Segment segment = segments.current();
            segment.reserve(Math.ceilDiv(position() + bytes - from, Block.CONTENT_BYTES) * Block.BYTES);
            updateReserved(segment, from);
        }
    }

    private void updateReserved(Segment segment, long position) {
        reserved = position + segment.freeBytes() / Block.BYTES * Block.CONTENT_BYTES;
    }

    /** Returns once all entries are on disk whose {@link #append} returned before this call. */
    public void sync() throws IOException {
        long wanted = position();
        synchronized (syncing) {
            if (durable < wanted) {
                long end;
                Segment segment;
                synchronized (writing) {
                    end = write();
                    segment = Objects.requireNonNull(written);
                }
                owner.lengths().record(segment.name(), force(segment));
                durable = end;
                syncedEnd = end;
                syncs++;
                if (hasDoubtMarks) {
                    DoubtMarks.delete(folder);
                    hasDoubtMarks = false;
                }
            }
        }
    }

    /**
     * Records outside the journal how far its entries are durable. Otherwise a recovery cannot tell last commits that
     * were wiped from commits that were never written. This costs an fsync, so the storage calls it in the background
     * some time after a write, and never for a commit.
     */
    public void recordSyncedEnd() throws IOException {
        long position = syncedEnd;
        if (position > owner.lengths().syncedEnd()
                && !owner.lengths().recorded().isEmpty()) {
            owner.lengths().recordSyncedEnd(position);
        }
    }

    private long force(Segment segment) throws IOException {
        try {
            return segment.force();
        } catch (IOException | RuntimeException | Error cause) {
            failure = cause;
            reserved = 0;
            throw cause;
        }
    }

    /**
     * Returns whether the current file has grown far beyond its size. The next one begins only after a sync that no
     * write has overtaken.
     */
    public boolean isOversized() {
        synchronized (writing) {
            return segments.isCurrentOversized();
        }
    }

    /**
     * Returns whether an fsync has failed, so that the files may lack entries. These become durable only by a flush.
     */
    public boolean isSuspect() {
        return failure != null;
    }

    private synchronized long position() {
        return end;
    }

    private synchronized long firstWaiting() {
        return begin;
    }

    /** Writes the waiting entries without an fsync, and returns the position after them. */
    private long write() throws IOException {
        synchronized (writing) {
            writeGroup();
            synchronized (this) {
                if (!waiting.isEmpty()) {
                    List<byte[]> next = new ArrayList<>(); // first, so that a full heap changes nothing
                    unwritten = new Group(waiting, begin);
                    waiting = next;
                    waitingBytes = 0;
                    end = Block.boundary(end);
                    begin = end;
                }
            }
            writeGroup();
            return firstWaiting();
        }
    }

    /** Writes the unwritten group, if there is one. The caller holds {@link #writing}. */
    private void writeGroup() throws IOException {
        if (failure != null) {
            throw new IOException("an earlier fsync failed: " + failure.getMessage(), failure);
        }
        Group group = unwritten;
        if (group == null) {
            return;
        }
        try {
            if (group.segment == null) {
                group.segment = segments.at(group.from, group.from == durable);
                group.offset = group.segment.used();
            }
            Segment segment = group.segment;
            segment.rewind(group.offset);
            framing.write(group.entries, group.from / Block.CONTENT_BYTES, durable / Block.CONTENT_BYTES, segment);
            unwritten = null;
            written = segment;
            updateReserved(segment, firstWaiting());
        } catch (IOException | RuntimeException | Error cause) {
            reserved = 0;
            throw cause;
        }
    }

    /** Returns the number of fsyncs so far. */
    public long syncs() {
        return syncs;
    }

    /** Closes the files and leaves them for the next process. */
    @Override
    public void close() throws IOException {
        segments.close();
    }

    /** Returns whether a file of a store's folder is one of its journal. */
    public static boolean ownsFile(String name) {
        return name.startsWith(Segments.PREFIX);
    }
}
