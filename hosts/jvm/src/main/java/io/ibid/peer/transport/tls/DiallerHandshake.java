package io.ibid.peer.transport.tls;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** The handshake of the peer that has dialled. TLS sends its certificate only once it has verified the listener's. */
final class DiallerHandshake extends Handshake {
    private final @Nullable RadioSessions sessions;
    private final TlsContext context;
    private final ChallengeResponder responder;

    /** @param sessions null unless the carrier is a radio */
    DiallerHandshake(Socket plain, Carrier carrier, Credentials own, @Nullable RadioSessions sessions)
            throws IOException {
        super(plain, carrier, own);
        TlsContext kept = sessions == null ? null : sessions.take(carrier.remote());
        this.sessions = sessions;
        this.context = kept == null ? own.diallerContext() : kept;
        this.responder = new ChallengeResponder(input, output, own::secrets);
    }

    @Override
    Tls.Secured shakeHands() throws IOException {
        SSLSocket socket =
                newSocket(context, new LayeredSocket(plain, responder.input(), responder.output()), true, offer());

        Tls.Secured secured;
        try {
            secured = complete(context, socket);
        } catch (IOException failed) {
            ChallengeResponder.Outcome outcome = responder.outcome();
            throw outcome != null && outcome.isRejected() ? otherCredential() : failed;
        }
        if (sessions != null) {
            sessions.put(carrier.remote(), context);
        }
        return secured;
    }

    private List<String> offer() {
        List<String> protocols = new ArrayList<>();
        if (own.login() != null) {
            if (own.shared() != null) {
                protocols.add(BY_SHARED_KEY);
            }
            protocols.add(BY_LOGIN);
        }
        if (!carrier.isRadio()) {
            protocols.add(Challenge.PROTOCOL);
        }
        return protocols;
    }

    @Override
    boolean isByLogin() {
        ChallengeResponder.Outcome outcome = responder.outcome();
        return outcome == null ? context.isByLogin() : outcome.asked() != Challenge.Secret.OF_SHARED_KEY;
    }

    @Override
    boolean hasPassedChallenge() {
        ChallengeResponder.Outcome outcome = responder.outcome();
        return outcome != null && !outcome.isRejected();
    }
}
