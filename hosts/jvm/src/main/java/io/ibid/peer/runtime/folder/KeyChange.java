package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.encryption.FolderBlobs;
import io.ibid.runtime.encryption.SealedBlobs;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts or decrypts a closed folder, or rotates its key. Each copies the folder's content in a
 * {@link FolderUpdate}, so the old key and an old copy of the folder reveal no later data. Each is atomic, and can be
 * repeated with the same arguments after a crash.
 */
public final class KeyChange {
    public enum Outcome {
        UNCHANGED,
        ENCRYPTED,
        ROTATED,
        DECRYPTED
    }

    private interface Operation {
        Outcome run(KeyChange change) throws IOException;
    }

    private static final List<ErrorCode> KEY_MISMATCHES = List.of(
            ErrorCode.ENCRYPTION_KEY_INVALID, ErrorCode.ENCRYPTION_KEY_REQUIRED, ErrorCode.ENCRYPTION_KEY_UNEXPECTED);

    private final Path folder;
    private final DatabaseOptions options;

    private KeyChange(Path folder, DatabaseOptions options) {
        this.folder = folder;
        this.options = options;
    }

    /**
     * Gives the folder a key, whether or not it has one.
     *
     * @param options contain the current key, if there is one
     */
    public static Outcome encrypt(DatabaseOptions options, EncryptionKey key) {
        return locked(options, key, change -> change.encryptOrRotate(key));
    }

    public static Outcome decrypt(DatabaseOptions options) {
        return locked(options, null, change -> {
            if (!FormatMarker.isEncrypted(change.folder)) {
                return Outcome.UNCHANGED;
            }
            change.rewrite(DatabaseDirectory.cipherOf(options), null);
            return Outcome.DECRYPTED;
        });
    }

    private static Outcome locked(DatabaseOptions options, @Nullable EncryptionKey newKey, Operation operation) {
        Path folder =
                Objects.requireNonNull(options.directory()).toAbsolutePath().normalize();
        if (!FormatMarker.hasDatabase(folder) || FormatMarker.isDeleting(folder)) {
            return Outcome.UNCHANGED;
        }
        try (DatabaseDirectory.Lock lock = lock(options, newKey)) {
            return operation.run(new KeyChange(folder, options));
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot change the encryption of " + folder + ": " + e.getMessage(), e);
        }
    }

    /**
     * Locks the folder, with the new key if the old one does not fit. Rebuilding a damaged marker needs the folder's
     * key, which is the new one if the change is repeated.
     */
    private static DatabaseDirectory.Lock lock(DatabaseOptions options, @Nullable EncryptionKey newKey) {
        try {
            return DatabaseDirectory.lock(options);
        } catch (IbidException e) {
            if (!KEY_MISMATCHES.contains(e.code())) {
                throw e;
            }
            return DatabaseDirectory.lock(options.encryptedWith(newKey));
        }
    }

    private Outcome encryptOrRotate(EncryptionKey key) throws IOException {
        if (!FormatMarker.isEncrypted(folder)) {
            rewrite(DataCipher.NONE, key);
            return Outcome.ENCRYPTED;
        }
        if (DataKeyFile.fits(folder, key)) {
            DataKeyFile.restore(folder, DataKeyFile.wrapped(folder, key));
            DurableDirectory.sync(folder); // after a kill, the caller may now discard the old key
            return Outcome.UNCHANGED;
        }
        DataCipher cipher = DatabaseDirectory.cipherOf(options);
        // An app cannot ask its user to delete the earlier copies. They keep the former data key, under the new key.
        for (Path copy : earlierCopies()) {
            Path replica = copy.resolve(options.databaseId());
            DataKeyFile.write(FormatMarker.isEncrypted(replica) ? replica : copy, key, cipher);
        }
        copyData(cipher, key);
        return Outcome.ROTATED;
    }

    private List<Path> earlierCopies() throws IOException {
        return entries("{" + Salvage.KEPT_PREFIX + "," + ReplicaFolder.SET_ASIDE + "}*");
    }

    private void rewrite(DataCipher from, @Nullable EncryptionKey key) throws IOException {
        List<Path> copies = earlierCopies();
        if (!copies.isEmpty()) {
            throw new IOException(copies.getFirst() + " holds an earlier copy of the data, which would stay as it is;"
                    + " delete it or move it away");
        }
        copyData(from, key);
    }

    private void copyData(DataCipher from, @Nullable EncryptionKey key) throws IOException {
        entries("{ditto_replication," + Salvage.WORK + "}").forEach(FileTree::delete);
        DataCipher to = key == null ? DataCipher.NONE : DataCipher.random(JcaProvider.INSTANCE);
        try (FolderUpdate update = new FolderUpdate(folder)) {
            new SideFiles(folder, from).stage(update, to);
            ReplicaFolder.stageDivergence(folder, update, from, to);
            Conversion.copyStore(
                    folder,
                    StoreKind.of(folder).engine(from),
                    update.stage(DatabaseDirectory.STORE),
                    StoreKind.SORTED_FILES.engine(to));
            Path attachments = update.stage(FileBlobs.FOLDER);
            FileTree.create(attachments);
            copyAttachments(FileBlobs.inDatabase(folder, from), FileBlobs.in(attachments, to));
            if (key == null) {
                update.commit(StoreKind.SORTED_FILES);
            } else {
                update.commitEncrypted(key, to);
            }
        }
    }

    /** Copies the finished attachments. Partial downloads are not copied, and start again. */
    private static void copyAttachments(FolderBlobs from, Blobs to) {
        byte[] chunk = new byte[SealedBlobs.CHUNK_BYTES];
        for (String name : from.names()) {
            try (Blobs.Reading source = AttachmentId.parse(name) == null ? null : from.open(name)) {
                if (source == null) {
                    continue;
                }
                try (Blobs.Writing target = to.append()) {
                    long length = from.length(name);
                    for (long at = 0; at < length; at += chunk.length) {
                        target.write(chunk, 0, source.read(at, chunk, 0, chunk.length));
                    }
                    target.finish(name);
                }
            }
        }
    }

    private List<Path> entries(String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, glob)) {
            entries.forEach(found::add);
        }
        return found;
    }
}
