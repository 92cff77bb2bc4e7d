package io.ibid.testbed;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * The result of an HTTP request.
 *
 * @param status 0 if no response arrived; the body then names the cause
 */
public record Reply(Outcome outcome, int status, String body) {

    /** The conclusion that a client may draw about a write. */
    public enum Outcome {
        /** It is durable. */
        ACKNOWLEDGED,
        /**
         * It never takes effect: the connection was refused, the status was 503 with {@code Retry-After}, or a pause
         * used up its time (408).
         */
        REFUSED,
        /** It takes effect once or never. */
        UNKNOWN,
        /** Any other error. No failure of a process explains it. */
        REJECTED
    }

    static Reply of(int status, boolean hasRetryAfter, String body) {
        if (status / 100 == 2) {
            return new Reply(Outcome.ACKNOWLEDGED, status, body);
        }
        if ((status == 503 && hasRetryAfter) || status == 408) {
            return new Reply(Outcome.REFUSED, status, body);
        }
        boolean isUnknown = status == 504 && body.contains("cluster/outcome-unknown");
        return new Reply(isUnknown ? Outcome.UNKNOWN : Outcome.REJECTED, status, body);
    }

    public boolean isAcknowledged() {
        return outcome == Outcome.ACKNOWLEDGED;
    }

    /** Returns the body of a successful response. */
    public Value.Struct json() {
        if (!isAcknowledged()) {
            throw new ClusterFailure("a request failed with " + this);
        }
        return (Value.Struct) Json.parse(body);
    }

    /** Returns the rows of a successful statement. */
    public List<Value.Struct> items() {
        return Fields.structs(json(), "items");
    }

    @Override
    public String toString() {
        return status == 0 ? body : "HTTP status " + status + ": " + body;
    }
}
