package io.ibid.peer.runtime.folder;

import io.ibid.core.database.DiskReserve;
import io.ibid.core.env.Logs;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FolderFence;
import io.ibid.peer.disk.FreeSpace;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The file {@code ibid_reserve}, which holds disk space that other programs cannot take. On a full disk it is emptied
 * for the opening and for removals, which take space before they free any. It is filled again when the disk has
 * recovered, and as far as possible at closing. Thread-safe.
 */
public final class ReserveFile implements AutoCloseable {
    private static final Logger LOG = Logs.of(ReserveFile.class);

    private static final String FILE = "ibid_reserve";

    /**
     * The least size, which is enough to open a store and to evict a few hundred documents. On a disk with plenty of
     * space the file is no larger.
     */
    private static final long BYTES_MIN = 512 << 10;

    private static final long BYTES_MAX = 8 << 20;

    private static final int STEP_BYTES = 64 << 10;
    private static final long MEASURE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Path folder;
    private final Path file;
    private final boolean grows;
    private long heldBytes;

    /**
     * The size that the file had before it was emptied. It may grow to this size again even if that leaves no space
     * free.
     */
    private long ownBytes;

    private long wantedBytes;
    private long measuredAtNs;

    /** Whether the space was lent to a removal. The merges that follow the removal need the space too. */
    private boolean isLent;

    /**
     * Empties the file if the opening may need its space.
     *
     * @param folder locked by this process
     * @param grows whether the reserve is for removals too, and so grows with the store
     */
    ReserveFile(Path folder, boolean grows) {
        this.folder = folder;
        this.file = folder.resolve(FILE);
        this.grows = grows;
        heldBytes = file.toFile().length();
        if (FreeSpace.of(folder) < heldBytes + BYTES_MIN) {
            empty();
        }
    }

    /**
     * Empties the file if the disk is full, for a repair that precedes the opening. The caller holds the folder's lock.
     */
    static void emptyIfDiskIsFull(Path folder) {
        if (FreeSpace.of(folder) < STEP_BYTES) {
            new ReserveFile(folder, false).empty();
        }
    }

    /** Lends the space to a removal. */
    public synchronized void release() {
        isLent = true;
        empty();
    }

    private void empty() {
        ownBytes = Math.max(ownBytes, heldBytes);
        resize(0);
    }

    /**
     * Adjusts the file's size, and returns the space that is free once the file has its full size; negative if the disk
     * is too full for that.
     */
    public synchronized long refill() {
        long freeBytes = FreeSpace.of(folder);
        if (wantedBytes == 0 || System.nanoTime() - measuredAtNs >= MEASURE_INTERVAL_NS) {
            measure(freeBytes);
        }
        long allBytes = freeBytes == Long.MAX_VALUE ? freeBytes : freeBytes + heldBytes;
        isLent &= allBytes < 3 * wantedBytes;
        if (!isLent) {
            resize(Math.min(wantedBytes, Math.max(Math.min(ownBytes, allBytes), allBytes / 2)));
        }
        return allBytes - wantedBytes;
    }

    private void measure(long freeBytes) {
        long storeBytes = 0;
        if (grows && freeBytes < DiskReserve.PLENTY_BYTES) {
            File[] files = folder.resolve(DatabaseDirectory.STORE).toFile().listFiles();
            for (File each : files == null ? new File[0] : files) {
                storeBytes += each.length();
            }
        }
        wantedBytes = Math.min(BYTES_MIN + storeBytes / 2, BYTES_MAX) / STEP_BYTES * STEP_BYTES;
        measuredAtNs = System.nanoTime();
    }

    /**
     * Fills the file with noise, because a file system may store zeros in no space. Its content is never read, so it
     * needs no fsync.
     */
    private void resize(long bytes) {
        long length = bytes / STEP_BYTES * STEP_BYTES;
        if (length == heldBytes) {
            return;
        }
        try {
            FolderFence.check(folder);
            try (RandomAccessFile content = FileOperations.openToWrite(file)) {
                content.setLength(Math.min(content.length(), length));
                content.seek(content.length());
                byte[] noise = new byte[STEP_BYTES];
                for (long at = content.length(); at < length; at += noise.length) {
                    ThreadLocalRandom.current().nextBytes(noise);
                    content.write(noise, 0, (int) Math.min(noise.length, length - at));
                }
            }
        } catch (IOException e) { // others were faster, or the folder is gone; a write reports either
            LOG.debug("Resizing {} failed, and will be retried: {}", file, e.getMessage());
        }
        heldBytes = file.toFile().length();
        ownBytes = Math.max(ownBytes, heldBytes);
    }

    /** Refills the file as far as possible. The store is already closed. */
    @Override
    public synchronized void close() {
        isLent = false;
        wantedBytes = 0;
        refill();
    }
}
