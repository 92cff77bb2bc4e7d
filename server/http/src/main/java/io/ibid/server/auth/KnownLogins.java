package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.RECENT_LOGINS;
import static io.ibid.core.threshold.TransportThreshold.RECENT_LOGINS_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Revocation;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.sync.KnownDevice;
import io.ibid.server.auth.DeviceTokens.LoginToken;
import io.ibid.server.auth.KnownLogin.Origin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The logins that a server has issued or has been shown since it began to serve a database: the latest one of each user
 * on each device. They inform operators, and decide nothing. Thread-safe.
 */
final class KnownLogins {
    /** A failed attempt stands beside the device's earlier login, which is still in use. */
    private record Key(String peerKey, String userId, String provider, Origin origin) {
        Key(LoginToken token, Origin origin) {
            this(token.peerKey(), token.grant().userId(), token.grant().provider(), origin);
        }
    }

    private final OpenDatabase database;
    /** The least recently used comes first. The map is its own lock, which also guards {@link #recentBytes}. */
    private final SequencedMap<Key, KnownLogin> recent = new LinkedHashMap<>(16, 0.75f, true);

    private long recentBytes;

    KnownLogins(OpenDatabase database) {
        this.database = database;
    }

    /** Remembers a token with a valid signature, unless its login or a later one is known. Each request calls this. */
    void addShown(LoginToken token) {
        Key key = new Key(token, Origin.TOKEN);
        synchronized (recent) {
            KnownLogin known = recent.get(key);
            if (known == null || known.grant().issuedAtMs() < token.grant().issuedAtMs()) {
                put(key, new KnownLogin(Origin.TOKEN, token, token.template()));
            }
        }
    }

    /**
     * Remembers a login that a provider has just accepted.
     *
     * @param template null if it has no sets
     */
    void addNew(Origin origin, LoginToken token, @Nullable PermissionsTemplate template) {
        KnownLogin login = new KnownLogin(origin, token, template);
        synchronized (recent) {
            remove(new Key(token, Origin.ATTEMPT));
            put(new Key(token, origin), login);
        }
    }

    private void put(Key key, KnownLogin login) {
        remove(key);
        recent.put(key, login);
        recentBytes += login.bytes();
        while (RECENT_LOGINS.isExceededBy(recent.size()) || RECENT_LOGINS_BYTES.isExceededBy(recentBytes)) {
            remove(recent.firstEntry().getKey());
        }
    }

    private void remove(Key key) {
        KnownLogin removed = recent.remove(key);
        recentBytes -= removed == null ? 0 : removed.bytes();
    }

    /** Lets the diagnosis use the sets that the token's session keeps evaluated. */
    void setSessionSets(LoginToken token, Membership membership) {
        synchronized (recent) {
            KnownLogin known = recent.get(new Key(token, Origin.TOKEN));
            if (known != null && known.grant().issuedAtMs() == token.grant().issuedAtMs()) {
                known.setSessionSets(
                        membership, Objects.requireNonNull(token.sets()).isFollowed());
            }
        }
    }

    List<KnownLogin> newestFirst() {
        synchronized (recent) {
            return List.copyOf(recent.sequencedValues().reversed());
        }
    }

    /** Returns the logins of a user, including those that only a present or past session knows. */
    List<KnownLogin> ofUser(String userId) {
        List<KnownLogin> logins = new ArrayList<>(newestFirst());
        logins.removeIf(login -> !login.grant().userId().equals(userId));
        Set<PeerKey> listed = logins.stream().map(KnownLogin::device).collect(Collectors.toSet());
        database.engine().database().sync().status().lastLogins().forEach((device, grant) -> {
            if (grant.userId().equals(userId) && !listed.contains(device)) {
                logins.add(new KnownLogin(Origin.SESSION, new LoginToken(device.toString(), grant, null), null));
            }
        });
        return logins;
    }

    /**
     * Returns the effect of a revocation. Call it before the revocation is applied, because that removes the identities
     * of relayed devices from the mesh.
     */
    RevocationEffect effectOf(Revocation revocation) {

        List<KnownDevice> devices = new ArrayList<>(database.mesh().devices());
        newestFirst().forEach(login -> devices.add(new KnownDevice(login.device(), login.grant())));
        Set<PeerKey> matched = new HashSet<>();
        for (KnownDevice device : devices) {
            if (revocation.selects(device.key(), device.login())) {
                matched.add(device.key());
            }
        }
        List<String> warnings = new ArrayList<>();
        if (matched.isEmpty()) {
            warnings.add(
                    "the revocation matches no device that this server knows; check the names, values, case and types in its filter");
        }
        if (devices.stream().anyMatch(device -> logsInAgain(device, revocation))) {
            warnings.add(
                    "a device with a development login logs in again at once, because it knows the token; revoke its peer key, or change --dev-token");
        }
        if (!database.revocations().isEnforced()) {
            warnings.add("this server obeys no revocation, because peer_certificate_revocation_check_enabled is false");
        }
        return new RevocationEffect(revocation, matched.size(), warnings);
    }

    private static boolean logsInAgain(KnownDevice device, Revocation revocation) {
        Grant login = device.login();
        return login != null
                && login.userId().equals(DevelopmentLogins.USER_ID)
                && revocation.selects(device.key(), login)
                && !revocation.names(device.key());
    }
}
