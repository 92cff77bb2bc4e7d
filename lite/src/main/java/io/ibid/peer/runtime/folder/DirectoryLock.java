package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The right of one process to a directory: an exclusive lock of the system on {@code __ditto_lock}, which ends with the process however
 * it ends.
 *
 * <p>POSIX also drops that lock when the process closes any descriptor of the file, as an app does that zips its open folder. So the
 * file names its {@link LockOwner} until it is closed, and a process that gets the system's lock still stays out while that owner lives.
 */
final class DirectoryLock implements AutoCloseable {
    private static final String FILE = "__ditto_lock";

    /** The one byte that is locked. It lies behind the text, because Windows lets nobody else read locked bytes. */
    private static final long LOCKED_BYTE = 1L << 30;

    /** The directories that this process has locked. Asked first, because a refused attempt that opens the file drops the system's lock. */
    private static final Set<Path> LOCKED_HERE = ConcurrentHashMap.newKeySet();

    private final Path directory;
    /** Not a {@code FileChannel}, which an interrupt of the calling thread would close. */
    private final RandomAccessFile content;

    private final FileLock lock;

    private DirectoryLock(Path directory, RandomAccessFile content, FileLock lock) {
        this.lock = lock;
        this.directory = directory;
        this.content = content;
    }

    /**
     * Locks the directory, which is created when absent.
     *
     * @throws IbidException {@code store/persistence-directory-locked} when another process or this one has it open
     */
    static DirectoryLock acquire(Path directory) {
        FileTree.create(directory);
        Path file = directory.resolve(FILE);
        try {
            Path real = directory.toRealPath();
            if (!LOCKED_HERE.add(real)) {
                throw inUse(directory, "this process");
            }
            boolean acquired = false;
            try {
                DirectoryLock held = lock(directory, real, file);
                acquired = true;
                return held;
            } finally {
                if (!acquired) {
                    LOCKED_HERE.remove(real);
                }
            }
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot lock " + file + ": " + e.getMessage(), e);
        }
    }

    private static DirectoryLock lock(Path directory, Path real, Path file) throws IOException {
        RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw");
        try {
            FileLock lock = tryLock(content);
            LockOwner owner = LockOwner.read(content);
            if (lock == null || (owner != null && owner.stillHolds(file))) {
                throw inUse(directory, owner == null ? "another process" : owner.toString());
            }
            LockOwner.write(content, LockOwner.thisProcess(file));
            return new DirectoryLock(real, content, lock);
        } catch (IOException | RuntimeException | Error e) {
            content.close();
            throw e;
        }
    }

    private static IbidException inUse(Path directory, String owner) {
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
     * Releases the lock and deletes its file. POSIX deletes it while it is still locked, so that no new owner loses its file. Windows deletes
     * only closed files, and therefore never that of a new owner. A file that stays keeps nobody out.
     */
    void closeAndDelete() {
        File file = directory.resolve(FILE).toFile();
        boolean isDeleted = file.delete();
        close();
        if (!isDeleted) {
            boolean unused = file.delete();
        }
    }

    /** Idempotent. */
    @Override
    public void close() {
        if (!lock.channel().isOpen()) {
            return;
        }
        try (content) {
            LockOwner.write(content, null);
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "Cannot release the lock of " + directory + ": " + e.getMessage(), e);
        } finally {
            LOCKED_HERE.remove(directory);
        }
    }
}
