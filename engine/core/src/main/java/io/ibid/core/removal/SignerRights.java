package io.ibid.core.removal;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.Logs;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.removal.DeviceHistory.RecordedLogin;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.VersionSignature;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * What the signers of one unit may write at a server, although they have no session. The values in a permit may be
 * outdated, so the server evaluates the sets of the login that it has recorded. Confined to the holder of the write
 * lock, for one decision.
 */
public final class SignerRights {
    private static final Logger log = Logs.of(SignerRights.class);

    private final Membership.Lookup memberships;
    private final LongSupplier wallMs;

    /** By {@link VersionSignature#signerIdOf}. */
    private final Map<Long, Permissions> bySigner = new TreeMap<>();

    public SignerRights(Membership.Lookup memberships, LongSupplier wallMs) {
        this.memberships = memberships;
        this.wallMs = wallMs;
    }

    /** Returns no right for a signer with sets whom this server has forgotten, or whose sets are unavailable. */
    public Permissions of(WritePermit permit, Published head) {
        return permit.hasSets()
                ? bySigner.computeIfAbsent(
                        VersionSignature.signerIdOf(
                                permit.device(), permit.login().userId()),
                        first -> evaluate(permit, head))
                : permit.login().permissions();
    }

    private Permissions evaluate(WritePermit permit, Published head) {
        String user = permit.login().userId();
        RecordedLogin login = LoginLedger.history(head, permit.device()).logins().reversed().stream()
                .filter(recorded -> recorded.user().equals(user))
                .findFirst()
                .orElse(null);
        PermissionsTemplate template = login == null ? null : LoginLedger.template(head, login);
        if (login == null || template == null || memberships.holdsLoginsWithSets()) {
            return Permissions.NONE;
        }
        try {
            return memberships
                    .ofLogin(template, user, login.lastMs(), wallMs)
                    .at(head)
                    .full();
        } catch (SetsUnavailableException failure) {
            log.warn("Refusing the changes that user {} has signed: {}", user, failure.getMessage());
            return Permissions.NONE;
        }
    }
}
