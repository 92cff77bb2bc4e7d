package io.ibid.simulation.machine;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.relay.VersionSigner;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.HexFormat;
import java.util.List;

/**
 * Simulates the certificate authority of a database. A credential is simply the encoded grant, because no simulated
 * peer forges one.
 */
public final class SimulatedAuthority {
    public static final PeerKey KEY = PeerKey.of(HexFormat.of().parseHex("03" + "ca".repeat(PeerKey.LENGTH - 1)));

    private SimulatedAuthority() {}

    /** Lets a server sign the versions that it sends to devices which may only read them. */
    public static void signVersionsOf(Database server) {
        server.sync()
                .access()
                .setSigner(new VersionSigner(server.databaseId(), KEY, new SimulatedSignatures(KEY)::sign));
    }

    /** Signs the permit of a login. */
    public static WritePermit permitOf(PeerKey device, Grant grant, boolean hasSets) {
        return WritePermit.sign(KEY, device, grant, hasSets, new SimulatedSignatures(KEY)::sign);
    }

    /** Returns a login as this authority issues it to a peer that follows no sets. */
    public static Login loginOf(PeerKey peer, Grant grant, boolean hasSets) {
        return new Login(
                grant,
                List.of(KEY),
                null,
                null,
                grant.isServer() ? List.of() : List.of(permitOf(peer, grant, hasSets)));
    }

    /** Signs a revocation of one device. */
    public static Revocation revoke(PeerKey device, long wallMs) {
        return Revocation.create(
                "peerKey = '" + device + "'",
                Value.Struct.EMPTY,
                "simulated",
                wallMs,
                new SimulatedSignatures(KEY)::sign);
    }

    /** Signs a revocation of the user's logins up to this time. */
    public static Revocation revoke(String userId, long wallMs) {
        Value.Struct args = Value.Struct.builder().put("user", Value.of(userId)).build();
        return Revocation.create("userID = :user", args, "simulated", wallMs, new SimulatedSignatures(KEY)::sign);
    }

    /** Returns permissions to read and to write the documents of one collection that satisfy the respective rule. */
    public static Permissions permit(String collection, String readRule, String writeRule) {
        return Permissions.parse(Value.Struct.builder()
                .put("read", rules(collection, readRule))
                .put("write", rules(collection, writeRule))
                .build());
    }

    /** Returns permissions to read and write a whole collection, except for one document. */
    public static Permissions allBut(DocumentKey document) {
        return permit(document.collection(), isNot(document), isNot(document));
    }

    /** Returns a rule that matches every other document of the collection. */
    public static String isNot(DocumentKey document) {
        return "_id != " + Json.write(document.id().value());
    }

    private static Value rules(String collection, String rule) {
        Value queries = Value.Struct.builder()
                .put(collection, new Value.Array(List.of(Value.of(rule))))
                .build();
        return Value.Struct.builder().put("queriesByCollection", queries).build();
    }
}
