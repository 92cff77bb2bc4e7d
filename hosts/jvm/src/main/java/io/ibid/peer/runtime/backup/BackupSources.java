package io.ibid.peer.runtime.backup;

import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.read.Published;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.peer.runtime.thread.Loop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Takes snapshots of an open database for backups. It never takes the write lock, so it delays no writer, and works on
 * a database that is read-only because its disk is full. May be called from any thread but the loop's.
 */
public final class BackupSources {
    private final Database database;
    private final DatabaseDirectory directory;
    private final Loop loop;
    private final InFlight calls;
    private final Supplier<IbidException> closed;
    private final Set<BackupSource> open = ConcurrentHashMap.newKeySet();

    public BackupSources(
            Database database, DatabaseDirectory directory, Loop loop, InFlight calls, Supplier<IbidException> closed) {
        this.database = database;
        this.directory = directory;
        this.loop = loop;
        this.calls = calls;
        this.closed = closed;
    }

    /** Returns a snapshot of the database with every write that has been acknowledged. The caller closes it. */
    public BackupSource open() {
        Deque<Runnable> releases = new ArrayDeque<>();
        calls.enter(closed);
        try {
            pauseAttachmentCollection();
            releases.push(() -> loop.execute(database.attachments()::resumeCollection));
            Published published = database.published();
            releases.push(published::close);
            Snapshot newest = directory.durable().snapshot();
            releases.push(newest::close);
            BackupSource source = new BackupSource(
                    directory, new StoreCheckpoint(published.image().snapshot(), newest), releases);
            releases.addLast(() -> open.remove(source));
            open.add(source);
            return source;
        } catch (Throwable e) {
            releases.forEach(Runnable::run);
            throw e;
        } finally {
            calls.exit();
        }
    }

    private void pauseAttachmentCollection() {
        loop.<Boolean>call(paused -> database.attachments().pauseCollection(() -> paused.complete(true)), closed);
    }

    /** Closes all sources when the database closes. Backups in flight are not awaited, and fail. */
    public void close() {
        List.copyOf(open).forEach(BackupSource::close);
    }
}
