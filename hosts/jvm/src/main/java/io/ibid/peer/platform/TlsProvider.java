package io.ibid.peer.platform;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 with ALPN, which links between peers need. Android has both from API 29 on; below that the app brings
 * Conscrypt.
 */
public enum TlsProvider {
    SYSTEM {
        @Override
        public SSLContext newContext() throws NoSuchAlgorithmException {
            return SSLContext.getInstance("TLS");
        }

        @Override
        public void offer(SSLSocket socket, String... protocols) {
            socket.setSSLParameters(offering(socket.getSSLParameters(), protocols));
            OptionalMethod.callConscryptSetter(OFFER, SSLSocket.class, socket, protocols);
        }

        @Override
        public void offer(SSLEngine engine, String... protocols) {
            engine.setSSLParameters(offering(engine.getSSLParameters(), protocols));
            OptionalMethod.callConscryptSetter(OFFER, SSLEngine.class, engine, protocols);
        }

        @Override
        public @Nullable String negotiated(SSLEngine engine) {
            return (String) OptionalMethod.require(SSLEngine.class.getName(), NEGOTIATED)
                    .call(engine);
        }

        private static SSLParameters offering(SSLParameters parameters, String[] protocols) {
            OptionalMethod.require(SSLParameters.class.getName(), OFFER, String[].class)
                    .call(parameters, (Object) protocols);
            return parameters;
        }
    },

    CONSCRYPT {
        private static final String LIBRARY = "org.conscrypt.Conscrypt";

        @Override
        public SSLContext newContext() throws NoSuchAlgorithmException {
            OptionalMethod newProvider = OptionalMethod.find(LIBRARY, "newProvider");
            if (newProvider == null) {
                throw new NoSuchAlgorithmException(
                        "links between peers need TLS 1.3, which Android has from API 29 on; add org.conscrypt:conscrypt-android to the app");
            }
            return SSLContext.getInstance("TLS", (Provider) newProvider.call(null));
        }

        @Override
        public void offer(SSLSocket socket, String... protocols) {
            OptionalMethod.require(LIBRARY, OFFER, SSLSocket.class, String[].class)
                    .call(null, socket, protocols);
        }

        @Override
        public void offer(SSLEngine engine, String... protocols) {
            OptionalMethod.require(LIBRARY, OFFER, SSLEngine.class, String[].class)
                    .call(null, engine, protocols);
        }

        @Override
        public @Nullable String negotiated(SSLEngine engine) {
            return (String)
                    OptionalMethod.require(LIBRARY, NEGOTIATED, SSLEngine.class).call(null, engine);
        }
    };

    private static final String OFFER = "setApplicationProtocols";
    private static final String NEGOTIATED = "getApplicationProtocol";

    /**
     * Returns the runtime's provider. The property {@code ibid.systemTls=false} selects Conscrypt on any runtime, as on
     * an old Android.
     */
    static TlsProvider ofRuntime() {
        boolean hasAlpn = OptionalMethod.find(SSLEngine.class.getName(), NEGOTIATED) != null;
        return hasAlpn && !"false".equals(System.getProperty("ibid.systemTls")) ? SYSTEM : CONSCRYPT;
    }

    public abstract SSLContext newContext() throws NoSuchAlgorithmException;

    /** Sets the protocols for ALPN. Call it after setting the other parameters. */
    public abstract void offer(SSLSocket socket, String... protocols);

    public abstract void offer(SSLEngine engine, String... protocols);

    public abstract @Nullable String negotiated(SSLEngine engine);
}
