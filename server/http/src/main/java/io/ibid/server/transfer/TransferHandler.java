package io.ibid.server.transfer;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.api.ServedDatabase;
import io.ibid.server.audit.Actor;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.audit.StatementAudit;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Limit;
import io.ibid.server.http.Rejection;
import io.ibid.server.http.RequestBody;
import io.ibid.server.http.Spool;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /api/v5/import} and {@code GET /api/v5/export}. The file is buffered on disk, so a slow client costs no
 * memory and holds no snapshot. The work runs on a thread of its own, while the connection's thread reports its
 * progress and watches the client.
 */
public final class TransferHandler {
    private static final long REPORT_EVERY_MS = 100;

    private final PerDatabase<ServedDatabase> databases;
    private final AuditLog audit;
    private final ThreadFactory threads = StatementThread.factory("http-transfer-");

    private volatile boolean isStopping;

    public TransferHandler(PerDatabase<ServedDatabase> databases, AuditLog audit) {
        this.databases = databases;
        this.audit = audit;
    }

    /** Cancels the running transfers, which could outlast a drain. */
    public void stop() {
        isStopping = true;
    }

    public void importFile(Exchange exchange) throws InterruptedException {
        FileFormats formats = formats();
        Map<String, String> options = options(exchange);
        Transfer transfer = newTransfer(exchange);
        try (Lease place = exchange.share().take(Resource.TRANSFERS)) {
            SealedFile file = SealedFile.temporary(Files.createTempFile("ibid-upload-", null), transfer.isEncrypted());
            try {
                receive(exchange, file);
                exchange.beginCommits();
                TransferResponse.of(exchange, transfer)
                        .respond(response -> response.sendReport(
                                run(exchange, transfer, response, () -> formats.importFile(file, options, transfer))));
            } finally {
                FileOperations.discard(file.path());
            }
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot use a temporary file for the import: " + e, e);
        }
    }

    private static void receive(Exchange exchange, SealedFile file) throws IOException, InterruptedException {
        Limit limit = exchange.limits().attachmentBytes();
        Supplier<Failure> tooLarge = () -> new Failure(
                413,
                "http/body-too-large",
                "the file is larger than the limit of " + Failure.size(limit.value())
                        + " (--max-attachment); compress it with gzip, or use ibid import");
        try (OutputStream out = file.write()) {
            RequestBody.stream(
                    exchange.request(),
                    limit,
                    tooLarge,
                    body -> exchange.principal().guard(body).transferTo(out));
        }
        exchange.principal().requireValid();
    }

    public void export(Exchange exchange) throws InterruptedException {
        FileFormats formats = formats();
        Map<String, String> options = options(exchange);
        Transfer transfer = newTransfer(exchange);
        try (Lease place = exchange.share().take(Resource.TRANSFERS);
                Spool file = databases.of(exchange.database()).newSpool()) {
            TransferResponse.of(exchange, transfer).respond(response -> {
                Spool exported = run(exchange, transfer, response, () -> {
                    formats.export(writingTo(file), options, transfer);
                    return file;
                });
                Value.Struct.Builder details = Value.Struct.builder();
                options.forEach((name, value) -> details.put(name, Value.of(value)));
                audit.record(exchange, "export", details.build());
                response.sendFile(exported);
            });
        }
    }

    private static OutputStream writingTo(Spool file) {
        return new OutputStream() {
            @Override
            public void write(int value) {
                file.write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                file.write(bytes, offset, length);
            }
        };
    }

    private static FileFormats formats() {
        return ServiceLoader.load(FileFormats.class, FileFormats.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new Failure(
                                501,
                                "http/not-implemented",
                                "the HTTP listener of an application does not import or export files; use ibid import or ibid export with --url")
                        .rejection());
    }

    private static Map<String, String> options(Exchange exchange) {
        Map<String, String> options = new TreeMap<>();
        for (String name : exchange.request().query().names()) {
            List<String> values = exchange.request().query().all(name);
            if (values.size() > 1) {
                throw new IbidException(ErrorCode.VALIDATION, "the parameter " + name + " is given more than once");
            }
            options.put(name, values.isEmpty() ? "" : values.getFirst());
        }
        return options;
    }

    private Transfer newTransfer(Exchange exchange) {
        return new Transfer(
                databases.of(exchange.database()),
                exchange.principal(),
                exchange.share(),
                new StatementAudit(audit, Actor.of(exchange), false),
                exchange.limits());
    }

    /**
     * Runs the work on its own thread. This method returns or throws only after the work has ended, so that the caller
     * can remove its file.
     */
    private <T> T run(Exchange exchange, Transfer transfer, TransferResponse response, Callable<T> work)
            throws InterruptedException {
        FutureTask<T> task = new FutureTask<>(work);
        Thread worker = threads.newThread(task);
        exchange.client().begin();
        worker.start();
        try {
            while (true) {
                try {
                    return task.get(REPORT_EVERY_MS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException running) {
                    if (exchange.client().isGone()) {
                        throw new ClientGoneException();
                    }
                    if (reasonToCancel(exchange) != null) {
                        transfer.cancel();
                    }
                    response.sendProgress();
                } catch (ExecutionException e) {
                    throw explain(transfer.failure(e.getCause() == null ? e : e.getCause()), reasonToCancel(exchange));
                }
            }
        } finally {
            transfer.cancel();
            worker.join();
        }
    }

    private @Nullable Failure reasonToCancel(Exchange exchange) {
        if (isStopping) {
            return new Failure(503, "http/unavailable", "the server is stopping");
        }
        if (exchange.database().isReleased()) {
            return new Failure(503, ErrorCode.STORE_CLOSED.text(), "this server has closed the database");
        }
        return exchange.principal().isValid() ? null : exchange.principal().invalidated();
    }

    /**
     * Combines a failure with the reason for cancelling. The failure of a cancelled import says how many documents were
     * already written, so the message keeps both.
     */
    private static Rejection explain(Failure failure, @Nullable Failure reasonToCancel) {
        return reasonToCancel == null
                ? failure.rejection()
                : reasonToCancel
                        .describedAs(reasonToCancel.description() + ": " + failure.description())
                        .rejection();
    }
}
