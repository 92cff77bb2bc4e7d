package io.ibid.peer.runtime;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.attachment.HeldContent;
import io.ibid.peer.runtime.statement.ExecuteOptions;
import io.ibid.peer.runtime.statement.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;

/**
 * Gives servers the log of this device when they ask for it. They ask by writing a time into {@code log_requests.device_logs.requested_at} of the
 * device's document in {@code __small_peer_info}. The answer stands beside it: {@code logs}, an attachment, and {@code answered}, the time
 * that was asked at. As long as the two times differ there is something to do, so that each request is answered once, whatever the clocks say and
 * however often the process starts. One thread.
 */
final class LogRequests {
    private static final Logger LOG = Logs.of(LogRequests.class);

    private static final String READ =
            "SELECT log_requests.device_logs AS asked FROM __small_peer_info WHERE _id = :device";
    private static final String ANSWER = "UPDATE __small_peer_info SET log_requests.device_logs.answered = :asked,"
            + " log_requests.device_logs.uploaded_at = :now, log_requests.device_logs.logs = :logs WHERE _id = :device";

    private final OpenDatabase database;
    private final Value device;

    private LogRequests(OpenDatabase database) {
        this.database = database;
        this.device = Value.of(database.peerKey());
    }

    /** Answers from now on, until the database is closed. */
    static void answer(OpenDatabase database) {
        LogRequests requests = new LogRequests(database);
        Value.Struct arguments =
                Value.Struct.builder().put("device", requests.device).build();
        database.observe(READ, arguments, ExecuteOptions.FLEXIBLE, requests::look);
    }

    private void look(Execution result) {
        ResultRow row = result.next();
        if (row == null || !(row.value().get("asked") instanceof Value.Struct logs)) {
            return;
        }
        Value asked = logs.get("requested_at");
        if (asked.equals(Value.MISSING) || asked.equals(Value.NULL) || asked.equals(logs.get("answered"))) {
            return;
        }
        if (!LogRouter.INSTANCE.isKept()) {
            LOG.warn("A server requested the log of this device, but this process writes no log files");
            return;
        }
        try {
            answer(asked);
            LOG.info("Sending the log of this device to the server, as requested at {}", Json.write(asked));
        } catch (IOException | IbidException e) {
            if (!database.isClosed()) {
                LOG.warn("Cannot send the log of this device to the server that requested it: {}", e.getMessage());
            }
        }
    }

    private void answer(Value asked) throws IOException {
        Path folder = database.directory().resolve(LogRouter.FOLDER);
        Path archive = folder.resolve("archive.gz");
        Files.createDirectories(folder);
        Files.deleteIfExists(archive); // of a process that was killed
        SealedFile file = SealedFile.temporary(archive, database.cipher().encrypts());
        try {
            try (OutputStream out = file.write()) {
                LogRouter.INSTANCE.export(out);
            }
            try (InputStream in = file.read();
                    HeldContent content = database.attachments().add(in)) {
                answer(asked, content);
            }
        } finally {
            Files.deleteIfExists(archive);
        }
    }

    private void answer(Value asked, HeldContent content) {
        String now = Instant.now().toString();
        Value.Struct metadata = Value.Struct.builder()
                .put("name", Value.of("logs-" + now.replace(':', '-') + ".jsonl.gz"))
                .build();
        Value.Struct arguments = Value.Struct.builder()
                .put("device", device)
                .put("asked", asked)
                .put("now", Value.of(now))
                .put("logs", AttachmentToken.of(content.id(), content.length(), metadata))
                .build();
        database.execute(ANSWER, arguments, ExecuteOptions.FLEXIBLE).close();
    }
}
