package io.ibid.core.auth;

import io.ibid.core.env.PeerKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This peer's own credential, as far as the core needs it.
 *
 * @param authorities the public keys of the certificate authorities whose revocations this peer obeys, the newest first
 * @param attestation proves the grant to peers that have no link to this one; null if the server issues none
 * @param sets null if the permissions have none, or a release before 0.6.0 has issued or saved the login
 * @param permits back the versions that this device signs, one for each authority; none if a release before 0.7.0 has issued the login
 * @param isRemembered whether the user can switch to this login offline, and so must see the work of the other users
 */
public record Login(
        Grant grant,
        List<PeerKey> authorities,
        @Nullable Attestation attestation,
        @Nullable LoginSets sets,
        List<WritePermit> permits,
        boolean isRemembered) {
    /** The login of a peer that has no credential. */
    public static final Login NONE = new Login(Grant.UNRESTRICTED, List.of());

    public Login {
        authorities = List.copyOf(authorities);
        permits = List.copyOf(permits);
    }

    public Login(
            Grant grant,
            List<PeerKey> authorities,
            @Nullable Attestation attestation,
            @Nullable LoginSets sets,
            List<WritePermit> permits) {
        this(grant, authorities, attestation, sets, permits, false);
    }

    public Login(Grant grant, List<PeerKey> authorities, @Nullable Attestation attestation, @Nullable LoginSets sets) {
        this(grant, authorities, attestation, sets, List.of());
    }

    public Login(Grant grant, List<PeerKey> authorities) {
        this(grant, authorities, null, null);
    }

    public Login(Grant grant, List<PeerKey> authorities, @Nullable Attestation attestation) {
        this(grant, authorities, attestation, null);
    }

    public Login asRemembered() {
        return new Login(grant, authorities, attestation, sets, permits, true);
    }

    /** Returns the user's id, or null for {@link #NONE}. */
    public @Nullable String userId() {
        return equals(NONE) ? null : grant.userId();
    }
}
