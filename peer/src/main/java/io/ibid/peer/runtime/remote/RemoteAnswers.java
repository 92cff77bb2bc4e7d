package io.ibid.peer.runtime.remote;

import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.remote.AnswerRows;
import io.ibid.core.remote.Question;
import io.ibid.core.remote.Reply;
import io.ibid.core.remote.Respondent;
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
 * Answers what its server asks this device, on threads of its own: a long answer holds up neither sync nor the application. How many
 * questions come at once is bounded by who asks, see {@link io.ibid.core.remote.Exchange}.
 */
public final class RemoteAnswers implements Respondent, AutoCloseable {
    private static final Logger LOG = Logs.of(RemoteAnswers.class);
    private static final int THREADS = 2;

    private final Database database;
    private final Loop loop;
    private final Statements statements;
    private final ThreadPoolExecutor threads;

    /** Answers from now on. */
    public static RemoteAnswers begin(Database database, Loop loop, Statements statements) {
        RemoteAnswers answers = new RemoteAnswers(database, loop, statements);
        loop.runSoon(() -> database.remoteQueries().answerWith(answers));
        return answers;
    }

    private RemoteAnswers(Database database, Loop loop, Statements statements) {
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
    public Runnable begin(Question question, Consumer<Reply> done) {
        ParameterValues values = database.parameters().current();
        if (!values.get(Catalogue.ENABLE_REMOTE_QUERY)) {
            done.accept(new Reply.Refused(
                    ErrorCode.QUERY_UNSUPPORTED.text(),
                    "this device does not run remote queries: enable_remote_query is false there"));
            return () -> {};
        }
        AtomicBoolean cancelled = new AtomicBoolean();
        threads.execute(() -> {
            Reply reply = answer(question, values, cancelled::get);
            loop.runSoonWhileOpen(() -> done.accept(reply));
        });
        return () -> cancelled.set(true);
    }

    private Reply answer(Question question, ParameterValues values, BooleanSupplier cancelled) {
        long bytesMax = values.get(Catalogue.REMOTE_QUERY_RESPONSE_SIZE_LIMIT_BYTES);
        ExecuteOptions how = new ExecuteOptions(
                question.strict(),
                TimeUnit.SECONDS.toMillis(values.get(Catalogue.REMOTE_QUERY_REQUEST_TIMEOUT_SECS)),
                cancelled,
                Caller.SERVER);
        try (Execution execution = statements.execute(question.statement(), question.arguments(), how)) {
            AnswerRows.Writer rows = new AnswerRows.Writer();
            for (ResultRow row = execution.next(); row != null; row = execution.next()) {
                rows.add(row.value());
                if (rows.size() > bytesMax) {
                    throw new IbidException(
                            ErrorCode.QUERY_EXECUTION,
                            "the response takes more than " + bytesMax
                                    + " bytes (remote_query_response_size_limit_bytes); LIMIT its rows");
                }
            }
            return new Reply.Answered(rows.finish(summary(execution.warnings(), execution.warningsTotal())));
        } catch (IbidException e) {
            return new Reply.Refused(e.code().text(), String.valueOf(e.getMessage()));
        } catch (Throwable e) { // the server hears that it failed, and the thread lives on
            LOG.error("A remote query from the server failed", e);
            return new Reply.Refused(ErrorCode.QUERY_EXECUTION.text(), "the remote query failed on the device; see the device's log");
        }
    }

    private static Value.Struct summary(List<Warning> warnings, long total) {
        List<Value> told = new ArrayList<>();
        for (Warning warning : warnings) {
            @Nullable Value id = warning.id();
            told.add(Value.Struct.builder()
                    .put("_id", id == null ? Value.MISSING : id)
                    .put("description", Value.of(warning.description()))
                    .build());
        }
        return Value.Struct.builder()
                .put("warnings", new Value.Array(told))
                .put("totalWarningsCount", Value.of(total))
                .build();
    }

    /** After the last session has ended. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
