package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_COMMIT_WAIT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_INLINE_BODY_BYTES;

import io.ibid.core.error.IbidException;
import io.ibid.server.audit.Actor;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.audit.StatementAudit;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.BodyMemory;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.Limits;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Rejection;
import io.ibid.server.http.RequestBody;
import io.ibid.server.http.StatementResponse;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The common part of the routes that run statements: memory for the body, {@code X-DITTO-TXN-ID}, the deadline and the
 * pool. Thread-safe.
 */
public final class StatementRequests {
    /** How often a statement runs if a membership of its user ends each time. */
    private static final int ATTEMPTS = 3;

    private final PerDatabase<ServedDatabase> databases;
    private final StatementPool pool;
    private final AuditLog audit;
    private final StatementRunner runner = new StatementRunner();
    private final Placements placements = new Placements();

    /**
     * What a request runs, and where.
     *
     * @param task must not throw
     * @param parsed the body, if it was parsed to find the placement
     */
    private record Work(
            Placement placement,
            Function<Job, ApiResponse> task,
            @Nullable ParsedBody parsed) implements AutoCloseable {
        static Work onPool(Function<Job, ApiResponse> task) {
            return new Work(Placement.POOL, task, null);
        }

        @Override
        public void close() {
            if (parsed != null) {
                parsed.close();
            }
        }
    }

    public StatementRequests(PerDatabase<ServedDatabase> databases, StatementPool pool, AuditLog audit) {
        this.databases = databases;
        this.pool = pool;
        this.audit = audit;
    }

    StatementRunner runner() {
        return runner;
    }

    /** Serves {@code store/execute}. */
    public void execute(Exchange exchange) throws InterruptedException {
        StatementAudit statementAudit = new StatementAudit(audit, Actor.of(exchange));
        boolean strict = exchange.isStrict();
        Format format = exchange.responseFormat();
        try (ApiResponse response = perform(exchange, strict, format, body -> place(body, exchange, statementAudit))) {
            exchange.send(response, format);
        }
    }

