package io.ibid.core.remote;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The requests of one remote peer to this device. Each is first queued, then running, and then sending its response.
 * Loop only.
 */
final class IncomingRequests {

    private final RemoteQueries queries;
    private final QueryLink link;
    private final Deque<RemoteMessage.Ask> queue = new ArrayDeque<>();
    /** The actions that cancel the running requests, by request number. */
    private final SortedMap<Long, Runnable> running = new TreeMap<>();

    private final Deque<Sending> sending = new ArrayDeque<>();

    /** A response that is partly sent. */
    private static final class Sending {
        private final long number;
        private final byte[] body;
        private int sent;

        private Sending(long number, byte[] body) {
            this.number = number;
            this.body = body;
        }
    }

    IncomingRequests(RemoteQueries queries, QueryLink link) {
        this.queries = queries;
        this.link = link;
    }

    void admit(RemoteMessage.Ask request) {
        if (link.requester() == null) {
            refuse(request.number(), "this device accepts remote queries only from servers that it has dialled");
        } else if (queue.size() >= queries.queuedRequestsMax()) {
            refuse(
                    request.number(),
                    "too many remote queries are queued on this device (max_open_remote_query_requests); retry later");
        } else {
            queue.add(request);
            startNext();
        }
    }

    private void refuse(long number, String reason) {
        refuse(number, new RemoteResponse.Failed(ErrorCode.QUERY_UNSUPPORTED.text(), reason));
    }

    private void startNext() {
        while (!queue.isEmpty()
                && !ChannelThreshold.REMOTE_CONCURRENT_ANSWERS.isReachedBy(running.size() + sending.size())) {
            RemoteMessage.Ask next = queue.remove();
            long number = next.number();
            // The request is registered first, because the handler may respond within the call.
            running.put(number, () -> {});
            Runnable cancel = queries.handler()
                    .start(
                            next.request(),
                            Objects.requireNonNull(link.requester()),
                            response -> onResponse(number, response));
            running.replace(number, cancel);
        }
    }

    private void onResponse(long number, RemoteResponse response) {
        if (running.remove(number) != null) {
            switch (response) {
                case RemoteResponse.Rows(byte[] body) -> sending.add(new Sending(number, body));
                case RemoteResponse.Failed refused -> refuse(number, refused);
            }
            pump();
        }
    }

    void cancel(long number) {
        queue.removeIf(request -> request.number() == number);
        Runnable cancel = running.remove(number);
        if (cancel != null) {
            cancel.run();
        }
        sending.removeIf(response -> response.number == number);
        startNext();
    }

    private void refuse(long number, RemoteResponse.Failed response) {
        link.send(new RemoteMessage.Refuse(number, response));
    }

    void pump() {
        while (!sending.isEmpty()
                && !ChannelThreshold.REMOTE_LINK_QUEUE_BYTES.isReachedBy(
                        link.queuedBytes().getAsLong())) {
            Sending response = sending.getFirst();
            int end = response.sent + ChannelThreshold.REMOTE_PART_BYTES.cap(response.body.length - response.sent);
            boolean isLast = end == response.body.length;
            byte[] part = Arrays.copyOfRange(response.body, response.sent, end);
            response.sent = end;
            if (isLast) {
                sending.removeFirst();
            }
            link.send(new RemoteMessage.Part(response.number, isLast, part)); // a tunnel may close within this call
        }
        startNext();
    }

    void close() {
        List.copyOf(running.values()).forEach(Runnable::run);
        queue.clear();
        running.clear();
        sending.clear();
    }
}
