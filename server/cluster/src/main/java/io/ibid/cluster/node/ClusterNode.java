package io.ibid.cluster.node;

import io.ibid.cluster.archive.ClusterArchive;
import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.control.Recoveries;
import io.ibid.cluster.objects.ClusterBackup;
import io.ibid.cluster.objects.DatabaseObjects;
import io.ibid.cluster.placement.ServerInfo;
import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.auth.ApiKey;
import io.ibid.server.forward.Cluster;
import io.ibid.server.forward.Member;
import io.ibid.server.http.Failure;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server's membership in a cluster on Kafka. {@link #open} it, start a {@code Server} with it, and close it after
 * that server. Thread-safe.
 */
public final class ClusterNode implements Cluster, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    private static final Duration READY_POLL = Duration.ofMillis(20);
    private static final Duration WAIT_WARNING = Duration.ofSeconds(15);

    private final NodeOptions options;
    private final DatabaseDirectory.Lock dataFolderLock;
    private final Connection connection;
    private final Catalog catalog;
    private final Recovery recovery;
    private final ClusterMeters meters = new ClusterMeters();
    /** Null until the server has joined. */
    private volatile @Nullable Participation participation;

    private ClusterNode(NodeOptions options, DatabaseDirectory.Lock dataFolderLock, Connection connection) {
        this.options = options;
        this.dataFolderLock = dataFolderLock;
        this.connection = connection;
        this.catalog = connection.catalog();
        this.recovery = new Recovery(options, connection);
    }

    /**
     * Founds or joins the cluster, with the data of a single server if the folder holds any. A server that has been in
     * the cluster before waits for Kafka as long as it takes.
     *
     * @throws IbidException if Kafka is unreachable or unsafe, or the folder and the cluster do not belong together
     */
    public static ClusterNode open(NodeOptions options) {
        options.kafka().warnings().forEach(warning -> LOG.warn("{}", warning));
        if (options.main().encryptionKey() != null) {
            LOG.warn(
                    "--encryption-key covers this server's folder and backups, but not the log in Kafka or the object store:"
                            + " the cluster key encrypts those, so guard it as well. Change feeds are not encrypted");
        }
        if (options.archive() != null && options.main().encryptionKey() == null) {
            LOG.warn(
                    "The cluster key does not encrypt the archive, which holds all documents and private keys. Only --encryption-key does");
        }
        DatabaseDirectory.Lock lock = ReplicaFolder.lockDataFolder(options.dataFolder());
        try {
            return new ClusterNode(options, lock, Connection.open(options));
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns the archive with which the server must be started, or null. */
    public @Nullable ClusterArchive archive() {
        return connection.archive();
    }

    /** Returns the metrics of this server's replicas. */
    public MeterBinder meters() {
        return meters;
    }

    /**
     * Waits until the server is in the cluster and can serve its main database, by leading or by forwarding. If that
     * database is halted, the server only needs to be in the cluster, where an operator can reach it.
     *
     * @throws IbidException if the server cannot become ready
     */
    public void awaitReady(Server server) throws InterruptedException {
        WarmUp.run();
        long warnAtNs = System.nanoTime() + WAIT_WARNING.toNanos();
        while (true) {
            String obstacle = obstacle();
            if (obstacle == null && isHalted(options.main().databaseId())) {
                halts(catalog.state().databases()).forEach(halt -> LOG.error("{}", halt));
                return;
            }
            if (obstacle == null && server.awaitLeader(Duration.ZERO)) {
                return;
            }
            if (System.nanoTime() - warnAtNs > 0) {
                LOG.warn("Waiting for {}", obstacle == null ? "the leader to open the database" : obstacle);
                warnAtNs = System.nanoTime() + WAIT_WARNING.toNanos();
            }
            Thread.sleep(READY_POLL);
        }
    }

    private @Nullable String obstacle() {
        Participation joined = joined();
        String id = options.main().databaseId();
        Create main = Objects.requireNonNull(catalog.state().database(id));
        ReplicaStatus local = joined.replicas.slot(main).status();
        if (local.state() == ReplicaStatus.State.FAILED) {
            throw unavailable("cannot replicate the database " + id + ": " + local.problem());
        }
        String rejection = joined.membership.failure();
        if (rejection != null) {
            throw unavailable(rejection);
        }
        if (joined.addresses().isEmpty()) {
            return "Kafka's group coordinator; it needs as many brokers as offsets.topic.replication.factor says";
        }
        String leader = joined.leaderOf(main);
        return isHalted(id) || (leader != null && joined.addresses().contains(leader))
                ? null
                : "a leader of the database " + id + (local.problem() == null ? "" : ": " + local.problem());
    }

    @Override
    public DatabaseOptions mainOptions() {
        return options.main();
    }

    @Override
    public byte[] secret(String purpose) {
        return options.key().derive("server " + purpose);
    }

    @Override
    public void join(Member member) {
        participation = new Participation(options, connection, meters, member);
    }

    @Override
    public void handOver() {
        Participation joined = participation;
        if (joined != null && joined.addresses().size() > 1) {
            joined.leave();
        }
    }

    @Override
    public void leave() {
        Participation joined = participation;
        if (joined != null) {
            joined.leave();
        }
    }

    @Override
    public Collection<String> databaseIds() {
        return catalog.state().databases().stream().map(Create::id).toList();
    }

    @Override
    public Map<String, Integer> drops() {
        return catalog.state().drops();
    }

    @Override
    public void refresh() {
        catalog.refresh();
    }

    @Override
    public @Nullable String leaderOf(String databaseId) {
        Participation joined = participation;
        Create database = catalog.state().database(databaseId);
        return joined == null || database == null ? null : joined.leaderOf(database);
    }

    @Override
    public Collection<String> members() {
        Participation joined = participation;
        return joined == null ? List.of() : joined.addresses();
    }

    @Override
    public boolean create(String databaseId) {
        Participation joined = joined();
        if (!catalog.create(databaseId)) {
            return false;
        }
        // Wait for the other servers. One that does not know the new database would route requests for its host name to
        // the main database.
        Create created = catalog.state().database(databaseId);
        if (created != null) {
            joined.status.awaitKnown(joined.membership.servers(), created.topic());
        }
        return true;
    }

    @Override
    public boolean drop(String databaseId) {
        Create database = catalog.refresh().database(databaseId);
        if (database == null) {
            return false;
        }
        String problem = "cannot drop the database " + databaseId + ": it is the main database of ";
        if (database.equals(catalog.state().databases().getFirst())) {
            throw Failure.conflict(problem + "the cluster").rejection();
        }
        for (ServerInfo server : joined().membership.servers()) {
            if (server.database().equals(database.id())) {
                throw Failure.conflict(problem + "the server " + server.url()).rejection();
            }
        }
        catalog.drop(database);
        joined().status.awaitGone(joined().membership.servers(), database.topic());
        // Once the topic is deleted, a leader that missed the drop cannot acknowledge writes.
        DroppedDatabases.purge(connection, Set.of(database.topic()));
        return true;
    }

    @Override
    public boolean isHalted(String databaseId) {
        ControlState state = catalog.state();
        Create database = state.database(databaseId);
        return database != null && state.isHalted(database.topic());
    }

    private Stream<String> halts(List<Create> databases) {
        Recoveries recoveries = catalog.state().recoveries();
        return databases.stream()
                .flatMap(database -> recoveries.halts(database.topic()).stream()
                        .map(halt -> "The database " + database.id() + " is halted, because its replica on "
                                + halt.server() + " has stopped at offset " + halt.offset() + ": " + halt.reason()
                                + ". Choose its history with: ibid databases recover " + database.id()
                                + " --keep replica|log"));
    }

    @Override
    public boolean recover(String databaseId, History keep) {
        Participation joined = joined();
        Create database = catalog.refresh().database(databaseId);
        if (database == null) {
            return false;
        }
        recovery.run(joined.replicas.slot(database), keep, joined.status.request(joined.membership.servers(), false));
        return true;
    }

    @Override
    public @Nullable ApiKey operatorKey() {
        return catalog.operatorKey();
    }

    @Override
    public boolean proposeOperatorKey(ApiKey generated) {
        return catalog.proposeOperatorKey(generated);
    }

    @Override
    public void replaceOperatorKey(ApiKey given) {
        catalog.replaceOperatorKey(given);
    }

    @Override
    public @Nullable Value mainState(String namespace, String name) {
        Participation joined = participation;
        Create main = catalog.state().database(options.main().databaseId());
        ReplicaSlot.Open open = joined == null || main == null
                ? null
                : joined.replicas.slot(main).open();
        try (ConfirmedSnapshot state = open == null ? null : open.replica().localSnapshot()) {
            return state == null ? null : LocalStateTable.get(state.snapshot(), namespace, name);
        }
    }

    @Override
    public List<BackupSource> backupSources() {
        catalog.refresh();
        List<DatabaseObjects> databases = joined().replicas.slots().stream()
                .map(slot -> {
                    ReplicaSlot.Open open = slot.open();
                    if (open == null) {
                        throw unavailable(
                                "cannot back up the database " + slot.database().id()
                                        + ": its replica on this server is not open; try again, or ask another server");
                    }
                    return open.objects();
                })
                .toList();
        return ClusterBackup.sources(options.main().databaseId(), databases);
    }

    @Override
    public Value describeReplicas(boolean hashes) {
        return joined().status.report(hashes);
    }

    @Override
    public Value describe(boolean allDatabases, boolean hashes) {
        Participation joined = joined();
        List<Create> databases = catalog.state().databases().stream()
                .filter(database ->
                        allDatabases || database.id().equals(options.main().databaseId()))
                .toList();
        ClusterReport report = new ClusterReport(
                joined.self.address(), joined.status.request(joined.membership.servers(), hashes), databases);
        List<Value> warnings = Stream.of(
                        halts(databases),
                        joined.health.warnings().stream(),
                        joined.membership.servers().stream().flatMap(server -> server.unsupportedRelease().stream()),
                        connection.objects().warnings().stream(),
                        new ArchiveReports(report.responses(), databases).warnings())
                .flatMap(texts -> texts)
                .<Value>map(Value::of)
                .toList();
        return Value.Struct.builder()
                .put("id", Value.of(options.key().clusterId()))
                .put(
                        "kafka",
                        Value.Struct.builder()
                                .put("brokers", Value.of(options.kafka().brokers()))
                                .put("error", ReplicaReport.textOrNull(joined.health.kafkaError()))
                                .build())
                .put("objectStore", Value.of(connection.objects().location()))
                .put("warnings", new Value.Array(warnings))
                .put("servers", report.serverRows())
                .put("databases", report.databaseRows())
                .build();
    }

    @Override
    public List<Finding> archiveFindings(String databaseId) {
        Participation joined = joined();
        boolean isMain = databaseId.equals(options.main().databaseId());
        List<Create> databases = catalog.state().databases().stream()
                .filter(database -> isMain || database.id().equals(databaseId))
                .toList();
        return databases.isEmpty()
                ? List.of()
                : new ArchiveReports(joined.status.request(joined.membership.servers(), false), databases)
                        .findings(databaseId);
    }

    private Participation joined() {
        Participation joined = participation;
        if (joined == null) {
            throw unavailable("this server has not joined its cluster yet");
        }
        return joined;
    }

    private static IbidException unavailable(String message) {
        return new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, message);
    }

    @Override
    public void close() {
        try (dataFolderLock;
                connection) {
            Participation joined = participation;
            if (joined != null) {
                joined.close();
            }
        }
    }

    /**
     * Runs statements on an in-memory database. A follower runs no statements, so it would otherwise load their classes
     * in the middle of a failover.
     */
    private static final class WarmUp {
        private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
        private static final List<String> STATEMENTS = List.of(
                "INSERT INTO things DOCUMENTS ({'_id': 1, 'n': 1}) ON ID CONFLICT DO UPDATE",
                "UPDATE things SET n = n + 1 WHERE _id = 1",
                "SELECT * FROM things WHERE n > 0");

        private WarmUp() {}

        static void run() {
            try (OpenDatabase database =
                    OpenDatabase.open(DatabaseOptions.peer(null, "warm-up").under(Map.of()))) {
                for (String statement : STATEMENTS) {
                    database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                            .close();
                }
            } catch (IbidException e) {
                LOG.info("Cannot warm up, so the first failover to this server will take longer: {}", e.getMessage());
            }
        }
    }
}
