package io.ibid.core.removal;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.removal.DeviceHistory.RecordedLogin;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.VersionSignature;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * What the signers of one unit may write at a server, although they have no session. The values in a permit may be
 * outdated, so the server evaluates the sets of the login that it has recorded. Confined to one thread and one state.
 */
public final class SignerRights {
    private static final Logger log = Logs.of(SignerRights.class);

    /** The present rights under the signer's last recorded login, and the time at which that was issued. */
    private record RecordedRights(Permissions present, long loginMs) {
        static final RecordedRights NONE = new RecordedRights(Permissions.NONE, 0);
    }

    private final Membership.Lookup memberships;
    private final LongSupplier wallMs;

    /** By {@link VersionSignature#signerIdOf}. */
    private final Map<Long, RecordedRights> bySigner = new TreeMap<>();

    public SignerRights(Membership.Lookup memberships, LongSupplier wallMs) {
        this.memberships = memberships;
        this.wallMs = wallMs;
    }

    /** Returns false for a signer with sets whom this server has forgotten, or whose sets are unavailable. */
    public boolean mayWrite(WritePermit permit, DocumentKey key, Published head) {
        Grant login = permit.login();
        if (!permit.hasSets()) {
            return covers(login.permissions(), key);
        }
        RecordedRights recorded = bySigner.computeIfAbsent(
                VersionSignature.signerIdOf(permit.device(), login.userId()),
                first -> evaluate(permit.device(), login.userId(), head));
        // The recorded login may have expired or been revoked, so it must not widen the permit of another login.
        return covers(recorded.present, key)
                && (recorded.loginMs == login.issuedAtMs() || covers(login.permissions(), key));
    }

    private static boolean covers(Permissions rights, DocumentKey key) {
        return rights.mayWrite(key.collection(), key.id());
    }

    /** Returns the rights of the user's last recorded login on the device, unless it has no sets or they are unavailable. */
    public Optional<Permissions> presentRightsOf(PeerKey device, String user, Published state) {
        RecordedRights recorded = evaluate(device, user, state);
        return recorded.equals(RecordedRights.NONE) ? Optional.empty() : Optional.of(recorded.present);
    }

    private RecordedRights evaluate(PeerKey device, String user, Published head) {
        RecordedLogin login = LoginLedger.history(head, device).logins().reversed().stream()
                .filter(recorded -> recorded.user().equals(user))
                .findFirst()
                .orElse(null);
        PermissionsTemplate template = login == null ? null : LoginLedger.template(head, login);
        if (login == null || template == null || memberships.holdsLoginsWithSets()) {
            return RecordedRights.NONE;
        }
        try {
            Permissions present = memberships
                    .ofLogin(template, user, login.lastMs(), wallMs)
                    .at(head)
                    .full();
            return new RecordedRights(present, login.lastMs());
        } catch (SetsUnavailableException failure) {
            log.warn(
                    "The rights of user {} are unknown, so changes with that user's signature are refused: {}",
                    user,
                    failure.getMessage());
            return RecordedRights.NONE;
        }
    }
}
