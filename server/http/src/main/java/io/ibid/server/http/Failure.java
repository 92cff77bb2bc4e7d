package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_REQUEST_TIMEOUT_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.StatementTooLarge;
import io.ibid.core.storage.SnapshotExpiredException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.WriteLockTimeout;
import io.ibid.runtime.statement.MemoryContention;
import io.ibid.runtime.statement.StatementTimeout;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why a request was not served. The client receives it as {@code error}.
 *
 * @param status the HTTP status
 * @param code a stable code, like {@code query/invalid}
 * @param description one sentence that names the object and the cause
 * @param headers additional response headers, like {@code Allow}
 * @param isTooLarge whether a statement or its result has exceeded a limit of memory or size
 */
public record Failure(int status, String code, String description, Map<String, String> headers, boolean isTooLarge) {

    private static final Logger LOG = LoggerFactory.getLogger(Failure.class);

    public Failure(int status, String code, String description) {
        this(status, code, description, Map.of(), false);
    }

    public Failure with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new Failure(status, code, description, Map.copyOf(all), isTooLarge);
    }

    public Failure describedAs(String text) {
        return new Failure(status, code, text, headers, isTooLarge);
    }

    private Failure asTooLarge() {
        return new Failure(status, code, description, headers, true);
    }

    /** Returns the {@code error} of a response. */
    public Value.Struct toValue() {
        Value.Struct.Builder error =
                Value.Struct.builder().put("code", Value.of(code)).put("description", Value.of(description));
        if (isTooLarge) {
            error.put("tooLarge", Value.of(true));
        }
        return error.build();
    }

    /**
     * Returns the failure for a credential that is missing, is invalid or lacks a right. Ditto's API responds to all
     * three with 401.
     */
    public static Failure unauthorized(String description) {
        return new Failure(401, ErrorCode.AUTHENTICATION_FAILED.text(), description).with("WWW-Authenticate", "Bearer");
    }

    /** Returns the failure of a request that has had no effect, and may be sent again. */
    public static Failure unavailable(String problem) {
        return new Failure(
                        503,
                        ErrorCode.CLUSTER_UNAVAILABLE.text(),
                        problem + "; nothing was changed, try again in a moment")
                .with("Retry-After", "1");
    }

    /** Returns the failure of a request that may have taken effect. */
    public static Failure outcomeUnknown(String problem) {
        return new Failure(
                504,
                ErrorCode.CLUSTER_OUTCOME_UNKNOWN.text(),
                problem
                        + "; the outcome is unknown, so check whether the request has taken effect before you repeat it");
    }

    /** Returns the failure for a client that has exceeded its share or its rate. The request has had no effect. */
    public static Failure tooManyRequests(String description, long retrySeconds) {
        return new Failure(429, "http/too-many-requests", description).with("Retry-After", Long.toString(retrySeconds));
    }

    public static Failure conflict(String description) {
        return new Failure(409, "http/conflict", description);
    }

    public static Failure notFound(String description) {
        return new Failure(404, "http/not-found", description);
    }

    public Rejection rejection() {
        return new Rejection(this);
    }

    /** Maps an exception of the database to an HTTP failure. Failures that the client has not caused are logged. */
    public static Failure of(Throwable cause, Deadline deadline) {
        if (cause instanceof Rejection rejection) {
            return rejection.failure();
        }
        if (!(cause instanceof IbidException known)) {
            LOG.error("A request failed", cause);
            return new Failure(500, "internal", "internal error, see the server's log");
        }
        if (MemoryContention.caused(known)) {
            return tooManyRequests(String.valueOf(known.getMessage()), 1).asTooLarge();
        }
        if (WriteLockTimeout.caused(known)) {
            return tooManyRequests(String.valueOf(known.getMessage()), 1);
        }
        if (known instanceof StatementTimeout || (known.code() == ErrorCode.QUERY_EXECUTION && deadline.hasPassed())) {
            return timeout(deadline);
        }
        if (known instanceof SnapshotExpiredException) {
            return new Failure(503, known.code().text(), String.valueOf(known.getMessage())).with("Retry-After", "1");
        }
        int status = status(known.code());
        if (status == 500) {
            LOG.error("A request failed", cause);
        }
        Failure failure = new Failure(status, known.code().text(), String.valueOf(known.getMessage()));
        if (StatementTooLarge.caused(known)) {
            return failure.asTooLarge();
        }
        if (known.code() == ErrorCode.CLUSTER_UNAVAILABLE) {
            return failure.with("Retry-After", "1");
        }
        return status == 401 ? failure.with("WWW-Authenticate", "Bearer") : failure;
    }

    public static Failure timeout(Deadline deadline) {
        HTTP_REQUEST_TIMEOUT_MS.expired();
        return new Failure(
                408,
                ErrorCode.QUERY_EXECUTION.text(),
                "the request timed out after " + deadline.limit().toSeconds() + " s");
    }

    /** Formats a number of bytes for a description. */
    public static String size(long bytes) {
        return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " bytes";
    }

    private static int status(ErrorCode code) {
        return switch (code) {
            case QUERY_INVALID,
                    QUERY_EVALUATION,
                    QUERY_EXECUTION,
                    QUERY_UNSUPPORTED,
                    QUERY_PARAMETER,
                    QUERY_ARGUMENTS_INVALID,
                    STORE_DOCUMENT_ID,
                    STORE_CRDT,
                    STORE_TRANSACTION_READ_ONLY,
                    VALIDATION,
                    SDK_UNSUPPORTED -> 400;
            case PERMISSION_DENIED -> 401;
            case STORE_DOCUMENT_NOT_FOUND -> 404;
            case STORE_CLOSED, CLUSTER_UNAVAILABLE -> 503;
            case CLUSTER_OUTCOME_UNKNOWN -> 504;
            case STORE_QUOTA -> 507;
            default -> 500;
        };
    }
}
