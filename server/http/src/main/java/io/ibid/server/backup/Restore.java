package io.ibid.server.backup;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.check.BatchedWrites;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.encryption.SealedLines;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.Salvage;
import io.ibid.peer.runtime.folder.SideFiles;
import io.ibid.peer.runtime.folder.StoreRecorder;
import io.ibid.runtime.encryption.DataCipher;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Restores the databases of a backup into a data folder. All of them are built and checked before the first one is
 * moved to its final name. Used once.
 */
public final class Restore {
    private static final int BLOCK_BYTES = 64 << 10;

    /** What to do with a database that was already inconsistent when it was backed up. */
    public enum OnDamage {
        REFUSE,
        SALVAGE
    }

    /** A change to each database after its check, and before it is moved to its final name. */
    public interface Amendment {
        Amendment NONE = (databaseId, folder, cipher, store) -> List.of();

        /**
         * @param store the restored store, whose replacements are written afterwards
         * @return sentences for the operator
         */
        List<String> apply(String databaseId, Path folder, DataCipher cipher, StoreCheckpoint store) throws IOException;

        /**
         * Returns the amendment's name. An interrupted restore is completed only by a restore whose amendment has the
         * same name.
         */
        default String name() {
            return "";
        }
    }

    /** What has happened to a database after its backup, as an archive records it. */
    public interface Continuation {
        /** Returns the key files that replace the backup's, by name. */
        Map<String, byte[]> authFiles();

        /** Applies the later writes, before the check. */
        void apply(Storage store, Blobs blobs);

        /** Returns the recorder that sees the restore's own changes, unless it has to salvage the store. */
        StoreRecorder recorder();
    }

    private final BackupFile backup;
    private final @Nullable Continuation continuation;
    private final OnDamage onDamage;
    private final List<String> notes = new ArrayList<>();

    private @Nullable StoreRecorder recorder;

    private Restore(BackupFile backup, @Nullable Continuation continuation, OnDamage onDamage) {
        this.continuation = continuation;
        this.backup = backup;
        this.onDamage = onDamage;
        this.recorder = continuation == null ? null : continuation.recorder();
    }

    /** Works like {@link #run(BackupFile, Path, OnDamage, Amendment)}, without an amendment. */
    public static List<String> run(BackupFile backup, Path dataFolder, OnDamage onDamage) throws IOException {
        return run(backup, dataFolder, onDamage, Amendment.NONE);
    }

    /**
     * Restores each database as {@code dataFolder/ID}, or the only one as {@code dataFolder} if that is an app's
     * {@code ditto-ID}. A failure leaves nothing behind.
     *
     * @return sentences about the data that a salvage has dropped, and those of the amendment
     * @throws IbidException {@code io/already-exists} if the data folder has one of the databases,
     *     {@code store/corrupt} if one fails its check
     */
    public static List<String> run(BackupFile backup, Path dataFolder, OnDamage onDamage, Amendment amendment)
            throws IOException {
        Restore restore = new Restore(backup, null, onDamage);
        Manifest manifest = backup.manifest();
        String restoreId = backup.checksum() + amendment.name() + (backup.key() == null ? "" : " encrypted");
        try (RestoreStaging staging = new RestoreStaging(dataFolder, restoreId, manifest.databaseIds())) {
            if (!staging.isVerified()) {
                staging.begin();
                for (Manifest.Database database : manifest.databases()) {
                    restore.build(database, staging.folderOf(database.id()));
                    restore.amend(database.id(), staging.folderOf(database.id()), amendment);
                }
            }
            staging.publish();
        }
        return restore.notes;
    }

    /**
     * Builds, continues and checks the only database of a backup, in a folder of a {@link RestoreStaging}.
     *
     * @return as {@link #run(BackupFile, Path, OnDamage, Amendment)}
     */
    public static List<String> buildContinued(
            BackupFile backup, Continuation continuation, Path folder, OnDamage onDamage, Amendment amendment)
            throws IOException {
        Restore restore = new Restore(backup, continuation, onDamage);
        Manifest.Database database = backup.manifest().databases().getFirst();
        restore.build(database, folder);
        restore.amend(database.id(), folder, amendment);
        return restore.notes;
    }

