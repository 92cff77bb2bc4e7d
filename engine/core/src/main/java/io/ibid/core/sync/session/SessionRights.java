package io.ibid.core.sync.session;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.LoginHeldException;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.relay.KnownPermits;
import io.ibid.core.removal.LoginOnDevice;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.send.SetsPublisher;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Who the remote peer of one session is, and what it may do: its login, the expiry of that login, and the
 * {@link SetGate} of a login with sets. Loop only, except for {@link #remote}.
 */
final class SessionRights {
    private static final Logger log = Logs.of(SessionRights.class);

    private final Session session;
    private final SyncHost host;
    private final SessionHost owner;
    private final Handshake handshake;

    /**
     * Set by a valid HELLO, even if the peer is not admitted, and replaced by a RENEW. Other threads read its grant.
     */
    private volatile @Nullable RemotePeer remote;

    /** Null unless the remote peer's permissions have sets. */
    private @Nullable SetGate gate;

    SessionRights(Session session, SyncHost host, SessionHost owner, Handshake handshake) {
        this.session = session;
        this.host = host;
        this.owner = owner;
        this.handshake = handshake;
    }

    /** Returns null before the remote peer's HELLO. */
    @Nullable
    RemotePeer remote() {
        return remote;
    }

    RemotePeer requireRemote() {
        RemotePeer known = remote;
        if (known == null) {
            throw new AssertionError("the remote peer has sent no HELLO: " + session);
        }
        return known;
    }

    // ---- the login

    /**
     * Checks the login in HELLO.
     *
     * @param admit continues the handshake once the rights are known, which for a login with sets is in a later event
     */
    void onHello(Message.Hello hello, Consumer<RemotePeer> admit) {
        if (gate != null) {
            throw new AssertionError("a second login would replace the sets of the first: " + session);
        }
        RemotePeer peer = handshake.validate(hello);
        remote = peer;
        Handshake.requireSupportedRelease(peer);
        requireUnexpiredGrant();
        Membership membership = membershipOf(peer, hello.credential());
        recordLogin(peer, membership);
        if (membership != null) {
            gate = new SetGate(
                    session,
                    host.env(),
                    owner.setWatcher(),
                    membership,
                    peer,
                    withRights -> onKnown(withRights, admit));
        } else if (peer.followsSets()) {
            restartWithNewLogin(); // the device has logged in again since it took this token
        } else {
            onKnown(peer, admit);
        }
    }

    private void onKnown(RemotePeer withRights, Consumer<RemotePeer> admit) {
        if (!withRights.peerKey().equals(requireRemote().peerKey())) {
            throw new AssertionError("the rights are those of another peer, " + withRights.peerKey() + ": " + session);
        }
        remote = withRights;
        admit.accept(withRights);
    }

    void onRenew(Message.Renew renew) {
        RemotePeer renewed = handshake.validate(renew, requireRemote());
        Membership membership = renewed == null ? null : membershipOf(renewed, renew.credential());
        if (renewed == null
                || (membership == null) != (gate == null)
                || (gate != null && !gate.tryRenew(Objects.requireNonNull(membership)))) {
            restartWithNewLogin();
            return;
        }
        remote = renewed;
        recordLogin(renewed, membership);
    }

    void restartWithNewLogin() {
        session.fail(FaultCode.STOPPING, "the session restarts with a new login");
    }

    /** A failure needs no response: the server has closed or lost the lead, so this session can commit nothing more. */
    private void recordLogin(RemotePeer peer, @Nullable Membership membership) {
        if (host.config().isServer()) {
            PermissionsTemplate template = membership == null ? null : membership.template();
            owner.loginRecorder()
                    .record(
                            new LoginOnDevice(
                                    peer.peerKey(),
                                    peer.storeId(),
                                    peer.grant(),
                                    template,
                                    handshake.remoteClockAheadMs()),
                            ignored -> {});
        }
    }

    private @Nullable Membership membershipOf(RemotePeer peer, byte[] credential) {
        try {
            return owner.memberships().find(peer.peerKey(), peer.grant(), credential);
        } catch (LoginHeldException held) {
            throw new ProtocolException(FaultCode.BUSY, String.valueOf(held.getMessage()));
        } catch (IbidException rejected) {
            throw new ProtocolException(FaultCode.AUTH, String.valueOf(rejected.getMessage()));
        }
    }

    /** Runs before every event, so nothing is accepted after the expiry. An idle session ends at its next tick. */
    void requireUnexpiredGrant() {
        if (remainingGrantMs() <= 0) {
            throw new ProtocolException(
                    FaultCode.AUTH,
                    new ConnectionFailure(
                            Kind.LOGIN_EXPIRED,
                            "the login expired at " + Instant.ofEpochMilli(grantExpiresAtMs())
                                    + "; log in again, or correct the clock that is wrong"));
        }
    }

    private long grantExpiresAtMs() {
        return remote == null ? Grant.NEVER : remote.grant().expiresAtMs();
    }

    long remainingGrantMs() {
        long expiresAtMs = grantExpiresAtMs();
        return expiresAtMs == Grant.NEVER
                ? Long.MAX_VALUE
                : expiresAtMs - host.env().clock().wallMs();
    }

    /** A permit of an unknown authority or of a later release backs nothing here, so its entries are refused. */
    void onPermit(Message.Permit message) {
        WritePermit permit;
        try {
            permit = WritePermit.decode(message.encoded());
        } catch (IbidException unreadable) {
            log.debug("Ignoring a permit from {}: {}", session.link().remoteAddress(), unreadable.getMessage());
            return;
        }
        KnownPermits permits = host.access().verifier().permits();
        if (host.access().login().authorities().contains(permit.authority()) && permits.isNew(permit)) {
            if (!permit.isGenuine(host.env().signatures())) {
                throw new ProtocolException("PERMIT that its authority has not signed");
            }
            permits.add(permit);
        }
    }

    // ---- permissions by membership

    boolean hasSets() {
        return gate != null;
    }

    /** Returns null unless the remote peer follows the sets of its login. Requires that the rights are known. */
    @Nullable
    SetsPublisher publisher() {
        return gate == null ? null : gate.policy().publisher();
    }

    /** See {@link SessionContext#areRightsCurrent}. */
    boolean areCurrent() {
        return gate == null || gate.isOpen();
    }

    /** Runs the task as soon as the rights {@linkplain #areCurrent are current}. Tasks keep their order. */
    void whenCurrent(Runnable task) {
        if (gate == null) {
            task.run();
        } else {
            gate.whenOpen(task);
        }
    }

    /** See {@link SessionContext#submitIfPermitted}. */
    void submit(Writer writer, Decision decision, Consumer<Decided> done) {
        if (!session.wasOpened()) {
            throw new AssertionError("a peer that was never admitted would write: " + session);
        }
        if (gate == null) {
            writer.submit(decision, done);
        } else {
            gate.submit(writer, decision, done);
        }
    }

    /** Idempotent. */
    void close() {
        if (gate != null) {
            gate.close();
        }
    }
}
