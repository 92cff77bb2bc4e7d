package io.ibid.runtime.device;

import io.ibid.core.database.Database;
import io.ibid.core.database.requests.Requests;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.runtime.sync.LanStatus;
import io.ibid.runtime.sync.SyncState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The collections {@code system:vitals}, {@code system:metrics} and {@code system:transports_info}. Each computes its
 * rows when it is read.
 */
public final class ProcessInfo {
    private final long openedNs;
    private final Database database;
    private final Machine machine;
    private final LongSupplier syncs;
    private final LongSupplier statementMemoryBytes;
    private final Supplier<SyncState> sync;
    private final boolean hasMetrics;

    /**
     * @param syncs returns the number of fsyncs
     * @param statementMemoryBytes returns the memory that the running statements hold
     */
    public ProcessInfo(
            Database database,
            Machine machine,
            LongSupplier syncs,
            LongSupplier statementMemoryBytes,
            Supplier<SyncState> sync) {
        this.database = database;
        this.openedNs = database.clock().nanoTime();
        this.machine = machine;
        this.syncs = syncs;
        this.statementMemoryBytes = statementMemoryBytes;
        this.sync = sync;
        this.hasMetrics = database.parameters().current().get(Catalogue.METRICS_EXPORTER_VIRTUAL_COLLECTION_ENABLED);
    }

    /** Registers the three collections with the store. */
    public void register() {
        database.store().register(new ComputedCollection("vitals", this::vitals));
        database.store().register(new ComputedCollection("metrics", this::metrics));
        database.store().register(new ComputedCollection("transports_info", this::transports));
    }

    private List<Value.Struct> transports() {
        List<Value> addresses =
                sync.get().listening().stream().<Value>map(Value::of).toList();
        Value.Struct hint = ComputedCollection.row("discovery_hint", new Value.Array(addresses));
        LanStatus lan = sync.get().lanStatus();
        List<Value.Struct> rows = new ArrayList<>(List.of(hint));
        if (lan.state() != LanStatus.State.STOPPED) {
            rows.add(ComputedCollection.row("lan", lan.toValue()));
        }
        rows.addAll(RadioRows.of(sync.get().radioStatuses()));
        return rows;
    }

    private long uptimeSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(database.clock().nanoTime() - openedNs);
    }

    private List<Value.Struct> vitals() {
        Requests requests = database.requests();
        return List.of(Value.Struct.builder()
                .put("_id", Value.of("vitals"))
                .put("uptime", Value.of(uptimeSeconds()))
                .put("cores", Value.of(machine.cores()))
                .put("memoryUsage", Value.of(machine.memoryBytes()))
                .put("requestsActive", Value.of(requests.active()))
                .put("requestsCompleted", Value.of(requests.completed()))
                .build());
    }

    private List<Value.Struct> metrics() {
        if (!hasMetrics) {
            return List.of(Value.Struct.builder()
                    .put("_id", Value.of("status"))
                    .put("status", Value.of("disabled"))
                    .build());
        }
        Requests requests = database.requests();
        List<Value.Struct> rows = new ArrayList<>();
        rows.add(metric("commits", "counter", publishedCommit()));
        rows.add(metric("log_syncs", "counter", syncs.getAsLong()));
        rows.add(metric("memory_bytes", "gauge", machine.memoryBytes()));
        rows.add(metric("requests_active", "gauge", requests.active()));
        rows.add(metric("requests_completed", "counter", requests.completed()));
        rows.add(metric("requests_failed", "counter", requests.failed()));
        rows.add(metric("statement_memory_bytes", "gauge", statementMemoryBytes.getAsLong()));
        rows.add(metric("uptime_seconds", "gauge", uptimeSeconds()));
        return rows;
    }

    private long publishedCommit() {
        try (Published snapshot = database.published()) {
            return snapshot.commitId();
        }
    }

    private static Value.Struct metric(String name, String type, long value) {
        return Value.Struct.builder()
                .put("_id", Value.of(name))
                .put("name", Value.of(name))
                .put("type", Value.of(type))
                .put("value", Value.of(value))
                .build();
    }
}
