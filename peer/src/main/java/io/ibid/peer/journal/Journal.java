package io.ibid.peer.journal;

import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Entries in the order in which they were appended, each durable after a later {@link #sync}.
 *
 * <p>They gather in memory, and a sync writes and forces all of them at once; meanwhile nobody else touches the file, which would make the
 * disk slower. Entries that have found their {@link Home} for good are not needed any more, and their file is written again from its
 * beginning. After a failure nobody knows what the disk holds: all later calls fail.
 *
 * <p>Thread-safe; who appends waits for no disk unless {@code JOURNAL_BUFFER_BYTES} wait already.
 */
public final class Journal implements AutoCloseable {

    /** Where the entries are brought in the end, by whoever appends them. */
    public interface Home {
        /** The position up to which all entries are there and stay there, whatever happens. */
        long settled();

        /** Brings there what was appended so far. */
        void settle();

        Lengths lengths();
    }

    /**
     * A durable record, kept outside the journal, of its files and their least lengths. Without it a file that was cut off or deleted
     * would look like a journal that ends there. Thread-safe.
     */
    public interface Lengths {
        /** The noted lengths by file name. */
        Map<String, Long> noted();

        /** Records durably that a file has this length. Costs nothing when that is known already. */
        void note(String file, long length) throws IOException;

        /** Records durably that these files are about to be deleted. */
        void forget(Collection<String> files) throws IOException;
    }

    /** Takes entries that an earlier process has left. */
    public interface Replay {
        /** @param position behind the entry */
        void entry(byte[] entry, long position);
    }

    private final Folder folder;
    private final Home home;

    /** Held while a sync is under way; taken before the others. */
    private final Object syncing = new Object();

    /** Held while a file is written; taken before {@code this}, which guards what waits. */
    private final Object writing = new Object();

    private final Segments segments;
    private final Framing framing = new Framing();

    private List<byte[]> waiting = new ArrayList<>();
    private long waitingBytes;
    /** Where the first of them begins, at the boundary of a block. */
    private long begin;

    private long end;

    /** Everything before this position is on disk. */
    private volatile long durable;

    private volatile long syncs;
    private volatile @Nullable Throwable failure;

    /**
     * A journal in a directory, which it may share with files of others. {@link #recover} follows.
     *
     * @param fileBytes about how long its files are; a single entry may be longer
     */
    public Journal(Path directory, long fileBytes, Home home) {
        this(new DiskFolder(directory), fileBytes, home);
    }

    Journal(Folder folder, long fileBytes, Home home) {
        this.folder = folder;
        this.home = home;
        this.segments = new Segments(folder, fileBytes, home);
    }

    /**
     * Hands on what earlier processes have appended and not brought home; new entries follow behind all that was ever written.
     *
     * @return false: before the first {@link #append}, the home must keep {@link #next} as the position up to which it has everything,
     *     and then {@link #clear} must be called
     * @throws io.ibid.core.error.IbidException {@code store/corrupt}, naming the file, when one is damaged, too short or missing
     */
    public boolean recover(Replay replay) throws IOException {
        long settled = home.settled();
        Remains remains = Remains.read(folder, home.lengths().noted(), settled);
        remains.requireWhole();
        remains.replay(replay);
        restart(Math.max(Block.boundary(settled), remains.behind()));
        return remains.isEmpty() && next() == settled;
    }

    /**
     * Hands on the entries of a journal that may be damaged, from a position up to the first block that is missing. Changes no file.
     *
     * @param lengths as {@link Lengths#noted}
     * @return one sentence for each damaged file, and one for what was dropped
     */
    public static List<String> salvage(Path directory, Map<String, Long> lengths, long position, Replay replay)
            throws IOException {
        Remains remains = Remains.read(new DiskFolder(directory), lengths, position);
        remains.replay(replay);
        return remains.losses();
    }

    /** The position from which entries go on after {@link #clear}. */
    public synchronized long next() {
        return Block.boundary(end);
    }

    /** Deletes all files, because everything in them is at home, and so is the position {@link #next}. No append may run beside it. */
    public void clear() throws IOException {
        synchronized (syncing) {
            synchronized (writing) {
                segments.close();
                List<String> files = folder.names();
                home.lengths().forget(files);
                for (String file : files) {
                    folder.delete(file);
                }
                restart(next());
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
     * Appends an entry, which must not be empty and not change any more.
     *
     * @return the position behind it
     */
    public long append(byte[] entry) throws IOException {
        long position;
        boolean isMuch;
        synchronized (this) {
            waiting.add(entry);
            waitingBytes += entry.length;
            end += Framing.lengthBytes(entry.length) + entry.length;
            position = end;
            isMuch = DiskThreshold.JOURNAL_BUFFER_BYTES.isExceededBy(waitingBytes);
        }
        if (isMuch) {
            write();
        }
        return position;
    }

    /** Returns once all entries are on disk whose {@link #append} returned before this call. */
    public void sync() throws IOException {
        long wanted = position();
        synchronized (syncing) {
            if (durable < wanted) {
                long written = write();
                try {
                    segments.force();
                } catch (IOException | RuntimeException | Error cause) {
                    failure = cause;
                    throw cause;
                }
                durable = written;
                syncs++;
            }
        }
    }

    private synchronized long position() {
        return end;
    }

    /** Writes what waits, without forcing it; returns the position behind all that was written. */
    private long write() throws IOException {
        synchronized (writing) {
            if (failure != null) {
                throw new IOException("an earlier write failed: " + failure.getMessage(), failure);
            }
            List<byte[]> entries;
            long from;
            long behind;
            synchronized (this) {
                entries = waiting;
                from = begin;
                behind = Block.boundary(end);
                waiting = new ArrayList<>();
                waitingBytes = 0;
                begin = behind;
                end = behind;
            }
            if (!entries.isEmpty()) {
                try {
                    Segment segment = segments.at(from, from == durable);
                    framing.write(entries, from / Block.CONTENT_BYTES, durable / Block.CONTENT_BYTES, segment);
                } catch (IOException | RuntimeException | Error cause) {
                    failure = cause;
                    throw cause;
                }
            }
            return behind;
        }
    }

    /** How many syncs have reached the disk. */
    public long syncs() {
        return syncs;
    }

    /** Closes the files and leaves them for the next process. */
    @Override
    public void close() throws IOException {
        segments.close();
    }
}
