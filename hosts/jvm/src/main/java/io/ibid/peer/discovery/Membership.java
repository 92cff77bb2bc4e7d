package io.ibid.peer.discovery;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.tls.DiscoverySecrets;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.SharedKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the mesh that a peer belongs to. Two peers are neighbours if they have the database id, the sync group and
 * one secret in common.
 *
 * @param secrets the discovery secrets, by the name of the TXT attribute that each one encrypts
 */
public record Membership(PeerKey self, String databaseId, long syncGroup, Map<String, SecretKey> secrets) {
    static final String ALGORITHM = "HmacSHA256";

    private static final String SHARED_KEY = "key";
    private static final String LOGIN = "member";

    /** The attribute of a login without a discovery secret, which release 0.2.0 has issued or stored. */
    private static final String AUTHORITY_KEY = "login";
    /** The attribute for the new CA of a login that was issued during the overlap of a rotation. */
    private static final String NEXT = "next";

    static final List<String> ATTRIBUTES = List.of(SHARED_KEY, LOGIN, NEXT, AUTHORITY_KEY);

    public static Membership of(
            PeerKey self,
            String databaseId,
            long syncGroup,
            @Nullable SharedKey sharedKey,
            @Nullable PeerCredential login) {
        Map<String, SecretKey> secrets = new HashMap<>();

        if (sharedKey != null) {
            secrets.put(SHARED_KEY, DiscoverySecrets.of(sharedKey.discoverySecret()));
        }
        if (login != null) {

            secrets.put(
                    login.discoverySecret() == null ? AUTHORITY_KEY : LOGIN,
                    login.discoverySecrets().getFirst());
            if (login.successor() != null) {
                secrets.put(NEXT, login.discoverySecrets().getLast());
            }
        }
        return new Membership(self, databaseId, syncGroup, Map.copyOf(secrets));
    }

    /** Returns the secrets under which this peer advertises itself and recognizes a neighbour, in a stable order. */
    public List<SecretKey> orderedSecrets() {
        return ATTRIBUTES.stream()
                .filter(secrets::containsKey)
                .map(secrets::get)
                .toList();
    }
}
