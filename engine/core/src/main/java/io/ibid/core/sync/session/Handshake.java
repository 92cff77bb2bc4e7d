package io.ibid.core.sync.session;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.Clock;
import io.ibid.core.env.CredentialRejectedException;
import io.ibid.core.env.Link;
import io.ibid.core.env.LoginHeldException;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Builds our HELLO and validates the remote peer's. Whether a valid peer is admitted is for {@link SessionHost#onHello}
 * to decide. Loop only.
 */
final class Handshake {
    private static final Logger log = Logs.of(Handshake.class);

    /** Every peer must accept frames of this size. */
    private static final int REMOTE_FRAME_BYTES_MIN = 512 << 10;

    private static final long MINUTE_MS = 60_000;

    private final SyncHost host;
    private final Link link;
    private final byte[] nonce = new byte[Message.Hello.NONCE_BYTES];
    private final long hlc;

    /** Whether our HELLO offers to follow the sets of our login, or else to publish those of a device. */
    private final boolean offersSets;

    /** Null until the remote peer's HELLO has arrived. */
    private @Nullable RemoteHello received;

    /**
     * What the handshake keeps of the remote peer's HELLO.
     *
     * @param head the remote peer's newest commit
     * @param clockOffsetMs the wall time in the HELLO minus our monotonic time at its arrival
     * @param clockAheadMs the wall time in the HELLO minus our wall time at its arrival
     */
    private record RemoteHello(SessionKey key, long head, long clockOffsetMs, long clockAheadMs) {}

    Handshake(SyncHost host, Link link) {
        this.host = host;
        this.link = link;
        this.hlc = HybridClock.at(host.env().clock().wallMs());
        Login login = host.access().login();
        this.offersSets = link.isDialler()
                ? login.sets() != null && link.showsOwnLogin()
                : host.config().isServer() && !login.authorities().isEmpty();
        host.env().randomness().fill(nonce);
    }

    /** Returns the timestamp in our HELLO. */
    long hlc() {
        return hlc;
    }

    /** Returns the random bytes in our HELLO, which identify this link. */
    byte[] nonce() {
        return nonce;
    }

    Message.Hello hello() {
        SyncConfig config = host.config();
        try (Published published = host.published()) {
            return new Message.Hello(
                    Message.Hello.PROTOCOL,
                    config.databaseId(),
                    config.peerKey().bytes(),
                    published.storeId(),
                    config.isServer() && !leadsUpstream(),
                    published.commitId(),
                    hlc,
                    nonce,
                    capabilities(),
                    SyncThreshold.FRAME_BYTES.intValue(),
                    host.tombstones().configuredHours(),
                    link.credential());
        }
    }

    private boolean leadsUpstream() {
        return host.access().isRegional() && link.isDialler();
    }

    private long capabilities() {
        return Message.Hello.MANDATORY
                | Message.Hello.HELD_BY_QUERY
                | (offersSets ? Message.Hello.FOLLOWS_SETS : 0)
                | (link.exchangesCredential() ? Message.Hello.EXCHANGES : 0)
                | (host.access().supportsSignedVersions(leadsUpstream()) ? Message.Hello.SIGNED_VERSIONS : 0)
                | (host.access().supportsPermits(leadsUpstream()) ? Message.Hello.PERMITS : 0)
                | (host.access().login().authorities().isEmpty() ? 0 : Message.Hello.LOGINS)
                | (host.tombstones().resurrects() ? Message.Hello.RESURRECTS : 0)
                | (host.config().compresses() ? Message.Hello.LZ4 : 0);
    }

