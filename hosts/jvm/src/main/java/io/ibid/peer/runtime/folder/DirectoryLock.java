package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FileStamp;
import io.ibid.peer.disk.FilesLostException;
import io.ibid.peer.disk.FolderFence;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The exclusive lock of one process on a directory. It uses two {@link LockFile}s, so that a second process is rejected
 * even if one of them was removed. Releases up to 0.3.0 know only {@code __ditto_lock}. Thread-safe.
 *
 * <p>Every process that opens the directory locks that file, and creates it if necessary. So while its path leads to
 * the file that this process holds, the directory is in its place and has no other writer. The {@link FolderFence}
 * checks that. If the file is merely absent, no other process has opened the directory, and the file is created again.
 * If another file has replaced it, this process stops writing permanently.
 */
public final class DirectoryLock implements AutoCloseable {
    private static final Logger LOG = Logs.of(DirectoryLock.class);

    private static final String FILE = "__ditto_lock";
    private static final String SECOND_FILE = "ibid_owner";

    /**
     * The directories that this process has locked. This set is checked first, because a rejected attempt that opens
     * and closes the file would drop the operating system's lock.
     */
    private static final Set<Path> LOCKED_HERE = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final Path real;
    private final FileStamp origin;
    private final LockFile second;
    private final FolderFence fence;

    // Guarded by this.
    private LockFile first;
    private @Nullable FilesLostException loss;
    private boolean isClosed;

    private DirectoryLock(Path directory, Path real, FileStamp origin, LockFile first, LockFile second) {
        this.directory = directory;
        this.real = real;
        this.origin = origin;
        this.first = first;
        this.second = second;
        this.fence = FolderFence.around(directory, this::requireHeld);
    }

    /**
     * Locks the directory, which is created when absent.
     *
     * @throws IbidException {@code store/persistence-directory-locked} when another process or this one has it open
     */
    public static DirectoryLock acquire(Path directory) {
        if (!Files.isDirectory(directory)) {
            requireUnlockedHere(directory);
            FileTree.create(directory);
        }
        try {
            Path real = directory.toRealPath();
            if (!LOCKED_HERE.add(real)) {
                throw LockFile.inUse(directory, "this process");
            }
            try {
                return lock(directory, real);
            } catch (IOException | RuntimeException | Error e) {
                LOCKED_HERE.remove(real);
                throw e;
            }
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "Cannot lock " + directory.resolve(FILE) + ": " + e.getMessage(), e);
        }
    }

    /** Rejects a directory that has disappeared while this process has it open. That instance must be closed first. */
    private static void requireUnlockedHere(Path directory) {
        if (LOCKED_HERE.contains(directory.toAbsolutePath().normalize())) {
            throw LockFile.inUse(directory, "this process");
        }
    }

    /**
     * Locks both files. The second file is locked first, so that a rejected process does not create the other one,
     * which would stop the owner.
     */
    private static DirectoryLock lock(Path directory, Path real) throws IOException {
        requireNoOtherCopy(directory, 0);
        LockFile second = LockFile.acquire(directory, SECOND_FILE);
        try {
            requireNoOtherCopy(directory, 1); // two copies may have passed the first check together

            FileStamp origin = FileStamp.require(directory);
            return new DirectoryLock(directory, real, origin, LockFile.acquire(directory, FILE), second);
        } catch (IOException | RuntimeException | Error e) {
            second.close();
            throw e;
        }
    }

    /** Rejects a directory that another copy of the library has locked in this process, as a second plugin may have. */
    private static void requireNoOtherCopy(Path directory, int ownFiles) throws IOException {
        if (OwnDescriptors.countWriting(directory, Set.of(FILE, SECOND_FILE)) > ownFiles) {
            throw LockFile.inUse(directory, "this process, through another copy of Ibid");
        }
    }

    private void requireHeld() throws IOException {
        if (verifyOrLockAgain()) {
            LOG.warn("The lock file in {} was removed while the database was open, and is created again", directory);
        }
    }

    /** Returns whether the file had to be created again. */
    private synchronized boolean verifyOrLockAgain() throws IOException {
        if (loss == null && !isClosed) {
            FileStamp now = FileStamp.of(first.path());
            if (first.stamp().isOfSameFile(now)) {
                return false;
            }
            if (!origin.isOfSameFile(FileStamp.of(directory))) {
                loss = new FilesLostException("the folder " + directory + " was removed, moved or replaced");
            } else if (now != null || !tryToLockAgain()) {
                loss = new FilesLostException(
                        "the lock file " + first.path() + " was removed or replaced, which admits other processes,");
            }
        }
        if (loss != null) {
            throw loss;
        }
        return !isClosed;
    }

    /**
     * Recreates the removed lock file. Returns false if the second one is gone too, as when the folder is being
     * emptied, or if another process was faster.
     */
    private boolean tryToLockAgain() throws IOException {
        if (!second.stamp().isOfSameFile(FileStamp.of(second.path()))) {
            return false;
        }
        LockFile removed = first;
        try {
            Files.createFile(removed.path());
            first = LockFile.acquire(directory, FILE);
        } catch (FileAlreadyExistsException | IbidException overtaken) {
            return false;
        }
        removed.close();
        return true;
    }

    /**
     * Releases the lock and deletes its files. POSIX deletes them while they are still locked, so that no new owner
     * loses its file. Windows deletes only closed files, and therefore never that of a new owner. A file that remains
     * does not block the next process.
     */
    public synchronized void closeAndDelete() {
        List<Path> undeleted = loss != null
                ? List.of()
                : List.of(first.path(), second.path()).stream()
                        .filter(file -> !FileOperations.tryDelete(file))
                        .toList();
        close();
        undeleted.forEach(FileOperations::discard);
    }

    /** Idempotent. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        fence.close();
        try (second) {
            first.close();
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "Cannot release the lock of " + directory + ": " + e.getMessage(), e);
        } finally {
            LOCKED_HERE.remove(real);
        }
    }
}
