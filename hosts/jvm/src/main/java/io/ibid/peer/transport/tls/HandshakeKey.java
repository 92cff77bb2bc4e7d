package io.ibid.peer.transport.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents a P-256 key and its certificate in one TLS handshake. They are chosen once the application protocol is
 * negotiated.
 */
final class HandshakeKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "device";

    private final Supplier<@Nullable CertifiedKey> own;

    /** @param own supplies the key, or null if this peer has none, which fails the handshake */
    HandshakeKey(Supplier<@Nullable CertifiedKey> own) {
        this.own = own;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return Arrays.asList(keyTypes).contains("EC") && own.get() != null ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseClientAlias(new String[] {keyType}, issuers, socket);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return chooseClientAlias(keyTypes, issuers, null);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return chooseServerAlias(keyType, issuers, null);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        CertifiedKey chosen = own.get();
        return chosen == null ? null : new X509Certificate[] {chosen.certificate()};
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        CertifiedKey chosen = own.get();
        return chosen == null ? null : chosen.key();
    }
}
