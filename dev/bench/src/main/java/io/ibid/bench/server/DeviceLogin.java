package io.ibid.bench.server;

import io.ibid.bench.links.LoginWebhook;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.PublicPoint;
import io.ibid.runtime.login.Logins;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;

/** A device's key, and the token that the server has issued for it. */
record DeviceLogin(PeerKey key, String jwt, Filter filter) {

    /** Generates a key, and logs in: with the development token, or for its own orders only. */
    static DeviceLogin ofNewDevice(HttpConnection server, Filter filter, int store) throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            PeerKey key = PeerKey.of(PublicPoint.of((ECPublicKey) keys.getPublic()));
            String challenge = field(server.get("/_ditto/auth/cert"), "challenge");
            String token = switch (filter) {
                case CONDITION -> BenchServer.SECRET;
                case PERMISSIONS -> ownOrders(store, key);
                case SETS -> {
                    hire(server, key.toString(), store);
                    yield LoginWebhook.tokenOf(key.toString(), ordersOfOwnStores(key));
                }
            };
            boolean isRestricted = filter != Filter.CONDITION;
            Value.Struct request = Value.Struct.builder()
                    .put("databaseID", Value.of(BenchServer.DATABASE))
                    .put("provider", Value.of(isRestricted ? LoginWebhook.PROVIDER : Logins.DEVELOPMENT))
                    .put("token", Value.of(token))
                    .put("challenge", Value.of(challenge))
                    .put("signature", Value.of(sign(challenge, keys)))
                    .put("peerKey", Value.of(key.toString()))
                    .build();
            return new DeviceLogin(key, field(server.post("/_ditto/auth/login", Json.write(request)), "jwt"), filter);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create or use a device key", e);
        }
    }

    private static String ownOrders(int store, PeerKey key) {
        return """
                {"read": {"queriesByCollection": {"orders": ["_id.store == %d", "_id.courier == '%s'"]}}}""".formatted(store, key);
    }

    private static String ordersOfOwnStores(PeerKey key) {
        return """
                {"sets": [{"name": "stores", "query": "SELECT _id.store FROM staff WHERE _id.user = :user"}],
                 "read": {"queriesByCollection": {"orders": ["_id.store IN {{stores}}", "_id.courier == '%s'"]}}}""".formatted(key);
    }

    /** Adds the store to the user's set. */
    static void hire(HttpConnection server, String user, int store) throws IOException {
        server.execute("INSERT INTO staff DOCUMENTS (:member)", """
                {"member":{"_id":{"user":"%s","store":%d}}}""".formatted(user, store));
    }

    private static String sign(String challenge, KeyPair keys) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(challenge.getBytes(StandardCharsets.US_ASCII));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign());
    }

    private static String field(String json, String name) throws IOException {
        if (Json.parse(json) instanceof Value.Struct object && object.get(name) instanceof Value.Text(String text)) {
            return text;
        }
        throw new IOException("the response to a login has no " + name);
    }
}