    /**
     * Returns the peer that the HELLO describes.
     *
     * @throws ProtocolException if its database, frame limit or credential is unacceptable
     */
    RemotePeer validate(Message.Hello hello) {
        if (received != null) {
            throw new AssertionError("the frame reader has passed a second HELLO of " + link.remoteAddress());
        }
        Clock clock = host.env().clock();
        long remoteMs = HybridClock.milliseconds(hello.hlc());
        received = new RemoteHello(
                link.isDialler() ? new SessionKey(nonce, hello.nonce()) : new SessionKey(hello.nonce(), nonce),
                hello.head(),
                remoteMs - clock.monotonicMs(),
                remoteMs - clock.wallMs());
        if (!hello.databaseId().equals(host.config().databaseId())) {
            throw new ProtocolException(
                    FaultCode.DATABASE,
                    "this is database \"" + host.config().databaseId() + "\", not \"" + hello.databaseId() + "\"");
        }
        if (hello.frameBytesMax() < REMOTE_FRAME_BYTES_MIN) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "HELLO limits frames to " + hello.frameBytesMax() + " bytes; at least " + REMOTE_FRAME_BYTES_MIN
                            + " are required");
        }

        Grant grant = authenticate(hello.peerKey(), hello.isServer(), hello.credential());
        boolean mayFollowSets = offersSets && grant.isServer() == link.isDialler();
        return new RemotePeer(
                PeerKey.of(hello.peerKey()),
                hello.storeId(),
                grant,
                hello.isServer(),
                hello.tombstoneTtlHours(),
                mayFollowSets ? hello.capabilities() : hello.capabilities() & ~Message.Hello.FOLLOWS_SETS,
                leadsUpstream());
    }

    /**
     * Returns the remote peer with its new grant, or null if that needs a new session. The user and the rights must be
     * the same, since both directions rely on them. The login must be a later one: then no known revocation covers it,
     * and each RENEW costs its sender a login. A device that follows its sets also shows an exchanged token, which changes nothing.
     *
     * @throws ProtocolException if the credential is unacceptable
     */
    @Nullable
    RemotePeer validate(Message.Renew renew, RemotePeer remote) {
        Grant before = remote.grant();
        Grant shown = authenticate(remote.peerKey().bytes(), remote.claimsServer(), renew.credential());
        Grant grant = remote.followsSets() ? shown.withPermissions(before.permissions()) : shown;
        boolean isExchange = remote.followsSets() && grant.equals(before);
        boolean isRenewal = grant.issuedAtMs() > before.issuedAtMs()
                && before.issuedAtMs() > 0
                && grant.userId().equals(before.userId())
                && grant.permissions().equals(before.permissions())
                && grant.metadata().equals(before.metadata())
                && grant.provider().equals(before.provider())
                && grant.isServer() == before.isServer();
        return isRenewal || isExchange ? remote.with(grant) : null;
    }

    private Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
        try {
            return Grant.decode(link.authenticate(peerKey, claimsServer, credential));
        } catch (SetsUnavailableException unknown) {
            throw new ProtocolException(FaultCode.BUSY, Membership.UNAVAILABLE);
        } catch (LoginHeldException held) {
            throw new ProtocolException(FaultCode.BUSY, String.valueOf(held.getMessage()));
        } catch (CredentialRejectedException rejected) {
            throw new ProtocolException(FaultCode.AUTH, rejected.failure());
        } catch (IbidException rejected) {
            throw new ProtocolException(FaultCode.AUTH, String.valueOf(rejected.getMessage()));
        }
    }

    /**
     * Refuses a peer that lacks a mandatory capability. Both peers show the text. Nothing has been acknowledged yet, so the
     * refused peer keeps its undelivered work.
     */
    static void requireSupportedRelease(RemotePeer remote) {
        if ((remote.capabilities() & Message.Hello.MANDATORY) != Message.Hello.MANDATORY) {
            throw new ProtocolException(
                    FaultCode.VERSION,
                    "The peer " + remote.peerKey()
                            + " runs a release before 0.6.0. Upgrade it. Its data and unsent changes are kept, and sync afterwards.");
        }
    }

    /** Requires {@link #validate}. */
    SessionKey sessionKey() {
        return Objects.requireNonNull(received).key;
    }

    /** Returns the newest commit that the remote peer had when it sent its HELLO. */
    long remoteHead() {
        return Objects.requireNonNull(received).head();
    }

    /** Returns how far the remote peer's clock, as of its HELLO, is ahead of ours as it is now; 0 before the HELLO. */
    long remoteClockAheadMs() {
        Clock clock = host.env().clock();
        return received == null ? 0 : received.clockOffsetMs + clock.monotonicMs() - clock.wallMs();
    }

    /**
     * Records the remote peer's clock, and warns of a large skew: writes of the peer that is ahead win over later
     * writes of the other.
     */
    void compareClocks(Message.Hello hello, RemotePeer remote) {
        host.progress(remote).observeClock(HybridClock.milliseconds(hello.hlc()));
        long aheadMs = remoteClockAheadMs();
        if (isSkew(aheadMs)) {
            String skew = "the remote peer's clock is " + Math.abs(aheadMs) / MINUTE_MS + " minutes "
                    + (aheadMs > 0 ? "ahead of" : "behind") + " the local clock; correct the clock that is wrong";
            log.warn("Clock skew with {}: {}", remote.peerKey(), skew);
            host.reportError(remote, skew);
        }
    }

    /** Returns whether the local clock was corrected since HELLO. Only a new HELLO reports that to the remote peer. */
    boolean isSkewCorrected() {
        return received != null && isSkew(received.clockAheadMs) && !isSkew(remoteClockAheadMs());
    }

    private static boolean isSkew(long aheadMs) {
        return StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.isExceededBy(Math.abs(aheadMs));
    }
}
