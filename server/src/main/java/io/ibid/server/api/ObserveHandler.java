package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_HEARTBEAT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_RESTRICTED_STREAMS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_STREAMS;

import io.ibid.core.error.ErrorCode;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.http.Answer;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.EventStream;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.QueryType;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Streams the results of a live query as server-sent events, in the connection's thread. An open stream takes no thread of the pool. */
public final class ObserveHandler implements AutoCloseable {
    /** How often an idle stream checks its client, its credential, its database and the server. */
    private static final long CHECK_EVERY_MS = 250;

    private final StatementRequests requests;
    private final int streamsMax = HTTP_OBSERVE_STREAMS.intValue();
    private final Semaphore places = new Semaphore(streamsMax);

    /** The open streams of each restricted credential, by database and name. */
    private final ConcurrentMap<String, Integer> restrictedStreams = new ConcurrentHashMap<>();

    private volatile boolean stopping;

    public ObserveHandler(StatementRequests requests) {
        this.requests = requests;
    }

    /** A restricted credential has a quota, so that one user cannot take all of the server's streams. */
    public void observe(Exchange exchange) throws InterruptedException {
        Principal principal = exchange.principal();
        if (!principal.isRestricted()) {
            serve(exchange);
            return;
        }
        String owner = exchange.database().id() + "/" + principal.name();
        int open = restrictedStreams.merge(owner, 1, Integer::sum);
        try {
            if (HTTP_OBSERVE_RESTRICTED_STREAMS.isExceededBy(open)) {
                throw new Failure(
                                429,
                                "http/too-many-requests",
                                principal.name() + " has the maximum of " + HTTP_OBSERVE_RESTRICTED_STREAMS.value()
                                        + " live queries for restricted permissions; close one first")
                        .with("Retry-After", "5")
                        .refusal();
            }
            serve(exchange);
        } finally {
            restrictedStreams.computeIfPresent(owner, (name, count) -> count == 1 ? null : count - 1);
        }
    }

    private void serve(Exchange exchange) throws InterruptedException {
        if (HTTP_OBSERVE_STREAMS.observe(!places.tryAcquire())) {
            throw new Failure(
                            503,
                            "http/unavailable",
                            "the server has its maximum of " + streamsMax + " live queries; try again later")
                    .with("Retry-After", "5")
                    .refusal();
        }
        try (LiveAnswers answers = new LiveAnswers(exchange.database().open(), requests.runner());
                Answer first = requests.run(exchange, exchange.isStrict(), Format.JSON, answers::start)) {
            if (first.status() == 200) {
                stream(first, answers, exchange);
            } else {
                exchange.send(first, Format.JSON);
            }
        } finally {
            places.release();
        }
    }

    /** Sends answers until one of them is an error. */
    private void stream(Answer first, LiveAnswers answers, Exchange exchange) throws InterruptedException {
        exchange.client().begin();
        EventStream events = new EventStream(exchange.response());
        Answer answer = first;
        while (true) {
            try (Answer sent = answer) {
                events.send(sent);
            }
            if (answer.status() != 200) {
                events.end();
                return;
            }
            answers.requestNext();
            answer = awaitNext(answers, events, exchange);
        }
    }

    private Answer awaitNext(LiveAnswers answers, EventStream events, Exchange exchange) throws InterruptedException {
        while (true) {
            Answer answer = answers.poll(CHECK_EVERY_MS);
            // Checked after the wait, so that a result of a commit after a revocation is never sent.
            Failure end = reasonToEnd(exchange);
            if (end != null) {
                if (answer != null) {
                    answer.close();
                }
                return Answer.failed(QueryType.SELECT, end);
            }
            if (answer != null) {
                return answer;
            }
            if (exchange.client().isGone()) {
                throw new ClientGoneException();
            }
            if (HTTP_OBSERVE_HEARTBEAT_MS.isReachedBy(events.idleMs())) {
                events.sendHeartbeat();
            }
        }
    }

    private @Nullable Failure reasonToEnd(Exchange exchange) {
        OpenDatabase database = exchange.database().open();
        if (stopping) {
            return new Failure(503, "http/unavailable", "the server is stopping");
        }
        if (database.isClosed() || exchange.database().isReleased()) {
            return new Failure(
                    503,
                    ErrorCode.STORE_CLOSED.text(),
                    "the database " + database.databaseId() + " was closed or dropped"
                            + (database.options().leadership() == null ? "" : ", or has a new leader"));
        }
        return exchange.principal().isValid() ? null : exchange.principal().invalidated();
    }

    /** Ends all streams, and gives them a moment to send their last event. */
    @Override
    public void close() {
        stopping = true;
        try {
            if (places.tryAcquire(streamsMax, 4 * CHECK_EVERY_MS, TimeUnit.MILLISECONDS)) {
                places.release(streamsMax);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
