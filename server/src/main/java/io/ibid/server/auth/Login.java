package io.ibid.server.auth;

import static io.ibid.core.threshold.ServerThreshold.LOGIN_LIFE_MS;
import static io.ibid.core.threshold.ServerThreshold.LOGIN_REQUEST_BYTES;

import io.helidon.webserver.http.ServerRequest;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.Logins;
import io.ibid.peer.transport.PublicPoint;
import io.ibid.peer.transport.Rejections;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Refusal;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code GET /_ditto/auth/cert} hands out a challenge, {@code POST /_ditto/auth/login} a device token for it. The user is refused with
 * status 401 and a reason, a request that is none with 400. See docs/http.md.
 */
public final class Login {
    private static final Logger log = LoggerFactory.getLogger(Login.class);

    private final Databases databases;
    private final PerDatabase<DeviceTokens> tokens;
    private final ECPublicKey curve;
    private final @Nullable String developmentToken;
    private final Rejections rejections = new Rejections();
    private final AtomicBoolean warned = new AtomicBoolean();

    /** @param developmentToken what devices must show; null: anything will do */
    public Login(Databases databases, PerDatabase<DeviceTokens> tokens, @Nullable String developmentToken) {
        this.databases = databases;
        this.tokens = tokens;
        this.curve = (ECPublicKey) databases.main().open().deviceKeys().getPublic();
        this.developmentToken = developmentToken;
    }

    public void challenge(Exchange exchange) {
        String challenge = tokens.of(exchange.database()).challenge();
        exchange.sendJson(
                200,
                Value.Struct.builder(1).put("challenge", Value.of(challenge)).build());
    }

    public void login(Exchange exchange) {
        Value.Struct asked = body(exchange.request());
        if (asked == null) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "the body is not a JSON object of at most " + LOGIN_REQUEST_BYTES.value() + " bytes");
        }
        String peerKey = text(asked, "peerKey");
        String client = peerKey.isEmpty() ? exchange.request().remotePeer().host() : peerKey;
        try {
            HostedDatabase database = database(exchange, asked);
            // The challenge is that of the URL's database, which a plain URL leaves open.
            String refusal = refusal(asked, peerKey, tokens.of(exchange.database()));
            if (refusal != null) {
                throw Failure.unauthorized(refusal).refusal();
            }
            rejections.reset(client);
            exchange.sendJson(200, accepted(peerKey, tokens.of(database)));
        } catch (Refusal refusal) {
            String reason = refusal.failure().description();
            if (rejections.isNew(client, reason)) {
                log.warn("login of {} refused: {}", client, reason);
            }
            throw refusal;
        }
    }

    /** The database that the body names. It must agree with the URL, if that names one. */
    private HostedDatabase database(Exchange exchange, Value.Struct asked) {
        String id = text(asked, "databaseID").isEmpty() ? text(asked, "appID") : text(asked, "databaseID");
        String addressed = exchange.database().id();
        if (exchange.namesDatabase() && !id.equals(addressed)) {
            throw Failure.notFound(
                            "the URL names the database \"" + addressed + "\", but the login is for \"" + id + "\"")
                    .refusal();
        }
        HostedDatabase database = databases.find(id);
        if (database == null || !database.id().equals(id)) {
            throw Failure.unauthorized("this server has no database \"" + id + "\"; it serves \"" + addressed
                            + "\" (set with --database)")
                    .refusal();
        }
        return database;
    }

    private static Value.@Nullable Struct body(ServerRequest request) {
        try {
            byte[] body = request.content().inputStream().readNBytes(LOGIN_REQUEST_BYTES.intValue() + 1);
            return !LOGIN_REQUEST_BYTES.isExceededBy(body.length) && Json.parse(body) instanceof Value.Struct struct
                    ? struct
                    : null;
        } catch (IOException | MalformedException noObject) {
            return null;
        }
    }

    private @Nullable String refusal(Value.Struct asked, String peerKey, DeviceTokens challenges) {
        String provider = text(asked, "provider");
        if (!provider.equals(Logins.DEVELOPMENT)) {
            return "unknown authentication provider \"" + provider + "\"; this server supports only "
                    + Logins.DEVELOPMENT;
        }
        if (!isToken(text(asked, "token"))) {
            return "the token does not match the server's --dev-token";
        }
        if (!challenges.isChallenge(text(asked, "challenge"))) {
            return "the challenge was not issued by this server, or is older than a minute";
        }
        return isSigned(text(asked, "challenge"), text(asked, "signature"), peerKey)
                ? null
                : "the challenge is not signed with the peer key";
    }

    private boolean isToken(String token) {
        if (developmentToken == null) {
            if (warned.compareAndSet(false, true)) {
                log.warn("any development token is accepted: serve was started without --dev-token");
            }
            return true;
        }
        return MessageDigest.isEqual(
                token.getBytes(StandardCharsets.UTF_8), developmentToken.getBytes(StandardCharsets.UTF_8));
    }

    private boolean isSigned(String challenge, String signature, String peerKey) {
        try {
            Signature verifier = Signature.getInstance("SHA256withECDSA");
            verifier.initVerify(PublicPoint.key(PeerKey.parse(peerKey).bytes(), curve));
            verifier.update(challenge.getBytes(StandardCharsets.UTF_8));
            return verifier.verify(Base64.getUrlDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException | IbidException noSignature) {
            return false;
        }
    }

    private static Value.Struct accepted(String peerKey, DeviceTokens issuer) {
        Duration life = Duration.ofMillis(LOGIN_LIFE_MS.value());
        Value.Struct everything = Value.Struct.builder(2)
                .put("everything", Value.of(true))
                .put("queriesByCollection", Value.Struct.builder(0).build())
                .build();
        Value.Struct permissions = Value.Struct.builder(3)
                .put("read", everything)
                .put("write", everything)
                .put("remoteQuery", Value.of(true))
                .build();
        return Value.Struct.builder(6)
                .put("jwt", Value.of(issuer.issue(peerKey, life)))
                .put("caCertificates", new Value.Array(List.of()))
                .put("userID", Value.of("development"))
                .put("expirationSeconds", Value.of(life.toSeconds()))
                .put("permissions", permissions)
                .put("clientInfo", Value.Struct.builder(0).build())
                .build();
    }

    private static String text(Value.Struct asked, String field) {
        return asked.get(field) instanceof Value.Text text ? text.value() : "";
    }

    /** The error body of the login routes. */
    public static void sendError(Exchange exchange, Failure failure) {
        Value.Struct error = Value.Struct.builder(1)
                .put("description", Value.of(failure.description()))
                .build();
        exchange.sendJson(
                failure.status(),
                Value.Struct.builder(2)
                        .put("error", error)
                        .put("clientInfo", Value.NULL)
                        .build());
    }
}
