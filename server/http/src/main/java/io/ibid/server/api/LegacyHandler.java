package io.ibid.server.api;

import io.ibid.peer.logging.ChangedValues;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Role;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * Serves the routes that came before DQL: {@code find}, {@code findbyid}, {@code count} and {@code write}. They run DQL
 * in the pool and within the limits of {@code execute}, with strict mode off, as the SDK's query builder does.
 */
public final class LegacyHandler {
    private final StatementRequests requests;

    public LegacyHandler(StatementRequests requests) {
        this.requests = requests;
    }

    public void find(Exchange exchange) throws InterruptedException {
        read(exchange, LegacyRead::find);
    }

    public void findById(Exchange exchange) throws InterruptedException {
        read(exchange, LegacyRead::findById);
    }

    public void count(Exchange exchange) throws InterruptedException {
        read(exchange, LegacyRead::count);
    }

    private void read(Exchange exchange, BiFunction<LegacyRead, LegacyFields, ApiResponse> route)
            throws InterruptedException {
        exchange.reportNoEffect();
        OpenDatabase database = exchange.database().open();
        serve(
                exchange,
                (body, job) -> route.apply(new LegacyRead(database, requests.runner(), job), body),
                failure -> failure);
    }

    public void write(Exchange exchange) throws InterruptedException {
        OpenDatabase database = exchange.database().open();
        serve(exchange, (body, job) -> LegacyTransaction.run(body, database, job), LegacyHandler::forbidden);
    }

    private void serve(
            Exchange exchange, BiFunction<LegacyFields, Job, ApiResponse> route, UnaryOperator<Failure> failures)
            throws InterruptedException {
        requests.serve(exchange, false, (body, job) -> {
            try (ParsedBody parsed = job.parse(body)) {
                if (job.bodyFormat().equals(Format.JSON)) {
                    ChangedValues.checkNumbers(body); // these responses have no field for warnings
                }
                return route.apply(LegacyFields.ofBody(parsed.value()), job);
            } catch (Throwable e) { // the pool's thread must survive
                return LegacyResponse.failed(failures.apply(Failure.of(e, job.deadline())));
            }
        });
    }

    /** Sends an error in the format of the routes that read. */
    public static void sendError(Exchange exchange, Failure failure) {
        exchange.send(LegacyResponse.failed(failure), exchange.responseFormat());
    }

    /** Sends an error in the format of {@code write}. */
    public static void sendWriteError(Exchange exchange, Failure failure) {
        boolean isAuthenticated =
                exchange.principal().role() != Role.NONE && exchange.principal().isValid();
        sendError(exchange, isAuthenticated ? forbidden(failure) : failure);
    }

    /** Turns 401 into 403. Only {@code write} responds with 403 to a valid credential that lacks a right. */
    private static Failure forbidden(Failure failure) {
        return failure.status() == 401 ? new Failure(403, failure.code(), failure.description()) : failure;
    }
}
