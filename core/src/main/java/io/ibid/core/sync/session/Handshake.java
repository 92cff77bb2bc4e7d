package io.ibid.core.sync.session;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.Link;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.sync.shared.SyncConfig;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import org.slf4j.Logger;

/** The first words of a session: what this side says of itself, and whether what the partner says of itself will do. Loop only. */
final class Handshake {
    private static final Logger log = Logs.of(Handshake.class);

    private static final int PARTNER_FRAME_BYTES_MIN = 512 << 10;
    private static final long MINUTE_MS = 60_000;

    private final SessionHost host;
    private final Link link;
    private final byte[] nonce = new byte[Message.Hello.NONCE_BYTES];
    private final long hlc;

    Handshake(SessionHost host, Link link) {
        this.host = host;
        this.link = link;
        this.hlc = HybridClock.at(host.env().clock().wallMs());
        host.env().randomness().fill(nonce);
    }

    /** The clock that {@link #hello} tells. */
    long hlc() {
        return hlc;
    }

    /** Random, and of this link alone. */
    byte[] nonce() {
        return nonce;
    }

    Message hello() {
        SyncConfig config = host.config();
        try (Published published = host.published()) {
            return new Message.Hello(
                    Message.Hello.PROTOCOL,
                    config.databaseId(),
                    config.peerKey().bytes(),
                    published.storeId(),
                    config.isServer(),
                    published.commitId(),
                    hlc,
                    nonce,
                    Message.Hello.LANES
                            | Message.Hello.LAZY
                            | Message.Hello.REFUSALS
                            | Message.Hello.LARGE_VECTORS
                            | (host.tombstones().resurrects() ? Message.Hello.RESURRECTS : 0)
                            | (config.compresses() ? Message.Hello.LZ4 : 0),
                    SyncThreshold.FRAME_BYTES.intValue(),
                    host.tombstones().ownHours(),
                    link.credential());
        }
    }

    /** Who has greeted. */
    RemotePeer partner(Message.Hello hello) {
        if (!hello.databaseId().equals(host.config().databaseId())) {
            throw new ProtocolException(
                    FaultCode.DATABASE,
                    "this is database \"" + host.config().databaseId() + "\", not \"" + hello.databaseId() + "\"");
        }
        if (hello.frameBytesMax() < PARTNER_FRAME_BYTES_MIN) {
            throw new ProtocolException(
                    FaultCode.LIMIT, "HELLO with frames of only " + hello.frameBytesMax() + " bytes");
        }
        String refusal = link.refusal(hello.peerKey(), hello.isServer(), hello.credential());
        if (refusal != null) {
            throw new ProtocolException(FaultCode.AUTH, refusal);
        }
        return new RemotePeer(
                PeerKey.of(hello.peerKey()),
                hello.storeId(),
                hello.isServer(),
                hello.tombstoneTtlHours(),
                hello.capabilities());
    }

    SessionKey key(Message.Hello hello, boolean isDialler) {
        return isDialler ? new SessionKey(nonce, hello.nonce()) : new SessionKey(hello.nonce(), nonce);
    }

    /** Warns when the clock here and the partner's are far apart: what one of them writes now wins over what the other writes later. */
    void compareClocks(Message.Hello hello, RemotePeer partner) {
        host.setAside(partner).clockShows(HybridClock.milliseconds(hello.hlc()));
        long aheadMs =
                HybridClock.milliseconds(hello.hlc()) - host.env().clock().wallMs();
        if (StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.isExceededBy(Math.abs(aheadMs))) {
            String what = "its clock is " + Math.abs(aheadMs) / MINUTE_MS + " minutes "
                    + (aheadMs > 0 ? "ahead of" : "behind") + " the one here";
            log.warn("{}: {}", partner.peerKey(), what);
            host.blamed(partner, what);
        }
    }

    /** Whether frames may be compressed. */
    boolean compresses(Message.Hello hello) {
        return host.config().compresses() && (hello.capabilities() & Message.Hello.LZ4) != 0;
    }
}
