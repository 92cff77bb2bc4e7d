package io.ibid.peer.runtime.remote;

import io.ibid.core.auth.Grant;
import io.ibid.core.database.Database;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.RequestHandler;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.runtime.remote.RemoteQueryRules;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs the remote queries that this device receives, on threads of its own, so that a slow query delays neither sync
 * nor the application. The queue needs no bound here, because {@link io.ibid.core.remote.RemoteQueries} limits the
 * running requests of each server, and {@link io.ibid.core.remote.RoutedQueries} the tunnels.
 */
public final class RemoteQueryExecutor implements RequestHandler, AutoCloseable {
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
        RemoteQueryRules rules = new RemoteQueryRules(database.parameters().current());
        RemoteResponse rejection = rules.rejection();
        if (rejection != null) {
            done.accept(rejection);
            return () -> {};
        }
        AtomicBoolean cancelled = new AtomicBoolean();
        Runnable task = () -> {
            RemoteResponse response = run(request, rules.options(request, requester, cancelled::get), rules);
            loop.runSoonWhileOpen(() -> done.accept(response));
        };
        threads.execute(task);
        return () -> {
            cancelled.set(true);
            threads.remove(task); // a cancelled request no longer counts against the limits, so it must not stay queued
        };
    }

    private RemoteResponse run(RemoteRequest request, ExecuteOptions how, RemoteQueryRules rules) {
        try (Execution execution = statements.execute(request.statement(), request.arguments(), how)) {
            return rules.response(execution);
        } catch (Throwable e) { // the requester gets an error response, and the thread survives
            return RemoteQueryRules.failure(e);
        }
    }

    /** After the last session has ended. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
