package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_MS;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.http.HttpConnection;
import io.ibid.peer.transport.http.Response;
import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.peer.transport.stream.Loopback;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.tls.P256Signatures;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.runtime.link.ServerAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends the two HTTP requests of the {@link LoginProtocol}. Any thread; blocks. */
public final class LoginClient {
    private final WebClient client;
    private final LoginProtocol protocol;
    private volatile @Nullable RevocationStore revocations;

    public LoginClient(WebClient client, String databaseId, KeyPair device, String peerKey) {
        this.client = client;
        this.protocol =
                new LoginProtocol(databaseId, peerKey, challenge -> sign(device, challenge), PeerCredential::read);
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
        Loopback.requireUnlessSecure(server);
        RevocationStore store = revocations;
        Value.Struct response;
        try (HttpConnection connection = client.newConnection()) {
            Value.Struct first = send(connection, server.http(LoginProtocol.CHALLENGE_PATH), null);
            String request = protocol.request(first, provider, token, store == null ? null : store.digest());
            response = sendNext(connection, server.http(LoginProtocol.LOGIN_PATH), request);
        }
        Login login = protocol.read(response, provider, token);
        PeerCredential credential = login.peerCredential();
        if (store != null && credential != null && isObeyed.test(credential.authorityKey())) {
            storeRevocations(LoginProtocol.revocations(response), credential.authorityKey(), store);
        }
        return login;
    }

    private static void storeRevocations(List<byte[]> encodings, PeerKey authority, RevocationStore store)
            throws IOException {
        if (encodings.isEmpty()) {
            return;
        }
        try {
            store.add(encodings, authority).get(LOGIN_RESPONSE_MS.value(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw LoginProtocol.revocationsNotStored(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while logging in", e);
        }
    }

    String hash(String provider, String token) {
        return protocol.hash(provider, token);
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
            throw protocol.onTimeout();
        }
        String obstacle = response.obstacle();
        if (obstacle != null) {
            throw new IOException(LoginProtocol.describeStatus(uri, response.status()) + obstacle);
        }
        return LoginProtocol.parse(uri, response.status(), received.bytes.toByteArray());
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
            LoginProtocol.checkLength((long) bytes.size() + length);
            bytes.write(piece, offset, length);
        }
    }

    private static byte[] sign(KeyPair device, byte[] challenge) {
        try {
            return P256Signatures.signInDer(device.getPrivate(), challenge);
        } catch (GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "the device key cannot sign: " + e.getMessage(), e);
        }
    }
}
