package io.ibid.peer.runtime.backup;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Checkpoint;
import io.ibid.core.store.Store;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/** One database at one moment, held for a backup: its store and its attachments stay as they are until this is closed. */
public final class BackupSource implements AutoCloseable {
    private final String databaseId;
    private final Path folder;
    private final Blobs blobs;
    private final Checkpoint checkpoint;
    private final Deque<Runnable> releases;

    /** @param releases what {@link #close} runs, first to last */
    BackupSource(DatabaseDirectory directory, Checkpoint checkpoint, Deque<Runnable> releases) {
        this(directory.identity().databaseId(), directory.path(), directory.blobs(), checkpoint, releases);
    }

    private BackupSource(String databaseId, Path folder, Blobs blobs, Checkpoint checkpoint, Deque<Runnable> releases) {
        this.databaseId = databaseId;
        this.folder = folder;
        this.blobs = blobs;
        this.checkpoint = checkpoint;
        this.releases = releases;
    }

    /**
     * A store that this process has open without a database on it, as a follower in a cluster has.
     *
     * @param folder holds the database's keys
     * @param snapshot a state between two commits; closed with the source
     */
    public static BackupSource ofSnapshot(String databaseId, Path folder, Blobs blobs, Snapshot snapshot) {
        Deque<Runnable> releases = new ArrayDeque<>();
        releases.push(snapshot::close);
        return new BackupSource(databaseId, folder, blobs, new Checkpoint(snapshot, snapshot), releases);
    }

    /**
     * Locks the folder of a database that is not open. Like any opening, it first completes what a crash has interrupted.
     *
     * @throws IbidException {@code store/persistence-directory-locked} while the database is open
     */
    public static BackupSource ofFolder(DatabaseOptions options) {
        Deque<Runnable> releases = new ArrayDeque<>();
        try {
            DatabaseDirectory directory = new DatabaseDirectory(options);
            releases.push(directory::close);
            // Only its log may change a replica; there, the restore completes an interrupted commit.
            if (ReplicaFolder.marker(directory.path()) == null) {
                Store.recover(directory.durable());
            }
            Snapshot snapshot = directory.durable().snapshot();
            releases.push(snapshot::close);
            if (!Metadata.checkFormat(snapshot)) {
                throw new IbidException(ErrorCode.IO_NOT_FOUND, "There is no database in " + directory.path());
            }
            return new BackupSource(directory, new Checkpoint(snapshot, snapshot), releases);
        } catch (Throwable e) {
            releases.forEach(Runnable::run);
            throw e;
        }
    }

    public String databaseId() {
        return databaseId;
    }

    public Checkpoint checkpoint() {
        return checkpoint;
    }

    Blobs blobs() {
        return blobs;
    }

    Path authFolder() {
        return folder.resolve(BackupFormat.AUTH_FOLDER);
    }

    /** Any thread; idempotent. A backup that still reads the source fails with {@code store/closed}. */
    @Override
    public synchronized void close() {
        while (!releases.isEmpty()) {
            releases.pop().run();
        }
    }
}
