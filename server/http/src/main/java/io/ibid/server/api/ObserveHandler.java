package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_HEARTBEAT_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.EventStream;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Rejection;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.StampedLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams the results of a live query as server-sent events, on the connection's thread. An open stream occupies no
 * thread of the pool.
 */
public final class ObserveHandler implements AutoCloseable {
    /** How often the clients, credentials and databases of the streams are checked. */
    private static final long CHECK_EVERY_MS = 250;

    private final StatementRequests requests;

    /** Each stream holds this lock in shared mode, so that {@link #close} can wait for all streams. */
    private final StampedLock open = new StampedLock();

    /**
     * For each stream, the test of whether it must end. One thread runs all tests, since a timer in each of a thousand
     * idle streams would delay other requests.
     */
    private final Map<LiveResponses, BooleanSupplier> streams = new ConcurrentHashMap<>();

    private final AtomicBoolean isChecking = new AtomicBoolean();
    private final ThreadPool checker = ThreadPool.urgent(Threads.daemons("http-stream-checks"), 1, 2 * CHECK_EVERY_MS);
    private volatile boolean stopping;

    public ObserveHandler(StatementRequests requests) {
        this.requests = requests;
    }

    public void observe(Exchange exchange) throws InterruptedException {
        exchange.reportNoEffect();
        long stamp = open.readLock();
        try (Lease place = exchange.share().take(Resource.LIVE_QUERIES);
                LiveResponses responses = new LiveResponses(exchange.database().open(), requests.runner());
                ApiResponse first = requests.run(exchange, exchange.isStrict(), Format.JSON, responses::start)) {
            if (first.status() == 200) {
                watch(responses, exchange);
                try {
                    stream(first, responses, exchange);
                } finally {
                    streams.remove(responses);
                }
            } else {
                exchange.send(first, Format.JSON);
            }
        } finally {
            open.unlockRead(stamp);
        }
    }

    private void watch(LiveResponses responses, Exchange exchange) {
        ClientWatch client = exchange.client();
        client.begin();
        streams.put(
                responses,
                () -> client.isGone()
                        || reasonToEnd(exchange) != null
                        || exchange.principal().isOutdated());
        scheduleCheck();
    }

    private void scheduleCheck() {
        if (!streams.isEmpty() && isChecking.compareAndSet(false, true)) {
            checker.schedule(CHECK_EVERY_MS, this::wakeEndedStreams);
        }
    }

    private void wakeEndedStreams() {
        try {
            streams.forEach((responses, mustEnd) -> {
                if (mustEnd.getAsBoolean()) {
                    responses.wake();
                }
            });
        } finally {
            isChecking.set(false);
            scheduleCheck();
        }
    }

    /** Sends responses until one of them is an error. */
    private void stream(ApiResponse first, LiveResponses responses, Exchange exchange) throws InterruptedException {
        EventStream events = new EventStream(exchange.response());
        ApiResponse apiResponse = first;
        while (true) {
            try (ApiResponse sent = apiResponse) {
                events.send(sent);
            }
            if (apiResponse.status() != 200) {
                events.end();
                return;
            }
            responses.requestNext();
            apiResponse = awaitNext(responses, events, exchange);
        }
    }

    private ApiResponse awaitNext(LiveResponses responses, EventStream events, Exchange exchange)
            throws InterruptedException {
        while (true) {
            if (HTTP_OBSERVE_HEARTBEAT_MS.isReachedBy(events.idleMs())) {
                events.sendHeartbeat();
            }
            ApiResponse apiResponse = responses.poll(HTTP_OBSERVE_HEARTBEAT_MS.value() - events.idleMs());
            // Checked after the wait, so that a result of a commit after a revocation or a removal is never sent.
            Failure end = reasonToEnd(exchange);
            if (end != null || exchange.principal().isOutdated()) {
                if (apiResponse != null) {
                    apiResponse.close();
                }
                end = end != null ? end : restart(responses, exchange);
                if (end != null) {
                    return ApiResponse.failed(QueryType.SELECT, end);
                }
            } else if (apiResponse != null) {
                return apiResponse;
            }
            if (exchange.client().isGone()) {
                throw new ClientGoneException();
            }
        }
    }

    /** Continues a stream with the present sets, and returns null or the reason why they are unknown. */
    private static @Nullable Failure restart(LiveResponses responses, Exchange exchange) {
        try {
            responses.restart(exchange.refreshPrincipal());
            return null;
        } catch (Rejection unavailable) {
            return unavailable.failure();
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
        Principal credential = exchange.principal().withoutSets();
        return credential.isValid() ? null : credential.invalidated();
    }

    /** Ends all streams, and gives them a moment to send their last event. */
    @Override
    public void close() {
        stopping = true;
        try {
            long stamp = open.tryWriteLock(4 * CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
            if (stamp != 0) {
                open.unlockWrite(stamp);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
