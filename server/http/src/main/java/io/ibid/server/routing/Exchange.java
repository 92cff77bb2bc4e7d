package io.ibid.server.routing;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.admission.Admission;
import io.ibid.server.admission.Client;
import io.ibid.server.admission.ClientShare;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.BodyMemory;
import io.ibid.server.http.ClientWatch;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.Limits;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.Rejection;
import io.ibid.server.http.RequestBody;
import io.ibid.server.http.Spool;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response, with the route, the database and the principal. Confined to the connection's thread.
 */
public final class Exchange {
    /** The statuses with which admission control rejects a request. */
    private static final Set<Integer> TURNED_AWAY = Set.of(429, 503, 507);

    private static final int UNITS_OF_LARGEST_RESULT = 8;

    private final ServerRequest request;
    private final ServerResponse response;

    private final @Nullable Route route;

    private final Limits limits;
    private @Nullable ParsedBody parsedBody;
    private final Admission admission;
    private final ClientWatch client = ClientWatch.current();
    private final ResponseWriter writer;
    private Target target;
    private String databaseId;
    private @Nullable HostedDatabase database;
    private @Nullable String storedRequestId;
    private @Nullable ResponseGuard guard;
    private boolean mayHaveCommitted;
    private boolean hasNoEffect;
    private @Nullable Runnable effectListener;
    private volatile Principal principal = Principal.ANONYMOUS;
    private InetAddress clientAddress;
    private Consumer<Failure> failureListener = failure -> {};

    /** Writes the body of a response. */
    public interface BodyWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    Exchange(
            ServerRequest request,
            ServerResponse response,
            Target target,
            Databases databases,
            Limits limits,
            Admission admission) {
        this.request = request;
        this.response = response;
        this.writer = new ResponseWriter(request, response, client);
        this.target = target;
        this.limits = limits;
        this.admission = admission;
        this.clientAddress = ((InetSocketAddress) request.remotePeer().address()).getAddress();
        this.route = target.route(request.prologue().method());
        String named = target.databaseId();
        this.databaseId =
                named == null || (route != null && route.scope() == Route.Scope.SERVER) ? databases.mainId() : named;
        this.database = databases.hosted(databaseId);
    }

    public ServerRequest request() {
        return request;
    }

    public ServerResponse response() {
        return response;
    }

    /** Returns the route, or null if the request will get 404 or 405. Only filters can see null. */
    public @Nullable Route route() {
        return route;
    }

    /**
     * Returns the route.
     *
     * @throws Rejection 404 or 405 if there is none
     */
    Route requireRoute() {
        if (route == null) {
            throw target.failure(request.prologue().method()).rejection();
        }
        return route;
    }

    /** Returns the id of the database that the path or the host name selects, or else of the main database. */
    public String databaseId() {
        return databaseId;
    }

    /**
     * Returns the request's database.
     *
     * @throws Rejection 503 if this server does not host it, which in a cluster can happen on the routes that need no
     *     leader
     */
    public HostedDatabase database() {
        if (database == null) {
            throw Databases.notHosted(databaseId);
        }
        return database;
    }

    /** Returns the request's database, or null where {@link #database} would throw. */
    public @Nullable HostedDatabase hostedDatabase() {
        return database;
    }

    /** In a cluster, sets the request's database, whose leader is yet to be found. */
    public void routeTo(String id) {
        databaseId = id;
        database = null;
    }

    /** In a cluster, sets the request's database, which this server leads. */
    public void serveFrom(HostedDatabase led) {
        database = led;
    }

    /** Runs the guard once, before the first response that is sent through this exchange, even if that is a failure. */
    public void guardResponse(ResponseGuard first) {
        guard = first;
    }

    /** Declares that from now on the handler may commit, and still fail afterwards. */
    public void beginCommits() {
        mayHaveCommitted = true;
    }

