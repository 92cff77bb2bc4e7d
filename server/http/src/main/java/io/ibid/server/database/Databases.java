package io.ibid.server.database;

import static io.ibid.server.threshold.ServerThreshold.DATABASES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.DeviceNames;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The databases of a server. A database is <em>hosted</em> while it is open in this process, with the state of each
 * feature. A single server hosts all its databases; a server of a cluster hosts those that it leads. Thread-safe.
 */
public abstract class Databases implements AutoCloseable {
    /**
     * Ids that a database cannot have: the first segments of routes, and a host name that would capture the requests
     * for the main database.
     */
    private static final Set<String> RESERVED =
            Set.of("_ditto", "api", "docs", "health", "localhost", "metrics", "ready");

    private final DatabaseOptions mainOptions;

    /** The hosted databases by id. Case is ignored, as in host names and some file systems. */
    private final NavigableMap<String, HostedDatabase> hosted =
            new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

    private final List<PerDatabase<?>> features = new ArrayList<>();

    private List<String> domains = List.of();
    private final Set<String> ownLabels = ConcurrentHashMap.newKeySet();

    protected Databases(DatabaseOptions mainOptions) {
        this.mainOptions = mainOptions;
    }

    /**
     * Gives each hosted database, present and future, its own state of a feature. States open in the order of these
     * calls, so an opener may use earlier states. A state that is {@link AutoCloseable} is closed before its database.
     * Call this only while the server starts.
     */
    public <T> PerDatabase<T> attach(Function<HostedDatabase, T> opener) {
        PerDatabase<T> feature = new PerDatabase<>(opener);
        features.add(feature);
        hosted.values().forEach(feature::openFor);
        return feature;
    }

    /** Called once, when all features are attached. */
    public void start() {}

    /** Returns the id of the main database, which serves the requests that name none. */
    public String mainId() {
        return mainOptions.databaseId();
    }

    /** Returns whether this is a server, and not a peer with an HTTP port. */
    public boolean isServer() {
        return mainOptions.server();
    }

    /**
     * Returns the main database.
     *
     * @throws Rejection 503 if it is not hosted
     */
    public HostedDatabase main() {
        return require(mainId());
    }

    /**
     * Returns an entry of the main database's local state, as this server has it now. Returns null if the entry is
     * absent, or the store is not open on this server.
     */
    public @Nullable Value mainState(String namespace, String name) {
        HostedDatabase main = hosted(mainId());
        return main == null ? null : main.open().localState().get(namespace, name);
    }

    /** Returns the hosted databases, ordered by id. */
    public List<HostedDatabase> all() {
        return List.copyOf(hosted.values());
    }

    /** Returns the hosted database with this id, ignoring case, or null. */
    public @Nullable HostedDatabase hosted(String id) {
        return hosted.get(id);
    }

    /**
     * Returns the hosted database with this id.
     *
     * @throws Rejection 503 if the database is not hosted
     */
    public HostedDatabase require(String id) {
        HostedDatabase database = hosted.get(id);
        if (database == null) {
            throw notHosted(id);
        }
        return database;
    }

    public static Rejection notHosted(String id) {
        return Failure.unavailable("the database " + id + " is not open on this server")
                .rejection();
    }

    /** Returns the ids of all databases, hosted or not. */
    public abstract Collection<String> ids();

    /** Works like {@link #ids}, but reflects every creation and drop that has finished on any server. May block. */
    public Collection<String> currentIds() {
        return ids();
    }

    /** Returns the error of each database that could not be opened, by id. */
    public abstract Map<String, String> unavailable();

    /** Looks up an id, ignoring case, and returns it as it was spelled when the database was created, or null. */
    protected abstract @Nullable String spellingOf(String id);

    /**
     * See {@link #spellingOf}.
     *
     * @throws Rejection 503 if the database could not be opened
     */
    public @Nullable String resolve(String id) {
        return spellingOf(id);
    }

    /** Works like {@link #resolve}, but also finds a database that another server has only just created. May block. */
    public @Nullable String resolveCurrent(String id) {
        return resolve(id);
    }

    public HostRouting hosts() {
        return new HostRouting(this, domains, ownLabels);
    }

