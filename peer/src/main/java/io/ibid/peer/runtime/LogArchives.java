package io.ibid.peer.runtime;

import io.ibid.core.env.Logs;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.FetchTask;
import io.ibid.peer.runtime.attachment.HeldContent;
import io.ibid.peer.runtime.statement.ExecuteOptions;
import io.ibid.peer.runtime.statement.Execution;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Fetches the logs that devices give when they are asked, see {@link LogRequests}: a device may be away again when somebody wants to read
 * them. One thread.
 */
final class LogArchives {
    private static final Logger LOG = Logs.of(LogArchives.class);

    private static final String GIVEN = "SELECT log_requests.device_logs.logs AS logs FROM __small_peer_info"
            + " WHERE log_requests.device_logs.logs IS NOT MISSING";

    private final OpenDatabase database;
    private final Map<AttachmentId, FetchTask> fetches = new HashMap<>();

    private LogArchives(OpenDatabase database) {
        this.database = database;
    }

    /** Fetches from now on, until the database is closed. */
    static void fetch(OpenDatabase database) {
        database.observe(GIVEN, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE, new LogArchives(database)::look);
    }

    private void look(Execution result) {
        Set<AttachmentId> given = new HashSet<>();
        for (ResultRow row : result.rest()) {
            Value token = row.value().get("logs");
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

    private record Outcome(OpenDatabase database, AttachmentId id) implements FetchTask.Observer {
        @Override
        public void progress(long bytes, long length) {}

        @Override
        public void completed(HeldContent content) {
            content.close();
            LOG.debug("Received the log of a device as attachment {}", id);
        }

        @Override
        public void deleted() {}

        @Override
        public void failed(Throwable cause) {
            if (!database.isClosed()) {
                LOG.warn("Cannot fetch the log of a device (attachment {}): {}", id, cause.getMessage());
            }
        }
    }
}
