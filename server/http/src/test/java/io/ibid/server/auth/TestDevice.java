package io.ibid.server.auth;

import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.PublicPoint;
import io.ibid.server.RealServer;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.util.Base64;

/** A peer key that logs in over plain HTTP requests, so that a test sees statuses and bodies. */
public final class TestDevice {
    final KeyPair keys;
    public final PeerKey peerKey;

    public TestDevice() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        keys = generator.generateKeyPair();
        peerKey = PeerKey.of(PublicPoint.of((ECPublicKey) keys.getPublic()));
    }

    static String field(HttpResponse<String> response, String name) {
        return ((Value.Text) ((Value.Struct) Json.parse(response.body())).get(name)).value();
    }

    public String sign(String challenge) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(challenge.getBytes(StandardCharsets.US_ASCII));
        return Base64.getUrlEncoder().encodeToString(signature.sign());
    }

    /** The body of a login to the main database, with a new challenge. */
    String request(RealServer server, String provider, String token) throws GeneralSecurityException {
        String challenge = field(server.send("GET", "/_ditto/auth/cert", null, null), "challenge");
        return FakeProvider.json(
                "{'databaseID':'demo','provider':'%s','token':'%s','challenge':'%s','signature':'%s','peerKey':'%s'}"
                        .formatted(provider, token, challenge, sign(challenge), peerKey));
    }

    /** @param headers names and values in turn */
    HttpResponse<String> logIn(RealServer server, String provider, String token, String... headers) throws Exception {
        HttpRequest.Builder login = HttpRequest.newBuilder(server.uri("/_ditto/auth/login"))
                .POST(HttpRequest.BodyPublishers.ofString(request(server, provider, token)));
        return server.client.send(
                (headers.length == 0 ? login : login.headers(headers)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Asks for the same login with its present sets. */
    HttpResponse<String> exchange(RealServer server, String jwt) throws GeneralSecurityException {
        Value.Struct request = (Value.Struct) Json.parse(request(server, "", ""));
        return server.send("POST", "/_ditto/auth/login", null, Json.write(request.with("exchange", Value.of(jwt))));
    }

    String jwt(RealServer server, String provider, String token) throws Exception {
        return field(logIn(server, provider, token), "jwt");
    }
}
