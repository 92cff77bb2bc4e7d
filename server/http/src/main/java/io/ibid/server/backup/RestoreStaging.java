package io.ibid.server.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DirectoryLock;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.FormatMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder {@code .ibid_restore} of a data folder, in which a restore builds its databases. No database id has that
 * name, so the files of a killed restore are never opened, and the next restore removes them.
 *
 * <p>Several folders cannot be renamed atomically. So a marker first records that all are verified, and a restore of
 * the same backup that finds the marker only completes the renames. The first database, which lists a server's others,
 * is renamed last.
 */
public final class RestoreStaging implements AutoCloseable {
    public static final String FOLDER = ".ibid_restore";

    private final Path dataFolder;

    /** The persistence directory that the one database becomes; null if each gets a folder named by its id. */
    private final @Nullable Path appFolder;

    private final Path root;
    private final Path databases;
    private final Path marker;
    private final byte[] backupId;
    private final List<String> databaseIds;

    /** The innermost folder on the path to {@link #root} that existed before the restore. */
    private final Path existing;

    private final DirectoryLock lock;

    /**
     * @param backupId distinguishes this backup from others
     * @throws IbidException {@code store/persistence-directory-locked} while another restore into the folder runs
     */
    public RestoreStaging(Path dataFolder, String backupId, List<String> databaseIds) {
        Path given = dataFolder.toAbsolutePath().normalize();
        boolean isAppFolder = databaseIds.size() == 1
                && (given.endsWith(DatabaseDirectory.APP_PREFIX + databaseIds.getFirst())
                        || FormatMarker.hasDatabase(given));
        this.appFolder = isAppFolder ? given : null;
        this.dataFolder = isAppFolder ? Objects.requireNonNull(given.getParent()) : given;
        this.root = this.dataFolder.resolve(FOLDER);
        this.databases = root.resolve("databases");
        this.marker = root.resolve("verified");
        this.backupId = backupId.getBytes(US_ASCII);
        this.databaseIds = databaseIds;
        this.existing = Stream.iterate(this.dataFolder, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
        this.lock = DirectoryLock.acquire(root);
    }

    /** Returns whether an interrupted restore of this backup has only its renames left to do. */
    public boolean isVerified() throws IOException {
        return Files.exists(marker) && Arrays.equals(Files.readAllBytes(marker), backupId);
    }

    /** Removes the files of an earlier restore, and makes sure that all names are free. */
    public void begin() throws IOException {
        FileOperations.delete(marker);
        FileTree.delete(databases);
        for (String id : databaseIds) {
            requireFree(targetOf(id));
        }
    }

    private Path targetOf(String databaseId) {
        return appFolder == null ? dataFolder.resolve(databaseId) : appFolder;
    }

    /** Returns the folder in which to build a database. */
    public Path folderOf(String databaseId) {
        return databases.resolve(databaseId);
    }

    /** Moves the databases to their final names. */
    public void publish() throws IOException {
        DurableFile.write(marker, backupId, false);
        for (String id : databaseIds.reversed()) {
            if (Files.exists(folderOf(id))) {
                requireFree(targetOf(id));
                FileOperations.delete(targetOf(id));
                DurableFile.move(folderOf(id), targetOf(id));
            }
        }
        FileOperations.delete(marker);
    }

    /** Checks that the target is absent or an empty folder. */
    private static void requireFree(Path target) throws IOException {
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) && !isEmptyFolder(target)) {
            throw new IbidException(
                    ErrorCode.IO_ALREADY_EXISTS,
                    target
                            + " already exists, and a restore replaces nothing; move it away, or choose another data folder");
        }
    }

    private static boolean isEmptyFolder(Path path) throws IOException {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.findAny().isEmpty();
        }
    }

    /** Removes the staging folder and the empty folders that were created for it, unless renames are left to do. */
    @Override
    public void close() {
        try (lock) {
            if (Files.exists(marker)) {
                return;
            }
            FileTree.discard(databases);
            lock.closeAndDelete();
        }
        Path folder = root;
        while (folder != null && !folder.equals(existing) && FileOperations.tryDelete(folder)) {
            folder = folder.getParent();
        }
    }
}
