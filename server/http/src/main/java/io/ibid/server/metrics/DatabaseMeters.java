package io.ibid.server.metrics;

import static io.ibid.server.threshold.OperationsThreshold.METRICS_DISK_SAMPLE_MS;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.DatabaseStatistics;
import io.ibid.peer.runtime.DiskUsage;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.routing.Route;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The meters of one database. The meters of the store and of sync read, once per scrape, counters that the database
 * keeps anyway. No label value comes from a client. Closing removes all meters from the registry. Thread-safe.
 */
final class DatabaseMeters implements AutoCloseable {
    static final String LABEL = "database";

    /** The status of a request whose connection closed before the response was complete, as in nginx. */
    static final int NO_RESPONSE = 499;

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseMeters.class);
    private static final String PREFIX = "ibid.server.";
    private static final String LOGIN_PATH = "/_ditto/auth/login";
    private static final Duration[] BUCKETS = LongStream.of(1, 5, 10, 25, 50, 100, 250, 1_000, 5_000, 30_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private record RequestKind(String method, String route, int status) {}

    private record RequestMeters(Counter count, Timer duration) {}

    private record DiskSample(long takenNs, long folderBytes, Attachments.Totals attachments) {}

    private final MeterRegistry registry;
    private final OpenDatabase database;
    private final Tags tags;
    private final Map<RequestKind, RequestMeters> requests = new ConcurrentHashMap<>();
    private final Counter acceptedLogins;
    private final Counter rejectedLogins;
    private final Counter failedLogins;

    /** Null on a peer. */
    private final @Nullable StuckWorkMeters stuckWork;

    private volatile DatabaseStatistics statistics;
    private volatile @Nullable DiskSample disk;
    private boolean isClosed;

    DatabaseMeters(MeterRegistry registry, OpenDatabase database) {
        this.registry = registry;
        this.database = database;
        this.tags = Tags.of(LABEL, database.databaseId());
        this.statistics = database.statistics();
        this.acceptedLogins = logins("accepted");
        this.rejectedLogins = logins("rejected");
        this.failedLogins = logins("failed");
        this.stuckWork = database.options().server() ? new StuckWorkMeters(registry, database, tags) : null;
        addStore();
        addSync();
        addDisk();
    }

    private void addStore() {
        counter("commits", "Commits since the database was created.", DatabaseStatistics::commitId);
        counter("fsyncs", "Fsyncs of the write-ahead log.", DatabaseStatistics::fsyncs);
        counter("statements", "Statements that have ended.", DatabaseStatistics::completedStatements);
        counter("statements.failed", "Statements that have failed.", DatabaseStatistics::failedStatements);
        gauge("statements.active", "Statements that are running.", DatabaseStatistics::activeStatements);
        gauge(
                "read.only",
                "1 if the storage has failed, so that writes are rejected.",
                now -> database.isReadOnly() ? 1 : 0);
    }

    private void addSync() {
        gauge("sync.sessions", "Open sync sessions.", now -> now.sync().sessions());
        counter(
                "sync.sent.documents",
                "Document changes sent to remote peers.",
                now -> now.sync().sentDocuments());
        counter(
                "sync.received.documents",
                "Document changes from remote peers that were committed.",
                now -> now.sync().receivedDocuments());
        counter(
                "sync.sent.bytes",
                "Bytes sent in sync sessions.",
                now -> now.sync().sentBytes());
        counter(
                "sync.received.bytes",
                "Bytes received in sync sessions.",
                now -> now.sync().receivedBytes());
        counter(
                "sync.read.records",
                "Records that sync has examined, whether or not they were sent.",
                now -> now.sync().readRecords());
        gauge(
                "sync.unacknowledged.documents",
                "Document changes that were sent but not acknowledged yet.",
                now -> now.sync().unacknowledgedDocuments());
        gauge(
                "sync.lag.commits",
                "Commits that the slowest connected peer has not acknowledged.",
                DatabaseStatistics::lagCommits);
    }

    private void addDisk() {
        diskGauge(
                "attachments",
                "Attachments whose content is here.",
                sample -> sample.attachments().count());
        diskGauge(
                "attachments.bytes",
                "Size of those attachments.",
                sample -> sample.attachments().bytes());
        diskGauge(
                "attachments.missing",
                "Attachments that documents refer to and whose content is not here.",
                sample -> sample.attachments().missing());
        diskGauge("disk.used.bytes", "Size of the database's folder.", DiskSample::folderBytes);
        gauge(
                "disk.free.bytes",
                "Space left on the database's disk.",
                now -> database.directory().toFile().getUsableSpace());
    }

    private void diskGauge(String name, String help, ToLongFunction<DiskSample> value) {
        gauge(name, help, now -> {
            DiskSample sample = disk;
            return sample == null ? 0 : value.applyAsLong(sample);
        });
    }

    private void counter(String name, String help, ToLongFunction<DatabaseStatistics> value) {
        FunctionCounter.builder(PREFIX + name, this, meters -> (double) value.applyAsLong(meters.statistics))
                .description(help)
                .tags(tags)
                .register(registry);
    }

    private void gauge(String name, String help, ToLongFunction<DatabaseStatistics> value) {
        Gauge.builder(PREFIX + name, this, meters -> (double) value.applyAsLong(meters.statistics))
                .description(help)
                .tags(tags)
                .register(registry);
    }

    private Counter logins(String outcome) {
        return Counter.builder(PREFIX + "logins")
                .description("Logins of devices, by outcome.")
                .tags(tags.and("outcome", outcome))
                .register(registry);
    }

    /** Collects the figures for the next scrape. */
    void refresh() {
        try {
            statistics = database.statistics();
            sampleDisk();
            refreshStuckWork();
        } catch (IbidException e) {
            if (!database.isClosed()) { // else it is being dropped, and its meters are about to go
                LOG.warn("Cannot measure the database {}: {}", database.databaseId(), e.getMessage());
            }
        }
    }

    /** A refresh registers meters, which must not outlive the database. */
    private synchronized void refreshStuckWork() {
        if (stuckWork != null && !isClosed) {
            stuckWork.refresh();
        }
    }

    /**
     * Measures the disk if the last sample is too old. A sample scans all files and attachments, so scrapes share one
     * for a while.
     */
    private void sampleDisk() {
        DiskSample sample = disk;
        if (sample == null
                || METRICS_DISK_SAMPLE_MS.isReachedBy(
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sample.takenNs()))) {
            disk = new DiskSample(
                    System.nanoTime(),
                    DiskUsage.of(database.directory()).bytes(),
                    database.attachments().totals());
        }
    }

    /**
     * Counts a finished request.
     *
     * @param route null if no route serves the request
     */
    void onRequest(@Nullable Route route, int status, long durationNs) {
        RequestKind kind = route == null
                ? new RequestKind("other", "unmatched", status)
                : new RequestKind(route.method().text(), route.path(), status);
        RequestMeters meters = requests.get(kind);
        if (meters == null) {
            meters = register(kind);
        }
        if (meters != null) {
            meters.count().increment();
            meters.duration().record(durationNs, TimeUnit.NANOSECONDS);
        }
        if (kind.route().equals(LOGIN_PATH)) {
            (status == 200 ? acceptedLogins : status < 500 ? rejectedLogins : failedLogins).increment();
        }
    }

    /** Registers the meters for a kind of request. Returns null for a request that has outlived its database. */
    private synchronized @Nullable RequestMeters register(RequestKind kind) {
        if (isClosed) {
            return null;
        }
        Tags route = tags.and("route", kind.route());
        RequestMeters meters = new RequestMeters(
                Counter.builder(PREFIX + "http.requests")
                        .description("HTTP requests, by route pattern and status.")
                        .tags(route.and("method", kind.method(), "status", String.valueOf(kind.status())))
                        .register(registry),
                Timer.builder(PREFIX + "http.request.duration")
                        .description("Time from the headers of a request to the end of its response.")
                        .tags(route)
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry));
        requests.put(kind, meters);
        return meters;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List<Meter> own = registry.getMeters().stream()
                .filter(meter -> database.databaseId().equals(meter.getId().getTag(LABEL)))
                .toList();
        own.forEach(registry::remove);
    }
}