    /**
     * Chooses where the statement of a body runs. While credentials compete, all statements run on the pool, because
     * admission control shares the processors at that handoff.
     */
    private Work place(byte[] body, Exchange exchange, StatementAudit statementAudit) {
        Work unparsed = Work.onPool(job -> runner.run(body, job, statementAudit));
        if (HTTP_INLINE_BODY_BYTES.isExceededBy(body.length) || exchange.share().isContended()) {
            return unparsed;
        }
        ParsedBody parsed = null;
        try {
            parsed = exchange.share().parse(exchange.bodyFormat(), body);
            ExecuteRequest request = ExecuteRequest.of(parsed.value());
            Placements.Key key = new Placements.Key(exchange.database().id(), request.statement());
            return new Work(
                    placements.of(key),
                    job -> {
                        long startNs = System.nanoTime();
                        ApiResponse response = runner.run(request, body, job, statementAudit);
                        if (response instanceof StatementResponse statement) {
                            placements.onFinished(
                                    key,
                                    statement.summary(),
                                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
                        }
                        return response;
                    },
                    parsed);
        } catch (RuntimeException | StackOverflowError malformed) { // the runner fails in the same way, and reports it
            if (parsed != null) {
                parsed.close();
            }
            return unparsed;
        }
    }

    /** Returns whether the body of a request to {@code execute} is already buffered, and its statement only reads. */
    public static boolean isKnownToRead(Exchange exchange) {
        if (RequestBody.buffered(exchange.request()) == null) {
            return false;
        }
        try (BodyMemory memory = exchange.bodyMemory();
                ParsedBody body = exchange.share().parse(exchange.bodyFormat(), exchange.readBytes(memory))) {
            return ServedOpenDatabase.typeOfText(ExecuteRequest.of(body.value()).statement()) == QueryType.SELECT;
        } catch (Rejection | IbidException malformed) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Sends the result of {@link #run}, in the format that the client accepts. */
    void serve(Exchange exchange, boolean strict, BiFunction<byte[], Job, ApiResponse> task)
            throws InterruptedException {
        Format format = exchange.responseFormat();
        try (ApiResponse response = run(exchange, strict, format, task)) {
            exchange.send(response, format);
        }
    }

    /**
     * Reads the body on the connection's thread, and waits while a thread of the pool builds the response.
     *
     * @param task must not throw
     */
    ApiResponse run(Exchange exchange, boolean strict, Format format, BiFunction<byte[], Job, ApiResponse> task)
            throws InterruptedException {
        return perform(exchange, strict, format, body -> Work.onPool(job -> task.apply(body, job)));
    }

    private ApiResponse perform(Exchange exchange, boolean strict, Format format, Function<byte[], Work> workOfBody)
            throws InterruptedException {
        ServedDatabase database = databases.of(exchange.database());
        Format bodyFormat = exchange.bodyFormat();
        Limits limits = exchange.limits();
        Long atLeast = transactionId(exchange);
        try (BodyMemory memory = exchange.bodyMemory()) {
            byte[] body = exchange.readBytes(memory);
            Deadline deadline = Deadline.ofRequest(limits);
            if (atLeast != null) {
                awaitCommit(database, atLeast);
            }
            return withPresentSets(exchange, principal -> {
                try (Work work = workOfBody.apply(body)) {
                    return pool.run(
                            exchange,
                            deadline,
                            work.placement(),
                            interest -> work.task()
                                    .apply(new Job(
                                            database,
                                            principal,
                                            interest.share(),
                                            strict,
                                            bodyFormat,
                                            format,
                                            limits,
                                            deadline,
                                            interest::isGone,
                                            interest.delegate())));
                }
            });
        }
    }

    private interface Attempt {
        ApiResponse run(Principal principal) throws InterruptedException;
    }

    /** Runs a statement, and runs it again if the end of a membership has made it fail without an effect. */
    private static ApiResponse withPresentSets(Exchange exchange, Attempt attempt) throws InterruptedException {
        for (int count = 1; ; count++) {
            Principal principal = exchange.refreshPrincipal();
            try {
                principal.withoutSets().requireValid();
                return unlessRevoked(attempt.run(principal), exchange);
            } catch (Rejection rejection) {
                if (count == ATTEMPTS
                        || !principal.isFailureOfSets(rejection.failure().status())) {
                    throw rejection;
                }
            }
        }
    }

    /**
     * Replaces the response with an error if the credential has become invalid meanwhile. The exception is a write that
     * may have happened, whose outcome the client must still learn.
     */
    private static ApiResponse unlessRevoked(ApiResponse response, Exchange exchange) {
        if (response instanceof StatementResponse statement
                && statement.summary().type() == QueryType.SELECT) {
            exchange.reportNoEffect();
        }
        boolean mayHaveWritten = !exchange.hasNoEffect()
                && (response.status() < 400 || response.status() >= 500)
                && !exchange.principal().isFailureOfSets(response.status());
        if (mayHaveWritten || exchange.principal().isValid()) {
            return response;
        }
        response.close();
        throw exchange.principal().invalidated().rejection();
    }

    private static @Nullable Long transactionId(Exchange exchange) {
        String text = exchange.header(StatementResponse.TRANSACTION_ID);
        if (text == null) {
            return null;
        }
        try {
            return Long.valueOf(text.strip());
        } catch (NumberFormatException e) {
            throw new Failure(400, "http/invalid-header", "X-DITTO-TXN-ID must be an integer, not " + text).rejection();
        }
    }

    private static void awaitCommit(ServedDatabase database, long commitId) throws InterruptedException {
        if (HTTP_COMMIT_WAIT_MS.observe(!database.awaitCommit(commitId, HTTP_COMMIT_WAIT_MS.value()))) {
            throw new Failure(
                            404,
                            "http/transaction-not-available",
                            "transaction " + commitId + " did not become available on this peer within "
                                    + HTTP_COMMIT_WAIT_MS.value() + " ms")
                    .rejection();
        }
    }
}
