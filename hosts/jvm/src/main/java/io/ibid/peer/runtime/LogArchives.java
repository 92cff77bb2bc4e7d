package io.ibid.peer.runtime;

import io.ibid.core.env.Logs;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.runtime.attachment.AttachmentFetch;
import io.ibid.runtime.attachment.PinnedBlob;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Fetches to a server the logs ({@link io.ibid.runtime.device.LogUploads}) and support bundles that it has requested,
 * since a device may be offline again when a reader asks for them. One thread.
 */
final class LogArchives {
    private static final Logger LOG = Logs.of(LogArchives.class);

    private static final String GIVEN =
            "SELECT log_requests.device_logs.logs AS logs, support_bundle FROM __small_peer_info"
                    + " WHERE log_requests.device_logs.logs IS NOT MISSING OR support_bundle IS NOT MISSING";

    private final OpenDatabase database;
    private final Map<AttachmentId, AttachmentFetch> fetches = new HashMap<>();

    private LogArchives(OpenDatabase database) {
        this.database = database;
    }

    /** Fetches from now on, until the database is closed. */
    static void fetch(OpenDatabase database) {
        database.observe(GIVEN, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE, new LogArchives(database)::look);
    }

    private void look(Execution result) {
        Set<AttachmentId> given = new HashSet<>();
        List<Value> tokens = result.rest().stream()
                .map(ResultRow::value)
                .flatMap(row -> Stream.of(row.get("logs"), row.get("support_bundle")))
                .toList();
        for (Value token : tokens) {
            AttachmentId id = AttachmentToken.idOf(token);
            if (id != null
                    && token instanceof Value.Struct fields
                    && fields.get("len") instanceof Value.Int(long length)) {
                given.add(id);
                fetches.computeIfAbsent(id, any -> database.attachments().fetch(id, length, new Outcome(database, id)));
            }
        }
        fetches.entrySet().removeIf(fetch -> {
            boolean isReplaced = !given.contains(fetch.getKey());
            if (isReplaced) {
                fetch.getValue().close();
            }
            return isReplaced;
        });
    }

    private record Outcome(OpenDatabase database, AttachmentId id) implements AttachmentFetch.Observer {
        @Override
        public void progress(long bytes, long length) {}

        @Override
        public void completed(PinnedBlob content) {
            content.close();
            LOG.debug("Received the log or support bundle of a device as attachment {}", id);
        }

        @Override
        public void deleted() {}

        @Override
        public void failed(Throwable cause) {
            if (!database.isClosed()) {
                LOG.warn(
                        "Cannot fetch the log or support bundle of a device (attachment {}): {}",
                        id,
                        cause.getMessage());
            }
        }
    }
}