    private void build(Manifest.Database database, Path folder) throws IOException {
        DatabaseOptions standard = DatabaseOptions.peer(folder, database.id()).encryptedWith(backup.key());
        DatabaseOptions options = database.store().preferredIn(standard);
        DurableDirectory.createPrivate(folder);
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
            DataCipher cipher = DatabaseDirectory.cipherOf(options);
            loadAuthFiles(database, folder, cipher);
            loadLogFiles(database, folder, cipher);
        }
        try (DatabaseDirectory directory = new DatabaseDirectory(recorded(options))) {
            loadStore(database, directory.durable());
            requireOwner(database.id(), directory.durable());
            loadAttachments(database, directory.blobs());
            if (continuation != null) {
                continuation.apply(directory.durable(), directory.blobs());
            }
            BatchedWrites mark = new BatchedWrites(directory.durable());
            StoreCheckpoint.markRestored(mark.batch());
            mark.flush();
        } catch (ZipException | EOFException | IllegalArgumentException e) {
            throw BackupFile.damaged("the database " + database.id() + " cannot be decoded: " + e);
        }
        List<Finding> findings = Inspection.run(recorded(options));
        if (!findings.isEmpty() && onDamage == OnDamage.SALVAGE) {
            recorder = null; // it cannot see a salvage, and the next opening deletes its files
            Salvage.run(options).losses().forEach(loss -> notes.add(database.id() + ": " + loss));
            findings = Inspection.run(options);
        }
        if (!findings.isEmpty()) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the database " + database.id() + " was damaged when it was backed up (" + findings.getFirst() + ")"
                            + (onDamage == OnDamage.REFUSE ? "; add --salvage to restore what is intact" : ""));
        }
    }

    private DatabaseOptions recorded(DatabaseOptions options) {
        return recorder == null ? options : options.recordedBy(recorder);
    }

    private void loadAuthFiles(Manifest.Database database, Path folder, DataCipher cipher) throws IOException {
        Path auth = folder.resolve(BackupSource.AUTH_FOLDER);
        DurableDirectory.createPrivate(auth);
        for (String file : continuation == null
                ? database.authFiles()
                : continuation.authFiles().keySet()) {
            SealedFile.writeWhole(
                    SideFiles.cipherOf(auth.resolve(file), cipher),
                    auth.resolve(file),
                    continuation == null
                            ? backup.readSmall(BackupFormat.authEntry(database.id(), file))
                            : Objects.requireNonNull(continuation.authFiles().get(file)));
        }
    }

    private void loadLogFiles(Manifest.Database database, Path folder, DataCipher cipher) throws IOException {
        for (int i = 0; i < database.logFiles().size(); i++) {
            Path file =
                    folder.resolve(LogRouter.FOLDER).resolve(database.logFiles().get(i));
            Path parent = Objects.requireNonNull(file.getParent());
            DurableDirectory.create(parent);
            try (InputStream in = backup.stream(BackupFormat.authEntry(database.id(), Manifest.Database.logName(i)));
                    FileOutputStream out = new FileOutputStream(file.toFile())) {
                SealedLines.copy(in, DataCipher.NONE, out, SideFiles.cipherOf(file, cipher));
                FileOperations.fsync(file, out.getFD());
            }
            DurableDirectory.sync(parent);
        }
    }

    private void amend(String databaseId, Path folder, Amendment amendment) throws IOException {
        try (DatabaseDirectory directory = new DatabaseDirectory(
                        recorded(DatabaseOptions.peer(folder, databaseId).encryptedWith(backup.key())));
                Snapshot snapshot = directory.durable().snapshot()) {
            StoreCheckpoint store = new StoreCheckpoint(snapshot, snapshot);
            amendment
                    .apply(databaseId, folder, directory.cipher(), store)
                    .forEach(note -> notes.add(databaseId + ": " + note));
            BatchedWrites writes = new BatchedWrites(directory.durable());
            store.writeReplacements(writes.batch());
            writes.flush();
        }
    }

    private void loadStore(Manifest.Database database, Storage storage) throws IOException {
        BatchedWrites writes = new BatchedWrites(storage);
        try (DataInputStream in = backup.stream(BackupFormat.storeEntry(database.id()))) {
            byte[] previous = new byte[0];
            for (long entry = 0; entry < database.entries(); entry++) {
                byte[] key = readBytes(in, in.readInt());
                if (Arrays.compareUnsigned(previous, key) >= 0) {
                    throw new ZipException("its keys are out of order");
                }
                writes.batch().put(key, readBytes(in, in.readInt()));
                previous = key;
            }
            expectEnd(in);
        }
        writes.flush();
    }

    private static void requireOwner(String databaseId, Storage storage) {
        try (Snapshot snapshot = storage.snapshot()) {
            Metadata.checkFormat(snapshot);
            String owner = Metadata.identity(snapshot).databaseId();
            if (!owner.equals(databaseId)) {
                throw BackupFile.damaged("the store of " + databaseId + " belongs to the database " + owner);
            }
        }
    }

    private void loadAttachments(Manifest.Database database, Blobs blobs) throws IOException {
        try (DataInputStream in = backup.stream(BackupFormat.attachmentsEntry(database.id()))) {
            byte[] block = new byte[BLOCK_BYTES];
            for (long number = 0; number < database.attachmentFiles(); number++) {
                AttachmentId id = AttachmentId.of(readBytes(in, AttachmentId.LENGTH));
                try (Blobs.Writing file = blobs.append()) {
                    for (long left = in.readLong(); left > 0; left -= BLOCK_BYTES) {
                        int count = (int) Math.min(BLOCK_BYTES, left);
                        in.readFully(block, 0, count);
                        file.write(block, 0, count);
                    }
                    file.finish(id.toString());
                }
            }
            expectEnd(in);
        }
    }

    /** Reads the bytes, and allocates no more than the stream holds, even if the length is larger. */
    private static byte[] readBytes(DataInputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    private static void expectEnd(DataInputStream in) throws IOException {
        if (in.read() >= 0) {
            throw new ZipException("it holds more than the manifest says");
        }
    }
}
