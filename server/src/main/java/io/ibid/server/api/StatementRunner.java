package io.ibid.server.api;

import static io.ibid.core.threshold.ServerThreshold.HTTP_CHECK_INTERVAL_ROWS;
import static io.ibid.core.threshold.ServerThreshold.HTTP_RESPONSE_BYTES;
import static io.ibid.core.threshold.ServerThreshold.HTTP_SPOOL_MEMORY_BYTES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.audit.StatementAudit;
import io.ibid.server.http.Answer;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Refusal;
import io.ibid.server.http.Row;
import io.ibid.server.http.Spool;
import io.ibid.server.http.StatementAnswer;
import io.ibid.server.http.Summary;
import io.ibid.server.routing.Principal;
import java.util.function.BooleanSupplier;

/**
 * What the pool's threads do: parse a body, run its statement, spool the rows. Never throws: whatever goes wrong becomes the answer.
 * Immutable.
 */
final class StatementRunner {

    private final LongRunners longRunners = new LongRunners(Runtime.getRuntime().availableProcessors());

    /**
     * How one request wants its statement run and answered.
     *
     * @param cancelled true when nobody waits for the answer any more
     */
    record Job(
            ServedDatabase database,
            Principal principal,
            boolean strict,
            Format bodyFormat,
            Format format,
            Deadline deadline,
            BooleanSupplier cancelled,
            StatementAudit audit) {}

    Answer run(byte[] body, Job job) {
        ExecuteRequest request;
        try {
            request = ExecuteRequest.of(job.bodyFormat().parse(body));
        } catch (RuntimeException | StackOverflowError e) {
            return Answer.failed(QueryType.UNKNOWN, Failure.of(e, job.deadline()));
        }
        Spool rows = new Spool(job.database().scratchDirectory(), HTTP_SPOOL_MEMORY_BYTES.intValue());
        try {
            Summary summary = run(request, job, rows);
            job.audit().onFinished(request.statement(), null);
            return new StatementAnswer(summary, rows);
        } catch (Throwable e) { // the pool thread lives on; errors of the virtual machine reach the log and the client
            rows.close();
            QueryType type = e instanceof IbidException || e instanceof Refusal
                    ? job.database().typeOf(request.statement())
                    : QueryType.UNKNOWN;
            Failure failure = Failure.of(e, job.deadline());
            job.audit().onFinished(request.statement(), failure);
            return Answer.failed(type, failure);
        }
    }

    private Summary run(ExecuteRequest request, Job job, Spool rows) {
        ServedDatabase.Terms terms = new ServedDatabase.Terms(
                job.strict(), Math.max(1, job.deadline().remainingMs()), job.cancelled(), job.principal());
        try (ServedDatabase.Outcome outcome = job.database().execute(request.statement(), request.arguments(), terms)) {
            int count = outcome.type() == QueryType.MUTATION ? spoolAll(outcome, job, rows) : spool(outcome, job, rows);
            return new Summary(
                    outcome.type(),
                    outcome.commitId(),
                    count,
                    outcome.mutatedIds(),
                    null,
                    outcome.warnings(),
                    outcome.totalWarnings());
        }
    }

    /** A mutation is done by now, and its rows are in memory anyway: no limit may deny what has happened. */
    private static int spoolAll(ServedDatabase.Outcome outcome, Job job, Spool rows) {
        Format.RowEncoder encoder = job.format().rows();
        int count = 0;
        for (Row row = outcome.next(); row != null; row = outcome.next()) {
            rows.write(encoder.encode(row));
            count++;
        }
        return count;
    }

    private int spool(ServedDatabase.Outcome outcome, Job job, Spool rows) {
        Format.RowEncoder encoder = job.format().rows();
        int count = 0;
        try (LongRunners.Pace pace = longRunners.begin()) {
            for (Row row = outcome.next(); row != null; row = outcome.next()) {
                byte[] encoded = encoder.encode(row);
                if (HTTP_RESPONSE_BYTES.isExceededBy(rows.size() + encoded.length)) {
                    throw tooLarge(count);
                }
                rows.write(encoded);
                if (HTTP_CHECK_INTERVAL_ROWS.observe(++count % HTTP_CHECK_INTERVAL_ROWS.value() == 0)) {
                    check(job);
                    pace.keep();
                }
            }
        }
        return count;
    }

    private static void check(Job job) {
        if (job.deadline().hasPassed()) {
            throw Failure.timeout(job.deadline()).refusal();
        }
        if (job.cancelled().getAsBoolean()) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "cancelled: the client disconnected");
        }
    }

    private static IbidException tooLarge(int count) {
        return new IbidException(
                ErrorCode.QUERY_EXECUTION,
                "query result is too large: its first " + count + " documents fill the response limit of "
                        + Failure.size(HTTP_RESPONSE_BYTES.value()) + "; add LIMIT");
    }
}
