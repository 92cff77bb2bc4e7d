package io.ibid.core.sync.send;

import io.ibid.core.env.Env;
import io.ibid.core.env.Timers;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.threshold.SyncThreshold;
import java.util.function.BooleanSupplier;

/**
 * The objects that the parts of one {@link Sender} share. Loop only.
 *
 * @param wake schedules a step of the {@link SendPump}
 */
record SendContext(
        SyncHost host,
        SessionContext session,
        RemotePeer remote,
        SessionKey key,
        FrameWriter out,
        FilterTags tags,
        RemoteEvictions evictions,
        RepairQueue repairs,
        RemoteStaging staging,
        OutgoingSetAside setAside,
        PermitSender permits,
        SenderStatistics statistics,
        Runnable wake) {
    SyncConfig config() {
        return host.config();
    }

    Env env() {
        return host.env();
    }

    Access access() {
        return host.access();
    }

    /** Opens a snapshot of the newest durable state, which the caller closes. */
    Published published() {
        return host.published();
    }

    /** Returns whether both our sync scopes and the remote peer's permissions allow it to receive the document. */
    boolean mayShare(DocumentKey document) {
        return host.access().isInScope(remote, document.collection()) && mayRead(document);
    }

    /** Returns whether the remote peer's permissions allow it to receive the document, or to learn its id. */
    boolean mayRead(DocumentKey document) {
        return host.access().mayRead(remote, document);
    }

    /** Returns the documents for which {@link #mayRead} is true. Any thread. */
    Permitted readable() {
        return host.access().readable(remote);
    }

    /**
     * Ends the session if the request stays unanswered. The time on the link does not count: each half of the timeout
     * ends with a round trip, the first behind the request and the second behind its response.
     */
    void startRequestTimeout(String request, BooleanSupplier isUnanswered) {
        SyncThreshold timeout = SyncThreshold.REQUEST_TIMEOUT_MS;
        long halfMs = timeout.startTimer() / 2;
        Runnable expire = () -> {
            if (isUnanswered.getAsBoolean()) {
                timeout.expired();
                session.fail(FaultCode.BUSY, request + " was not answered within " + timeout.value() + " ms");
            }
        };
        awaitResponse(halfMs, isUnanswered, () -> awaitResponse(halfMs, isUnanswered, expire));
    }

    private void awaitResponse(long delayMs, BooleanSupplier isUnanswered, Runnable afterRoundTrip) {
        Runnable probe = () -> {
            if (isUnanswered.getAsBoolean()) {
                session.afterRoundTrip(afterRoundTrip);
            }
        };
        timers().after(delayMs, () -> session.event(probe));
    }

    Timers timers() {
        return host.env().timers();
    }

    long nowMs() {
        return host.env().clock().monotonicMs();
    }
}
