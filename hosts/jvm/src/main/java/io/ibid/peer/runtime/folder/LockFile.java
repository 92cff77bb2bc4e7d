package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FileStamp;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive operating system lock on a file, which ends with the process however it ends.
 *
 * <p>POSIX also drops that lock when the process closes any descriptor of the file, as happens when an app zips its
 * open folder. So the file names its {@link LockOwner} until it is closed, and a process that gets the operating
 * system's lock still stays out while that owner lives.
 *
 * @param content not a {@code FileChannel}, which an interrupt of the calling thread would close
 * @param isNamed whether the file names this process, which a full disk may prevent. Only the operating system's lock
 *     guards it then
 */
record LockFile(Path path, RandomAccessFile content, FileLock lock, FileStamp stamp, boolean isNamed)
        implements AutoCloseable {
    /**
     * The one byte that is locked. It lies beyond the text, because Windows lets no other process read locked bytes.
     */
    private static final long LOCKED_BYTE = 1L << 30;

    /**
     * Creates the file if it is absent.
     *
     * @throws IbidException {@code store/persistence-directory-locked} if another process holds it
     */
    static LockFile acquire(Path directory, String name) throws IOException {
        Path path = directory.resolve(name);
        RandomAccessFile content = FileOperations.openToWrite(path);
        try {
            FileStamp stamp = FileStamp.require(path);
            FileLock lock = tryLock(content);
            LockOwner owner = LockOwner.read(content);
            if (lock == null || (owner != null && owner.stillHolds(path))) {
                throw inUse(directory, owner == null ? "another process" : owner.toString());
            }
            return new LockFile(path, content, lock, stamp, tryToName(content, path));
        } catch (IOException | RuntimeException | Error e) {
            content.close();
            throw e;
        }
    }

    static IbidException inUse(Path directory, String owner) {
        return new IbidException(
                ErrorCode.STORE_DIRECTORY_LOCKED,
                "The directory " + directory + " is in use by " + owner
                        + "; only one process at a time can open a database");
    }

    private static @Nullable FileLock tryLock(RandomAccessFile content) throws IOException {
        try {
            return content.getChannel().tryLock(LOCKED_BYTE, 1, false);
        } catch (OverlappingFileLockException e) { // a copy of this class in another class loader has it
            return null;
        }
    }

    /**
     * Writes this process's name into the file, and returns false on a full disk: reading and deleting a database must
     * need no free space.
     */
    private static boolean tryToName(RandomAccessFile content, Path path) {
        try {
            LockOwner.write(content, LockOwner.thisProcess(path));
            return true;
        } catch (IOException diskIsFull) {
            return false;
        }
    }

    /** Idempotent. */
    @Override
    public void close() throws IOException {
        if (lock.channel().isOpen()) {
            try (content) {
                if (isNamed) {
                    LockOwner.write(content, null);
                }
            }
        }
    }
}
