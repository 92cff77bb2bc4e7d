package io.ibid.server.auth;

import static io.ibid.server.threshold.ServerThreshold.LOGIN_REQUEST_BYTES;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.ParseLimitException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.link.Rejections;
import io.ibid.runtime.login.Logins;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Limit;
import io.ibid.server.http.RequestBody;
import io.ibid.server.routing.Exchange;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes of a login: {@code GET /_ditto/auth/cert} returns a challenge, and {@code POST /_ditto/auth/login}
 * exchanges the signed challenge and the user's token for credentials, or an earlier login's token for one with the present sets. Status 401 means that the token is rejected, and
 * 503 that the device should retry.
 */
public final class Login {
    private static final Logger log = LoggerFactory.getLogger(Login.class);
    private static final String RETRY_AFTER_SECONDS = "5";
    private static final int QUOTED_CHARS = 64;

    private final Databases databases;
    private final PerDatabase<DeviceCredentials> credentials;
    private final AuditLog audit;
    private final Challenges challenges;
    private final PerDatabase<Long> termStartMs;
    private final Rejections rejections = new Rejections();

    /**
     * Creates the routes' handler.
     *
     * @param sharedKey signs the challenges of all servers of a cluster; null on a single server
     */
    public Login(
            Databases databases,
            PerDatabase<DeviceCredentials> credentials,
            AuditLog audit,
            InstantSource clock,
            byte @Nullable [] sharedKey) {
        this.databases = databases;
        this.credentials = credentials;
        this.audit = audit;
        this.challenges = new Challenges(sharedKey != null ? sharedKey : randomKey(), clock);
        this.termStartMs = databases.attach(database -> sharedKey != null ? clock.millis() : 0L);
    }

