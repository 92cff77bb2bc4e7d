package io.ibid.peer.transport.tls;

import io.ibid.core.env.LinkProfile;
import io.ibid.peer.transport.stream.InflowMeter;
import java.io.IOException;
import java.net.Socket;
import java.security.KeyPair;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS 1.3 between peers. Both present their device key, certified either with the shared key or by their
 * server's CA. Two peers that both have a shared key use it. The choice is negotiated by ALPN; the listener selects no
 * protocol for the shared key.
 *
 * <p>Conscrypt does not report the protocol during the handshake. So the listener reads the offer itself
 * ({@link ClientHello}), and the dialler sees the choice in the listener's certificate. A {@link Challenge} keeps that
 * certificate from strangers. Only radio links {@linkplain RadioSessions resume sessions}. Thread-safe.
 */
public final class Tls {
    private final KeyPair device;
    private final @Nullable SharedKey shared;
    private final TlsContext.@Nullable Group group;
    private @Nullable RadioSessions radioSessions;

    /**
     * A connection whose handshake has succeeded.
     *
     * @param meter counts below TLS, which delivers only whole records
     */
    public record Secured(SSLSocket socket, Proof proof, InflowMeter meter) {}

    /** @param device the key pair of this device, on P-256 */
    public Tls(KeyPair device, @Nullable SharedKey shared) {
        this.device = device;
        this.shared = shared;
        this.group = shared == null ? null : shared.unnamedMember(device);
    }

    public boolean hasSharedKey() {
        return shared != null;
    }

    /** Runs the handshake on a TCP connection. Blocks; the caller closes the socket when it fails. */
    public Secured secure(Socket plain, boolean isDialler, Identity identity) throws IOException {
        return secure(
                plain,
                isDialler,
                identity,
                new Carrier(
                        Carrier.Kind.NETWORK,
                        LinkProfile.LAN,
                        plain.getInetAddress().getHostAddress()));
    }

    public Secured secure(Socket plain, boolean isDialler, Identity identity, Carrier carrier) throws IOException {
        Credentials own = new Credentials(device, shared, group, identity);
        RadioSessions sessions = carrier.isRadio() ? radioSessionsOf(identity) : null;
        return isDialler
                ? new DiallerHandshake(plain, carrier, own, sessions).run()
                : new ListenerHandshake(plain, carrier, own, sessions).run();
    }

    private synchronized RadioSessions radioSessionsOf(Identity identity) {
        if (radioSessions == null || !radioSessions.belongTo(identity)) {
            radioSessions = new RadioSessions(identity);
        }
        return radioSessions;
    }
}
