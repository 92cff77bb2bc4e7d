package io.ibid.server.database;

import static io.ibid.core.threshold.ServerThreshold.DATABASES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.peer.runtime.Device;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.http.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The databases of a server. The main database belongs to whoever started the server, and stays open after it. Thread-safe. */
public final class Databases implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Databases.class);
    private static final Pattern IPV4_HOST = Pattern.compile("[0-9.]+(:[0-9]*)?");
    /** The first segments of routes, and a host name that would take over the requests for the main database. */
    private static final Set<String> RESERVED =
            Set.of("_ditto", "api", "docs", "health", "localhost", "metrics", "ready");

    private final HostedDatabase main;
    private final DatabaseCatalog catalog;
    /** By id, ignoring case, as host names and some file systems do. */
    private final NavigableMap<String, HostedDatabase> hosted =
            new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);
    /** Why each listed database that is not hosted failed to open. */
    private final NavigableMap<String, String> unavailable = new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

    /** Held while databases open and close. It guards the catalog and the fields below. */
    private final ReentrantLock changes = new ReentrantLock();

    private final List<PerDatabase<?>> features = new ArrayList<>();
    private boolean closed;

    public Databases(OpenDatabase main) {
        this.main = new HostedDatabase(main);
        this.catalog = new DatabaseCatalog(main);
        hosted.put(main.databaseId(), this.main);
    }

    /**
     * Gives each database, present and future, a state of a feature. States open in the order of these calls, so an opener may use earlier
     * ones. A state that is {@link AutoCloseable} is closed before its database. Call this only while the server starts, before {@link #openListed}.
     */
    public <T> PerDatabase<T> attach(Function<HostedDatabase, T> opener) {
        PerDatabase<T> feature = new PerDatabase<>(opener);
        features.add(feature);
        feature.openFor(main);
        return feature;
    }

    /** The database of requests that name none. */
    public HostedDatabase main() {
        return main;
    }

    /** All open databases, ordered by id. */
    public List<HostedDatabase> all() {
        return List.copyOf(hosted.values());
    }

    /** The error of each database that could not be opened, by id. */
    public Map<String, String> unavailable() {
        return Map.copyOf(unavailable);
    }

    /**
     * The database with this id, ignoring case, if there is one.
     *
     * @throws Refusal 503 if it could not be opened
     */
    public @Nullable HostedDatabase find(String id) {
        if (unavailable.containsKey(id)) {
            throw new Failure(
                            503,
                            "http/unavailable",
                            "the database " + id + " could not be opened; see the server's log")
                    .refusal();
        }
        return hosted.get(id);
    }

    /** Runs a short task during which no database is created or dropped. */
    public void whileUnchanged(Runnable task) {
        changes.lock();
        try {
            task.run();
        } finally {
            changes.unlock();
        }
    }

    public boolean hasOnlyMain() {
        return hosted.size() == 1;
    }

    /** The database that the first label of a {@code Host} header names, if any. */
    public @Nullable HostedDatabase findByHost(@Nullable String host) {
        if (host == null) {
            return null;
        }
        int end = 0;
        while (end < host.length() && host.charAt(end) != '.' && host.charAt(end) != ':') {
            end++;
        }
        String label = host.substring(0, end);
        boolean isKnown = hosted.containsKey(label) || unavailable.containsKey(label);
        return isKnown && !IPV4_HOST.matcher(host).matches() ? find(label) : null;
    }

    /** Opens the further databases of a server. One that fails to open does not keep the others from being served. */
    public void openListed() {
        if (!main.open().options().server()) {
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

    private HostedDatabase open(String id) {
        main.open().hideRecentErrors();
        OpenDatabase opened = catalog.open(id);
        opened.hideRecentErrors();
        HostedDatabase database = new HostedDatabase(opened);
        try {
            features.forEach(feature -> feature.openFor(database));
            opened.mesh().introduce(Device.described(Device.name(), PeerDescription.NO_METADATA));
            opened.sync().start(List.of(), List.of());
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
        hosted.put(id, database);
        return database;
    }

    /**
     * Creates a database, durably, and starts to serve it.
     *
     * @throws IbidException {@code validation/invalid} for an id that is malformed or reserved
     * @throws Refusal 409 if the id or its folder is taken, or the server has too many databases
     */
    public HostedDatabase create(String requestedId) {
        String id = validId(requestedId);
        changes.lock();
        try {
            requireRoomFor(id);
            catalog.add(id);
            try {
                return open(id);
            } catch (RuntimeException e) {
                catalog.drop(id);
                deleteOrLog(id);
                throw e;
            }
        } finally {
            changes.unlock();
        }
    }

    private String validId(String id) {
        String problem = "cannot create the database " + id + ": ";
        if (!main.open().options().server()) {
            throw new IbidException(
                    ErrorCode.VALIDATION, problem + "a peer has only one database; start a server with serve");
        }
        if (RESERVED.contains(id.toLowerCase(Locale.ROOT))) {
            throw new IbidException(
                    ErrorCode.VALIDATION, problem + "the id is reserved, because URLs use it for something else");
        }
        return main.open().options().sibling(id).databaseId();
    }

    private void requireRoomFor(String id) {
        requireOpen();
        String problem = "cannot create the database " + id + ": ";
        String existing = spellingOf(id);
        if (existing != null) {
            String cause =
                    existing.equals(id) ? "it exists already" : "its id differs only by case from that of " + existing;
            throw Failure.conflict(problem + cause).refusal();
        }
        if (DATABASES.isReachedBy(hosted.size() + unavailable.size())) {
            throw Failure.conflict(problem + "a server may have " + DATABASES.value() + " databases; drop one first")
                    .refusal();
        }
    }

    /** The id of an existing database that equals this one, ignoring case. */
    private @Nullable String spellingOf(String id) {
        if (hosted.containsKey(id)) {
            return hosted.floorKey(id);
        }
        return unavailable.containsKey(id) ? unavailable.floorKey(id) : null;
    }

    /**
     * Ends the requests and sessions of a database, and deletes its data.
     *
     * @return its id, as it was spelled at its creation
     * @throws Refusal 404 if there is no such database, 409 for the main one
     */
    public String drop(String requestedId) {
        changes.lock();
        try {
            requireOpen();
            String problem = "cannot drop the database " + requestedId + ": ";
            String id = spellingOf(requestedId);
            if (id == null) {
                throw Failure.notFound(problem + "this server has no such database")
                        .refusal();
            }
            if (id.equals(main.id())) {
                throw Failure.conflict(problem + "it is the server's main database, which holds the list of the others")
                        .refusal();
            }
            catalog.drop(id);
            unavailable.remove(id);
            HostedDatabase database = hosted.remove(id);
            if (database != null) {
                database.close();
            }
            catalog.delete(id);
            return id;
        } finally {
            changes.unlock();
        }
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

    @Override
    public void close() {
        changes.lock();
        try {
            closed = true;
            for (HostedDatabase database : hosted.values()) {
                if (!database.equals(main)) {
                    database.close();
                }
            }
            main.closeStates();
        } finally {
            changes.unlock();
        }
    }
}
