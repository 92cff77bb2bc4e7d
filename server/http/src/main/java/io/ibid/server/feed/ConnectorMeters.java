package io.ibid.server.feed;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Keeps meters registered for each connector of one database, until it is closed. Thread-safe. */
public final class ConnectorMeters implements AutoCloseable {
    private static final String PREFIX = "ibid.server.connector.";

    private record Measure(String name, String help, ToDoubleFunction<ConnectorStatus> value) {}

    private static final List<Measure> GAUGES = List.of(
            new Measure("halted", "1 if the connector waits for a resync.", is(Connector.State.HALTED)),
            new Measure("failing", "1 if the connector fails, and retries.", is(Connector.State.FAILING)),
            new Measure("paused", "1 if the connector cannot follow a table.", is(Connector.State.PAUSED)),
            new Measure("copying", "1 while the connector reads whole tables.", is(Connector.State.COPYING)),
            new Measure("pending.events", "Changes that PostgreSQL has not confirmed.", status ->
                    (double) status.pendingEvents()),
            new Measure("pending.bytes", "Size of those changes.", status -> (double) status.pendingBytes()),
            new Measure("waiting.writes", "Writes that are set aside until they can pass.", status ->
                    (double) status.waiting().writes()),
            new Measure("waiting.bytes", "Size of the waiting writes.", status ->
                    (double) status.waiting().bytes()),
            new Measure("push.lag.seconds", "Age of the oldest unconfirmed change.", ConnectorStatus::pushLagSeconds),
            new Measure(
                    "pull.lag.seconds",
                    "How far the documents are behind PostgreSQL.",
                    status -> status.progress().pullLagSeconds()),
            new Measure("retained.wal.bytes", "WAL that PostgreSQL keeps for the connector's slot.", status -> {
                long bytes = status.progress().retainedWalBytes();
                return bytes < 0 ? Double.NaN : (double) bytes;
            }));

    private static final List<Measure> COUNTERS = List.of(
            new Measure("copied.rows", "Rows that the first copy and resyncs have read.", status ->
                    (double) status.progress().copiedRows()),
            new Measure("pulled.rows", "Changes of rows that PostgreSQL has sent.", status ->
                    (double) status.progress().pulledRows()),
            new Measure("pushed.events", "Changes of documents that were sent to PostgreSQL.", status ->
                    (double) status.progress().pushedEvents()),
            new Measure("rejections", "Changes that were rejected, or lost a resync.", status ->
                    (double) status.progress().rejections()));

    private final MeterRegistry registry;
    private final String databaseId;
    private final Connectors connectors;
    private final List<Meter> meters = new ArrayList<>();
    private boolean isClosed;

    public ConnectorMeters(MeterRegistry registry, String databaseId, Connectors connectors) {
        this.registry = registry;
        this.databaseId = databaseId;
        this.connectors = connectors;
        connectors.onChange(this::refresh);
        refresh();
    }

    private static ToDoubleFunction<ConnectorStatus> is(Connector.State state) {
        return status -> status.progress().state() == state ? 1 : 0;
    }

    private synchronized void refresh() {
        meters.forEach(registry::remove);
        meters.clear();
        if (!isClosed) {
            connectors.list().forEach(connector -> register(connector.name()));
        }
    }

    private void register(String name) {
        Tags tags = Tags.of("database", databaseId, "connector", name);
        for (Measure measure : GAUGES) {
            meters.add(Gauge.builder(PREFIX + measure.name, connectors, reader(name, measure))
                    .description(measure.help)
                    .tags(tags)
                    .register(registry));
        }
        for (Measure measure : COUNTERS) {
            meters.add(FunctionCounter.builder(PREFIX + measure.name, connectors, reader(name, measure))
                    .description(measure.help)
                    .tags(tags)
                    .register(registry));
        }
    }

    /** A scrape may still read the meter of a connector that has just been deleted. */
    private static ToDoubleFunction<Connectors> reader(String name, Measure measure) {
        return all -> all.list().stream()
                .filter(status -> status.name().equals(name))
                .mapToDouble(measure.value)
                .sum();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        refresh();
    }
}
