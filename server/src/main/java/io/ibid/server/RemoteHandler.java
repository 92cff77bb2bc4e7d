package io.ibid.server;

import static io.ibid.core.threshold.ServerThreshold.HTTP_REMOTE_RESPONSES_BYTES;
import static io.ibid.core.threshold.ServerThreshold.HTTP_RUNNING_REMOTE_QUERIES;
import static io.ibid.core.threshold.ServerThreshold.HTTP_SPOOL_MEMORY_BYTES;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import java.util.concurrent.Semaphore;

/**
 * Asks the devices that are connected here, and waits for their answers in the connection's own thread: they take none of those that run
 * statements.
 */
final class RemoteHandler {

    private static final long WATCH_EVERY_MS = 200;

    private final ServedDatabase database;

    private final ApiKey apiKey;
    private final BodyBudget bodies;
    private final Semaphore places = new Semaphore(HTTP_RUNNING_REMOTE_QUERIES.intValue());

    RemoteHandler(ServedDatabase database, ApiKey apiKey, BodyBudget bodies) {
        this.database = database;

        this.apiKey = apiKey;
        this.bodies = bodies;
    }

    /** Never throws a {@link Refusal}: this answer has a shape of its own. */
    Answer execute(ServerRequest request, boolean strict, ClientWatch client) throws InterruptedException {
        try {
            apiKey.require(ExecuteHandler.header(request, HeaderNames.AUTHORIZATION));
            if (HTTP_RUNNING_REMOTE_QUERIES.observe(!places.tryAcquire())) {
                throw new Failure(503, "http/unavailable", "too many remote queries are running; try again in a moment")
                        .with("Retry-After", "1")
                        .refusal();
            }
            try {
                return ask(read(request), strict, client);
            } finally {
                places.release();
            }
        } catch (ClientGoneException | InterruptedException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            return new RemoteAnswer(Failure.of(e, Deadline.ofRequest()), null);
        }
    }

    private ExecuteRequest read(ServerRequest request) throws InterruptedException {
        Format format = ExecuteHandler.bodyFormat(request);
        try (BodyBudget.Share memory = bodies.share()) {
            return ExecuteRequest.of(format.parse(RequestBody.read(request, memory)));
        }
    }

    private Answer ask(ExecuteRequest request, boolean strict, ClientWatch client) throws InterruptedException {
        try (RemoteQueryCall call = database.remoteQuery(
                request.statement(), request.arguments(), strict, HTTP_REMOTE_RESPONSES_BYTES.value())) {
            while (!call.await(WATCH_EVERY_MS)) {
                client.begin();
                if (client.isGone()) {
                    throw new ClientGoneException();
                }
            }
            Spool rows = new Spool(database.scratchDirectory(), HTTP_SPOOL_MEMORY_BYTES.intValue());
            try {
                return RemoteAnswer.of(call.responses(), rows);
            } catch (Throwable e) {
                rows.close();
                throw e;
            }
        }
    }
}