    private static byte[] randomKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return key;
    }

    /**
     * Returns the id of the database whose leader must serve a login. The body stays buffered for {@link #login}, which
     * reports any errors in it.
     */
    public static String databaseOf(Exchange exchange, Databases databases) throws InterruptedException {
        RequestBody.buffer(exchange.request(), new Limit(LOGIN_REQUEST_BYTES, null), Login::invalidBody);
        if (exchange.namesDatabase()) {
            return exchange.databaseId();
        }
        return Objects.requireNonNullElse(databases.resolveCurrent(databaseId(body(exchange))), exchange.databaseId());
    }

    private static String databaseId(Value.Struct body) {
        return text(body, "databaseID").isEmpty() ? text(body, "appID") : text(body, "databaseID");
    }

    public void challenge(Exchange exchange) {
        send(
                exchange,
                200,
                Value.Struct.builder(1)
                        .put("challenge", Value.of(challenges.issue()))
                        .build());
    }

    public void login(Exchange exchange) throws InterruptedException {
        String client = exchange.clientAddress().getHostAddress();
        HostedDatabase database = exchange.database();
        PeerKey device = null;
        try {
            Value.Struct body = body(exchange);
            device = peerKey(body);
            database = database(exchange, body);
            exchange.routeTo(database.id());
            exchange.serveFrom(database);
            if (device == null) {
                throw LoginException.rejected("peerKey is missing, or is not a peer key");
            }
            client = device + " at " + client;
            challenges.redeem(text(body, "challenge"), text(body, "signature"), device, termStartMs.of(database));
            if (body.get("exchange") instanceof Value.Text(String token)) {
                send(
                        exchange,
                        200,
                        credentials.of(database).exchange(device, token, DeviceCredentials.Wanted.of(body)));
                return;
            }
            Value.Struct response = credentials
                    .of(database)
                    .logIn(
                            device,
                            text(body, "provider"),
                            text(body, "token"),
                            DeviceCredentials.Wanted.of(body),
                            exchange.request().headers());
            rejections.reset(client);
            audit.recordLogin(
                    exchange,
                    text(response, "userID"),
                    Value.Struct.builder()
                            .put("peerKey", Value.of(device.toString()))
                            .put("provider", Value.of(text(body, "provider")))
                            .build());
            send(exchange, 200, response);
        } catch (LoginException e) {
            if (rejections.isNew(client, e.logMessage())) {
                log.warn("login of {} refused: {}", client, e.logMessage());
            }
            if (device != null) {
                database.open().sync().reportRejectedLogin(exchange.clientAddress(), device, e.failure());
            }
            if (e.isTemporary()) {
                exchange.response().header(HeaderNames.RETRY_AFTER, RETRY_AFTER_SECONDS);
            }
            Value.Struct.Builder error = error(String.valueOf(e.getMessage()));
            if (e.failure().kind() == ConnectionFailure.Kind.OTHER_DATABASE) {
                error.put("code", Value.of(Logins.UNKNOWN_DATABASE));
            } else if (e.failure().kind() == ConnectionFailure.Kind.LOGIN_REVOKED) {
                error.put("code", Value.of(Logins.REVOKED));
            }
            sendError(exchange, e.status().code(), error.build(), e.clientInfo());
        }
    }

    private static Value.Struct body(Exchange exchange) throws InterruptedException {
        byte[] body = RequestBody.stream(
                exchange.request(),
                new Limit(LOGIN_REQUEST_BYTES, null),
                Login::invalidBody,
                InputStream::readAllBytes);
        try {
            if (Json.parse(body, ParseBudget.upTo("the body", 4 * LOGIN_REQUEST_BYTES.value()))
                    instanceof Value.Struct object) {
                return object;
            }
            throw invalidBody().rejection();
        } catch (ParseLimitException e) {
            throw new Failure(413, "http/body-too-large", String.valueOf(e.getMessage())).rejection();
        } catch (MalformedException e) {
            throw invalidBody().rejection();
        }
    }

    private static Failure invalidBody() {
        return new Failure(
                400,
                "http/bad-request",
                "the body is not a JSON object of at most " + LOGIN_REQUEST_BYTES.value() + " bytes");
    }

    /** Returns the database that the body names. It must match the URL, if the URL names one. */
    private HostedDatabase database(Exchange exchange, Value.Struct body) throws LoginException {
        String id = databaseId(body);
        String addressed = exchange.database().id();
        if (exchange.namesDatabase() && !id.equals(addressed)) {
            String reason = "the URL names the database \"" + addressed + "\", but the login is for " + quote(id);
            throw LoginException.unknownDatabase(Status.NOT_FOUND_404, reason);
        }
        if (!id.equals(databases.resolve(id))) {
            throw LoginException.unknownDatabase(
                    Status.UNAUTHORIZED_401,
                    "this server has no database " + quote(id) + "; it serves \"" + addressed
                            + "\" (set with --database)");
        }
        return databases.require(id);
    }

    /** Quotes an untrusted string for the log: shortened, and on one line. */
    private static String quote(String text) {
        return Json.write(Value.of(text.codePoints()
                .limit(QUOTED_CHARS)
                .mapToObj(Character::toString)
                .collect(Collectors.joining())));
    }

    private static @Nullable PeerKey peerKey(Value.Struct body) {
        try {
            return PeerKey.parse(text(body, "peerKey"));
        } catch (IbidException | IllegalArgumentException invalid) {
            return null;
        }
    }

    private static String text(Value.Struct body, String field) {
        return body.get(field) instanceof Value.Text(String text) ? text : "";
    }

    /** Sends a failure in the body that devices expect. */
    public static void sendError(Exchange exchange, Failure failure) {
        sendError(exchange, failure.status(), error(failure.description()).build(), Value.NULL);
    }

    private static Value.Struct.Builder error(String description) {
        return Value.Struct.builder().put("description", Value.of(description));
    }

    private static void sendError(Exchange exchange, int status, Value.Struct error, Value clientInfo) {
        send(
                exchange,
                status,
                Value.Struct.builder(2)
                        .put("error", error)
                        .put("clientInfo", clientInfo)
                        .build());
    }

    private static void send(Exchange exchange, int status, Value.Struct body) {
        exchange.response().header(HeaderNames.CACHE_CONTROL, "no-store");
        exchange.sendJson(status, body);
    }
}
