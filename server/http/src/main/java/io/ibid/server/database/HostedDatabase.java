package io.ibid.server.database;

import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One database of a server, with the state that features keep for it. Any thread may use it; only {@link Databases}
 * opens and closes it.
 */
public final class HostedDatabase {
    private static final Logger LOG = LoggerFactory.getLogger(HostedDatabase.class);

    private final OpenDatabase database;
    private final int generation;
    private final DatabaseConfiguration configuration;
    private final Map<PerDatabase<?>, Object> states = new ConcurrentHashMap<>();
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private volatile boolean isReleased;

    HostedDatabase(OpenDatabase database, int generation) {
        this.generation = generation;
        this.database = database;
        this.configuration = new DatabaseConfiguration(database.localState());
    }

    public String id() {
        return database.databaseId();
    }

    /** Returns the number of dropped databases that had the same id. */
    public int generation() {
        return generation;
    }

    /** Returns the open database. Once it is dropped, its calls fail with {@code store/closed}. */
    public OpenDatabase open() {
        return database;
    }

    /** Returns the configuration that only the operator may change. */
    public DatabaseConfiguration configuration() {
        return configuration;
    }

    void addState(PerDatabase<?> feature, Object state) {
        states.put(feature, state);
        if (state instanceof AutoCloseable closeable) {
            closeables.push(closeable);
        }
    }

    Object state(PerDatabase<?> feature) {
        return Objects.requireNonNull(states.get(feature), "the state of a feature was requested before it was opened");
    }

    /**
     * Returns whether the server has stopped serving the database, because it was dropped or has another leader. Its
     * keys are then invalid.
     */
    public boolean isReleased() {
        return isReleased;
    }

    /** Closes the features' states, the newest first. The database stays open. */
    void closeStates() {
        isReleased = true;
        while (!closeables.isEmpty()) {
            try {
                closeables.pop().close();
            } catch (Exception e) {
                LOG.error("Cannot close the database {} cleanly", id(), e);
            }
        }
    }
}
