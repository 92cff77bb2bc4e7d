package io.ibid.peer.runtime.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.attachment.store.DiagnosticArchives;
import io.ibid.core.database.Database;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Source;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Collects the files of a support bundle. It reads no documents, keys, tokens or environment variables. */
final class BundleContents {
    /** Only system:undelivered can be longer, and it lists the work that needs attention first. */
    private static final int ROWS_MAX = 100_000;

    /** The {@code system:} collections that become a file each. */
    private static final List<String> COLLECTIONS = List.of(
            "system_info",
            "vitals",
            "metrics",
            "collections",
            "indexes",
            "active_requests",
            "request_history",
            "sync_peers",
            "sync_subscriptions",
            "sync_degradations",
            "sync_diagnosis",
            "losses",
            "undelivered",
            "unsynced_evictions",
            "transports_info");

    private final Database database;
    private final DatabaseOptions options;

    BundleContents(Database database, DatabaseOptions options) {
        this.database = database;
        this.options = options;
    }

    /** @param checkDeadline called after each file; throws to abandon the archive */
    byte[] archive(Instant now, Runnable checkDeadline) {
        TarArchive archive = new TarArchive(now);
        archive.add(DiagnosticArchives.FIRST_FILE, json(configuration()));
        try (Published snapshot = database.published()) {
            Source source = snapshot.source(database.settings().reading());
            for (String name : COLLECTIONS) {
                List<Value> rows = Objects.requireNonNull(source.system(name), name).stream()
                        .limit(ROWS_MAX)
                        .map(Value.class::cast)
                        .toList();
                archive.add(name + ".json", json(new Value.Array(rows)));
                checkDeadline.run();
            }
        }
        if (LogRouter.INSTANCE.isKept()) {
            archive.add("logs.jsonl.gz", logs());
            checkDeadline.run();
        }
        return archive.finish();
    }

    private Value configuration() {
        Value.Struct.Builder parameters = Value.Struct.builder();
        database.parameters().showAll().forEach(setting -> parameters.put(setting.name(), setting.value()));
        return Value.Struct.builder()
                .put("database_id", Value.of(options.databaseId()))
                .put("is_server", Value.of(options.server()))
                .put("has_shared_key", Value.of(options.sharedKey() != null))
                .put("java_version", Value.of(System.getProperty("java.runtime.version", "unknown")))
                .put("max_heap_bytes", Value.of(Runtime.getRuntime().maxMemory()))
                .put("system_parameters", parameters.build())
                .build();
    }

    private static byte[] logs() {
        ByteArrayOutputStream logs = new ByteArrayOutputStream();
        try {
            LogRouter.INSTANCE.export(logs);
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot read the log files for a support bundle: " + e.getMessage(), e);
        }
        return logs.toByteArray();
    }

    private static byte[] json(Value value) {
        return (Json.write(value) + "\n").getBytes(UTF_8);
    }
}
