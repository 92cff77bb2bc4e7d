package io.ibid.peer.discovery;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.SharedKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Which mesh a peer belongs to. Two peers are neighbours if they have the database id, the sync group and one secret in common.
 *
 * @param secrets by the name of the TXT attribute that each one encrypts
 */
public record Membership(PeerKey self, String databaseId, long syncGroup, Map<String, SecretKey> secrets) {
    static final String ALGORITHM = "HmacSHA256";

    private static final String SHARED_KEY = "key";
    private static final String LOGIN = "login";
    /** The new CA of a login from the overlap of a rotation. */
    private static final String NEXT = "next";

    static final List<String> ATTRIBUTES = List.of(SHARED_KEY, LOGIN, NEXT);

    /** The peers that log in at one server have the public key of its CA for their database in common. */
    public static Membership of(
            PeerKey self,
            String databaseId,
            long syncGroup,
            @Nullable SharedKey sharedKey,
            @Nullable PeerCredential login) {
        Map<String, SecretKey> secrets = new HashMap<>();
        if (sharedKey != null) {
            secrets.put(SHARED_KEY, new SecretKeySpec(sharedKey.discoverySecret(), ALGORITHM));
        }
        if (login != null) {
            secrets.put(LOGIN, new SecretKeySpec(login.authorityKey().bytes(), ALGORITHM));
            if (login.successor() != null) {
                secrets.put(
                        NEXT, new SecretKeySpec(login.successor().authorityKey().bytes(), ALGORITHM));
            }
        }
        return new Membership(self, databaseId, syncGroup, Map.copyOf(secrets));
    }
}
