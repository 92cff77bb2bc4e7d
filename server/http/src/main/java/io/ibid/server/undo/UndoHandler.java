package io.ibid.server.undo;

import io.helidon.http.HeaderNames;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.Databases;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.feed.Connectors;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.EventStream;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import io.ibid.server.routing.Exchange;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /api/v5/undo}. It has no time limit. The work runs on a thread of its own, while the connection's thread
 * watches the client, and sends it the progress if it accepts events.
 */
public final class UndoHandler {
    private static final Failure STOPPING = new Failure(503, "http/unavailable", "the server is stopping");
    private static final Failure CLIENT_GONE = new Failure(503, "http/unavailable", "the client has disconnected");

    /** The pauses add up to 40 s, which is more than twice the backoff of a connector's waiting writes. */
    private static final int IDLE_ROUNDS_MAX = 200;

    private final @Nullable PerDatabase<DatabaseArchive> archives;
    private final PerDatabase<Connectors> connectors;
    private final PerDatabase<UndoWorker> workers;
    private final String whyNoArchive;
    private final AuditLog audit;

    private volatile boolean isStopping;

    /** @param archives null if the server has no archive */
    public UndoHandler(
            Databases databases,
            PerDatabase<Connectors> connectors,
            @Nullable PerDatabase<DatabaseArchive> archives,
            boolean isCluster,
            AuditLog audit) {
        this.connectors = connectors;
        this.archives = archives;
        this.workers = databases.attach(database -> new UndoWorker());
        this.audit = audit;
        if (isCluster) {
            this.whyNoArchive =
                    "the leader of this database runs without --archive. If another server has archived the mistake, restart this one with --archive. Otherwise restore a backup into another folder, and import from there";
        } else if (databases.isServer()) {
            this.whyNoArchive = "this server runs without --archive. Restore a backup into another folder, and import"
                    + " from there";
        } else {
            this.whyNoArchive = "a device has none. Run the undo on its server";
        }
    }

    /** Cancels the running undos, which could outlast a drain. */
    public void stop() {
        isStopping = true;
    }

    public void undo(Exchange exchange) throws InterruptedException {
        Value body = exchange.readBody();
        UndoRequest request = UndoRequest.parse(body);
        if (archives == null) {
            throw Failure.conflict("an undo needs an archive, and " + whyNoArchive)
                    .rejection();
        }
        if (request.isApplied()) {
            exchange.beginCommits();
        }
        UndoRun run = new UndoRun(
                exchange.database().open(),
                archives.of(exchange.database())::openSpan,
                connectors.of(exchange.database()).beginUndo(),
                request,
                UndoHandler::pause);
        String action = request.isApplied() ? "undo" : "undo.preview";
        if (!Objects.requireNonNullElse(exchange.header(HeaderNames.ACCEPT), "").contains("text/event-stream")) {
            exchange.sendJson(200, execute(exchange, run, action, body, progress -> {}));
            return;
        }
        EventStream events = new EventStream(exchange.response());
        try {
            Value report = execute(exchange, run, action, body, progress -> events.send(field("progress", progress)));
            events.send(field("report", report));
        } catch (Rejection rejection) {
            Failure failure = exchange.guarded(rejection.failure());
            audit.recordFailure(exchange, action, failure.description());
            events.send(field("error", failure.toValue()));
        }
        events.end();
    }

    private static boolean pause(int idleRounds) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2L * (idleRounds + 1)));
        return idleRounds < IDLE_ROUNDS_MAX;
    }

    private static Value field(String name, Value value) {
        return Value.Struct.builder().put(name, value).build();
    }

    /** Returns or throws only after the run has ended. The audit log also gets a run that has failed halfway. */
    private Value.Struct execute(Exchange exchange, UndoRun run, String action, Value body, Consumer<Value> progress)
            throws InterruptedException {
        UndoWorker worker = workers.of(exchange.database());
        Future<Value.Struct> running = worker.start(run);
        Value.Struct report = null;
        try {
            report = await(exchange, run, running, progress);
            return report;
        } finally {
            worker.end(run, CLIENT_GONE);
            if (report != null || run.written() > 0) {
                audit.record(
                        exchange,
                        action,
                        Value.Struct.builder()
                                .put("request", body)
                                .put("span", report == null ? Value.NULL : report.get("span"))
                                .put("written", Value.of(run.written()))
                                .put("complete", Value.of(report != null))
                                .build());
            }
        }
    }

    private Value.Struct await(Exchange exchange, UndoRun run, Future<Value.Struct> report, Consumer<Value> progress)
            throws InterruptedException {
        exchange.client().begin();
        while (true) {
            try {
                return report.get(ClientWatch.CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException running) {
                if (exchange.client().isGone()) {
                    throw new ClientGoneException();
                }
                if (isStopping || !exchange.principal().isValid()) {
                    workers.of(exchange.database())
                            .end(
                                    run,
                                    isStopping ? STOPPING : exchange.principal().invalidated());
                }
                progress.accept(run.progress());
            } catch (ExecutionException e) {
                throw explain(run, Objects.requireNonNullElse(e.getCause(), e)).rejection();
            }
        }
    }

    private static Failure explain(UndoRun run, Throwable cause) {
        Failure cancellation = run.cancellation();
        Failure failure = cancellation == null ? Failure.of(cause, Deadline.ofRequest()) : cancellation;
        return run.written() == 0 || run.hasWrittenAll()
                ? failure
                : failure.describedAs("the undo has stopped after " + run.written()
                        + " documents, and continues if you repeat it: " + failure.description());
    }
}
