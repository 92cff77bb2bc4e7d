package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.LEADER_RELEASE_MS;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.server.database.DatabaseCatalog;
import io.ibid.server.database.Databases;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The databases of a cluster, of which this server hosts those that it leads. Thread-safe. */
final class ClusterDatabases extends Databases {
    static final String HALTED = "its log has lost records, and an operator must choose its history; see ibid status";

    private final Cluster cluster;
    private final Map<String, Term> terms = new ConcurrentHashMap<>();

    ClusterDatabases(Cluster cluster) {
        super(cluster.mainOptions());
        this.cluster = cluster;
    }

    /** Returns the current term, or null unless this server leads the database and admits requests for it. */
    @Nullable
    Term term(String id) {
        return terms.get(id);
    }

    /** See {@link Member#serve}. */
    void serve(OpenDatabase database, Barrier barrier) {
        database.hideRecentErrors();
        terms.put(database.databaseId(), new Term(host(database), barrier, new InFlight()));
    }

    /** See {@link Member#release}. */
    void release(String id) {
        Term term = terms.remove(id);
        if (term != null) {
            long limitMs = LEADER_RELEASE_MS.value();
            long startNs = System.nanoTime();
            term.requests().close(limitMs);
            LEADER_RELEASE_MS.observe(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) >= limitMs);
            term.database().open().sync().stop();
            unhost(id);
        }
    }

    @Override
    public Collection<String> ids() {
        return cluster.databaseIds();
    }

    @Override
    public Collection<String> currentIds() {
        cluster.refresh();
        return ids();
    }

    @Override
    public Map<String, String> unavailable() {
        return ids().stream().filter(cluster::isHalted).collect(Collectors.toMap(id -> id, id -> HALTED));
    }

    @Override
    protected @Nullable String spellingOf(String id) {
        for (String existing : ids()) {
            if (existing.equalsIgnoreCase(id)) {
                return existing;
            }
        }
        return null;
    }

    @Override
    public @Nullable String resolveCurrent(String id) {
        if (resolve(id) == null) {
            refresh();
        }
        return resolve(id);
    }

    /** Calls {@link Cluster#refresh}, and turns its failure into an HTTP error. */
    void refresh() {
        try {
            cluster.refresh();
        } catch (IbidException e) {
            throw Failure.of(e, Deadline.ofRequest()).rejection();
        }
    }

    @Override
    public int dropsOf(String id) {
        return cluster.drops().getOrDefault(id.toLowerCase(Locale.ROOT), 0);
    }

    @Override
    public boolean isServed(String id) {
        return cluster.leaderOf(id) != null;
    }

    @Override
    public String create(String requestedId) throws InterruptedException {
        cluster.refresh();
        String id = newId(requestedId);
        if (!cluster.create(id)) {
            throw taken(id);
        }
        // The database exists even if it has no leader in time.
        LeaderWait wait = new LeaderWait();
        while (!isServed(id) && !wait.hasExpired()) {
            wait.pause();
        }
        return id;
    }

    @Override
    public String drop(String requestedId) {
        cluster.refresh();
        String id = droppableId(requestedId);
        if (!cluster.drop(id)) {
            throw nothingToDrop(id);
        }
        return id;
    }

    @Override
    public @Nullable Value mainState(String namespace, String name) {
        return cluster.mainState(namespace, name);
    }

    @Override
    public List<BackupSource> backupSources() {
        List<BackupSource> sources = cluster.backupSources();
        DatabaseCatalog.keepDropsInBackup(sources.getFirst(), cluster.drops());
        return sources;
    }

    @Override
    public void close() {
        List.copyOf(terms.keySet()).forEach(this::release);
    }
}
