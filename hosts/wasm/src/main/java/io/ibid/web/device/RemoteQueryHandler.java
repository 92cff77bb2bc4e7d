package io.ibid.web.device;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Timers;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.RequestHandler;
import io.ibid.runtime.remote.RemoteQueryRules;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.runtime.statement.StatementRunner;
import java.util.function.Consumer;

/** Runs the remote queries of a server, each as one task. They arrive on the sync link, and need no tunnel. */
record RemoteQueryHandler(StatementRunner runner, Timers timers, Procedures procedures) implements RequestHandler {
    @Override
    public Runnable start(RemoteRequest request, Grant requester, Consumer<RemoteResponse> done) {
        return timers.after(0, () -> done.accept(respond(request, requester)))::cancel;
    }

    private RemoteResponse respond(RemoteRequest request, Grant requester) {
        RemoteQueryRules rules =
                new RemoteQueryRules(runner.database().parameters().current());
        RemoteResponse rejection = rules.rejection();
        if (rejection != null) {
            return rejection;
        }
        ExecuteOptions how = rules.options(request, requester, () -> false);
        try (Execution execution = read(runner.begin(request.statement(), request.arguments(), how))) {
            return rules.response(execution);
        } catch (RuntimeException | Error e) {
            return RemoteQueryRules.failure(e);
        }
    }

    private Execution read(StatementRun run) {
        try {
            return run.kind().needs() == StatementKind.Needs.PROCEDURES
                    ? run.finish(run.call(procedures), 0)
                    : run.read();
        } catch (RuntimeException | Error e) {
            run.fail(e);
            throw e;
        }
    }
}
