package io.ibid.web.device;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.Content;
import io.ibid.core.attachment.Upload;
import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.runtime.device.LogRequest;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.runtime.statement.StatementRunner;
import org.slf4j.Logger;

/** Answers each {@link LogRequest} with the latest lines. After a failure, the device's next report causes a retry. */
final class LogUploads {
    private static final Logger LOG = Logs.of(LogUploads.class);

    private final StatementRunner runner;
    private final Database database;
    private final EngineLog log;
    private final String peerKey;
    private boolean isAnswering;

    LogUploads(StatementRunner runner, EngineLog log) {
        this.runner = runner;
        this.database = runner.database();
        this.log = log;
        this.peerKey = database.presence().own().toString();
    }

    void start(Timers timers) {
        database.listen(commit -> {
            if (commit.collections().contains(DocumentKey.SMALL_PEER_INFO)) {
                timers.after(0, this::check);
            }
        });
    }

    private void check() {
        if (isAnswering) {
            return;
        }
        try (Execution report =
                statement(LogRequest.READ, LogRequest.readArguments(peerKey)).read()) {
            LogRequest request = LogRequest.of(report.next());
            if (request != null) {
                storeArchive(request);
            }
        } catch (IbidException e) {
            fail(e);
        }
    }

    private void storeArchive(LogRequest request) {
        isAnswering = true;
        byte[] archive = log.archive();
        Upload upload = database.attachments().upload();
        try {
            upload.write(archive, 0, archive.length);
            upload.finish();
        } catch (IbidException e) {
            upload.close();
            throw e;
        }
        database.attachments().add(upload, added -> {
            upload.close();
            switch (added) {
                case Attachments.Added.Kept(Content content) -> answer(request, content);
                case Attachments.Added.Failed(Throwable cause) -> fail(cause);
            }
        });
    }

    private void answer(LogRequest request, Content archive) {
        Value.Struct arguments = request.answerArguments(peerKey, archive.id(), archive.length());
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            statement(LogRequest.ANSWER, arguments)
                                    .runIn(transaction)
                                    .close();
                            return transaction.seal();
                        },
                        decided -> {
                            database.attachments().unpin(archive.id());
                            isAnswering = false;
                            if (decided instanceof Decided.Failed(Throwable cause)) {
                                fail(cause);
                            }
                        });
    }

    private StatementRun statement(String text, Value.Struct arguments) {
        return runner.rerun(runner.prepare(text, ExecuteOptions.FLEXIBLE), arguments, ExecuteOptions.FLEXIBLE);
    }

    private void fail(Throwable cause) {
        isAnswering = false;
        LOG.warn("Cannot send the log of this device to the server that requested it: {}", cause.getMessage());
    }
}
