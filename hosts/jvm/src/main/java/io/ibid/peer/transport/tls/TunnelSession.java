package io.ibid.peer.transport.tls;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.route.TunnelSecurity;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.platform.TlsProvider;
import io.ibid.peer.transport.stream.NetworkErrors;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * One end of a tunnel's mutual TLS 1.3, on the platform's {@link SSLEngine}. It has a context of its own, so no session
 * is ever resumed.
 */
final class TunnelSession implements TunnelSecurity.Session {
    private static final String NO_TUNNEL = "the remote peer does not speak the protocol of tunnels";

    /**
     * One way in which two peers can authenticate each other.
     *
     * @param protocol its name in ALPN
     */
    record Trust(String protocol, CertifiedKey own, Verifier verifier) {}

    /** Checks the issuer of the remote peer's certificate, and returns what the certificate proves. */
    @FunctionalInterface
    interface Verifier {
        Proof verify(X509Certificate remote) throws GeneralSecurityException;
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record Remote(byte[] key, Proof proof) {}

    private final List<Trust> trusts;
    private final @Nullable PeerKey responder;
    private final TlsProvider provider = Platform.current().tls();
    private final SSLEngine engine;
    /** The received part of an incomplete TLS record. */
    private byte[] unread = new byte[0];

    /**
     * The method of authentication. The accepting side chooses it by the offer in the {@link ClientHello}, and the
     * other side by the responder's certificate.
     */
    private @Nullable Trust chosen;

    private @Nullable Remote remote;
    private boolean hasHandshakeEnded;

    /** @param responder the peer that this side connects to; null on the side that accepts */
    TunnelSession(List<Trust> trusts, @Nullable PeerKey responder) {
        this.trusts = trusts;
        this.responder = responder;
        try {
            SSLContext context = provider.newContext();
            context.init(
                    new KeyManager[] {new HandshakeKey(this::ownKey)},
                    new TrustManager[] {new PeerTrust(this::verify)},
                    null);
            this.engine = context.createSSLEngine();
            engine.setUseClientMode(responder != null);
            if (responder != null) {
                begin(trusts);
            }
        } catch (GeneralSecurityException | SSLException e) {
            throw failed(e);
        }
    }

    private void begin(List<Trust> offered) throws SSLException {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setNeedClientAuth(true);
        engine.setSSLParameters(parameters);
        provider.offer(engine, offered.stream().map(Trust::protocol).toArray(String[]::new));
        engine.beginHandshake();
    }

    /** Begins the handshake on the side that accepts. Returns false while the offer is incomplete. */
    private boolean acceptOffer(byte[] received) throws SSLException {
        List<String> offered = ClientHello.offeredProtocols(received);
        if (offered == null) {
            return false;
        }
        Trust trust = trusts.stream()
                .filter(each -> offered.contains(each.protocol()))
                .findFirst()
                .orElseThrow(
                        () -> new SSLException("the remote peer has no kind of credential that this peer accepts"));
        chosen = trust;
        begin(List.of(trust));
        return true;
    }

    private @Nullable CertifiedKey ownKey() {
        return chosen == null ? null : chosen.own();
    }

    /** Runs before the last flight of the handshake leaves, so that a relay cannot splice this tunnel into a link. */
    private void requireProtocol() throws SSLException {
        String protocol = provider.negotiated(engine);
        if (trusts.stream()
                .noneMatch(
                        each -> each.protocol().equals(protocol) && each.own().equals(ownKey()))) {
            throw new SSLException(NO_TUNNEL);
        }
    }

    private void verify(X509Certificate certificate) throws CertificateException {
        Trust trust = chosen != null ? chosen : chosenByResponder(certificate);
        chosen = trust;
        Proof proof;
        try {
            proof = trust.verifier().verify(certificate);
        } catch (GeneralSecurityException e) {
            throw new CertificateException("the remote peer has another shared key, or a login of another server", e);
        }
        byte[] key = proof instanceof Proof.ByCertificate login
                ? PeerCredential.peerKeyOf(login.remote())
                : PublicPoint.of((ECPublicKey) certificate.getPublicKey());
        if (responder != null && !Arrays.equals(key, responder.bytes())) {
            throw new CertificateException("another peer answered in place of " + responder);
        }
        remote = new Remote(key, proof);
    }

    /**
     * Chooses the trust by the responder's certificate, since Conscrypt does not report the protocol yet.
     */
    private Trust chosenByResponder(X509Certificate certificate) throws CertificateException {
        return trusts.stream()
                .filter(each ->
                        PeerCredential.isOfLogin(each.own().certificate()) == PeerCredential.isOfLogin(certificate))
                .findFirst()
                .orElseThrow(() -> new CertificateException(NO_TUNNEL));
    }

    @Override
    public TunnelSecurity.Output process(byte[] received, byte[] plaintext) {
        ByteBuffer incoming = ByteBuffer.allocate(unread.length + received.length)
                .put(unread)
                .put(received)
                .flip();
        ByteBuffer outgoing = ByteBuffer.wrap(plaintext);
        ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
        ByteArrayOutputStream decrypted = new ByteArrayOutputStream();
        try {
            boolean hasBegun = responder != null || chosen != null || acceptOffer(incoming.array());
            for (boolean hasProgressed = hasBegun; hasProgressed; ) {
                HandshakeStatus status = engine.getHandshakeStatus();
                if (status == HandshakeStatus.NEED_TASK) {
                    engine.getDelegatedTask().run();
                } else if (status == HandshakeStatus.NEED_WRAP || outgoing.hasRemaining()) {
                    hasProgressed = collect(engine.wrap(outgoing, record), record, encrypted);
                } else {
                    hasProgressed = collect(engine.unwrap(incoming, record), record, decrypted);
                }
            }
        } catch (SSLException e) {
            throw failed(e);
        }
        unread = Arrays.copyOfRange(incoming.array(), incoming.position(), incoming.limit());
        return new TunnelSecurity.Output(encrypted.toByteArray(), decrypted.toByteArray(), hasHandshakeEnded);
    }

    /** Moves the engine's output to the stream, and returns whether the engine has made progress. */
    private boolean collect(SSLEngineResult result, ByteBuffer record, ByteArrayOutputStream out) throws SSLException {
        if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
            throw new SSLException("the remote peer has closed the connection");
        }
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
            throw new SSLException("the remote peer has sent an oversized record");
        }
        if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
            requireProtocol();
            hasHandshakeEnded = true;
        }
        out.write(record.array(), record.arrayOffset(), record.position());
        record.clear();
        return result.bytesConsumed() > 0 || result.bytesProduced() > 0;
    }

    @Override
    public byte[] credential() {
        return Objects.requireNonNull(remote).proof().credential();
    }

    @Override
    public Grant authenticate(byte[] credential) {
        Remote verified = Objects.requireNonNull(remote);
        return verified.proof().authenticate(verified.key(), false, credential);
    }

    @Override
    public PeerKey remoteKey() {
        return PeerKey.of(Objects.requireNonNull(remote).key());
    }

    private static IbidException failed(Exception cause) {
        Throwable rejection = NetworkErrors.find(cause, CertificateException.class);
        return new IbidException(
                ErrorCode.AUTHENTICATION_FAILED,
                String.valueOf((rejection == null ? cause : rejection).getMessage()),
                cause);
    }
}
