package io.ibid.spring;

import io.ibid.Ditto;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Registers a database's meters, which have the tag {@code database}. They are computed when a registry reads them. */
public final class IbidMetrics implements MeterBinder {
    private final Ditto ditto;
    private final String databaseId;
    private final DatabaseReadings readings;

    public IbidMetrics(Ditto ditto) {
        this.ditto = ditto;
        this.databaseId = ditto.getConfig().getDatabaseId();
        this.readings = new DatabaseReadings(ditto);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        String connections = "The connected servers and peers";
        String undelivered = "The changes that are not delivered yet";
        Stream.of(
                        gauge("ibid.sync.connections", connections, readings::connectedServers)
                                .tag("role", "server"),
                        gauge("ibid.sync.connections", connections, readings::connectedPeers)
                                .tag("role", "peer"),
                        gauge("ibid.undelivered", undelivered, readings::waiting)
                                .tag("state", "waiting"),
                        gauge("ibid.undelivered", undelivered, readings::refused)
                                .tag("state", "refused"),
                        gauge("ibid.losses", "The losses that the application has not dismissed", readings::losses),
                        gauge(
                                        "ibid.disk.size",
                                        "The size of the directory",
                                        () -> ditto.diskUsage.getCurrent().getSizeInBytes())
                                .baseUnit(BaseUnits.BYTES))
                .forEach(gauge -> gauge.register(registry));
        Stream.of(
                        counter(
                                "ibid.statements",
                                "The finished statements",
                                () -> readings.sum("requestsCompleted", "system:vitals")),
                        counter("ibid.sync.sent", "The data sent to remote peers", traffic("sent"))
                                .baseUnit(BaseUnits.BYTES),
                        counter("ibid.sync.received", "The data received from remote peers", traffic("received"))
                                .baseUnit(BaseUnits.BYTES))
                .forEach(counter -> counter.register(registry));
    }

    private LongSupplier traffic(String field) {
        PeerTraffic traffic = new PeerTraffic();
        return () -> {
            synchronized (traffic) { // an older reading must not follow a newer one
                return traffic.update(readings.byPeer(field));
            }
        };
    }

    private Gauge.Builder<Ditto> gauge(String name, String description, LongSupplier value) {
        return Gauge.builder(name, ditto, whileOpen(value))
                .description(description)
                .tag("database", databaseId);
    }

    private FunctionCounter.Builder<Ditto> counter(String name, String description, LongSupplier value) {
        return FunctionCounter.builder(name, ditto, whileOpen(value))
                .description(description)
                .tag("database", databaseId);
    }

    /** A registry may publish once more after the database was closed. */
    private static ToDoubleFunction<Ditto> whileOpen(LongSupplier value) {
        return database -> database.isClosed() ? Double.NaN : (double) value.getAsLong();
    }
}
