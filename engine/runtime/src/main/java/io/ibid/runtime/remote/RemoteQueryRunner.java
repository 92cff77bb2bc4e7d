package io.ibid.runtime.remote;

import io.ibid.core.auth.Grant;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.RequestHandler;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.runtime.statement.StatementRunner;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the remote queries that this device receives, two at a time. The queue needs no bound here, because
 * {@link io.ibid.core.remote.RemoteQueries} limits the requests of each server, and
 * {@link io.ibid.core.remote.RoutedQueries} limits the tunnels. Loop only.
 */
public final class RemoteQueryRunner implements RequestHandler {
    private static final int RUNNING_MAX = 2;

    private final StatementRunner runner;
    private final Function<Caller, Procedures> procedures;
    private final Executor loop;
    private final Executor executor;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    /** @param executor runs the queries. A slow task on it must delay neither sync nor the application */
    public RemoteQueryRunner(
            StatementRunner runner, Function<Caller, Procedures> procedures, Executor loop, Executor executor) {
        this.runner = runner;
        this.procedures = procedures;
        this.loop = loop;
        this.executor = executor;
    }

    @Override
    public Runnable start(RemoteRequest request, Grant requester, Consumer<RemoteResponse> done) {
        RemoteQueryRules rules =
                new RemoteQueryRules(runner.database().parameters().current());
        RemoteResponse rejection = rules.rejection();
        if (rejection != null) {
            done.accept(rejection);
            return () -> {};
        }
        AtomicBoolean isCancelled = new AtomicBoolean();
        ExecuteOptions how = rules.options(request, requester, isCancelled::get);
        Runnable query = () -> {
            RemoteResponse response = respond(request, how, rules);
            loop.execute(() -> {
                running--;
                startWaiting();
                if (!isCancelled.get()) {
                    done.accept(response);
                }
            });
        };
        waiting.add(query);
        startWaiting();
        return () -> {
            isCancelled.set(true);
            waiting.remove(
                    query); // a cancelled request no longer counts against the limits, so it must not stay queued
        };
    }

    private void startWaiting() {
        while (running < RUNNING_MAX && !waiting.isEmpty()) {
            running++;
            executor.execute(waiting.remove());
        }
    }

    /** Runs on the executor, and turns any failure into an error response. */
    private RemoteResponse respond(RemoteRequest request, ExecuteOptions how, RemoteQueryRules rules) {
        try (Execution execution = execute(runner.begin(request.statement(), request.arguments(), how))) {
            return rules.response(execution);
        } catch (RuntimeException | Error e) {
            return RemoteQueryRules.failure(e);
        }
    }

    /** The statement is authorized, so it either reads or calls a function. */
    private Execution execute(StatementRun run) {
        try {
            return run.kind().needs() == StatementKind.Needs.PROCEDURES
                    ? run.finish(run.call(procedures.apply(run.options().caller())), 0)
                    : run.read();
        } catch (RuntimeException | Error e) {
            run.fail(e);
            throw e;
        }
    }
}
