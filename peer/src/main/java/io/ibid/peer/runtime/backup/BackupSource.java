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
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/** One database at one moment, held for a backup: its store and its attachments stay as they are until this is closed. */
public final class BackupSource implements AutoCloseable {
    private final DatabaseDirectory directory;
    private final Checkpoint checkpoint;
    private final Deque<Runnable> releases;

    /** @param releases what {@link #close} runs, first to last */
    BackupSource(DatabaseDirectory directory, Checkpoint checkpoint, Deque<Runnable> releases) {
        this.directory = directory;
        this.checkpoint = checkpoint;
        this.releases = releases;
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
            Store.recover(directory.durable());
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

    String databaseId() {
        return directory.identity().databaseId();
    }

    Checkpoint checkpoint() {
        return checkpoint;
    }

    Blobs blobs() {
        return directory.blobs();
    }

    Path authFolder() {
        return directory.path().resolve(BackupFormat.AUTH_FOLDER);
    }

    /** Any thread; idempotent. A backup that still reads the source fails with {@code store/closed}. */
    @Override
    public synchronized void close() {
        while (!releases.isEmpty()) {
            releases.pop().run();
        }
    }
}
