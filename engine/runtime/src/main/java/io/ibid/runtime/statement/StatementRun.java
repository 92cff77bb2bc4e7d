package io.ibid.runtime.statement;

import io.ibid.core.database.requests.Request;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.execution.Schema;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * One run of a statement that is prepared and authorized. Its owner calls the method for its {@link #kind}, and does
 * all waiting. The run is in {@code system:active_requests} until {@link #finish}, {@link #fail} or the last row of a
 * read. One thread at a time.
 */
public final class StatementRun {
    private final StatementRunner runner;
    private final Statement statement;
    private final Value.Struct arguments;
    private final ExecuteOptions how;
    private final @Nullable Request request;
    private @Nullable StatementLimits limits;
    private @Nullable RunContext context;

    StatementRun(
            StatementRunner runner,
            Statement statement,
            Value.Struct arguments,
            ExecuteOptions how,
            @Nullable Request request) {
        this.runner = runner;
        this.statement = statement;
        this.arguments = arguments;
        this.how = how;
        this.request = request;
    }

    public StatementKind kind() {
        return statement.kind();
    }

    public ExecuteOptions options() {
        return how;
    }

    /** Returns the limits of this run. The time limit counts from the first call. */
    public StatementLimits limits() {
        if (limits == null) {
            limits = runner.limits(how, request, this::context);
        }
        return limits;
    }

    /** The context is created on first use, since the login may change while a write waits for the lock. */
    private RunContext context() {
        if (context == null) {
            context = runner.context(how);
        }
        return context;
    }

    /** Reads the newest published snapshot. The execution keeps the database open until it is closed. */
    public Execution read() {
        StatementLimits limited = limits();
        runner.host().beginRead();
        ResourceShare.Permit permit = limited.follow(how.share().beginRead());
        Runnable leave = () -> {
            permit.close();
            runner.host().endRead();
        };
        try {
            return readPublished(leave);
        } catch (Throwable e) {
            leave.run();
            throw e;
        }
    }

    private Execution readPublished(Runnable onClosed) {
        Published snapshot = runner.database().published();
        try {
            how.guard().accept(snapshot);
            return new Execution(readFrom(sourceOf(snapshot)), snapshot.commitId(), request, () -> {
                snapshot.close();
                onClosed.run();
            });
        } catch (Throwable e) {
            snapshot.close();
            throw e;
        }
    }

    Result readFrom(Source source) {
        return statement.execute(source, arguments, limits());
    }

    private Source sourceOf(Published snapshot) {
        return snapshot.source(runner.database().settings().reading());
    }

    /** Runs the statement in a transaction. The caller holds the write lock. */
    public Result runIn(Transaction transaction) {
        how.guard().accept(transaction.base());
        transaction.setAuthor(how.permissions());
        transaction.setIssuer(how.issuer());
        if (!statement.isReadOnly() && statement.calls(PeerFunction.SUBSCRIBED)) {
            context().requireSubscriptions();
        }
        if (!statement.isReadOnly()) {
            how.share().requestRecord(transaction.base()).forEach(transaction::put);
        }
        return statement.execute(context().checked(transaction), arguments, limits());
    }

    /** Runs SHOW or ALTER SYSTEM. */
    public Result configure(Settings settings) {
        return statement.execute(settings, arguments, limits());
    }

    /** Runs EXECUTE FUNCTION. */
    public Result call(Procedures procedures) {
        return statement.execute(procedures, arguments, limits());
    }

    /** Runs CREATE INDEX or DROP INDEX without a snapshot, and ADVISE AND PROVISION with one. */
    Result changeIndexes(@Nullable Published snapshot, Schema schema) {
        return snapshot == null
                ? statement.execute(schema, arguments, limits())
                : statement.execute(sourceOf(snapshot), schema, arguments, limits());
    }

    /** Ends a run that has succeeded. */
    public void finish() {
        if (request != null) {
            request.end(null);
        }
    }

    /** Ends a run whose result is complete and durable. */
    @RetriedOnFullHeap
    public Execution finish(Result result, long commitId) {
        // The write has taken effect, so a full heap must not fail the statement.
        finish();
        return new Execution(result, commitId, request, () -> {});
    }

    public void fail(Throwable cause) {
        if (request != null) {
            request.end(cause);
        }
    }
}
