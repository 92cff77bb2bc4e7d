package io.ibid.peer.platform;

import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.Key;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Shortens a TLS 1.3 handshake to AES-128-GCM, X25519 and ECDSA on P-256, as far as the provider lets a program choose.
 */
public final class SlimTls {
    /**
     * The second suite belongs to TLS 1.2, and is never offered. Without it, Conscrypt would not ask for an EC
     * certificate.
     */
    private static final String[] SUITES = {"TLS_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"};

    private static final String[] GROUPS = {"x25519"};

    /** The JDK's names of the other signature schemes and groups. */
    private static final Pattern UNUSED =
            Pattern.compile("(rsa|dsa)_.*|ecdsa_sha.*|ed25519|ed448|x448|ffdhe.*|.*secp(384|521)r1.*");

    private static final @Nullable OptionalMethod SET_GROUPS =
            OptionalMethod.find(SSLParameters.class.getName(), "setNamedGroups", String[].class);

    private SlimTls() {}

    public static void apply(SSLSocket socket) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setCipherSuites(SUITES);
        parameters.setAlgorithmConstraints(new Constraints());
        if (SET_GROUPS != null) {
            SET_GROUPS.call(parameters, (Object) GROUPS);
        }
        socket.setSSLParameters(parameters);
        // Conscrypt's post-quantum key shares would take over 2 kB.
        OptionalMethod.callConscryptSetter("setNamedGroups", SSLSocket.class, socket, GROUPS);
    }

    /** Excludes the other algorithms. JDK 17 has no other way to do that for a single connection. */
    private static final class Constraints implements AlgorithmConstraints {
        @Override
        public boolean permits(Set<CryptoPrimitive> uses, String algorithm, AlgorithmParameters parameters) {
            return !UNUSED.matcher(algorithm).matches();
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> uses, Key key) {
            return true;
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> uses, String algorithm, Key key, AlgorithmParameters parameters) {
            return true;
        }
    }
}
