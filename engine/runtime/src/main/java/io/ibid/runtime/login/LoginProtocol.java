package io.ibid.runtime.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_MS;

import io.ibid.core.auth.LoginSets;
import io.ibid.core.env.Clock;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.platform.Hex;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ConnectionException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a login, without any I/O: the server hands out a challenge, and the device returns it signed with its
 * own key, together with the user's token. See docs/internals/wire.md. Thread-safe.
 */
public final class LoginProtocol {
    public static final String CHALLENGE_PATH = "/auth/cert";
    public static final String LOGIN_PATH = "/auth/login";

    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;
    private static final int SERVER_ERROR = 500;
    private static final String CHECK_URL = "; check the port and path of the URL";

    private final String databaseId;
    private final LoginHost host;
    private final Clock clock;

    /**
     * After a response has timed out, the next login asks for few revocations, so that their size cannot keep a slow
     * link from logging in.
     */
    private volatile boolean hasTimedOut;

    private volatile boolean followsSets = true;

    LoginProtocol(String databaseId, LoginHost host, Clock clock) {
        this.databaseId = databaseId;
        this.host = host;
        this.clock = clock;
    }

    /**
     * Returns the JSON of the second request.
     *
     * @param first the first response
     * @param revocationsDigest null if the revocations of this server do not bind the device
     */
    String request(Value.Struct first, LoginProof proof, StoreId store, @Nullable String revocationsDigest)
            throws IOException {
        String challenge = text(first, "challenge");
        byte[] signature = host.signer().apply(challenge.getBytes(StandardCharsets.US_ASCII));
        Value.Struct.Builder request = Value.Struct.builder()
                .put("databaseID", Value.of(databaseId))
                .put("challenge", Value.of(challenge))
                .put(
                        "signature",
                        Value.of(Base64.getUrlEncoder().withoutPadding().encodeToString(signature)))
                .put("peerKey", Value.of(host.peerKey()))
                .put("storeId", Value.of(store.toString()))
                .put("followsSets", Value.of(followsSets));
        switch (proof) {
            case Logins.Secret secret ->
                request.put("provider", Value.of(secret.provider())).put("token", Value.of(secret.token()));
            case ServerLogin former -> request.put("exchange", Value.of(former.credential()));
        }
        if (revocationsDigest != null) {
            request.put("revocationsDigest", Value.of(revocationsDigest));
            if (!hasTimedOut) {
                request.put("revocationsBytes", Value.of(TransportThreshold.LOGIN_REVOCATIONS_BYTES.value()));
            }
        }
        return Json.write(request.build());
    }

    /**
     * Returns the body of either response.
     *
     * @throws LoginRejectedException if the server rejects the token
     */
    static Value.Struct parse(URI uri, int statusCode, byte[] json) throws IOException {
        String status = describeStatus(uri, statusCode);
        Value body;
        try {
            body = Json.parse(json);
        } catch (MalformedException e) {
            throw new ConnectionException(
                    Kind.NOT_A_PEER,
                    status + " and a body that is not JSON" + (statusCode < SERVER_ERROR ? CHECK_URL : ""));
        }
        if (statusCode == UNAUTHORIZED) {
            throw new LoginRejectedException(kind(body, Kind.LOGIN_REJECTED), reason(body), clientInfo(body));
        }
        if (statusCode == NOT_FOUND) {
            throw new ConnectionException(kind(body, Kind.NOT_A_PEER), status + ": " + reason(body) + CHECK_URL);
        }
        if (statusCode != OK || !(body instanceof Value.Struct struct)) {
            throw new ConnectionException(kind(body, Kind.OTHER), status + ": " + reason(body));
        }
        return struct;
    }

    public static String describeStatus(URI uri, int status) {
        return uri + " responded with HTTP status " + status;
    }

    /** Declares that no login identifies this peer, so that its sessions have only the values of their credentials. */
    void declineSets() {
        followsSets = false;
    }

