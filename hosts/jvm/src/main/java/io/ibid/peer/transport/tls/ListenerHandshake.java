package io.ibid.peer.transport.tls;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.runtime.link.ConnectionException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of the peer that was dialled. It reads the ClientHello itself, and decides which certificate the
 * dialler may see.
 */
final class ListenerHandshake extends Handshake {
    private static final byte[] UNEXPECTED_MESSAGE_ALERT = {21, 3, 3, 0, 2, 2, 10};

    private final @Nullable RadioSessions sessions;
    private final LegacyDiallers legacyDiallers;

    /** All bytes up to the end of the ClientHello. */
    private byte[] hello = {};

    /** The selected protocol; null if the handshake uses the shared key. */
    private @Nullable String loginProtocol;

    private boolean hasPassedChallenge;

    /** @param sessions null unless the carrier is a radio */
    ListenerHandshake(
            Socket plain,
            Carrier carrier,
            Credentials own,
            @Nullable RadioSessions sessions,
            LegacyDiallers legacyDiallers)
            throws IOException {
        super(plain, carrier, own);
        this.sessions = sessions;
        this.legacyDiallers = legacyDiallers;
    }

    @Override
    Tls.Secured shakeHands() throws IOException {
        ClientHello offer = readHello();
        List<String> offered = offer.protocols();
        String protocol = offered.contains(BY_LOGIN_2) ? BY_LOGIN_2 : BY_LOGIN;
        boolean bothHaveSharedKey = own.shared() != null && offered.contains(BY_SHARED_KEY);
        if (own.login() != null && offered.contains(protocol) && !bothHaveSharedKey) {
            loginProtocol = protocol;
        }
        if (own.shared() == null && own.login() == null) {
            throw deny(otherCredential());
        }
        return carrier.isRadio() || offered.contains(Challenge.PROTOCOL) ? challenge() : acceptLegacy(offer);
    }

    private ClientHello readHello() throws IOException {
        byte[] buffer = new byte[4 << 10];
        ClientHello offer = null;
        while (offer == null) {
            int count = input.read(buffer);
            if (count < 0) {
                throw new EOFException();
            }
            hello = Arrays.copyOf(hello, hello.length + count);
            System.arraycopy(buffer, 0, hello, hello.length - count, count);
            offer = ClientHello.parse(hello);
        }
        if (hello[0] != ClientHello.HANDSHAKE_RECORD) {
            // The alert tells a peer without TLS what it lacks. Conscrypt would send none.
            output.write(UNEXPECTED_MESSAGE_ALERT);
            throw new SSLException("the first bytes are not a TLS handshake");
        }
        return offer;
    }

    private Tls.Secured challenge() throws IOException {
        Challenge.Secret asked = secretToAsk();
        Challenge challenge = Challenge.create(asked, hello);
        output.write(challenge.encode());
        if (!challenge.readResponse(input, own.acceptedSecrets(asked, carrier))) {
            throw deny(otherCredential());
        }
        hasPassedChallenge = true;
        return respond(sessions == null ? newContext() : sessions.ofListener(asked, this::newContext));
    }

    private Challenge.Secret secretToAsk() {
        PeerCredential login = isByLogin() ? own.login() : null;
        if (login == null) {
            return Challenge.Secret.OF_SHARED_KEY;
        }
        return login.discoverySecret() == null ? Challenge.Secret.AUTHORITY_KEY : Challenge.Secret.OF_LOGIN;
    }

    /** Accepts a dialler that offers no challenge. It is of a release up to 0.2.0, or not a peer at all. */
    private Tls.Secured acceptLegacy(ClientHello offer) throws IOException {
        boolean mayHaveSharedKey = offer.protocols().isEmpty()
                ? offer.isOnlyTls13()
                : offer.protocols().contains(BY_SHARED_KEY);
        if (!isByLogin() && (own.shared() == null || !mayHaveSharedKey)) {
            throw deny(otherCredential());
        }
        if (own.isStrict()) {
            throw deny(
                    new ConnectionException(
                            Kind.INCOMPATIBLE,
                            "the remote side is of release 0.2.0 or earlier, or no peer; upgrade it, or turn transports_strict_privacy off"));
        }
        if (isByLogin() || carrier.kind() == Carrier.Kind.STREAM) {
            return respond(newContext());
        }
        if (legacyDiallers.isExpected(carrier.remote())) {
            Tls.Secured secured = respond(newContext());
            legacyDiallers.onConnected(remoteKey(secured));
            return secured;
        }
        legacyDiallers.expect(carrier.remote(), remoteKey(respond(own.throwawayContext())));
        throw new RedialExpectedException();
    }

    private static PublicKey remoteKey(Tls.Secured secured) throws IOException {
        return secured.socket().getSession().getPeerCertificates()[0].getPublicKey();
    }

    private TlsContext newContext() throws IOException {
        TlsContext context = own.listenerContext(isByLogin());
        if (BY_LOGIN.equals(loginProtocol) && !carrier.isRadio()) {
            context.showLinkKeyIf(() -> false);
        }
        return context;
    }

    private Tls.Secured respond(TlsContext context) throws IOException {
        InputStream whole = new SequenceInputStream(new ByteArrayInputStream(hello), input);
        LayeredSocket below = new LayeredSocket(plain, whole, output);
        return complete(
                context, newSocket(context, below, false, loginProtocol == null ? List.of() : List.of(loginProtocol)));
    }

    private ConnectionException deny(ConnectionException reason) throws IOException {
        output.write(Challenge.denial());
        awaitRemoteClose();
        return reason;
    }

    @Override
    boolean isByLogin() {
        return loginProtocol != null;
    }

    @Override
    boolean hasPassedChallenge() {
        return hasPassedChallenge;
    }
}
