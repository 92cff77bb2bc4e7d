package io.ibid.core.sync.session;

import io.ibid.core.auth.Login;
import io.ibid.core.env.Backoff;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.relay.VersionSigner;
import io.ibid.core.removal.SignerRights;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.HeldRights;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tells a device that reaches only other devices whether its sets have changed at the server. Its neighbours flood its
 * question until one has a server, and the answer returns on the same path. The device signs the question, so that the
 * server answers nobody else's guesses, and the certificate authority signs the answer. An answer only feeds the diagnosis.
 * It lapses unless it is repeated, because the sets may change back. Loop only.
 */
public final class RightsInquiry {
    private static final Logger log = Logs.of(RightsInquiry.class);

    // These start the signed bytes, so that no other signature can pass for a question or an answer.
    private static final String QUESTION_DOMAIN = "ibid rights question 1";
    private static final String ANSWER_DOMAIN = "ibid rights answer 1";

    private static final long FIRST_PAUSE_MS = 20_000;
    private static final long PAUSE_MS_MAX = 300_000;

    /** An answer counts for so long, which outlasts one lost question. */
    private static final long ANSWER_MS = 3 * PAUSE_MS_MAX;

    /** For so long a peer ignores further questions of a device, which ends the flood. */
    private static final long ROUTE_MS = 10_000;

    /** A peer handles at most so many questions in that time. */
    private static final int ROUTES_MAX = 256;

    private static final int HOPS_MAX = 16;
    private static final int USER_CHARS_MAX = 1_024;

    private final SyncHost host;
    private final Supplier<List<Session>> sessions;
    private final Set<PeerKey> recent = new TreeSet<>();

    /** The session from which each recent question has come, until its answer has passed. */
    private final Map<PeerKey, Session> askers = new TreeMap<>();

    private final Backoff backoff = new Backoff(FIRST_PAUSE_MS, PAUSE_MS_MAX);
    private long nextQuestionMs = Long.MIN_VALUE;

    /** This device's last question, until it is answered. */
    private @Nullable HeldRights asked;

    /** The user and the sets that the server has called outdated. */
    private @Nullable HeldRights answer;

    private long answeredMs;

    public RightsInquiry(SyncHost host, Supplier<List<Session>> sessions) {
        this.host = host;
        this.sessions = sessions;
    }

    /** Returns whether the server has said that the sets which this device holds have changed. */
    public boolean areOwnRightsOutdated() {
        return answer != null && answer.equals(ownState(answer.nonce()));
    }

    private HeldRights ownState(long nonce) {
        Access access = host.access();
        return new HeldRights(
                host.config().peerKey(),
                access.login().grant().userId(),
                access.ownPermissions().members().hash(),
                nonce);
    }

    /** Called every few seconds for each open session. */
    void onTick(RemotePeer remote) {
        long nowMs = host.env().clock().monotonicMs();
        if (answer != null && nowMs - answeredMs >= ANSWER_MS) {
            answer = null;
            host.refreshStatus();
        }
        if (remote.isServer()) {
            answer = null;
            backoff.reset();
            nextQuestionMs = nowMs + FIRST_PAUSE_MS;
        } else if (nowMs >= nextQuestionMs && knowsAllValues()) {
            nextQuestionMs = nowMs + backoff.nextDelayMs();
            List<Session> open = openSessions();
            if (open.stream().noneMatch(RightsInquiry::isWithServer)) {
                HeldRights held = ownState(host.env().randomness().below(Long.MAX_VALUE));
                asked = held;
                byte[] signature = host.env().signatures().sign(signedBytes(QUESTION_DOMAIN, held));
                Message question = new Message.RightsQuestion(held, new Value.Binary(signature), HOPS_MAX);
                open.forEach(session -> send(session, question));
            }
        }
    }

    /** A device that has only a full credential would differ from the server without any change. */
    private boolean knowsAllValues() {
        Login login = host.access().login();
        return login.sets() != null
                && (login.sets().truncated().isEmpty()
                        || !host.access()
                                .ownPermissions()
                                .members()
                                .equals(login.sets().permissions().members()));
    }

    private static byte[] signedBytes(String domain, HeldRights held) {
        return held.writeTo(new ByteWriter().text(domain)).toByteArray();
    }

    private List<Session> openSessions() {
        return sessions.get().stream()
                .filter(session -> session.isOpen() && session.wasEstablished())
                .toList();
    }

    private static boolean isWithServer(Session session) {
        RemotePeer remote = session.remote();
        return remote != null && remote.isServer();
    }

    void on(Session from, Message.RightsQuestion question) {
        PeerKey device = question.held().device();
        if (!from.isOpen()
                || device.equals(host.config().peerKey())
                || question.held().userId().length() > USER_CHARS_MAX
                || recent.size() >= ROUTES_MAX
                || !recent.add(device)) {
            return;
        }
        askers.put(device, from);
        host.env().timers().after(ROUTE_MS, () -> {
            recent.remove(device);
            askers.remove(device);
        });
        if (!host.access().isDevice()) {
            evaluate(from, question);
        } else if (question.hopsLeft() > 1) {
            List<Session> open = openSessions();
            boolean hasServer = open.stream().anyMatch(RightsInquiry::isWithServer);
            Message passed = new Message.RightsQuestion(
                    question.held(), question.signature(), Math.min(question.hopsLeft(), HOPS_MAX) - 1);
            open.stream()
                    .filter(session -> !session.equals(from) && isWithServer(session) == hasServer)
                    .forEach(session -> send(session, passed));
        }
    }

    private void evaluate(Session from, Message.RightsQuestion question) {
        HeldRights held = question.held();
        VersionSigner authority = host.access().signer();
        if (authority == null) {
            return; // a server without a certificate authority has no logins
        }
        SignerRights rights = new SignerRights(from.memberships(), host.env().clock()::wallMs);
        Published state = host.published();
        List<Message.RightsChanged> answers = new ArrayList<>(1);
        Runnable work = () -> {
            byte[] signature = question.signature().bytes();
            if (host.env().signatures().isSigned(held.device(), signedBytes(QUESTION_DOMAIN, held), signature)
                    && rights.presentRightsOf(held.device(), held.userId(), state)
                            .filter(present -> !present.members().hash().equals(held.sets()))
                            .isPresent()) {
                byte[] signed = authority.signMessage(signedBytes(ANSWER_DOMAIN, held));
                answers.add(new Message.RightsChanged(held, new Value.Binary(signed)));
            }
        };
        host.env().offload().run(work, failure -> {
            state.close();
            if (failure != null) {
                log.debug("Evaluating the sets of device {} failed: {}", held.device(), failure.getMessage());
            }
            answers.forEach(this::on);
        });
    }

    void on(Message.RightsChanged changed) {
        if (changed.held().equals(asked) && isSignedByAuthority(changed)) {
            answer = asked;
            asked = null;
            answeredMs = host.env().clock().monotonicMs();
            host.refreshStatus();
        }
        Session asker = askers.remove(changed.held().device());
        if (asker != null) {
            send(asker, changed);
        }
    }

    private boolean isSignedByAuthority(Message.RightsChanged changed) {
        byte[] message = signedBytes(ANSWER_DOMAIN, changed.held());
        return host.access().login().authorities().stream()
                .anyMatch(authority -> host.env()
                        .signatures()
                        .isSigned(authority, message, changed.signature().bytes()));
    }

    /** A session flushes its messages only at the end of its own events. */
    private static void send(Session session, Message message) {
        if (session.isOpen()) {
            session.event(() -> session.send(message));
        }
    }
}
