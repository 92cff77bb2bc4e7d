package io.ibid.peer.runtime.remote;

import io.ibid.core.auth.Grant;
import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.RequestHandler;
import io.ibid.core.remote.ResponseRows;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.Caller;
import io.ibid.peer.runtime.statement.ExecuteOptions;
import io.ibid.peer.runtime.statement.Execution;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.runtime.thread.StatementThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the remote queries that this device receives, on threads of its own, so that a slow query delays neither sync nor the application. The
 * queue needs no bound here, because {@link io.ibid.core.remote.RemoteQueries} limits the running requests of each server, and
 * {@link io.ibid.core.remote.RoutedQueries} the tunnels.
 */
public final class RemoteQueryExecutor implements RequestHandler, AutoCloseable {
    private static final Logger LOG = Logs.of(RemoteQueryExecutor.class);
    private static final int THREADS = 2;

    private final Database database;
    private final Loop loop;
    private final Statements statements;
    private final ThreadPoolExecutor threads;

    /** Handles requests from now on. */
    public static RemoteQueryExecutor register(Database database, Loop loop, Statements statements) {
        RemoteQueryExecutor executor = new RemoteQueryExecutor(database, loop, statements);
        loop.runSoon(() -> database.remoteQueries().setHandler(executor));
        return executor;
    }

    private RemoteQueryExecutor(Database database, Loop loop, Statements statements) {
        this.database = database;
        this.loop = loop;
        this.statements = statements;
        this.threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                StatementThread.factory("ibid-remote-query-"));
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public Runnable start(RemoteRequest request, Grant requester, Consumer<RemoteResponse> done) {
        ParameterValues values = database.parameters().current();
        if (!values.get(Catalogue.ENABLE_REMOTE_QUERY)) {
            done.accept(new RemoteResponse.Failed(
                    ErrorCode.QUERY_UNSUPPORTED.text(),
                    "this device does not run remote queries: enable_remote_query is false there"));
            return () -> {};
        }
        Caller caller = requester.isServer() || values.get(Catalogue.REMOTE_QUERY_TRUST_PEERS)
                ? Caller.SERVER
                : Caller.SMALL_PEER;
        AtomicBoolean cancelled = new AtomicBoolean();
        Runnable task = () -> {
            RemoteResponse response = run(request, caller, values, cancelled::get);
            loop.runSoonWhileOpen(() -> done.accept(response));
        };
        threads.execute(task);
        return () -> {
            cancelled.set(true);
            threads.remove(task); // a cancelled request no longer counts against the limits, so it must not stay queued
        };
    }

    private RemoteResponse run(
            RemoteRequest request, Caller caller, ParameterValues values, BooleanSupplier cancelled) {
        long bytesMax = values.get(Catalogue.REMOTE_QUERY_RESPONSE_SIZE_LIMIT_BYTES);
        ExecuteOptions how = new ExecuteOptions(
                request.strict(),
                TimeUnit.SECONDS.toMillis(values.get(Catalogue.REMOTE_QUERY_REQUEST_TIMEOUT_SECS)),
                cancelled,
                caller);
        try (Execution execution = statements.execute(request.statement(), request.arguments(), how)) {
            ResponseRows.Writer rows = new ResponseRows.Writer();
            for (ResultRow row = execution.next(); row != null; row = execution.next()) {
                rows.add(row.value());
                if (rows.size() > bytesMax) {
                    throw new IbidException(
                            ErrorCode.QUERY_EXECUTION,
                            "the response takes more than " + bytesMax
                                    + " bytes (remote_query_response_size_limit_bytes); LIMIT its rows");
                }
            }
            return new RemoteResponse.Rows(rows.finish(summary(execution.warnings(), execution.warningsTotal())));
        } catch (IbidException e) {
            return new RemoteResponse.Failed(e.code().text(), String.valueOf(e.getMessage()));
        } catch (Throwable e) { // the requester gets an error response, and the thread survives
            LOG.error("A remote query failed", e);
            return new RemoteResponse.Failed(
                    ErrorCode.QUERY_EXECUTION.text(), "the remote query failed on the device; see the device's log");
        }
    }

    private static Value.Struct summary(List<Warning> warnings, long total) {
        List<Value> rows = new ArrayList<>();
        for (Warning warning : warnings) {
            @Nullable Value id = warning.id();
            rows.add(Value.Struct.builder()
                    .put("_id", id == null ? Value.MISSING : id)
                    .put("description", Value.of(warning.description()))
                    .build());
        }
        return Value.Struct.builder()
                .put("warnings", new Value.Array(rows))
                .put("totalWarningsCount", Value.of(total))
                .build();
    }

    /** After the last session has ended. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