    /** Returns whether {@link #beginCommits} was called. */
    public boolean mayHaveCommitted() {
        return mayHaveCommitted;
    }

    /** Declares that the request only reads, or was rejected before it ran. Call it before the response. */
    public void reportNoEffect() {
        hasNoEffect = true;
        settleEffect();
    }

    public boolean hasNoEffect() {
        return hasNoEffect;
    }

    /** Sets the listener that runs once, before the response, when {@link #hasNoEffect} is final. */
    public void whenEffectIsSettled(Runnable listener) {
        effectListener = listener;
    }

    /** Runs that listener, unless it has run. A request that ends without a response needs this call. */
    public void settleEffect() {
        Runnable once = effectListener;
        if (once != null) {
            effectListener = null;
            once.run();
        }
    }

    private void checkResponse(int status) {
        ResponseGuard once = guard;
        if (once != null) {
            guard = null;
            once.check(status);
        }
        hasNoEffect |= TURNED_AWAY.contains(status) && !mayHaveCommitted;
        settleEffect();
    }

    /** Returns whether the path begins with the id of a database. */
    public boolean hasDatabaseInPath() {
        return target.hasDatabaseInPath();
    }

    /** Returns whether the path or the host name selects a database. */
    public boolean namesDatabase() {
        return target.databaseId() != null;
    }

    /**
     * Returns the principal. It is {@link Principal#ANONYMOUS} before authentication, and on routes that need no
     * credential.
     */
    public Principal principal() {
        return principal;
    }

    public void authenticateAs(Principal authenticated) {
        principal = authenticated;
    }

    /** Continues the request with the principal's present permissions; see {@link Principal#refreshed}. */
    public Principal refreshPrincipal() {
        principal = principal.refreshed();
        return principal;
    }

    /** Returns whether the operator makes the request without naming a database. Reports then cover all databases. */
    public boolean addressesWholeServer() {
        return principal.role() == Role.OPERATOR && !namesDatabase();
    }

    /** Calls the listener if a filter or the handler throws a failure, before the failure is sent. */
    public void onFailure(Consumer<Failure> listener) {
        failureListener = failureListener.andThen(listener);
    }

    /** Returns the address of the connection or, behind a trusted proxy, the address that the proxy reports. */
    public InetAddress clientAddress() {
        return clientAddress;
    }

    public void setClientAddress(InetAddress reported) {
        clientAddress = reported;
    }

    public Limits limits() {
        return limits;
    }

    public ClientWatch client() {
        return client;
    }

    public @Nullable String header(HeaderName name) {
        return request.headers().first(name).orElse(null);
    }

    /** Returns the decoded segment of the path that matches {@code {name}} in the route. */
    public String parameter(String name) {
        String segment =
                target.segments().get(RouteTable.segments(requireRoute().path()).indexOf("{" + name + "}"));
        try {
            return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new Failure(400, "http/bad-request", "the path has a malformed escape in " + segment).rejection();
        }
    }

    /** Returns whether this is a route of version 4, whose statements run in strict mode. */
    public boolean isStrict() {
        return requireRoute().path().startsWith("/api/v4/");
    }

    public boolean isHead() {
        return writer.isHead();
    }

    /** Returns the format that the client accepts. */
    public Format responseFormat() {
        return Format.ofAccept(header(HeaderNames.ACCEPT));
    }

    /**
     * Returns the format of the request's body.
     *
     * @throws Rejection 415 if it is not supported
     */
    public Format bodyFormat() {
        String contentType = header(HeaderNames.CONTENT_TYPE);
        Format format = Format.ofContentType(contentType);
        if (format == null) {
            throw new Failure(
                            415,
                            "http/unsupported-media-type",
                            "the body must be application/json (UTF-8) or application/cbor, not " + contentType)
                    .rejection();
        }
        return format;
    }

