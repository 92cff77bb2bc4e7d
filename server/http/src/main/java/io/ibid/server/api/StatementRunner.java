package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_CHECK_INTERVAL_ROWS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.StatementTooLarge;
import io.ibid.core.value.RoundedNumbers;
import io.ibid.server.audit.StatementAudit;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Rejection;
import io.ibid.server.http.Row;
import io.ibid.server.http.Spool;
import io.ibid.server.http.StatementResponse;
import io.ibid.server.http.Summary;
import io.ibid.server.http.Warning;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses a body, runs its statement, and spools the rows. Immutable. */
final class StatementRunner {

    /** Runs the statement in a body. Never throws: any failure becomes the response. */
    ApiResponse run(byte[] body, Job job, StatementAudit audit) {
        try {
            job.principal().requireValid();
            try (ParsedBody parsed = job.parse(body)) {
                return run(ExecuteRequest.of(parsed.value()), checkNumbers(body, job), job, audit);
            }
        } catch (RuntimeException | StackOverflowError e) {
            return ApiResponse.failed(QueryType.UNKNOWN, Failure.of(e, job.deadline()));
        }
    }

    /** As {@link #run(byte[], Job, StatementAudit)}, for a body that is already parsed. */
    ApiResponse run(ExecuteRequest request, byte[] body, Job job, StatementAudit audit) {
        try {
            job.principal().requireValid();
            return run(request, checkNumbers(body, job), job, audit);
        } catch (RuntimeException | StackOverflowError e) {
            return ApiResponse.failed(QueryType.UNKNOWN, Failure.of(e, job.deadline()));
        }
    }

    /** Returns the warnings about a body that has been parsed. */
    static List<Warning> warningsOf(byte[] body, Job job) {
        String rounded = job.bodyFormat().equals(Format.JSON) ? RoundedNumbers.warningFor(body) : null;
        return rounded == null ? List.of() : List.of(new Warning(null, rounded));
    }

    /** As {@link #warningsOf}, but fails if an integer was rounded, because the statement may store it. */
    private static List<Warning> checkNumbers(byte[] body, Job job) {
        List<Warning> warnings = warningsOf(body, job);
        if (!warnings.isEmpty()) {
            RoundedNumbers.requireExactIntegers(body);
        }
        return warnings;
    }

    private ApiResponse run(ExecuteRequest request, List<Warning> ofBody, Job job, StatementAudit audit) {
        try (ServedDatabase.Outcome outcome =
                job.database().execute(request.statement(), request.arguments(), job.terms())) {
            ApiResponse response = response(outcome, ofBody, job);
            audit.onFinished(request.statement(), null);
            return response;
        } catch (Throwable e) { // the pool's thread must survive; errors of the JVM reach the log and the client
            QueryType type = e instanceof IbidException || e instanceof Rejection
                    ? job.database().typeOf(request.statement())
                    : QueryType.UNKNOWN;
            Failure failure = Failure.of(e, job.deadline());
            audit.onFinished(request.statement(), failure);
            return ApiResponse.failed(type, failure);
        }
    }

    /** Reads the outcome's rows into a response. */
    ApiResponse response(ServedDatabase.Outcome outcome, List<Warning> ofBody, Job job) {
        Spool rows = job.newSpool();
        try {
            int count = outcome.type() == QueryType.MUTATION
                    ? spoolAll(outcome, job, rows)
                    : spool(outcome::next, job, rows);
            Summary summary = new Summary(
                    outcome.type(),
                    outcome.commitId(),
                    count,
                    outcome.mutatedIds(),
                    null,
                    Stream.concat(ofBody.stream(), outcome.warnings().stream()).toList(),
                    ofBody.size() + outcome.totalWarnings());
            return new StatementResponse(summary, rows);
        } catch (Throwable e) {
            rows.close();
            throw e;
        }
    }

    /**
     * Encodes the rows of a mutation without limits. The mutation has committed and its rows are in memory anyway, so
     * the response must not report a failure.
     */
    private static int spoolAll(ServedDatabase.Outcome outcome, Job job, Spool rows) {
        Format.RowEncoder encoder = job.format().rows();
        int count = 0;
        for (Row row = outcome.next(); row != null; row = outcome.next()) {
            rows.write(encoder.encode(row));
            count++;
        }
        return count;
    }

    /** Encodes rows up to the first null, within the limits of a read, and returns their number. */
    int spool(Supplier<@Nullable Row> source, Job job, Spool rows) {
        Format.RowEncoder encoder = job.format().rows();
        int count = 0;

        for (Row row = source.get(); row != null; row = source.get()) {
            byte[] encoded = encoder.encode(row);
            if (job.limits().resultBytes().isExceededBy(rows.size() + encoded.length)) {
                throw tooLarge(count, job);
            }
            rows.write(encoded);
            if (HTTP_CHECK_INTERVAL_ROWS.observe(++count % HTTP_CHECK_INTERVAL_ROWS.value() == 0)) {
                job.check();
            }
        }
        return count;
    }

    private static IbidException tooLarge(int count, Job job) {
        return new StatementTooLarge(
                ErrorCode.QUERY_EXECUTION,
                "query result is too large: its first " + count + " documents fill the response limit of "
                        + Failure.size(job.limits().resultBytes().value()) + "; add LIMIT");
    }
}
