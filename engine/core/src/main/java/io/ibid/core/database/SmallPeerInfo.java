package io.ibid.core.database;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Backoff;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.Presence;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.status.UndeliveredGroup;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports this device's state to servers. While the device has a link to a server, it keeps its document in
 * {@code __small_peer_info} up to date, and that document syncs only to servers. It is written after each change, and
 * every {@code small_peer_info_publish_interval_secs}. A server's writes to the document sync back, which is how the
 * device is asked for its logs. Loop only, except for building the document.
 */
public final class SmallPeerInfo {
    private static final Logger log = Logs.of(SmallPeerInfo.class);

    static final String UPDATED_AT = "last_updated_at";
    private static final long GATHER_MS = 1_000;
    private static final long RECHECK_MS_MAX = 300_000;

    /** Each figure's name in the document, and its name in {@code system:system_info}. */
    private static final String[][] DISK_USAGE = {
        {"device_available", "fs_device_available"},
        {"device_total", "fs_device_total"},
        {"ditto_store", "fs_usage_store"},
        {"ditto_replication", "fs_usage_replication"},
        {"ditto_attachments", "fs_usage_attachment"},
        {"ditto_auth", "fs_usage_auth"},
        {"ditto_total", "fs_usage_total"}
    };

    private static final String DOCUMENTS = "collection_num_docs[";
    private static final String OWN = "SELECT * FROM " + DocumentKey.SMALL_PEER_INFO + " WHERE _id = :device";

    private final Database database;
    private final Presence presence;
    private final Env env;
    private final Supplier<SubscriptionQuery> ownQuerySupplier = this::ownQuery;
    private @Nullable SubscriptionQuery ownQuery;
    private boolean isEnabled = true;
    private String metadata = PeerDescription.NO_METADATA;
    private @Nullable Reported reported;
    private final CoalescingTimer next;

    // Listing the undelivered work may scan many documents. So it is repeated with backoff, and only while there is
    // some.
    private final CoalescingTimer recheck;
    private final Backoff recheckBackoff = new Backoff(GATHER_MS, RECHECK_MS_MAX);
    private List<UndeliveredGroup> reportedWork = List.of();
    private int refusedDocuments;

    /** The values whose change causes a write at once. */
    private record Reported(PeerDescription description, String metadata) {}

    SmallPeerInfo(Database database, Presence presence, Env env) {
        this.database = database;
        this.presence = presence;
        this.env = env;
        this.next = new CoalescingTimer(env.timers(), this::write);
        this.recheck = new CoalescingTimer(env.timers(), this::writeIfWorkChanged);
        presence.whenChanged(this::update);
        database.sync().status().whenRefreshed(this::onStatusRefreshed);
    }

    /** Returns the subscription to this device's document. Preparing it would slow down the opening of a database. */
    private SubscriptionQuery ownQuery() {
        if (ownQuery == null) {
            ownQuery = SubscriptionQuery.prepare(
                    OWN,
                    StatementOptions.FLEXIBLE,
                    Value.Struct.builder()
                            .put("device", Value.of(presence.own().toString()))
                            .build());
        }
        return ownQuery;
    }

    /**
     * Sets whether the device reports to servers from now on, and with which metadata.
     *
     * @param object the application's own metadata, as a JSON object
     */
    public void configure(boolean enabled, String object) {
        isEnabled = enabled;
        metadata = object;
        presence.setHiddenFromServers(!enabled);
        update();
    }

    private void update() {
        PeerDescription self = isEnabled ? presence.description() : null;
        database.sync().subscriptions().setServerQuery(self == null ? null : ownQuerySupplier);
        Reported now = self != null && presence.graph().hasServer() ? new Reported(self, metadata) : null;
        if (!Objects.equals(now, reported)) {
            reported = now;
            next.cancel();
            recheck.cancel();
            recheckBackoff.reset();
            if (now != null) {
                next.schedule(GATHER_MS);
            }
        }
    }