    /** Returns the principal's share of the server, for this request's database. */
    public ClientShare share() {
        Client.Kind kind =
                principal.role() == Role.OPERATOR ? Client.Kind.OPERATOR : Client.Kind.of(principal.permissions());
        ClientShare share = admission.shareOf(new Client(databaseId, principal.name(), kind), database);
        return storedRequestId == null ? share : share.withRequestId(storedRequestId);
    }

    /** Lets each write of this request store the request's id under this name. */
    public void storeRequestId(String storedId) {
        storedRequestId = storedId;
    }

    /** Returns the memory for reading the body with {@link #readBytes}. The caller closes it. */
    public BodyMemory bodyMemory() {
        return share().newBodyMemory();
    }

    /** See {@link RequestBody#read}. */
    public byte[] readBytes(BodyMemory memory) throws InterruptedException {
        return RequestBody.read(request, limits, memory);
    }

    /** Reads and parses the body, which is JSON or CBOR. Its values count against the share until the request ends. */
    public Value readBody() throws InterruptedException {
        Format format = bodyFormat();
        try (BodyMemory memory = bodyMemory()) {
            byte[] body = readBytes(memory);
            principal.requireValid();
            releaseBody();
            ParsedBody parsed = share().parse(format, body);
            parsedBody = parsed;
            return parsed.value();
        }
    }

    void releaseBody() {
        if (parsedBody != null) {
            parsedBody.close();
        }
    }

    public void sendJson(int status, Value body) {
        send(status, Format.JSON.mediaType(), Json.write(body).getBytes(StandardCharsets.UTF_8));
    }

    public void send(int status, String contentType, byte[] body) {
        checkResponse(status);
        writer.send(status, contentType, body);
    }

    /**
     * Sends a response, which the caller then closes.
     *
     * @throws Rejection 429 or 503 if it is the large result of a read, and too many other large results are still
     *     being sent
     */
    public void send(ApiResponse apiResponse, Format format) {
        try (Lease space = takeSpace(apiResponse.rows())) {
            checkResponse(apiResponse.status());
            writer.send(apiResponse, format, principal);
        }
    }

    /**
     * Acquires space for a result that was spooled to a file, which stays for as long as its client takes to read it.
     * The result of a write needs no space, because it is never withheld.
     */
    private Lease takeSpace(@Nullable Spool rows) {
        if (rows == null || !rows.isInFile() || !hasNoEffect) {
            return () -> {};
        }
        long unitBytes = Math.ceilDiv(limits.resultBytes().value(), UNITS_OF_LARGEST_RESULT);
        return share().take(
                        Resource.LARGE_RESULTS,
                        Math.min(UNITS_OF_LARGEST_RESULT, Math.ceilDiv(rows.size(), unitBytes)));
    }

    /** Sends a body of exactly this length, or only the length for HEAD. */
    public void sendUncompressed(int status, String contentType, long length, BodyWriter body) {
        checkResponse(status);
        writer.sendUncompressed(status, contentType, length, body);
    }

    /**
     * Returns the failure to report to the client: the given one, unless the {@linkplain #guardResponse guard} replaces
     * it.
     */
    public Failure guarded(Failure cause) {
        try {
            checkResponse(cause.status());
            return cause;
        } catch (Rejection overruled) {
            return overruled.failure();
        }
    }

    /** Sends a failure in the route's error format. */
    void fail(Failure cause) {
        Failure failure = guarded(cause);
        if (cause.headers().containsKey("Connection")) {
            response.header(HeaderValues.CONNECTION_CLOSE);
        }
        failureListener.accept(failure);
        response.status(Status.create(failure.status()));
        writer.setHeaders(failure.headers());
        if (target.routes().isEmpty()) {
            sendEnvelope(failure);
        } else {
            (route != null ? route : target.routes().getFirst()).errors().send(this, failure);
        }
    }

    void sendEnvelope(Failure failure) {
        send(ApiResponse.failed(QueryType.UNKNOWN, failure), responseFormat());
    }
}
