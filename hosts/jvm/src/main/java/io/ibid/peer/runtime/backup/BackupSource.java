package io.ibid.peer.runtime.backup;

import io.ibid.core.env.Blobs;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.store.Store;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.encryption.SealedLines;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.peer.runtime.folder.SideFiles;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A snapshot of one database for a backup. Its store and its attachments stay as they are until this source is closed.
 */
public final class BackupSource implements AutoCloseable {
    private static final Logger LOG = Logs.of(BackupSource.class);

    /** The file in the log folder to which a restore writes the content of {@link #replaceAuditLog}. */
    public static final String RESTORED_AUDIT_LOG = "audit-restored.jsonl";

    /** The folder of a database that holds its keys. */
    public static final String AUTH_FOLDER = "ditto_auth";

    /** The names of the files of that folder that a backup may hold. None of them leads out of the folder. */
    public static final Pattern AUTH_FILE =
            Pattern.compile("(?!place-|log-|device_key\\.copy)[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}(?<!\\.new)");

    /**
     * The paths below a database's log folder that a backup may hold: those of the audit log. None of them leads out of
     * the folder.
     */
    public static final Pattern LOG_FILE =
            Pattern.compile("audit[A-Za-z0-9_.-]{0,128}(/[A-Za-z0-9_][A-Za-z0-9_.-]{0,254}){0,2}");

    private final String databaseId;
    private final Path folder;
    private final @Nullable EncryptionKey key;
    private final DataCipher cipher;
    private final Blobs blobs;
    private final StoreCheckpoint checkpoint;
    private final Deque<Runnable> releases;
    private Predicate<String> isAuthFileWanted = name -> true;
    private boolean isVerbatim;

    /** The replacement for the audit log; null to back up the files in the folder. */
    private @Nullable LogContent auditLog;

    /** Writes one log file of a backup, and does not close the stream. */
    @FunctionalInterface
    public interface LogContent {
        void writeTo(OutputStream out) throws IOException;
    }

    /** @param releases the tasks that {@link #close} runs, first to last */
    BackupSource(DatabaseDirectory directory, StoreCheckpoint checkpoint, Deque<Runnable> releases) {
        this(
                directory.identity().databaseId(),
                directory.path(),
                directory.encryptionKey(),
                directory.cipher(),
                directory.blobs(),
                checkpoint,
                releases);
    }

    private BackupSource(
            String databaseId,
            Path folder,
            @Nullable EncryptionKey key,
            DataCipher cipher,
            Blobs blobs,
            StoreCheckpoint checkpoint,
            Deque<Runnable> releases) {
        this.key = key;
        this.cipher = cipher;
        this.databaseId = databaseId;
        this.folder = folder;
        this.blobs = blobs;
        this.checkpoint = checkpoint;
        this.releases = releases;
    }

    /**
     * Returns a source for a store that this process has open without a database on it, as a follower in a cluster has.
     *
     * @param options their folder holds the database's keys
     * @param snapshot a state between two commits; closed with the source
     */
    public static BackupSource ofSnapshot(DatabaseOptions options, Blobs blobs, Snapshot snapshot) {
        Deque<Runnable> releases = new ArrayDeque<>();
        releases.push(snapshot::close);
        return new BackupSource(
                options.databaseId(),
                Objects.requireNonNull(options.directory()),
                options.encryptionKey(),
                DatabaseDirectory.cipherOf(options),
                blobs,
                new StoreCheckpoint(snapshot, snapshot),
                releases);
    }

    /**
     * Locks the folder of a database that is not open. Like any opening, it first completes any work that a crash has
     * interrupted.
     *
     * @throws IbidException {@code store/persistence-directory-locked} while the database is open
     */
    public static BackupSource ofFolder(DatabaseOptions options) {
        Deque<Runnable> releases = new ArrayDeque<>();
        try {
            DatabaseDirectory directory = new DatabaseDirectory(options);
            releases.push(directory::close);
            // Only its log may change a replica, so an interrupted commit in a replica is left for the restore to
            // complete.
            if (ReplicaFolder.marker(directory.path()) == null) {
                Store.recover(directory.durable());
            }
            Snapshot snapshot = directory.durable().snapshot();
            releases.push(snapshot::close);
            if (!Metadata.checkFormat(snapshot)) {
                throw new IbidException(ErrorCode.IO_NOT_FOUND, "There is no database in " + directory.path());
            }
            return new BackupSource(directory, new StoreCheckpoint(snapshot, snapshot), releases);
        } catch (Throwable e) {
            releases.forEach(Runnable::run);
            throw e;
        }
    }

