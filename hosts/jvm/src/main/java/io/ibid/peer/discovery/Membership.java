package io.ibid.peer.discovery;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.tls.DiscoverySecrets;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.SharedKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the mesh that a peer belongs to. Two peers are neighbours if they have the database id, the sync group and
 * one secret in common.
 *
 * @param secrets the discovery secrets, by the name of the TXT attribute that each one encrypts
 * @param legacySecrets the public keys of the CAs. A neighbour uses them in place of a secret if release 0.2.0 has
 *     issued or stored its login. Strangers may know them. The list is empty if this peer's own login is of that kind,
 *     or if it ignores such neighbours
 */
public record Membership(
        PeerKey self,
        String databaseId,
        long syncGroup,
        Map<String, SecretKey> secrets,
        List<SecretKey> legacySecrets) {
    static final String ALGORITHM = "HmacSHA256";

    private static final String SHARED_KEY = "key";
    private static final String LOGIN = "member";
    static final String LEGACY_LOGIN = "login";
    /** The attribute for the new CA of a login that was issued during the overlap of a rotation. */
    private static final String NEXT = "next";

    static final List<String> ATTRIBUTES = List.of(SHARED_KEY, LOGIN, NEXT, LEGACY_LOGIN);

    public Membership(PeerKey self, String databaseId, long syncGroup, Map<String, SecretKey> secrets) {
        this(self, databaseId, syncGroup, secrets, List.of());
    }

    public static Membership of(
            PeerKey self,
            String databaseId,
            long syncGroup,
            @Nullable SharedKey sharedKey,
            @Nullable PeerCredential login) {
        return of(self, databaseId, syncGroup, sharedKey, login, false);
    }

    /** @param isStrict the setting {@code transports_strict_privacy} */
    public static Membership of(
            PeerKey self,
            String databaseId,
            long syncGroup,
            @Nullable SharedKey sharedKey,
            @Nullable PeerCredential login,
            boolean isStrict) {
        Map<String, SecretKey> secrets = new HashMap<>();
        List<SecretKey> legacySecrets = List.of();
        if (sharedKey != null) {
            secrets.put(SHARED_KEY, DiscoverySecrets.of(sharedKey.discoverySecret()));
        }
        if (login != null) {
            boolean isLegacy = login.discoverySecret() == null;
            secrets.put(
                    isLegacy ? LEGACY_LOGIN : LOGIN, login.discoverySecrets().getFirst());
            if (login.successor() != null) {
                secrets.put(NEXT, login.discoverySecrets().getLast());
            }
            legacySecrets = isLegacy || isStrict ? List.of() : login.legacySecrets();
        }
        return new Membership(self, databaseId, syncGroup, Map.copyOf(secrets), legacySecrets);
    }

    /** Returns the secrets under which a radio advertises, in a stable order. */
    public List<SecretKey> radioSecrets() {
        return ATTRIBUTES.stream()
                .filter(secrets::containsKey)
                .map(secrets::get)
                .toList();
    }

    /** Returns the secrets under which this peer recognizes a neighbour. */
    public List<SecretKey> recognizedSecrets() {
        return Stream.concat(radioSecrets().stream(), legacySecrets.stream()).toList();
    }
}
