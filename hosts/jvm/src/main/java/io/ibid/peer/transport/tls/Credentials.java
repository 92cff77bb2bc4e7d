package io.ibid.peer.transport.tls;

import java.io.IOException;
import java.security.KeyPair;
import java.util.List;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * This peer's credentials for one handshake.
 *
 * @param group this device's certificate under the shared key; null if and only if there is no shared key
 */
record Credentials(KeyPair device, @Nullable SharedKey shared, TlsContext.@Nullable Group group, Identity identity) {

    /**
     * Returns the login to use, or null. A development login is not used beside a shared key, so that the group stays
     * closed to peers that know only the development token.
     */
    @Nullable
    PeerCredential login() {
        return shared != null && identity.mode() != Identity.Mode.CERTIFIED ? null : identity.credential();
    }

    /** Returns the secrets with which this peer responds to a challenge, and which it accepts in a response. */
    List<SecretKey> secrets(Challenge.Secret asked) {
        PeerCredential login = login();
        if (asked == Challenge.Secret.OF_SHARED_KEY) {
            return shared == null ? List.of() : List.of(DiscoverySecrets.of(shared.discoverySecret()));
        }
        return login == null ? List.of() : login.discoverySecrets();
    }

    TlsContext diallerContext() throws IOException {
        return new TlsContext(identity, group, loginKey());
    }

    TlsContext listenerContext(boolean isByLogin) throws IOException {
        return isByLogin ? new TlsContext(identity, null, loginKey()) : new TlsContext(identity, group, null);
    }

    private @Nullable CertifiedKey loginKey() {
        PeerCredential login = login();
        return login == null ? null : new CertifiedKey(device.getPrivate(), login.certificate());
    }
}