    /** Adds a task that {@link #close} runs last, and returns this source. */
    public synchronized BackupSource whenClosed(Runnable release) {
        releases.addLast(release);
        return this;
    }

    public String databaseId() {
        return databaseId;
    }

    public StoreCheckpoint checkpoint() {
        return checkpoint;
    }

    /** Returns the key of the database, which also encrypts its backup. */
    public @Nullable EncryptionKey encryptionKey() {
        return key;
    }

    public StoreKind store() {
        return StoreKind.of(folder);
    }

    public Blobs blobs() {
        return blobs;
    }

    /**
     * Makes the backup hold every entry unchanged, so that the store's later writes can be applied to it. Attachments
     * may be deleted meanwhile, and are then left out. So are damaged attachments and audit lines, which are logged.
     */
    public BackupSource verbatim() {
        isVerbatim = true;
        return this;
    }

    public boolean isVerbatim() {
        return isVerbatim;
    }

    /** Leaves out every key file but the database's own device key and CA. */
    public void keepOnlyOwnKeys() {
        isAuthFileWanted = name -> ReplicaFolder.KEY_FILES.contains(AUTH_FOLDER + "/" + name);
    }

    /**
     * Backs up this content in place of the audit files in the folder, which may have entries of other databases and
     * lack those of other servers.
     */
    public void replaceAuditLog(LogContent content) {
        auditLog = content;
    }

    /** Returns the contents of the key files, by name. */
    public SortedMap<String, byte[]> authFiles() {
        return authFiles(folder, cipher, isAuthFileWanted);
    }

    /** Returns the contents of all key files of a database's folder that a backup may hold, by name. */
    public static SortedMap<String, byte[]> authFiles(Path folder, DataCipher cipher) {
        return authFiles(folder, cipher, name -> true);
    }

    private static SortedMap<String, byte[]> authFiles(
            Path folder, DataCipher cipher, Predicate<String> isAuthFileWanted) {
        Path auth = folder.resolve(AUTH_FOLDER);
        SortedMap<String, byte[]> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(auth)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (AUTH_FILE.matcher(name).matches() && isAuthFileWanted.test(name) && Files.isRegularFile(file)) {
                    contents.put(name, SealedFile.readWhole(SideFiles.cipherOf(file, cipher), file));
                }
            }
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read the keys in " + auth + ": " + e, e);
        }
        return contents;
    }

    /** Returns the files of the audit log, by their path below the log folder. */
    public SortedMap<String, LogContent> logFiles() {
        SortedMap<String, LogContent> contents = new TreeMap<>();
        Path logs = folder.resolve(LogRouter.FOLDER);
        if (auditLog != null) {
            contents.put(RESTORED_AUDIT_LOG, auditLog);
        } else if (Files.isDirectory(logs)) {
            try (Stream<Path> files = Files.walk(logs)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String name = logs.relativize(file).toString().replace(File.separatorChar, '/');
                    if (LOG_FILE.matcher(name).matches()) {
                        contents.put(name, out -> copyLog(file, out));
                    }
                }
            } catch (IOException | UncheckedIOException e) {
                throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read the audit log in " + logs + ": " + e, e);
            }
        }
        return contents;
    }

    private void copyLog(Path file, OutputStream out) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            long damagedLines = SealedLines.copy(in, SideFiles.cipherOf(file, cipher), out, DataCipher.NONE);
            if (damagedLines > 0 && isVerbatim) {
                LOG.error("Cannot archive {} lines of {}, which are damaged or were altered", damagedLines, file);
            } else if (damagedLines > 0) {
                throw new IbidException(
                        ErrorCode.STORE_CORRUPT,
                        "the file " + file + " is damaged or was altered" + Damage.remedy(file));
            }
        }
    }

    /**
     * Releases the snapshot. Thread-safe and idempotent. A backup that still reads the source fails with
     * {@code store/closed}.
     */
    @Override
    public synchronized void close() {
        while (!releases.isEmpty()) {
            releases.pop().run();
        }
    }
}