    /** Lets only the host names below these domains select a database. Call this only while the server starts. */
    public void routeByHostBelow(List<String> given) {
        domains = HostRouting.parseDomains(given);
    }

    /**
     * Returns how often a database with this id, ignoring case, was dropped. The count distinguishes the present
     * database from its predecessors.
     */
    public abstract int dropsOf(String id);

    /** Returns whether requests for a database can be served now, by this server or by its leader. */
    public abstract boolean isServed(String id);

    /**
     * Creates a database, durably, and starts to serve it.
     *
     * @return its id, which is in lower case if it is a UUID
     * @throws IbidException {@code validation/invalid} for an id that is malformed or reserved
     * @throws Rejection 409 if the id or its folder is in use, or the server has too many databases
     */
    public abstract String create(String requestedId) throws InterruptedException;

    /**
     * Ends the requests and sessions of a database, and deletes its data.
     *
     * @return its id, as it was spelled at its creation
     * @throws Rejection 404 if there is no such database, 409 for the main one
     */
    public abstract String drop(String requestedId);

    /** Returns a backup source for every database, the main one first. The caller closes the sources. */
    public abstract List<BackupSource> backupSources();

    @Override
    public abstract void close();

    /** Hosts a database whose features are attached later. */
    protected final void hostFirst(OpenDatabase main) {
        hosted.put(main.databaseId(), new HostedDatabase(main, dropsOf(main.databaseId())));
    }

    /**
     * Opens the states of all features and starts sync. If that fails, the states are closed, and the database stays
     * open.
     */
    protected final HostedDatabase host(OpenDatabase opened) {
        HostedDatabase database = new HostedDatabase(opened, dropsOf(opened.databaseId()));
        try {
            features.forEach(feature -> feature.openFor(database));
            opened.mesh().introduce(JvmMachine.described(JvmMachine.hostName(), PeerDescription.NO_METADATA));
            opened.sync().start(List.of(), List.of());
        } catch (RuntimeException e) {
            database.closeStates();
            throw e;
        }
        hosted.put(database.id(), database);
        return database;
    }

    /** Closes the states of a database, if it is hosted. The database itself stays open. */
    protected final void unhost(String id) {
        HostedDatabase database = hosted.remove(id);
        if (database != null) {
            database.closeStates();
        }
    }

    /** Checks that a database with this id can be created, and returns the id as the database would spell it. */
    protected final String newId(String requestedId) {
        String problem = "cannot create the database " + requestedId + ": ";
        if (!isServer()) {
            throw new IbidException(
                    ErrorCode.VALIDATION, problem + "a peer has only one database; start a server with serve");
        }
        if (RESERVED.contains(requestedId.toLowerCase(Locale.ROOT))) {
            throw new IbidException(
                    ErrorCode.VALIDATION, problem + "the id is reserved, because URLs use it for something else");
        }
        String id = mainOptions.sibling(requestedId).databaseId();
        if (spellingOf(id) != null) {
            throw taken(id);
        }
        DeviceNames.reject(id);
        if (DATABASES.isReachedBy(ids().size())) {
            throw Failure.conflict(problem + "a server may have " + DATABASES.value() + " databases; drop one first")
                    .rejection();
        }
        return id;
    }

    protected final Rejection taken(String id) {
        String existing = Objects.requireNonNullElse(spellingOf(id), id);
        String cause =
                existing.equals(id) ? "it exists already" : "its id differs only by case from that of " + existing;
        return Failure.conflict("cannot create the database " + id + ": " + cause)
                .rejection();
    }

    /** Checks that a database can be dropped, and returns its id as it was spelled at its creation. */
    protected final String droppableId(String requestedId) {
        String id = spellingOf(requestedId);
        if (id == null) {
            throw nothingToDrop(requestedId);
        }
        if (id.equals(mainId())) {
            throw Failure.conflict("cannot drop the database " + requestedId + ": it is the server's main database")
                    .rejection();
        }
        return id;
    }

    protected static Rejection nothingToDrop(String id) {
        return Failure.notFound("cannot drop the database " + id + ": this server has no such database")
                .rejection();
    }
}
