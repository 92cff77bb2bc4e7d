package io.ibid.peer.runtime.folder;

import io.ibid.core.database.DeletionGuard;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.platform.SharedThreads;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a closed database and leaves other files in its directory alone. The {@link FormatMarker} records the
 * deletion first and is removed last, so a crash never leaves a part of a database that could be opened. Needs neither
 * a key nor free space.
 */
public final class DatabaseDeletion {
    private static final String ENTRIES =
            "{ditto_store,ditto_auth,ditto_attachments,ditto_replication,ditto_system_info,ditto_logs,ibid_encryption*,ibid_format.new,ibid_staged,ibid_reserve,ibid_salvage,ibid_damaged-*,ibid_diverged,ibid_set_aside-*}";

    private DatabaseDeletion() {}

    /**
     * Deletes the database, if the directory holds one, and the directory if that leaves it empty.
     *
     * @throws IbidException {@code store/persistence-directory-locked} while the database is open,
     *     {@code store/backend} for the directory of another database, {@code store/format} for that of another SDK
     */
    public static void delete(Path directory, String databaseId) {
        delete(directory, databaseId, () -> {});
    }

    /**
     * Works like {@link #delete}, but fails as {@link DeletionGuard} decides.
     *
     * @param key lets the guard read an encrypted store
     */
    public static void deleteIfDelivered(Path directory, String databaseId, @Nullable EncryptionKey key) {
        delete(directory, databaseId, () -> {
            StoreKind kind = MarkerRepair.kindOfStore(directory);
            if (kind != null && kind.isAvailable()) {
                try (SharedThreads.Lease threads = SharedThreads.acquire()) {
                    DeletionGuard.requireDelivered(
                            () -> openStore(directory, kind, key), new SystemClock(), directory.toString());
                }
            }
        });
    }

    private static Storage openStore(Path directory, StoreKind kind, @Nullable EncryptionKey key) {
        boolean isEncrypted = DataKeyFile.exists(directory);
        DataCipher cipher = DataKeyFile.open(directory, isEncrypted, isEncrypted ? key : null);
        return DatabaseDirectory.openStore(directory, kind.engine(cipher), Profile.SMALL);
    }

    /** @param guard runs under the directory's lock, and prevents the deletion by throwing */
    private static void delete(Path directory, String databaseId, Runnable guard) {
        if (!FormatMarker.hasDatabase(directory)
                && !FormatMarker.isDeleting(directory)
                && !MarkerRepair.isIbids(directory)) {
            return;
        }
        try (DirectoryLock lock = DirectoryLock.acquire(directory)) {
            if (!FormatMarker.isDeleting(directory)) {
                requireOwner(directory, databaseId);
                guard.run();
                FormatMarker.markDeleting(directory);
            }
            completeIfBegun(directory);
            lock.closeAndDelete();
        } catch (IOException e) {
            throw failure(directory, e);
        }
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            // The directory stays if it has files of the application, or is a mount point.
            FileOperations.tryDelete(directory);
        }
    }

    /**
     * Checks that the directory belongs to the database. A marker that names the database suffices, even in a newer
     * format, because an app that was downgraded has no other way to recover.
     */
    private static void requireOwner(Path directory, String databaseId) {
        MarkerText marker = FormatMarker.read(directory);
        if (marker.isDamaged()
                ? !MarkerRepair.isIbids(directory)
                : marker.databaseId().isEmpty()) {
            throw FormatMarker.unknownFormat(directory);
        }
        String owner = marker.isDamaged() ? ownerOfStore(directory) : marker.databaseId();
        if (owner != null) {
            FormatMarker.requireOwner(directory, owner, databaseId);
        }
    }

    /**
     * Returns the database id from the store, or null if the store cannot be read, as without its key or on a full
     * disk. The id that the caller gave is then trusted.
     */
    private static @Nullable String ownerOfStore(Path directory) {
        try {
            return DataKeyFile.exists(directory) ? null : MarkerRepair.owner(directory, DataCipher.NONE);
        } catch (IbidException unreadable) {
            if (unreadable.code() == ErrorCode.STORE_DIRECTORY_LOCKED) {
                throw unreadable;
            }
            return null;
        }
    }

    /**
     * Deletes the remaining files of a database that is marked as being deleted. The caller holds the directory's lock.
     */
    static void completeIfBegun(Path directory) {
        if (!FormatMarker.isDeleting(directory)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, ENTRIES)) {
            entries.forEach(FileTree::delete);
            DurableDirectory.sync(directory);
            FormatMarker.remove(directory);
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    private static IbidException failure(Path directory, IOException cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "Cannot delete the database in " + directory + ": " + cause.getMessage(),
                cause);
    }
}
