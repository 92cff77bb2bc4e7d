package io.ibid.core.remote;

import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The remote queries on one link or tunnel: tracks our pending requests, and passes those of the remote peer to
 * {@link IncomingRequests}. Loop only.
 */
final class RemoteQueryPeer {

    private final RemoteQueries queries;
    private final QueryLink link;
    private Map<Long, Pending> pending = Collections.emptyMap();
    /** Created at the first request, because most remote peers never send one. */
    private @Nullable IncomingRequests incoming;

    private long lastNumber;

    /** A request of ours whose response is not complete yet. */
    private record Pending(
            RemoteQueries.Limits limits, ByteWriter body, Timers.Timer timer, Consumer<RemoteResponse> done) {}

    RemoteQueryPeer(RemoteQueries queries, QueryLink link) {
        this.queries = queries;
        this.link = link;
    }

    void received(RemoteMessage message) {
        switch (message) {
            case RemoteMessage.Ask request -> incoming().admit(request);
            case RemoteMessage.Cancel(long number) -> incoming().cancel(number);
            case RemoteMessage.Part part -> receivePart(part);
            case RemoteMessage.Refuse(long number, RemoteResponse.Failed response) -> complete(number, response);
        }
    }

    private IncomingRequests incoming() {
        IncomingRequests now = incoming;
        if (now == null) {
            now = new IncomingRequests(queries, link);
            incoming = now;
        }
        return now;
    }

    void drained() {
        if (incoming != null) {
            incoming.pump();
        }
    }

    /** Cancels the remote peer's requests, and fails ours with this reason. */
    void close(String reason) {
        if (incoming != null) {
            incoming.close();
        }
        RemoteResponse gone = failure(reason);
        List.copyOf(pending.keySet()).forEach(number -> complete(number, gone));
    }

    // ---- our requests

    Runnable send(RemoteRequest request, RemoteQueries.Limits limits, Consumer<RemoteResponse> done) {
        long number = ++lastNumber;
        byte[] frame = RemoteCodec.frame(new RemoteMessage.Ask(number, request));
        if (ChannelThreshold.REMOTE_REQUEST_BYTES.isExceededBy(frame.length)) {
            done.accept(new RemoteResponse.Failed(
                    ErrorCode.VALIDATION.text(),
                    "the statement and its arguments take more than " + ChannelThreshold.REMOTE_REQUEST_BYTES.value()
                            + " bytes"));
            return () -> {};
        }
        Timers.Timer timer = queries.timers().after(limits.timeoutMs(), () -> timeOut(number, limits));
        pending = pending.isEmpty() ? new TreeMap<>() : pending;
        pending.put(number, new Pending(limits, new ByteWriter(), timer, done));
        link.sender().accept(frame);
        return () -> {
            Pending open = pending.remove(number);
            if (open != null) {
                open.timer().cancel();
                link.send(new RemoteMessage.Cancel(number));
            }
        };
    }

    private void timeOut(long number, RemoteQueries.Limits limits) {
        link.send(new RemoteMessage.Cancel(number));
        complete(number, failure("the device did not respond within " + limits.timeoutMs() / 1_000 + " s"));
    }

    private void receivePart(RemoteMessage.Part part) {
        Pending open = pending.get(part.number());
        if (open == null) {
            return; // cancelled while it was in flight
        }
        if (!open.limits().reserveBytes().test(part.bytes().length)) {
            link.send(new RemoteMessage.Cancel(part.number()));
            complete(
                    part.number(),
                    failure("the responses to this remote query take too much memory; LIMIT their rows"));
            return;
        }
        open.body().bytes(part.bytes());
        if (part.isLast()) {
            complete(part.number(), new RemoteResponse.Rows(open.body().toByteArray()));
        }
    }

    private void complete(long number, RemoteResponse response) {
        Pending open = pending.remove(number);
        if (open != null) {
            open.timer().cancel();
            open.done().accept(response);
        }
    }

    static RemoteResponse.Failed failure(String description) {
        return new RemoteResponse.Failed(ErrorCode.QUERY_EXECUTION.text(), description);
    }
}
