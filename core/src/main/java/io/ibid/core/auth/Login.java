package io.ibid.core.auth;

import io.ibid.core.env.PeerKey;
import java.util.List;

/**
 * This peer's own credential, as far as the core needs it.
 *
 * @param authorities the public keys of the certificate authorities whose revocations this peer obeys
 */
public record Login(Grant grant, List<PeerKey> authorities) {
    /** A peer that has no credential. */
    public static final Login NONE = new Login(Grant.UNRESTRICTED, List.of());

    public Login {
        authorities = List.copyOf(authorities);
    }
}
