package io.ibid.peer.transport.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * This peer's credentials for one handshake.
 *
 * @param group this device's certificate under the shared key; null if and only if there is no shared key
 * @param isStrict the setting {@code transports_strict_privacy}
 */
record Credentials(
        KeyPair device,
        @Nullable SharedKey shared,
        TlsContext.@Nullable Group group,
        Identity identity,
        boolean isStrict) {

    /**
     * Returns the login to use, or null. A development login is not used beside a shared key, so that the group stays
     * closed to peers that know only the development token.
     */
    @Nullable
    PeerCredential login() {
        return shared != null && identity.mode() != Identity.Mode.CERTIFIED ? null : identity.credential();
    }

    /** Returns the secrets with which this peer responds to a challenge. */
    List<SecretKey> secrets(Challenge.Secret asked) {
        PeerCredential login = login();
        if (asked == Challenge.Secret.OF_SHARED_KEY) {
            return shared == null ? List.of() : List.of(DiscoverySecrets.of(shared.discoverySecret()));
        }
        if (login == null) {
            return List.of();
        }
        return asked == Challenge.Secret.AUTHORITY_KEY && !isStrict ? login.legacySecrets() : login.discoverySecrets();
    }

    /**
     * Returns the secrets that this peer accepts in a response. On a radio, a CA's public key is not among them: there
     * this peer dials a neighbour whose login has no secret, rather than accept its dial.
     */
    List<SecretKey> acceptedSecrets(Challenge.Secret asked, Carrier carrier) {
        List<SecretKey> accepted = new ArrayList<>(secrets(asked));
        if (asked == Challenge.Secret.OF_LOGIN && !isStrict && !carrier.isRadio()) {
            accepted.addAll(secrets(Challenge.Secret.AUTHORITY_KEY));
        }
        return accepted;
    }

    TlsContext diallerContext() throws IOException {
        return new TlsContext(identity, group, loginKey());
    }

    TlsContext listenerContext(boolean isByLogin) throws IOException {
        return isByLogin ? new TlsContext(identity, null, loginKey()) : new TlsContext(identity, group, null);
    }

    /** See {@link LegacyDiallers}. */
    TlsContext throwawayContext() throws IOException {
        if (shared == null) {
            throw new AssertionError("only a shared key can certify a throwaway key");
        }
        try {
            return new TlsContext(identity, shared.unnamedMember(CertificateAuthority.newKeyPair()), null);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private @Nullable CertifiedKey loginKey() {
        PeerCredential login = login();
        return login == null ? null : new CertifiedKey(device.getPrivate(), login.certificate());
    }
}