    private void onStatusRefreshed() {
        if (reported == null) {
            return;
        }
        int refused = database.sync().peers().all().stream()
                .filter(PeerProgress::isServer)
                .mapToInt(server -> server.setAside().outgoing().documents().size())
                .sum();
        if (refused != refusedDocuments) {
            refusedDocuments = refused;
            recheckSoon();
        }
    }

    /** Called when the undelivered or lost work may have grown. */
    void recheckSoon() {
        if (reported == null) {
            return;
        }
        if (recheckBackoff.delayMs() > GATHER_MS) {
            recheck.cancel();
            recheckBackoff.reset();
        }
        recheck.schedule(GATHER_MS);
    }

    private void writeIfWorkChanged() {
        recheckBackoff.increase();
        List<UndeliveredGroup> work = new ArrayList<>();
        env.offload().run(() -> work.addAll(undeliveredWork()), failure -> {
            if (failure != null) {
                failed(failure);
            } else if (work.equals(reportedWork)) {
                scheduleRecheck();
            } else {
                write();
            }
        });
    }

    private void scheduleRecheck() {
        if (reported != null && !reportedWork.isEmpty()) {
            recheck.schedule(recheckBackoff.delayMs());
        }
    }

    /** Thread-safe. */
    private List<UndeliveredGroup> undeliveredWork() {
        List<UndeliveredGroup> groups =
                new ArrayList<>(UndeliveredGroup.of(database.sync().status().undeliveredWork()));
        try (Published now = database.published()) {
            groups.addAll(UndeliveredGroup.ofLosses(now));
        }
        return groups;
    }

    private void write() {
        Reported now = reported;
        if (now != null) {
            long seconds = database.parameters().current().get(Catalogue.SMALL_PEER_INFO_PUBLISH_INTERVAL_SECS);
            next.schedule(seconds * 1_000);
            List<Connection> connections = presence.graph().connections();
            Grant grant = database.sync().access().login().grant();
            Value.Struct[] document = new Value.Struct[1];
            List<UndeliveredGroup> work = new ArrayList<>();
            Runnable build = () -> {
                work.addAll(undeliveredWork());
                document[0] = document(now, connections, grant)
                        .with(
                                UndeliveredGroup.FIELD,
                                new Value.Array(work.stream()
                                        .<Value>map(UndeliveredGroup::toValue)
                                        .toList()));
            };
            env.offload().run(build, failure -> {
                if (failure == null) {
                    reportedWork = work;
                    scheduleRecheck();
                    write(document[0]);
                } else {
                    failed(failure);
                }
            });
        }
    }

