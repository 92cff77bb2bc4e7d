package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_MS;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import io.ibid.core.threshold.LoginThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.http.HttpConnection;
import io.ibid.peer.transport.http.Response;
import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.stream.ConnectionException;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.stream.ServerAddress;
import io.ibid.peer.transport.tls.PeerCredential;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The two HTTP requests of a login: the server hands out a challenge, and the device returns it signed with its own key, together with the
 * user's token. See docs/internals/wire.md. Any thread; blocks.
 */
public final class LoginClient {
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;

    private final WebClient client;
    private final String databaseId;
    private final KeyPair device;
    private final String peerKey;
    private volatile @Nullable RevocationStore revocations;

    /** After a response has timed out, the next login asks for few revocations, so that their size cannot keep a slow link from logging in. */
    private volatile boolean hasTimedOut;

    public LoginClient(WebClient client, String databaseId, KeyPair device, String peerKey) {
        this.client = client;
        this.databaseId = databaseId;
        this.device = device;
        this.peerKey = peerKey;
    }

    void keepRevocationsIn(RevocationStore store) {
        revocations = store;
    }

    /**
     * See {@link Logins#login}. Returns once the revocations in the response are stored.
     *
     * @param isObeyed whether the revocations of an authority apply to this device
     */
    Login login(ServerAddress server, String provider, String token, Predicate<PeerKey> isObeyed) throws IOException {
        server.requireSafe();
        Value.Struct response;
        try (HttpConnection connection = client.newConnection()) {
            String challenge = text(send(connection, server.http("/auth/cert"), null), "challenge");
            response = sendNext(connection, server.http("/auth/login"), request(provider, token, challenge));
        }
        RevocationStore store = revocations;
        hasTimedOut = false;
        Login login = read(response, provider, token);
        PeerCredential credential = login.peerCredential();
        if (store != null && credential != null && isObeyed.test(credential.authorityKey())) {
            storeRevocations(response, credential.authorityKey(), store);
        }
        return login;
    }

    private String request(String provider, String token, String challenge) {
        Value.Struct.Builder request = Value.Struct.builder()
                .put("databaseID", Value.of(databaseId))
                .put("provider", Value.of(provider))
                .put("token", Value.of(token))
                .put("challenge", Value.of(challenge))
                .put("signature", Value.of(sign(challenge)))
                .put("peerKey", Value.of(peerKey));
        RevocationStore store = revocations;
        if (store != null) {
            request.put("revocationsDigest", Value.of(store.digest()));
            if (!hasTimedOut) {
                request.put("revocationsBytes", Value.of(LoginThreshold.LOGIN_REVOCATIONS_BYTES.value()));
            }
        }
        return Json.write(request.build());
    }

    /** The servers of earlier releases send none. */
    private static void storeRevocations(Value.Struct response, PeerKey authority, RevocationStore store)
            throws IOException {
        if (!(response.get("revocations") instanceof Value.Array(List<Value> texts)) || texts.isEmpty()) {
            return;
        }
        List<byte[]> encodings = new ArrayList<>();
        for (Value text : texts) {
            encodings.add(base64(text));
        }
        try {
            store.add(encodings, authority).get(LOGIN_RESPONSE_MS.value(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new IOException(
                    "the revocations that the login has brought were not stored within " + LOGIN_RESPONSE_MS.value()
                            + " ms; a transaction may be holding the write lock",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while logging in", e);
        }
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

    private Login read(Value.Struct response, String provider, String token) throws IOException {
        long seconds = response.get("expirationSeconds") instanceof Value.Int whole ? whole.value() : 0;
        long lifeMs = TimeUnit.SECONDS.toMillis(Math.clamp(seconds, 0, Integer.MAX_VALUE));
        try {
            return new Login(
                    text(response, "jwt"),
                    text(response, "userID"),
                    clientInfo(response),
                    PeerCredential.read(response),
                    !provider.equals(Logins.DEVELOPMENT)
                            || response.get("requiresCredentials").equals(Value.of(true)),
                    hash(provider, token),
                    Login.Lifetime.of(lifeMs, lifeMs),
                    response.get("successorJwt") instanceof Value.Text(String successor) ? successor : null);
        } catch (CertificateException e) {
            throw new IOException("the response to the login has an invalid certificate: " + e.getMessage());
        }
    }

    /** Identifies a provider and a token without revealing the token. */
    String hash(String provider, String token) {
        byte[] salted = (peerKey + '\n' + provider + '\n' + token).getBytes(StandardCharsets.UTF_8);
        return Hex.format(Sha256.digest().digest(salted));
    }

    private static @Nullable String clientInfo(Value body) {
        Value info = body instanceof Value.Struct struct ? struct.get("clientInfo") : Value.NULL;
        return info == Value.MISSING || info == Value.NULL ? null : Json.write(info);
    }

    /** Reuses the connection, which saves a TLS handshake, unless the server or a proxy has closed it. */
    private Value.Struct sendNext(HttpConnection used, URI uri, String json) throws IOException {
        if (!used.isClosed()) {
            try {
                return send(used, uri, json);
            } catch (IOException failed) {
                if (NetworkErrors.classify(failed).kind() != Kind.CLOSED) {
                    throw failed;
                }
            }
        }
        try (HttpConnection fresh = client.newConnection()) {
            return send(fresh, uri, json);
        }
    }

    private Value.Struct send(HttpConnection connection, URI uri, @Nullable String json) throws IOException {
        ResponseBody received = new ResponseBody();
        Response response =
                connection.within(LOGIN_RESPONSE_MS, received.meter, () -> connection.exchange(uri, json, received));
        if (response == null) {
            hasTimedOut = true;
            throw new ConnectionException(
                    Kind.NO_RESPONSE,
                    "the server did not respond to the login within " + LOGIN_RESPONSE_MS.value() + " ms");
        }
        String status = uri + " responded with HTTP status " + response.status();
        String obstacle = response.obstacle();
        if (obstacle != null) {
            throw new IOException(status + obstacle);
        }
        Value body;
        try {
            body = Json.parse(received.bytes.toByteArray());
        } catch (MalformedException e) {
            throw new ConnectionException(Kind.NOT_A_PEER, status + " and a body that is not JSON");
        }
        if (response.status() == UNAUTHORIZED) {
            throw new LoginRejectedException(kind(body, Kind.LOGIN_REJECTED), reason(body), clientInfo(body));
        }
        if (response.status() != OK || !(body instanceof Value.Struct struct)) {
            throw new ConnectionException(kind(body, Kind.OTHER), status + ": " + reason(body));
        }
        return struct;
    }

    private static final class ResponseBody extends OutputStream {
        final InflowMeter meter = new InflowMeter();
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] piece, int offset, int length) throws IOException {
            meter.count(length);
            if (LOGIN_RESPONSE_BYTES.isExceededBy((long) bytes.size() + length)) {
                throw new IOException(
                        "the response to the login is longer than " + LOGIN_RESPONSE_BYTES.value() + " bytes");
            }
            bytes.write(piece, offset, length);
        }
    }

    private static Kind kind(Value body, Kind otherwise) {
        boolean isUnknownDatabase = body instanceof Value.Struct struct
                && struct.get("error") instanceof Value.Struct error
                && error.get("code").equals(Value.of(Logins.UNKNOWN_DATABASE));
        return isUnknownDatabase ? Kind.OTHER_DATABASE : otherwise;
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

    private String sign(String challenge) {
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(device.getPrivate());
            signature.update(challenge.getBytes(StandardCharsets.US_ASCII));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "the device key cannot sign: " + e.getMessage(), e);
        }
    }
}
