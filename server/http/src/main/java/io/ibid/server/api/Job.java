package io.ibid.server.api;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.statement.WriteDelegate;
import io.ibid.server.admission.ClientShare;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.Limits;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.Spool;
import io.ibid.server.routing.Principal;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which one request's statements run and its response is encoded.
 *
 * @param cancelled true once the client no longer waits for the response
 * @param delegate null unless the job runs on the connection's thread
 */
record Job(
        ServedDatabase database,
        Principal principal,
        ClientShare share,
        boolean strict,
        Format bodyFormat,
        Format format,
        Limits limits,
        Deadline deadline,
        BooleanSupplier cancelled,
        @Nullable WriteDelegate delegate) {

    /** See {@link ClientShare#parse}. The caller closes the result. */
    ParsedBody parse(byte[] body) {
        return share.parse(bodyFormat, body);
    }

    /** Returns the terms for a statement that begins now. */
    ServedDatabase.Terms terms() {
        return new ServedDatabase.Terms(
                strict, Math.max(1, deadline.remainingMs()), cancelled, principal, share, delegate);
    }

    /** Returns this job with another deadline and another test for cancellation. */
    Job until(Deadline otherDeadline, BooleanSupplier otherCancelled) {
        return new Job(
                database,
                principal,
                share,
                strict,
                bodyFormat,
                format,
                limits,
                otherDeadline,
                otherCancelled,
                delegate);
    }

    /** Returns this job for another principal. */
    Job onBehalfOf(Principal other) {
        return new Job(database, other, share, strict, bodyFormat, format, limits, deadline, cancelled, delegate);
    }

    /** Returns a buffer for the rows of a response. The caller closes it. */
    Spool newSpool() {
        return database.newSpool();
    }

    /** Throws if the deadline has passed, the client has disconnected, or its credential is no longer valid. */
    void check() {
        principal.requireValid();
        if (deadline.hasPassed()) {
            throw Failure.timeout(deadline).rejection();
        }
        if (cancelled.getAsBoolean()) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "cancelled: the client disconnected");
        }
    }
}