    private void write(Value.Struct document) {
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            transaction.insert(
                                    DocumentKey.SMALL_PEER_INFO,
                                    document,
                                    Typing.STRICT,
                                    Target.Conflict.UPDATE_LOCAL_DIFF,
                                    false);
                            return transaction.seal();
                        },
                        decided -> {
                            if (decided instanceof Decided.Failed(Throwable cause)) {
                                failed(cause);
                            }
                        });
    }

    private static void failed(Throwable cause) {
        log.warn("Cannot write this device's small peer info for servers: {}", cause.getMessage());
    }

    /** Builds the document, which scans the database's files. Thread-safe. */
    private Value.Struct document(Reported now, List<Connection> connections, Grant grant) {
        try (Published snapshot = database.published()) {
            return document(snapshot.source(database.settings().reading()), now, connections, grant);
        }
    }

    private Value.Struct document(Source source, Reported now, List<Connection> connections, Grant grant) {
        SortedMap<String, Value> figures = new TreeMap<>();
        Value sampledAt = Value.NULL;
        for (Value.Struct row : rows(source, "system_info")) {
            if (row.get("key") instanceof Value.Text(String key)) {
                figures.put(key, row.get("value"));
                sampledAt = row.get("timestamp");
            }
        }
        PeerDescription self = now.description();
        return Value.Struct.builder()
                .put("_id", Value.of(presence.own().toString()))
                .put("device_name", Value.of(self.deviceName()))
                .put("os", Value.of(self.os()))
                .put(
                        UPDATED_AT,
                        Value.of(Instant.ofEpochMilli(env.clock().wallMs()).toString()))
                .put("sampled_at", sampledAt)
                .put("user_id", Value.of(grant.userId()))
                .put("ditto_sdk_language", figures.getOrDefault("ditto_sdk_language", Value.of("Java")))
                .put("ditto_sdk_platform", figures.getOrDefault("ditto_sdk_platform", Value.NULL))
                .put("ditto_sdk_version", Value.of(self.release()))
                .put("connections", transports(connections))
                .put("device_disk_usage", diskUsage(figures))
                .put("store", documents(figures))
                .put("local_subscriptions", subscriptions(source))
                .put("permissions", grant.permissions().toValue())
                .put("permission_sets", setSizes())
                .put("recent_errors", figures.getOrDefault("recent_errors", Value.Array.EMPTY))
                .put("peer_metadata", fitted(Json.parse(self.metadata())))
                .put("identity_service_metadata", fitted(grant.metadata()))
                .put("metadata", fitted(Json.parse(now.metadata())))
                .build();
    }

    /** Returns the number of values in each set, of which the credential's permissions may show only a part. */
    private Value setSizes() {
        Value.Struct.Builder sizes = Value.Struct.builder();
        database.sync()
                .access()
                .ownPermissions()
                .members()
                .bySet()
                .forEach((name, set) -> sizes.put(name, Value.of(set.size())));
        return sizes.build();
    }

    /** Metadata that is too deep for a field must not keep the whole document from being written. */
    private static Value fitted(Value metadata) {
        Value field = metadata instanceof Value.Struct object ? Nesting.fittedInto(1, object) : metadata;
        if (!field.equals(metadata)) {
            log.warn("The small peer info leaves out metadata that nests {} levels deep", Nesting.MAX);
        }
        return field;
    }

    private static List<Value.Struct> rows(Source source, String name) {
        List<Value.Struct> rows = source.system(name);
        return rows == null ? List.of() : rows;
    }

    /** Returns the number of links to other peers for each transport. */
    private static Value transports(List<Connection> connections) {
        SortedMap<String, Long> counts = new TreeMap<>();
        connections.forEach(connection -> counts.merge(connection.transport(), 1L, Long::sum));
        Value.Struct.Builder transports = Value.Struct.builder();
        counts.forEach((transport, count) -> transports.put(transport, Value.of(count)));
        return transports.build();
    }

    private static Value diskUsage(SortedMap<String, Value> figures) {
        Value.Struct.Builder usage = Value.Struct.builder();
        for (String[] names : DISK_USAGE) {
            usage.put(names[0], figures.getOrDefault(names[1], Value.NULL));
        }
        return usage.build();
    }

    private static Value documents(SortedMap<String, Value> figures) {
        Value.Struct.Builder counts = Value.Struct.builder();
        List<Map.Entry<String, Value>> collections = figures.tailMap(DOCUMENTS).entrySet().stream()
                .takeWhile(figure -> figure.getKey().startsWith(DOCUMENTS))
                .toList();
        collections.stream()
                .limit(StoreThreshold.PEER_INFO_COLLECTIONS.cap(collections.size()))
                .forEach(figure -> counts.put(
                        figure.getKey()
                                .substring(DOCUMENTS.length(), figure.getKey().length() - 1),
                        figure.getValue()));
        return Value.Struct.builder().put("collection_num_docs", counts.build()).build();
    }

    private static Value subscriptions(Source source) {
        List<Value.Struct> subscriptions = rows(source, "sync_subscriptions");
        return new Value.Array(subscriptions.stream()
                .limit(StoreThreshold.PEER_INFO_SUBSCRIPTIONS.cap(subscriptions.size()))
                .map(row -> row.get("query"))
                .toList());
    }
}
