package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.RECENT_LOGINS;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Revocation;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.sync.KnownDevice;
import io.ibid.runtime.version.Release;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Reports how a revocation affects the devices that a server knows: those in its mesh, and those that have only logged
 * in. Thread-safe.
 */
final class KnownLogins {
    private final OpenDatabase database;
    /** The recent logins, oldest first. The map is its own lock. */
    private final SequencedMap<PeerKey, Grant> recent = new LinkedHashMap<>();

    KnownLogins(OpenDatabase database) {
        this.database = database;
    }

    void add(PeerKey device, Grant login) {
        synchronized (recent) {
            recent.putLast(device, login.withoutPermissions());
            if (RECENT_LOGINS.isExceededBy(recent.size())) {
                recent.pollFirstEntry();
            }
        }
    }

    /**
     * Returns the effect of a revocation. Call it before the revocation is applied, because that removes the identities
     * of relayed devices from the mesh.
     */
    RevocationEffect effectOf(Revocation revocation) {
        List<KnownDevice> mesh = database.mesh().devices();
        List<KnownDevice> devices = new ArrayList<>(mesh);
        synchronized (recent) {
            recent.forEach((key, login) -> devices.add(new KnownDevice(key, login, "")));
        }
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
        long outdated = mesh.stream()
                .filter(device -> !matched.contains(device.key()) && Release.isBefore030(device.release()))
                .count();
        if (revocation.isWrapped() && outdated > 0) {
            warnings.add(
                    "devices of a release before 0.3.0 do not obey a filter on peerKey or provider, and go on syncing with a revoked"
                            + " neighbour; this server knows " + outdated
                            + " of them, so upgrade them or revoke by userID too");
        }
        if (!database.revocations().isEnforced()) {
            warnings.add("this server obeys no revocation, because peer_certificate_revocation_check_enabled is false");
        }
        return new RevocationEffect(revocation, matched.size(), warnings);
    }
}
