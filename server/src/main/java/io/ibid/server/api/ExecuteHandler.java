package io.ibid.server.api;

import static io.ibid.core.threshold.ServerThreshold.HTTP_COMMIT_WAIT_MS;

import io.ibid.server.audit.Actor;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.audit.StatementAudit;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Answer;
import io.ibid.server.http.BodyBudget;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.RequestBody;
import io.ibid.server.http.StatementAnswer;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import org.jspecify.annotations.Nullable;

/** Serves one request to execute a statement, from its headers to its answer. Runs in the connection's thread. */
public final class ExecuteHandler {
    private final PerDatabase<ServedDatabase> databases;
    private final StatementPool pool;
    private final AuditLog audit;
    private final StatementRunner runner = new StatementRunner();

    public ExecuteHandler(PerDatabase<ServedDatabase> databases, StatementPool pool, AuditLog audit) {
        this.databases = databases;
        this.pool = pool;
        this.audit = audit;
    }

    public void execute(Exchange exchange) throws InterruptedException {
        exchange.principal().requireUnrestricted();
        Format format = exchange.responseFormat();
        try (Answer answer = run(exchange, format)) {
            exchange.send(answer, format);
        }
    }

    private Answer run(Exchange exchange, Format format) throws InterruptedException {
        ServedDatabase database = databases.of(exchange.database());
        Principal principal = exchange.principal();
        boolean strict = exchange.isStrict();
        Format bodyFormat = exchange.bodyFormat();
        StatementAudit statementAudit = new StatementAudit(audit, Actor.of(exchange));
        Long atLeast = transactionId(exchange);
        try (BodyBudget.Share memory = exchange.bodyMemory()) {
            byte[] body = RequestBody.read(exchange.request(), memory);
            Deadline deadline = Deadline.ofRequest();
            if (atLeast != null) {
                awaitCommit(database, atLeast);
            }
            principal.requireValid();
            return pool.run(
                    interest -> runner.run(
                            body,
                            new StatementRunner.Job(
                                    database,
                                    principal,
                                    strict,
                                    bodyFormat,
                                    format,
                                    deadline,
                                    interest::isGone,
                                    statementAudit)),
                    deadline,
                    exchange.client());
        }
    }

    private static @Nullable Long transactionId(Exchange exchange) {
        String text = exchange.header(StatementAnswer.TRANSACTION_ID);
        if (text == null) {
            return null;
        }
        try {
            return Long.valueOf(text.strip());
        } catch (NumberFormatException e) {
            throw new Failure(400, "http/invalid-header", "X-DITTO-TXN-ID must be an integer, not " + text).refusal();
        }
    }

    private static void awaitCommit(ServedDatabase database, long commitId) throws InterruptedException {
        if (HTTP_COMMIT_WAIT_MS.observe(!database.awaitCommit(commitId, HTTP_COMMIT_WAIT_MS.value()))) {
            throw new Failure(
                            404,
                            "http/transaction-not-available",
                            "transaction " + commitId + " did not become available on this peer within "
                                    + HTTP_COMMIT_WAIT_MS.value() + " ms")
                    .refusal();
        }
    }
}
