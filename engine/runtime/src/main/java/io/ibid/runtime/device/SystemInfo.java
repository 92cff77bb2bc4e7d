package io.ibid.runtime.device;

import io.ibid.core.database.Database;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import io.ibid.runtime.sync.PresenceJson;
import io.ibid.runtime.version.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * {@code system:system_info}: one row per figure, as it was at the latest sample. A sample scans the database's files,
 * so a new sample is taken only when the rows are read and the last sample is older than {@code
 * system_info_sample_interval_secs}. Any thread.
 */
public final class SystemInfo implements SystemCollection {
    private static final Logger LOG = Logs.of("io.ibid");

    private final Database database;
    private final Machine machine;
    private final Supplier<List<String>> listening;
    private volatile @Nullable Sample latest;
    private volatile boolean hidesErrors;

    /** Null if the machine knows the language. */
    private volatile @Nullable String language;

    /** @param listening returns the addresses of the open ports */
    public SystemInfo(Database database, Machine machine, Supplier<List<String>> listening) {
        this.database = database;
        this.machine = machine;
        this.listening = listening;
        Clock clock = database.clock(); // the listener outlives the database, and must not keep it
        Logs.reportErrorsTo((logger, message) -> RecentErrors.INSTANCE.add(clock.wallMs(), logger, message));
    }

    private record Sample(long takenNs, List<Value.Struct> rows) {}

    @Override
    public String name() {
        return "system_info";
    }

    @Override
    public List<Value.Struct> rows() {
        long intervalNs = TimeUnit.SECONDS.toNanos(
                database.parameters().current().get(Catalogue.SYSTEM_INFO_SAMPLE_INTERVAL_SECS));
        Sample sample = latest;
        if (sample == null || database.clock().nanoTime() - sample.takenNs >= intervalNs) {
            sample = new Sample(database.clock().nanoTime(), sampled());
            latest = sample;
        }
        return sample.rows;
    }

    /** Names the language of an SDK that shares its host with others. */
    public void setLanguage(String name) {
        language = DeviceName.shortened(name);
        latest = null;
    }

    public void hideRecentErrors() {
        hidesErrors = true;
    }

    private List<Value.Struct> sampled() {
        Rows rows = new Rows(Instant.ofEpochMilli(database.clock().wallMs()).toString());
        rows.add("core", "ditto_sdk_version", Value.of(Release.VERSION));
        rows.add("core", "ditto_sdk_commit", Value.of(machine.commit()));
        String named = language;
        rows.add("core", "ditto_sdk_language", Value.of(named == null ? machine.language() : named));
        rows.add("core", "ditto_sdk_platform", Value.of(machine.platform()));
        for (Settings.Setting setting : database.parameters().notStandard()) {
            rows.add("core", "non_default_system_parameter[" + setting.name() + "]", setting.value());
        }
        rows.add("logs", "enabled", Value.TRUE);
        rows.add("logs", "minimum_level", Value.of(minimumLevel()));
        rows.add("logs", "recent_errors", hidesErrors ? Value.Array.EMPTY : RecentErrors.INSTANCE.latest());
        machine.diskUsage().forEach((key, bytes) -> rows.add("store", key, Value.of(bytes)));
        try (Published snapshot = database.published()) {
            Source source = snapshot.source(database.settings().reading());
            for (String collection : snapshot.collections()) {
                rows.add("store", "collection_num_docs[" + collection + "]", Value.of(source.count(collection)));
            }
            replication(rows, source);
        }
        rows.add(
                "sync_scopes",
                "user_collection_sync_scopes",
                database.parameters().show("user_collection_sync_scopes").value());
        return rows.list;
    }

    private void replication(Rows rows, Source source) {
        List<String> connectionTypes = new ArrayList<>();
        boolean server = false;
        for (Value.Struct peer : rowsOf(source, "sync_peers")) {
            if (peer.get("transport") instanceof Value.Text(String transport)) {
                connectionTypes.add(PresenceJson.connectionType(transport).toLowerCase(Locale.ROOT));
                server |= peer.get("role").equals(Value.of("server"));
            }
        }
        for (String type : List.of("bluetooth", "p2pwifi", "accesspoint", "websocket")) {
            rows.add("replication", "connections_" + type, Value.of(Collections.frequency(connectionTypes, type)));
        }
        rows.add("replication", "is_connected_to_ditto_cloud", Value.of(server));
        database.sync()
                .status()
                .causalGaps()
                .forEach((collection, count) ->
                        rows.add("replication", "causal_gaps[" + collection + "]", Value.of(count)));
        rows.add(
                "replication",
                "local_subscriptions",
                Value.of(rowsOf(source, "sync_subscriptions").size()));
        List<Value> ports = new ArrayList<>();
        listening.get().forEach(port -> ports.add(Value.of(port)));
        rows.add(
                "replication",
                "transport_config",
                Value.Struct.builder().put("listen", new Value.Array(ports)).build());
    }

    private static List<Value.Struct> rowsOf(Source source, String name) {
        List<Value.Struct> rows = source.system(name);
        return rows == null ? List.of() : rows;
    }

    private static String minimumLevel() {
        if (LOG.isTraceEnabled()) {
            return "Verbose";
        }
        if (LOG.isDebugEnabled()) {
            return "Debug";
        }
        if (LOG.isInfoEnabled()) {
            return "Info";
        }
        return LOG.isWarnEnabled() ? "Warning" : "Error";
    }

    /** The rows of one sample. */
    private static final class Rows {
        private final String timestamp;
        private final List<Value.Struct> list = new ArrayList<>();

        private Rows(String timestamp) {
            this.timestamp = timestamp;
        }

        void add(String namespace, String key, Value value) {
            list.add(Value.Struct.builder()
                    .put("_id", Value.of(namespace + ":" + key))
                    .put("namespace", Value.of(namespace))
                    .put("key", Value.of(key))
                    .put("value", value)
                    .put("timestamp", Value.of(timestamp))
                    .build());
        }
    }
}
