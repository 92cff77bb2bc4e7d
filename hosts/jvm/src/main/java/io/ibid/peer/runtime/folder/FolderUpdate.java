package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.encryption.KeyCopies;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces several entries of a locked database folder atomically. Used once.
 *
 * <p>The caller builds the new entries in {@code ibid_staged}. The update commits when the folder's
 * {@link FormatMarker} records it. The entries then move into place, the new marker last. After a crash, the next
 * holder of the lock completes a committed update and discards any other. Completing needs neither an engine nor free
 * space.
 */
final class FolderUpdate implements AutoCloseable {
    private static final String STAGED = "ibid_staged";

    /**
     * The folder whose files are replaced one by one, because a copy of the {@link FolderResidence}'s file would change
     * the store's identity.
     */
    private static final String AUTH = "ditto_auth";

    private final Path folder;
    private final Path staged;

    FolderUpdate(Path folder) {
        this.folder = folder;
        this.staged = folder.resolve(STAGED);
        FileTree.create(staged);
    }

    /**
     * Returns where to build the replacement of a file or directory of the folder. The caller fsyncs the files that it
     * builds.
     */
    Path stage(String name) throws IOException {
        Path target = folder.resolve(name);
        if (Files.isSymbolicLink(target) || (Files.isDirectory(target) && isMountPoint(target))) {
            throw new IOException(target + " is a link or a mount point; move its content into the folder itself");
        }
        return staged.resolve(name);
    }

    /**
     * Returns whether the directory is a mount point. It tries a rename, because a bind mount has the same device as
     * its parent.
     */
    private boolean isMountPoint(Path directory) throws IOException {
        Path probe = Files.createFile(staged.resolve("ibid_probe"));
        Path moved = directory.resolve("ibid_probe");
        try {
            DurableFile.move(probe, moved);
            FileOperations.delete(moved);
            return false;
        } catch (AtomicMoveNotSupportedException otherMount) {
            return true;
        }
    }

    /** @param kind the store that the folder has afterwards */
    void commit(StoreKind kind) {
        FormatMarker.mark(staged, FormatMarker.databaseId(folder), kind);
        FormatMarker.markUpdating(folder);
    }

    /** Works like {@link #commit}, for entries that are sealed with a new data key. */
    void commitEncrypted(EncryptionKey key, DataCipher cipher) throws IOException {
        for (String name : KeyCopies.FILES) {
            stage(name);
        }
        DataKeyFile.write(staged, key, cipher);
        FormatMarker.markEncrypted(staged, FormatMarker.databaseId(folder));
        FormatMarker.markUpdating(folder);
    }

    /** Completes the update if it is committed, and otherwise discards it. */
    @Override
    public void close() {
        recover(folder);
    }

    /**
     * Works like {@link #close}, for an update that a crash may have interrupted. The caller holds the folder's lock.
     */
    static void recover(Path folder) {
        Path staged = folder.resolve(STAGED);
        // The staged marker is written last, so if it exists the staged files are complete, even if the folder's own
        // marker is damaged.
        boolean mayBeCommitted = FormatMarker.read(folder).isDamaged() && FormatMarker.knownKind(staged) != null;
        if (FormatMarker.isUpdating(folder) || mayBeCommitted) {
            try {
                DurableDirectory.sync(folder); // a kill may have come before the commit's own fsync
                replaceEntries(staged, folder);
                deleteUnusedKey(staged, folder);
                DurableFile.move(staged.resolve(FormatMarker.FILE), folder.resolve(FormatMarker.FILE));
            } catch (IOException e) {
                throw new IbidException(
                        ErrorCode.STORE_BACKEND,
                        "cannot complete the conversion of " + folder + " from its files in " + STAGED + ": " + e,
                        e);
            }
        }
        if (Files.exists(staged) && FormatMarker.knownKind(folder) != null) {
            FileTree.delete(staged);
        }
    }

    /** Deletes the old data key after a decryption, because it would still open earlier copies of the files. */
    private static void deleteUnusedKey(Path staged, Path folder) throws IOException {
        if (FormatMarker.knownKind(staged) != null && !FormatMarker.isEncrypted(staged)) {
            DataKeyFile.delete(folder);
        }
    }

    private static void replaceEntries(Path from, Path to) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(from)) {
            entries.forEach(entry -> names.add(entry.getFileName().toString()));
        }
        names.remove(FormatMarker.FILE);
        for (String name : names) {
            if (name.equals(AUTH)) {
                FileTree.create(to.resolve(name));
                replaceEntries(from.resolve(name), to.resolve(name));
            } else {
                FileTree.delete(to.resolve(name));
                DurableFile.move(from.resolve(name), to.resolve(name));
                DurableDirectory.sync(from);
            }
        }
    }
}
