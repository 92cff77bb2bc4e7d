package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_REMOTE_RESPONSES_BYTES;

import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.ClientGoneException;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.Spool;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;

/**
 * Sends a remote query to the connected devices. It waits for their responses on the connection's own thread, so that
 * it occupies no thread of the statement pool.
 */
public final class RemoteHandler {

    private static final long WATCH_EVERY_MS = 200;

    private final PerDatabase<ServedDatabase> databases;
    private final AuditLog audit;

    public RemoteHandler(PerDatabase<ServedDatabase> databases, AuditLog audit) {
        this.databases = databases;
        this.audit = audit;
    }

    public void execute(Exchange exchange) throws InterruptedException {
        Principal principal = exchange.principal();
        exchange.reportNoEffect();
        try (ApiResponse response = run(exchange)) {
            principal.requireValid(); // devices may have taken long to respond
            exchange.send(response, Format.JSON);
        }
    }

    /** Sends an error in this route's format. */
    public static void sendError(Exchange exchange, Failure failure) {
        exchange.send(new RemoteQueryResponse(failure, null), Format.JSON);
    }

    private ApiResponse run(Exchange exchange) throws InterruptedException {
        try (Lease place = exchange.share().take(Resource.REMOTE_QUERIES)) {
            ExecuteRequest request = ExecuteRequest.of(exchange.readBody());
            return queryDevices(exchange, request);
        } catch (ClientGoneException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            throw Failure.of(e, Deadline.ofRequest()).rejection();
        }
    }

    private ApiResponse queryDevices(Exchange exchange, ExecuteRequest request) throws InterruptedException {
        ServedDatabase database = databases.of(exchange.database());
        ClientWatch client = exchange.client();
        try (RemoteQueryCall call = database.remoteQuery(
                request.statement(),
                request.arguments(),
                exchange.isStrict(),
                HTTP_REMOTE_RESPONSES_BYTES::isExceededBy)) {
            audit.record(
                    exchange,
                    "remote_query",
                    Value.Struct.builder()
                            .put("statement", Value.of(request.statement()))
                            .build());
            while (!call.await(WATCH_EVERY_MS)) {
                exchange.principal().requireValid();
                client.begin();
                if (client.isGone()) {
                    throw new ClientGoneException();
                }
            }
            Spool rows = database.newSpool();
            // A lack of memory becomes the error of one device's response.
            try (ParseBudget budget = exchange.share().newParseBudget("one row", rejection -> {})) {
                return RemoteQueryResponse.of(call.responses(), rows, budget);
            } catch (Throwable e) {
                rows.close();
                throw e;
            }
        }
    }
}
