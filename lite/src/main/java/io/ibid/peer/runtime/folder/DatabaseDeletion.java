package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Deletes a closed database and leaves other files in its directory alone. The {@link FormatMarker} records the deletion first and is removed
 * last, so a crash never leaves a part of a database that could be opened.
 */
public final class DatabaseDeletion {
    private static final String ENTRIES =
            "{ditto_store,ditto_auth,ditto_attachments,ditto_replication,ditto_system_info,ditto_logs,ibid_encryption,ibid_encryption.new,ibid_salvage,ibid_damaged-*,ibid_diverged,ibid_set_aside-*}";

    private DatabaseDeletion() {}

    /**
     * Deletes the database, if the directory holds one, and the directory if that leaves it empty.
     *
     * @throws IbidException {@code store/persistence-directory-locked} while the database is open, and as {@link FormatMarker#check}
     */
    public static void delete(Path directory, String databaseId) {
        if (!FormatMarker.hasDatabase(directory)) {
            return;
        }
        try (DirectoryLock lock = DirectoryLock.acquire(directory)) {
            if (!FormatMarker.isDeleting(directory)) {
                FolderUpdate.recover(directory);
                FormatMarker.check(directory, databaseId);
                FormatMarker.markDeleting(directory);
            }
            completeIfBegun(directory);
            lock.closeAndDelete();
        }
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            // A directory with files of the application, or a mount point, stays.
            boolean unused = directory.toFile().delete();
        }
    }

    /** Deletes what is left of a database that is marked as being deleted. The caller holds the directory's lock. */
    static void completeIfBegun(Path directory) {
        if (!FormatMarker.isDeleting(directory)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, ENTRIES)) {
            entries.forEach(FileTree::delete);
            DurableDirectory.sync(directory);
            FormatMarker.remove(directory);
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "Cannot delete the database in " + directory + ": " + e.getMessage(), e);
        }
    }
}
