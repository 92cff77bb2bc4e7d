package io.ibid.server.api;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.admission.ClientShare;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.Limits;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.Spool;
import io.ibid.server.routing.Principal;
import java.util.function.BooleanSupplier;

/**
 * How one request wants its statements run and answered.
 *
 * @param cancelled true when nobody waits for the answer any more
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
        BooleanSupplier cancelled) {

    /** See {@link ClientShare#parse}. The caller closes the result. */
    ParsedBody parse(byte[] body) {
        return share.parse(bodyFormat, body);
    }

    /** The terms of a statement that begins now. */
    ServedDatabase.Terms terms() {
        return new ServedDatabase.Terms(strict, Math.max(1, deadline.remainingMs()), cancelled, principal, share);
    }

    /** This job with another end. */
    Job until(Deadline otherDeadline, BooleanSupplier otherCancelled) {
        return new Job(database, principal, share, strict, bodyFormat, format, limits, otherDeadline, otherCancelled);
    }

    /** A buffer for the rows of an answer. The caller closes it. */
    Spool newSpool() {
        return database.newSpool();
    }

    /** Throws if the deadline has passed, the client has left or its credential has ended. */
    void check() {
        principal.requireValid();
        if (deadline.hasPassed()) {
            throw Failure.timeout(deadline).refusal();
        }
        if (cancelled.getAsBoolean()) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "cancelled: the client disconnected");
        }
    }
}
