package io.ibid.runtime.device;

import io.ibid.core.database.Database;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.attachment.AttachmentDriver;
import io.ibid.runtime.attachment.BlobUpload;
import io.ibid.runtime.attachment.PinnedBlob;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.runtime.statement.StatementRunner;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Uploads the log of this device when a server requests it. Loop only.
 *
 * <p>A request is a time in {@code log_requests.device_logs.requested_at} of the device's report in
 * {@code __small_peer_info}. The response stands beside it: {@code logs}, an attachment, and {@code answered}, the time
 * of the request. A request is open while the two times differ. So it is answered once, whatever the clocks show and
 * however often the process starts. After a failure, the device's next report causes a retry.
 */
public final class LogUploads {
    private static final Logger LOG = Logs.of(LogUploads.class);
    private static final String READ =
            "SELECT log_requests.device_logs AS asked FROM __small_peer_info WHERE _id = :device";
    private static final String ANSWER = "UPDATE __small_peer_info SET log_requests.device_logs.answered = :asked,"
            + " log_requests.device_logs.uploaded_at = :now, log_requests.device_logs.logs = :logs WHERE _id = :device";

    /** The log that the host keeps. */
    public interface LogArchive {
        /** Writes the log as gzip of JSON lines, and leaves the stream open. Runs off the loop. */
        void writeTo(OutputStream out) throws IOException;
    }

    private enum Phase {
        IDLE,
        /** A request is being read or answered. */
        BUSY,
        /** As {@link #BUSY}, but a report has changed meanwhile, and must be read again. */
        BUSY_AND_OUTDATED
    }

    private final StatementRunner runner;
    private final Database database;
    private final Env env;
    private final AttachmentDriver attachments;
    private final Supplier<@Nullable LogArchive> archives;
    private Phase phase = Phase.IDLE;

    /** The last request that found no log, so that it causes only one warning. */
    private Value warnedRequest = Value.MISSING;

    /** @param archives returns null while the host keeps no log */
    public LogUploads(
            StatementRunner runner, Env env, AttachmentDriver attachments, Supplier<@Nullable LogArchive> archives) {
        this.runner = runner;
        this.database = runner.database();
        this.env = env;
        this.attachments = attachments;
        this.archives = archives;
    }

    /** Checks for a request after each change of a report. */
    public void start() {
        database.listen(commit -> {
            if (commit.collections().contains(DocumentKey.SMALL_PEER_INFO)) {
                check();
            }
        });
    }

    /** Answers the open request, if there is one. It may have been left by an earlier process. */
    public void check() {
        if (phase != Phase.IDLE) {
            phase = Phase.BUSY_AND_OUTDATED;
            return;
        }
        phase = Phase.BUSY;
        List<Value> open = new ArrayList<>();
        env.offload().run(() -> readRequest(open), failure -> {
            if (open.isEmpty()) {
                end(failure);
            } else {
                upload(open.getFirst());
            }
        });
    }

    /** Adds the time of the open request to the list. */
    private void readRequest(List<Value> open) {
        try (Published now = database.published()) {
            if (!now.collections().contains(DocumentKey.SMALL_PEER_INFO)) {
                return; // the statement would delay the first sync of a device that has never reported
            }
        }
        try (Execution report = statement(READ, Value.Struct.EMPTY).read()) {
            ResultRow row = report.next();
            if (row != null && row.value().get("asked") instanceof Value.Struct logs) {
                Value asked = logs.get("requested_at");
                if (!asked.equals(Value.MISSING) && !asked.equals(Value.NULL) && !asked.equals(logs.get("answered"))) {
                    open.add(asked);
                }
            }
        }
    }

    private void upload(Value requestedAt) {
        LogArchive archive = archives.get();
        if (archive == null) {
            if (!requestedAt.equals(warnedRequest)) {
                warnedRequest = requestedAt;
                LOG.warn("A server requested the log of this device, but this process writes no log files");
            }
            end(null);
            return;
        }
        BlobUpload upload = attachments.upload();
        env.offload().run(() -> write(archive, upload), failure -> {
            if (failure != null) {
                endUpload(upload, failure);
            } else {
                attachments.add(upload, blob -> answer(requestedAt, upload, blob), cause -> endUpload(upload, cause));
            }
        });
    }

    private static void write(LogArchive archive, BlobUpload upload) {
        try {
            archive.writeTo(upload);
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
        upload.finish();
    }

    private void answer(Value requestedAt, BlobUpload upload, PinnedBlob archive) {
        String now = Instant.ofEpochMilli(env.clock().wallMs()).toString();
        Value.Struct metadata =
                Value.Struct.EMPTY.with("name", Value.of("logs-" + now.replace(':', '-') + ".jsonl.gz"));
        Value.Struct arguments = Value.Struct.builder()
                .put("asked", requestedAt)
                .put("now", Value.of(now))
                .put("logs", AttachmentToken.of(archive.id(), archive.length(), metadata))
                .build();
        database.writer().submit(head -> writeAnswer(head, arguments), decided -> {
            archive.close();
            if (decided instanceof Decided.Failed(Throwable cause)) {
                endUpload(upload, cause);
            } else {
                LOG.info("Sending the log of this device to the server, as requested at {}", Json.write(requestedAt));
                endUpload(upload, null);
            }
        });
    }

    private Change writeAnswer(Head head, Value.Struct arguments) {
        Transaction transaction = head.transaction(database.settings().writing());
        statement(ANSWER, arguments).runIn(transaction).close();
        return transaction.seal();
    }

    private StatementRun statement(String text, Value.Struct arguments) {
        Value device = Value.of(database.presence().own().toString());
        return runner.rerun(
                runner.prepare(text, ExecuteOptions.FLEXIBLE),
                arguments.with("device", device),
                ExecuteOptions.FLEXIBLE);
    }

    private void endUpload(BlobUpload upload, @Nullable Throwable failure) {
        env.offload().run(upload::close, closeFailure -> end(failure == null ? closeFailure : failure));
    }

    private void end(@Nullable Throwable failure) {
        boolean isClosing = failure instanceof IbidException known && known.code() == ErrorCode.STORE_CLOSED;
        if (failure != null && !isClosing) {
            LOG.warn("Cannot send the log of this device to the server that requested it: {}", failure.getMessage());
        }
        boolean isOutdated = phase == Phase.BUSY_AND_OUTDATED;
        phase = Phase.IDLE;
        if (isOutdated && !isClosing) {
            check();
        }
    }
}
