package io.ibid.peer.transport.tls;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.runtime.link.ConnectionException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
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

    /** All bytes up to the end of the ClientHello. */
    private byte[] hello = {};

    /** Whether the handshake uses the certificates of logins, and not the shared key. */
    private boolean isByLogin;

    private boolean hasPassedChallenge;

    /** @param sessions null unless the carrier is a radio */
    ListenerHandshake(Socket plain, Carrier carrier, Credentials own, @Nullable RadioSessions sessions)
            throws IOException {
        super(plain, carrier, own);
        this.sessions = sessions;
    }

    @Override
    Tls.Secured shakeHands() throws IOException {
        List<String> offered = readHello().protocols();
        boolean bothHaveSharedKey = own.shared() != null && offered.contains(BY_SHARED_KEY);
        isByLogin = own.login() != null && offered.contains(BY_LOGIN) && !bothHaveSharedKey;
        if (own.shared() == null && own.login() == null) {
            throw deny(otherCredential());
        }
        if (!carrier.isRadio() && !offered.contains(Challenge.PROTOCOL)) {
            throw deny(new ConnectionException(
                    Kind.INCOMPATIBLE, "the remote side is no peer, or runs a release before 0.6.0; upgrade it"));
        }
        return challenge();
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
        if (!challenge.readResponse(input, own.secrets(asked))) {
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

    private TlsContext newContext() throws IOException {
        return own.listenerContext(isByLogin);
    }

    private Tls.Secured respond(TlsContext context) throws IOException {
        InputStream whole = new SequenceInputStream(new ByteArrayInputStream(hello), input);
        LayeredSocket below = new LayeredSocket(plain, whole, output);
        return complete(context, newSocket(context, below, false, isByLogin ? List.of(BY_LOGIN) : List.of()));
    }

    private ConnectionException deny(ConnectionException reason) throws IOException {
        output.write(Challenge.denial());
        awaitRemoteClose();
        return reason;
    }

    @Override
    boolean isByLogin() {
        return isByLogin;
    }

    @Override
    boolean hasPassedChallenge() {
        return hasPassedChallenge;
    }
}
