package io.ibid.core.database;

import io.ibid.core.env.Clock;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.record.HiddenKeys;
import java.util.function.LongSupplier;

/**
 * Keeps the end of the disk for removals. An eviction takes space before it frees any, so a database that had filled
 * its disk could not be emptied. Once the reserve is reached, the database is read-only except for removals.
 * Thread-safe; {@link #admit} requires the write lock.
 */
public final class DiskReserve {
    /** The reserve is half of the store's size, but at most this. */
    private static final long BYTES_MAX = 32 << 20;

    /** Writes resume once this much is free in addition to the reserve. */
    private static final long RESUME_BYTES = 128 << 10;

    /** With this much free space, writes are not checked for {@link #UNCHECKED_MS}. */
    public static final long PLENTY_BYTES = 1 << 30;

    private static final long UNCHECKED_MS = 1_000;

    /** The rejection of a write that would take a part of the reserve. */
    static final class Reached extends IbidException {
        private static final long serialVersionUID = 1L;

        Reached(String databaseId) {
            super(
                    ErrorCode.STORE_BACKEND,
                    "The database " + databaseId + " is read-only, because the disk is full;"
                            + " free some space, or EVICT or DELETE documents");
        }
    }

    /** Decides whether a write leaves the reserve intact. */
    public interface Disk {
        boolean fits(long bytes);

        /** As {@link #fits}, without freeing any space. A transaction may be open. */
        default boolean hasSpare(long bytes) {
            return fits(bytes);
        }

        /** Whether so much is free that writes need no check for a while. */
        default boolean hasPlenty() {
            return false;
        }
    }

    private record MeasuredDisk(LongSupplier freeBytes, LongSupplier storeBytes, Runnable release) implements Disk {
        @Override
        public boolean fits(long bytes) {
            long leftBytes = freeBytes.getAsLong() - bytes;
            return leftBytes >= BYTES_MAX || leftBytes >= storeBytes.getAsLong() / 2;
        }

        @Override
        public boolean hasPlenty() {
            return freeBytes.getAsLong() >= PLENTY_BYTES;
        }
    }

    private final String databaseId;
    private final Clock clock;
    private volatile Disk disk = new MeasuredDisk(() -> Long.MAX_VALUE, () -> 0, () -> {});
    private long nextCheckMs = Long.MIN_VALUE;

    DiskReserve(String databaseId, Clock clock) {
        this.databaseId = databaseId;
        this.clock = clock;
    }

    /** Enables the reserve, given the disk's free space and the store's size. Without this call there is no reserve. */
    public void watch(LongSupplier freeBytes, LongSupplier storeBytes) {
        watch(freeBytes, storeBytes, () -> {});
    }

    /** @param release frees space that is held in a file, and so is missing from {@code freeBytes} */
    public void watch(LongSupplier freeBytes, LongSupplier storeBytes, Runnable release) {
        disk = new MeasuredDisk(freeBytes, storeBytes, release);
    }

    /** Frees the preallocated space if the reserve is reached. Called before a write that may be a removal. */
    void releaseIfReached() {
        if (disk instanceof MeasuredDisk measured && !measured.fits(RESUME_BYTES)) {
            measured.release().run();
        }
    }

    /** Enables the reserve on a platform that cannot measure its free space, and preallocates the reserve instead. */
    public void watch(Disk preallocated) {
        disk = preallocated;
    }

    boolean hasRecovered() {
        return disk.fits(RESUME_BYTES);
    }

    boolean hasSpare(long bytes) {
        return disk.hasSpare(bytes);
    }

    /** Throws unless this many bytes fit in addition to the reserve. */
    void require(long bytes) {
        if (bytes > 0 && !disk.fits(bytes)) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot add " + bytes + " bytes to the database " + databaseId + ": the disk is full");
        }
    }

    /** Throws, and makes the database read-only, if the change may not be written. */
    void admit(Change change, boolean isStatement, ReadOnlyMode readOnly) {
        long nowMs = clock.monotonicMs();
        if (nowMs < nextCheckMs) {
            return;
        }
        if (disk.hasPlenty()) {
            nextCheckMs = nowMs + UNCHECKED_MS;
            return;
        }
        long bytes = addedBytes(change, isStatement);
        if (bytes > 0 && (readOnly.admitsRemovals() || !disk.fits(bytes))) {
            Reached reached = new Reached(databaseId);
            readOnly.enterReserve(reached);
            throw reached;
        }
        if (bytes == 0 && (isStatement || change instanceof Change.Local) && !change.equals(Change.NOTHING)) {
            releaseIfReached();
        }
    }

    /** Estimates the bytes that a change adds. Returns 0 only for a change that just removes. */
    private static long addedBytes(Change change, boolean isStatement) {
        return switch (change) {
            case Change.Local local -> writtenBytes(local, isStatement);
            case Change.Unit unit -> 1 + unit.unit().stagedBytes();
            case Change.Indexing indexing -> 1;
            default ->
                change.sidePuts().stream()
                        .filter(put -> !HiddenKeys.isOfDelivered(put.key())) // such a put shrinks a copy, or is tiny
                        .mapToLong(put -> put.value() == null ? 0 : put.value().length)
                        .sum();
        };
    }

    /**
     * Returns the bytes that a transaction writes. A login that hides undelivered work copies it and frees nothing, so
     * its copies count. Those of an {@code EVICT} do not.
     */
    private static long writtenBytes(Change.Local transaction, boolean isStatement) {
        long bytes = 0;
        for (Change.DocumentChange document : transaction.documents()) {
            if (document instanceof Change.Write write
                    && write.edited() != null
                    && !write.edited().encoded().isTombstone()) {
                bytes += write.edited().record().sizeBytes();
            } else if (!isStatement && document instanceof Change.Evict evict && evict.retained() != null) {
                bytes += evict.retained().record().sizeBytes();
            }
        }
        return bytes;
    }
}
