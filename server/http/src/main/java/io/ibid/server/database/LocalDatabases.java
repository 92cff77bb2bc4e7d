package io.ibid.server.database;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.server.http.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases of a single server. The main database belongs to the caller that started the server, and stays open
 * after the server closes. Thread-safe.
 */
public final class LocalDatabases extends Databases {
    private static final Logger LOG = LoggerFactory.getLogger(LocalDatabases.class);

    private final OpenDatabase main;
    private final DatabaseCatalog catalog;

    /** The error of each listed database that failed to open. */
    private final NavigableMap<String, String> unavailable = new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

    /** Held while databases open and close. It guards the catalog and {@link #closed}. */
    private final ReentrantLock changes = new ReentrantLock();

    private boolean closed;

    public LocalDatabases(OpenDatabase main) {
        super(main.options());
        this.main = main;
        this.catalog = new DatabaseCatalog(main);
        hostFirst(main);
    }

    @Override
    public Collection<String> ids() {
        return Stream.concat(all().stream().map(HostedDatabase::id), unavailable.keySet().stream())
                .toList();
    }

    @Override
    public int dropsOf(String id) {
        return catalog.dropsOf(id);
    }

    @Override
    public Map<String, String> unavailable() {
        return Map.copyOf(unavailable);
    }

    @Override
    protected @Nullable String spellingOf(String id) {
        HostedDatabase database = hosted(id);
        if (database != null) {
            return database.id();
        }
        return unavailable.containsKey(id) ? unavailable.floorKey(id) : null;
    }

    @Override
    public @Nullable String resolve(String id) {
        if (unavailable.containsKey(id)) {
            throw new Failure(
                            503,
                            "http/unavailable",
                            "the database " + id + " could not be opened; see the server's log")
                    .rejection();
        }
        return spellingOf(id);
    }

    /** Checks the main database's sync, which is the last part of a server to start. */
    @Override
    public boolean isServed(String id) {
        return main.sync().isActive();
    }

    /** Opens the additional databases. If one fails to open, the others are still served. */
    @Override
    public void start() {
        if (!isServer()) {
            return;
        }
        catalog.dropped().forEach(this::deleteOrLog);
        for (String id : catalog.listed()) {
            try {
                open(id);
            } catch (IbidException e) {
                LOG.error("Cannot open the database {}: {}", id, e.getMessage());
                unavailable.put(id, String.valueOf(e.getMessage()));
            }
        }
    }

    private void open(String id) {
        main.hideRecentErrors();
        OpenDatabase opened = catalog.open(id);
        opened.hideRecentErrors();
        try {
            host(opened);
        } catch (RuntimeException e) {
            closeOrLog(opened);
            throw e;
        }
    }

    @Override
    public String create(String requestedId) {
        changes.lock();
        try {
            requireOpen();
            String id = newId(requestedId);
            catalog.add(id);
            try {
                open(id);
                return id;
            } catch (RuntimeException e) {
                catalog.drop(id);
                deleteOrLog(id);
                throw e;
            }
        } finally {
            changes.unlock();
        }
    }

    @Override
    public String drop(String requestedId) {
        changes.lock();
        try {
            requireOpen();
            String id = droppableId(requestedId);
            catalog.drop(id);
            unavailable.remove(id);
            close(id);
            catalog.delete(id);
            return id;
        } finally {
            changes.unlock();
        }
    }

    @Override
    public List<BackupSource> backupSources() {
        List<BackupSource> sources = new ArrayList<>();
        changes.lock();
        try {
            if (!unavailable.isEmpty()) {
                throw new Failure(
                                503,
                                "http/unavailable",
                                "cannot back up all databases, because " + String.join(", ", unavailable.keySet())
                                        + " could not be opened; repair or drop it, or back up each of the others with --database")
                        .rejection();
            }
            sources.add(main.backupSource());
            further().forEach(database -> sources.add(database.open().backupSource()));
            return sources;
        } catch (RuntimeException e) {
            sources.forEach(BackupSource::close);
            throw e;
        } finally {
            changes.unlock();
        }
    }

    private List<HostedDatabase> further() {
        return all().stream()
                .filter(database -> !database.id().equals(mainId()))
                .toList();
    }

    private void deleteOrLog(String id) {
        try {
            catalog.delete(id);
        } catch (IbidException e) {
            LOG.error("Cannot delete the database {}: {}", id, e.getMessage());
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the server is stopping");
        }
    }

    private void close(String id) {
        HostedDatabase database = hosted(id);
        if (database != null) {
            unhost(id);
            closeOrLog(database.open());
        }
    }

    /** Closes a database. A failure is only logged, so that the other databases are still closed. */
    private static void closeOrLog(OpenDatabase database) {
        try {
            database.close();
        } catch (RuntimeException e) {
            LOG.error("Cannot close the database {} cleanly", database.databaseId(), e);
        }
    }

    @Override
    public void close() {
        changes.lock();
        try {
            closed = true;
            further().forEach(database -> close(database.id()));
            unhost(mainId());
        } finally {
            changes.unlock();
        }
    }
}
