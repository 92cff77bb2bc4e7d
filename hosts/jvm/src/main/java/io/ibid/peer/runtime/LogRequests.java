package io.ibid.peer.runtime;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.attachment.HeldContent;
import io.ibid.runtime.device.LogRequest;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/** Answers each {@link LogRequest} with the log files of this process. One thread. */
final class LogRequests {
    private static final Logger LOG = Logs.of(LogRequests.class);

    private final OpenDatabase database;

    private LogRequests(OpenDatabase database) {
        this.database = database;
    }

    /** Answers from now on, until the database is closed. */
    static void answer(OpenDatabase database) {
        LogRequests requests = new LogRequests(database);
        database.observe(
                LogRequest.READ, LogRequest.readArguments(database.peerKey()), ExecuteOptions.FLEXIBLE, requests::look);
    }

    private void look(Execution result) {
        LogRequest request = LogRequest.of(result.next());
        if (request == null) {
            return;
        }
        if (!LogRouter.INSTANCE.isKept()) {
            LOG.warn("A server requested the log of this device, but this process writes no log files");
            return;
        }
        try {
            answer(request);
            LOG.info(
                    "Sending the log of this device to the server, as requested at {}",
                    Json.write(request.requestedAt()));
        } catch (IOException | IbidException e) {
            if (!database.isClosed()) {
                LOG.warn("Cannot send the log of this device to the server that requested it: {}", e.getMessage());
            }
        }
    }

    private void answer(LogRequest request) throws IOException {
        Path folder = database.directory().resolve(LogRouter.FOLDER);
        Path archive = folder.resolve("archive.gz");
        DurableDirectory.create(folder);
        Files.deleteIfExists(archive); // of a process that was killed
        SealedFile file = SealedFile.temporary(archive, database.cipher().encrypts());
        try {
            try (OutputStream out = file.write()) {
                LogRouter.INSTANCE.export(out);
            }
            try (InputStream in = file.read();
                    HeldContent content = database.attachments().add(in)) {
                Value.Struct arguments = request.answerArguments(database.peerKey(), content.id(), content.length());
                database.execute(LogRequest.ANSWER, arguments, ExecuteOptions.FLEXIBLE)
                        .close();
            }
        } finally {
            Files.deleteIfExists(archive);
        }
    }
}
