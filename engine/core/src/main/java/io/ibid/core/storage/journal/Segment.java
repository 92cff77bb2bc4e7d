package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.Arrays;

/**
 * One file of a journal. It is filled with zeros ahead of the writes, and reused later. Overwriting allocated space
 * spares the disk an update of the file's length and block map, which takes a third of the time of an fsync. Confined
 * to the thread that writes the journal.
 */
final class Segment {

    /**
     * The system's page size. Writes are padded to it, or the system would first read the rest of the page from the
     * disk.
     */
    static final int PAGE_BYTES = 4 << 10;

    /** The journal leaves this much of the disk free, for the small files that an fsync updates. */
    private static final int HEADROOM_BYTES = 64 << 10;

    private static final int AHEAD_BYTES_MIN = 64 << 10;
    private static final byte[] ZEROS = new byte[AHEAD_BYTES_MIN];

    private final Folder folder;
    private final String name;
    private final OpenFile handle;
    private final long bytesMax;
    private boolean isNew = true;
    private long used;
    /** The length of the file. Volatile for {@link #force}, which runs concurrently with writes. */
    private volatile long filled;
    /** The position at which the next segment begins; known once there is one. */
    long endPosition;

    /**
     * Creates a file.
     *
     * @param bytesMax the length up to which zeros are written ahead; the file may become longer
     */
    Segment(Folder folder, String name, long bytesMax) throws IOException {
        this.folder = folder;
        this.name = name;
        this.handle = folder.open(name);
        this.bytesMax = bytesMax;
    }

    String name() {
        return name;
    }

    boolean isFull() {
        return DiskThreshold.JOURNAL_FILE_BYTES.observe(used >= bytesMax);
    }

    /** Whether an unusually large write has made the file too long to reuse. */
    boolean isOversized() {
        return DiskThreshold.JOURNAL_OVERSIZE_FACTOR.isExceededBy(Math.ceilDiv(filled, bytesMax));
    }

    /** Returns the offset of the next write. */
    long used() {
        return used;
    }

    /** Goes back to the beginning to reuse the file, or to the offset of a failed write. */
    void rewind(long offset) {
        used = offset;
    }

    /** Returns how many more bytes can be written without extending the file. */
    long freeBytes() {
        return filled - used;
    }

    /**
     * Allocates space for this many more bytes. A full file is about to be replaced by the next, so then the disk is
     * only checked.
     */
    void reserve(long bytes) throws IOException {
        if (bytes <= freeBytes()) {
            return;
        }
        long neededBytes = bytes - freeBytes() + HEADROOM_BYTES;
        long freeBytes = folder.freeBytes();
        if (freeBytes < neededBytes) {
            throw new IOException(
                    "no space left: " + neededBytes + " bytes are needed, and " + freeBytes + " are free");
        }
        if (!isFull()) {
            fill(pageEnd(used + bytes));
            fillAhead();
        }
    }

    private static long pageEnd(long offset) {
        return Math.ceilDiv(offset, PAGE_BYTES) * PAGE_BYTES;
    }

    /** Appends blocks. The array must have space for one more page after them. */
    void write(byte[] blocks, int length) throws IOException {
        long end = pageEnd(used + length);
        int whole = Math.toIntExact(end - used);
        Arrays.fill(blocks, length, whole, (byte) 0);
        handle.write(used, blocks, whole);
        used += length;
        if (end > filled) {
            filled = end;
            fillAhead();
        }
    }

    private void fillAhead() {
        long step = DiskThreshold.JOURNAL_PREALLOCATION_BYTES.cap(Math.max(3 * filled, AHEAD_BYTES_MIN));
        // On a nearly full disk, the flush that frees the journal needs the space more.
        long spareBytes = Math.min(step, (folder.freeBytes() - HEADROOM_BYTES) / 8);
        try {
            fill(Math.min(filled + spareBytes, bytesMax) / PAGE_BYTES * PAGE_BYTES);
        } catch (IOException noSpace) {
            // Only speed is lost. When there is no space for the next entries either, their own reservation fails.
            return;
        }
    }

    private void fill(long end) throws IOException {
        for (long at = filled; at < end; at += ZEROS.length) {
            int length = (int) Math.min(ZEROS.length, end - at);
            handle.write(at, ZEROS, length);
            filled = at + length;
        }
    }

    /** Fsyncs all earlier writes, and returns a length that the file will keep from now on. */
    long force() throws IOException {
        long length = filled;
        handle.force();
        if (isNew) {
            folder.force();
            isNew = false;
        }
        return length;
    }

    void close() throws IOException {
        handle.close();
    }

    void delete() throws IOException {
        close();
        folder.deleteOrEmpty(name);
    }
}