    /** Records that a response has timed out, and returns the failure. */
    ConnectionException onTimeout() {
        hasTimedOut = true;
        return new ConnectionException(
                Kind.NO_RESPONSE,
                "the server did not respond to the login within " + LOGIN_RESPONSE_MS.value() + " ms");
    }

    /**
     * Returns the encoded revocations of the second response, which must be stored before its login is used. A server
     * that issues no certificates sends none.
     */
    static List<byte[]> revocations(Value.Struct response) throws IOException {
        List<byte[]> encodings = new ArrayList<>();
        if (response.get("revocations") instanceof Value.Array(List<Value> texts)) {
            for (Value text : texts) {
                encodings.add(base64(text));
            }
        }
        return encodings;
    }

    private static byte[] base64(Value revocation) throws IOException {
        try {
            if (revocation instanceof Value.Text(String text)) {
                return Base64.getDecoder().decode(text);
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("the response to the login has a revocation that is not base64", e);
        }
        throw new IOException("the response to the login has a revocation that is not a string");
    }

    /** Reads the second response. An exchange replaces only the tokens, the certificate and the sets of a login. */
    ServerLogin read(Value.Struct response, LoginProof proof) throws IOException {
        hasTimedOut = false;
        long seconds = response.get("expirationSeconds") instanceof Value.Int whole ? whole.value() : 0;
        long lifeMs = TimeUnit.SECONDS.toMillis(Math.clamp(seconds, 0, Integer.MAX_VALUE));
        String successor = response.get("successorJwt") instanceof Value.Text(String jwt) ? jwt : null;
        LoginSets sets = ServerLogin.setsOf(response);
        try {
            return switch (proof) {
                case Logins.Secret secret ->
                    new ServerLogin(
                            text(response, "jwt"),
                            text(response, "userID"),
                            clientInfo(response),
                            host.reader().read(response),
                            !secret.provider().equals(Logins.DEVELOPMENT)
                                    || response.get("requiresCredentials").equals(Value.of(true)),
                            hash(secret),
                            ServerLogin.Lifetime.of(clock, lifeMs, lifeMs),
                            successor,
                            sets);
                case ServerLogin former ->
                    former.with(text(response, "jwt"), host.reader().read(response), successor, sets);
            };
        } catch (MalformedException e) {
            throw new IOException("the response to the login has an invalid certificate: " + e.getMessage());
        }
    }

    /** Returns a hash that identifies the secret without revealing its token. */
    String hash(Logins.Secret secret) {
        byte[] salted =
                (host.peerKey() + '\n' + secret.provider() + '\n' + secret.token()).getBytes(StandardCharsets.UTF_8);
        return Hex.format(Sha256.digest().digest(salted));
    }

    private static @Nullable String clientInfo(Value body) {
        Value info = body instanceof Value.Struct struct ? struct.get("clientInfo") : Value.NULL;
        return info == Value.MISSING || info == Value.NULL ? null : Json.write(info);
    }

    private static Kind kind(Value body, Kind otherwise) {
        Value code = body instanceof Value.Struct struct && struct.get("error") instanceof Value.Struct error
                ? error.get("code")
                : Value.MISSING;
        if (code.equals(Value.of(Logins.UNKNOWN_DATABASE))) {
            return Kind.OTHER_DATABASE;
        }
        return code.equals(Value.of(Logins.REVOKED)) ? Kind.LOGIN_REVOKED : otherwise;
    }

    private static String reason(Value body) {
        return body instanceof Value.Struct struct
                        && struct.get("error") instanceof Value.Struct error
                        && error.get("description") instanceof Value.Text text
                ? text.value()
                : "no reason given";
    }

    private static String text(Value.Struct response, String field) throws IOException {
        if (response.get(field) instanceof Value.Text text) {
            return text.value();
        }
        throw new IOException("the response to the login has no " + field);
    }
}
