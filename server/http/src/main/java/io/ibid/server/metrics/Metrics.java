package io.ibid.server.metrics;

import io.ibid.runtime.version.Release;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.ApiKeys;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/** Measures every request, and serves {@code GET /metrics}. Thread-safe. */
public final class Metrics implements Filter, AutoCloseable {
    static final String PATH = "/metrics";

    private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Databases databases;
    private final PerDatabase<DatabaseMeters> meters;

    private final Lock scraping = new ReentrantLock();

    /**
     * Whether the JVM's meters are registered. They load the JVM's management classes, so they wait for the first
     * scrape. Guarded by {@link #scraping}.
     */
    private boolean hasJvmMeters;

    public Metrics(Databases databases, AuditLog audit) {
        this.databases = databases;
        this.meters = databases.attach(database -> new DatabaseMeters(registry, database.open()));
        FunctionCounter.builder("ibid.server.audit.lost.entries", audit, AuditLog::lostEntries)
                .description("Entries of the audit log that could not be written, or were discarded from a full file.")
                .register(registry);
        Gauge.builder(
                        "ibid.server.unavailable.databases",
                        databases,
                        all -> all.unavailable().size())
                .description("Databases that could not be opened.")
                .register(registry);
    }

    /** Adds meters of the whole process. */
    public void add(MeterBinder further) {
        further.bindTo(registry);
    }

    /**
     * Adds the meter of a database's keys, which is removed with the database's other meters. It names no key, because
     * only administrators may list keys.
     */
    public void addKeys(HostedDatabase database, ApiKeys keys) {
        Gauge.builder("ibid.server.key.expiry.seconds", keys, ApiKeys::secondsToFirstExpiry)
                .description("Time until the first API key expires; negative until an expired key is revoked.")
                .tag(DatabaseMeters.LABEL, database.id())
                .register(registry);
    }

    /**
     * Returns the registry, for the meters of other features. A meter with the label {@code database} is shown to that
     * database's keys.
     */
    public MeterRegistry registry() {
        return registry;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {

        long startNs = System.nanoTime();
        int status = DatabaseMeters.NO_RESPONSE;
        try {
            next.run();
            status = exchange.response().status().code();
        } finally {
            // A forwarded request is measured by its leader.
            HostedDatabase database = exchange.hostedDatabase();
            if (database != null) {
                meters.of(database).onRequest(exchange.route(), status, System.nanoTime() - startNs);
            }
        }
    }

    /**
     * Sends the metrics. The operator sees all of them. Any other key sees those of its database, and a key of the main
     * database also those of the process.
     */
    public void send(Exchange exchange) {

        send(exchange, exchange.addressesWholeServer());
    }

    void send(Exchange exchange, boolean showsAll) {
        String text = showsAll ? scrape() : select(scrape(), visibleFrom(exchange.databaseId()));
        exchange.send(200, TEXT_FORMAT, text.getBytes(StandardCharsets.UTF_8));
    }

    private String scrape() {
        scraping.lock();
        try {
            if (!hasJvmMeters) {
                JvmMeters.bindTo(registry);
                hasJvmMeters = true;
            }
            databases.all().forEach(database -> meters.of(database).refresh());
            return registry.scrape(TEXT_FORMAT);
        } finally {
            scraping.unlock();
        }
    }

    /**
     * Returns a filter for the samples that a database's keys may see. No label value contains a quote, so a search for
     * the label has no false matches.
     */
    private Predicate<String> visibleFrom(String databaseId) {
        String anyDatabase = DatabaseMeters.LABEL + "=\"";
        String thisDatabase = anyDatabase + databaseId + "\"";
        boolean seesProcess = databaseId.equals(databases.mainId());
        return sample -> sample.contains(thisDatabase) || (seesProcess && !sample.contains(anyDatabase));
    }

    /** Returns the matching samples of an exposition, with the HELP and TYPE lines of their families. */
    private static String select(String exposition, Predicate<String> samples) {
        StringBuilder selected = new StringBuilder();
        String header = "";
        for (String line : exposition.lines().toList()) {
            if (line.startsWith("#")) {
                header = (line.startsWith("# HELP") ? "" : header) + line + "\n";
            } else if (samples.test(line)) {
                selected.append(header).append(line).append('\n');
                header = "";
            }
        }
        return selected.toString();
    }

    @Override
    public void close() {
        registry.close();
    }

    /**
     * The meters of the process. Micrometer's own binders for garbage collection and CPU are not used: the first needs
     * the module {@code jdk.management}, and the names of the second break Prometheus's conventions.
     */
    private static final class JvmMeters {
        private JvmMeters() {}

        static void bindTo(MeterRegistry registry) {
            new JvmMemoryMetrics().bindTo(registry);
            new JvmThreadMetrics().bindTo(registry);
            new FileDescriptorMetrics().bindTo(registry);
            new UptimeMetrics().bindTo(registry);
            for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                FunctionCounter.builder("jvm.gc.collection.seconds", collector, gc -> gc.getCollectionTime() / 1e3)
                        .description("Time spent in garbage collection.")
                        .tag("gc", collector.getName())
                        .register(registry);
            }
            FunctionCounter.builder("process.cpu.seconds", ProcessHandle.current(), JvmMeters::cpuSeconds)
                    .description("CPU time that the process has used.")
                    .register(registry);
            Gauge.builder("ibid.server.build.info", () -> 1)
                    .description("The version of Ibid.")
                    .tag("version", Release.VERSION)
                    .register(registry);
        }

        private static double cpuSeconds(ProcessHandle process) {
            return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
        }
    }
}
