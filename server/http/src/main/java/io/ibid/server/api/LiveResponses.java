package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_BODY_BYTES;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Warning;
import io.ibid.server.routing.Principal;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one live query. The observer's thread encodes a result, and the connection's thread takes it. The
 * observer delivers no further result before {@link #requestNext}, so a slow client holds one spooled response and then
 * gets the newest result.
 */
final class LiveResponses implements AutoCloseable {
    private static final long CHECK_EVERY_MS = 100;

    private final OpenDatabase database;
    private final StatementRunner runner;
    /** Holds at most one result, or one failure. An empty element only wakes a {@link #poll}. */
    private final BlockingQueue<Optional<ApiResponse>> ready = new LinkedBlockingQueue<>();

    private @Nullable ParsedBody requestBody;
    private @Nullable Observer observer;

    /** The listener of the present observer. Late calls of an earlier one are ignored. */
    private @Nullable Encoder encoder;

    /** The digests of the rows that were offered last and that were sent last. */
    private byte[] offeredDigest = {};

    private byte[] sentDigest = {};

    private volatile Runnable next = () -> {};
    private volatile boolean closed;

    LiveResponses(OpenDatabase database, StatementRunner runner) {
        this.database = database;
        this.runner = runner;
    }

    /** Starts the observer in place of any earlier one, and returns its first response or the failure. Runs on a thread of the pool. */
    ApiResponse start(byte[] body, Job job) {
        ExecuteRequest request = null;
        try {
            if (HTTP_OBSERVE_BODY_BYTES.isExceededBy(body.length)) {
                throw new Failure(
                                413,
                                "http/body-too-large",
                                "the body of a live query exceeds the limit of "
                                        + Failure.size(HTTP_OBSERVE_BODY_BYTES.value()))
                        .rejection();
            }
            request = ExecuteRequest.of(adopt(job.parse(body)));
            observe(new Encoder(request, job, StatementRunner.warningsOf(body, job)));
            return awaitFirst(job);
        } catch (Throwable e) { // the pool's thread must survive
            QueryType type =
                    request == null ? QueryType.UNKNOWN : job.database().typeOf(request.statement());
            return ApiResponse.failed(type, Failure.of(e, job.deadline()));
        }
    }

    /** Continues with other permissions. Results of the former ones that were not sent are dropped. */
    void restart(Principal principal) {
        Encoder restarted;
        synchronized (this) {
            Encoder former = Objects.requireNonNull(encoder);
            restarted = new Encoder(former.request, former.job.onBehalfOf(principal), former.ofBody);
        }
        try {
            observe(restarted);
        } catch (IbidException failure) {
            fail(restarted, failure);
        }
    }

    private void observe(Encoder listener) {
        synchronized (this) {
            stopObserver();
            encoder = listener;
        }
        adopt(database.observe(
                listener.request.statement(),
                listener.request.arguments(),
                renewed(listener.job).terms().options(),
                listener));
    }

    /** Returns the request's job with a new deadline. The job is cancelled when the stream ends. */
    private Job renewed(Job job) {
        return job.until(Deadline.ofRequest(job.limits()), () -> closed);
    }

    private ApiResponse awaitFirst(Job job) throws InterruptedException {
        while (true) {
            ApiResponse first = poll(CHECK_EVERY_MS);
            if (first != null) {
                return first;
            }
            job.check();
        }
    }

    /** Keeps the parsed body until the stream ends, because the observer keeps its arguments in memory. */
    private synchronized Value adopt(ParsedBody parsed) {
        if (requestBody != null) {
            requestBody.close();
        }
        requestBody = parsed;
        if (closed) {
            parsed.close();
        }
        return parsed.value();
    }

    private synchronized void adopt(Observer started) {
        observer = started;
        if (closed) {
            started.close();
        }
    }

    /** Queues a result unless it is needless, and returns whether it did. */
    private synchronized boolean offer(Encoder from, ApiResponse response, byte[] digest, Runnable delivered) {
        if (!isPresent(from) || Arrays.equals(digest, sentDigest)) {
            return false;
        }
        offeredDigest = digest;
        next = delivered;
        return ready.add(Optional.of(response));
    }

    private boolean isPresent(Encoder listener) {
        return !closed && listener.equals(encoder) && !listener.hasFailed;
    }

    /** Ends the stream, with the failure as its last response. */
    private synchronized void fail(Encoder from, Throwable cause) {
        if (isPresent(from)) {
            from.hasFailed = true;
            ready.add(Optional.of(ApiResponse.failed(QueryType.SELECT, Failure.of(cause, Deadline.ofRequest()))));
        }
    }

    /** Returns the next response, which the caller closes, or null after the timeout. */
    @Nullable
    ApiResponse poll(long timeoutMs) throws InterruptedException {
        Optional<ApiResponse> response = ready.poll(timeoutMs, TimeUnit.MILLISECONDS);
        return response == null ? null : response.orElse(null);
    }

    /** Makes the current or the next {@link #poll} return immediately. */
    void wake() {
        if (ready.isEmpty()) {
            ready.add(Optional.empty());
        }
    }

    /** Lets the observer deliver its next result. Call it when a response has been sent. */
    void requestNext() {
        synchronized (this) {
            sentDigest = offeredDigest;
        }
        next.run();
    }

    @Override
    public synchronized void close() {
        closed = true;
        stopObserver();
        if (requestBody != null) {
            requestBody.close();
        }
    }

    private void stopObserver() {
        if (observer != null) {
            observer.close();
            observer = null;
        }
        for (Optional<ApiResponse> unsent = ready.poll(); unsent != null; unsent = ready.poll()) {
            unsent.ifPresent(ApiResponse::close);
        }
    }

    /** Encodes the observer's results. The observer makes one call at a time. */
    private final class Encoder implements Observer.Listener {
        private final ExecuteRequest request;
        private final Job job;
        private final List<Warning> ofBody;
        private boolean hasFailed;

        Encoder(ExecuteRequest request, Job job, List<Warning> ofBody) {
            this.request = request;
            this.job = job.onBehalfOf(job.principal().withoutSets()); // the stream checks them before each event
            this.ofBody = ofBody;
        }

        /**
         * Drops a result that equals the previous one. The observer may run its query again after any commit, and an
         * event for each would tell a restricted client when unreadable documents change.
         */
        @Override
        public void changed(Execution result, Runnable delivered) {
            ApiResponse response = null;
            try {
                response = runner.response(ServedOpenDatabase.outcome(result), ofBody, renewed(job));
                if (!offer(this, response, digest(response), delivered)) {
                    response.close();
                    delivered.run();
                }
            } catch (IOException | RuntimeException | Error e) { // ends the stream, which would otherwise miss a result
                if (response != null) {
                    response.close();
                }
                fail(this, e);
            }
        }

        @Override
        public void failed(String statement, Throwable failure) {
            fail(this, failure);
        }

        private static byte[] digest(ApiResponse response) throws IOException {
            MessageDigest digest = Sha256.digest();
            Objects.requireNonNull(response.rows())
                    .sendTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return digest.digest();
        }
    }
}
