package io.ibid.peer.disk;

import io.ibid.core.env.Logs;
import io.ibid.core.storage.PermanentStorageException;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.KeptFiles;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.storage.journal.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A directory of the file system, which must exist. It detects changes that other processes make to it while a store is
 * open there. Thread-safe.
 *
 * <p>Once the directory is no longer in its place, no file is opened or deleted. If only a file is lost,
 * {@link #verify} fails but the directory stays usable, so that closing the store can still save what it has in memory.
 */
public final class DiskFolder implements Folder {
    private static final Logger LOG = Logs.of(DiskFolder.class);

    /** A write within this time of a verification needs no other verification. Its fsync is verified in any case. */
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Path directory;
    private final List<Path> foldersAround;
    private final boolean isDurable;

    /** Runs the periodic scan beside the fsync of a write; null if the writer scans before it writes. */
    private final @Nullable Executor scanner;

    private final AtomicBoolean isScanQueued = new AtomicBoolean();

    // Guarded by this.
    private final Map<String, KnownFile> files = new HashMap<>();
    private final ScanSchedule scans = new ScanSchedule();
    private FolderFence.Check otherFiles = () -> {};

    /** The directory's stamp at its first use. */
    private volatile @Nullable FileStamp origin;

    private volatile @Nullable FilesLostException displacement;
    private volatile @Nullable FilesLostException loss;
    private volatile long verifiedAtNs = System.nanoTime() - FRESH_NS;

    public DiskFolder(Path directory) {
        this(directory, true, null);
    }

    /** @param scanner may run its task at any time or never, and must not reject it */
    public DiskFolder(Path directory, Executor scanner) {
        this(directory, true, scanner);
    }

    private DiskFolder(Path directory, boolean isDurable, @Nullable Executor scanner) {
        this.directory = directory;
        this.foldersAround = FolderFence.foldersAround(directory);
        this.scanner = scanner;
        this.isDurable = isDurable;
    }

    /**
     * Returns a folder for a scratch store, which acknowledges no write. Its identity is not checked: the store may
     * have no file open, and then not every file system keeps the directory's inode.
     */
    public static DiskFolder scratch(Path directory) {
        return new DiskFolder(directory, false, null);
    }

    public Path directory() {
        return directory;
    }

    /** Adds the check of the files that native code keeps here to {@link #verify}. */
    public synchronized void alsoVerify(FolderFence.Check check) {
        otherFiles = check;
    }

    @Override
    public List<String> names() throws IOException {
        String[] names = directory.toFile().list();
        if (names != null) {
            return List.of(names);
        }
        // Opening a store lists its folder several times, and only this slower way names the cause of a failure.
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public OpenFile open(String name) throws IOException {
        requireInPlace();
        Path path = directory.resolve(name);
        KnownFile known;
        synchronized (this) {
            known = files.get(name);
        }
        if (known == null) {
            known = new KnownFile(path);
        } else if (FileStamp.of(path) == null) { // opening creates it, and an empty file would hide the loss
            onLost(known.lost("removed or moved"));
            known = new KnownFile(path);
        }
        OpenFile file = new DiskFile(path, known, this::onLost);
        if (!KeptFiles.isKept(name)) { // a user may take those away
            synchronized (this) {
                files.put(name, known);
            }
        }
        return file;
    }

    @Override
    public OpenFile openSpare(String name) throws IOException {
        requireInPlace();
        Path path = directory.resolve(name);
        return new DiskFile(path, new KnownFile(path), lost -> {});
    }

    private void onLost(FilesLostException cause) {
        if (loss == null) {
            loss = cause;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        FileOperations.delete(untrack(name));
    }

    @Override
    public void deleteOrEmpty(String name) throws IOException {
        FileOperations.deleteOrEmpty(untrack(name));
    }

    /** Stops verifying a file that is about to be deleted, and returns its path. */
    private Path untrack(String name) throws IOException {
        requireInPlace();
        synchronized (this) {
            files.remove(name);
        }
        return directory.resolve(name);
    }

    @Override
    public void force() throws IOException {
        DurableDirectory.sync(directory);
    }

    /**
     * @throws FilesLostException if the path no longer leads to the directory that was opened, or if another process
     *     may have opened it
     */
    public FileStamp requireInPlace() throws IOException {
        return requireInPlace(true);
    }

    private FileStamp requireInPlace(boolean withRepairs) throws IOException {
        FilesLostException earlier = displacement;
        if (earlier != null) {
            throw earlier;
        }
        try {
            FolderFence.check(foldersAround, withRepairs);
            FileStamp now = FileStamp.of(directory);
            FileStamp first = origin;
            if (now == null || (isDurable && first != null && !first.isOfSameFile(now))) {
                throw new FilesLostException("the store " + directory + " was removed, moved or replaced");
            }
            if (first == null) {
                origin = now;
            }
            return now;
        } catch (FilesLostException e) {
            displacement = e;
            throw e;
        }
    }

    @Override
    public void verify() throws IOException {
        verify(false);
    }

    private void verify(boolean isBeforeWrite) throws IOException {
        if (!isDurable) {
            return;
        }
        try {
            FileStamp now = requireInPlace(!isBeforeWrite);
            FilesLostException earlier = loss;
            if (earlier != null) {
                throw earlier;
            }
            if (!isBeforeWrite || scanner == null) {
                scanIfDue(now);
            } else if (scanBeforeWrite(now) && isScanQueued.compareAndSet(false, true)) {
                scanner.execute(this::verifyAhead);
            }
            verifiedAtNs = System.nanoTime();
        } catch (FilesLostException e) {
            FilesLostException cause = displacementOr(e);
            onLost(cause);
            throw cause.toFailure();
        }
    }

    /** A directory that is replaced during a scan first shows as a changed file. */
    private FilesLostException displacementOr(FilesLostException ofFile) throws IOException {
        try {
            requireInPlace(false);
            return ofFile;
        } catch (FilesLostException ofDirectory) {
            return ofDirectory;
        }
    }

    @Override
    public void verifyBeforeWrite() throws IOException {
        if (System.nanoTime() - verifiedAtNs >= FRESH_NS || loss != null) {
            verify(true);
        }
    }

    /**
     * Scans what must be intact before a write, and returns whether a periodic scan is still due. While the directory
     * is unchanged, that is only the journal, which the write would damage if it were a restored one.
     */
    private synchronized boolean scanBeforeWrite(FileStamp now) throws IOException {
        if (!scans.isDue(now)) {
            return false;
        }
        if (scans.mayHaveChanged()) {
            scanIfDue(now);
            return false;
        }
        for (Map.Entry<String, KnownFile> file : files.entrySet()) {
            if (Journal.ownsFile(file.getKey())) {
                file.getValue().verify();
            }
        }
        return true;
    }

    /** Scans for the verification that follows the fsync, which waits for this scan or else scans by itself. */
    private void verifyAhead() {
        try {
            verify();
        } catch (IOException | PermanentStorageException e) {
            LOG.debug("Checking {} failed, which the check after the fsync reports", directory, e);
        } finally {
            isScanQueued.set(false);
        }
    }

    private synchronized void scanIfDue(FileStamp now) throws IOException {
        if (scans.isDue(now)) {
            for (KnownFile file : files.values()) {
                file.verify();
            }
            otherFiles.run();
            scans.onScanned();
        }
    }

    @Override
    public long freeBytes() {
        return FreeSpace.of(directory);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
