package io.ibid.runtime.sync;

import static io.ibid.core.threshold.TransportThreshold.CONNECTION_APPROVAL_MS;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets the application approve each incoming or outgoing connection before it is used. The gate stops reading from the
 * link until the application has decided. It then passes the frames that have arrived to the session, or closes the
 * link. Sessions are unaware of the gate. Loop only, except for {@link #ask}.
 */
public final class ConnectionGate implements Links {
    private static final Logger log = Logs.of(ConnectionGate.class);

    private final Links links;
    private final Timers timers;
    private final Executor loop;
    private volatile @Nullable ConnectionApprover approver;

    public ConnectionGate(Links links, Timers timers, Executor loop) {
        this.links = links;
        this.timers = timers;
        this.loop = loop;
    }

    /** Sets the handler that approves future connections. Null allows all. Any thread. */
    public void ask(@Nullable ConnectionApprover approver) {
        this.approver = approver;
    }

    @Override
    public void dial(String address, Dialler dialler) {
        links.dial(address, new Dialler() {
            @Override
            public Link.Handler connected(Link link) {
                return admit(link, dialler::connected);
            }

            @Override
            public void failed(ConnectionFailure failure) {
                dialler.failed(failure);
            }

            @Override
            public void failed(ConnectionFailure failure, long retryAfterMs) {
                dialler.failed(failure, retryAfterMs);
            }
        });
    }

    /**
     * Returns the handler of a new link. The session that {@code handler} creates gets its frames once the link is
     * approved.
     */
    public Link.Handler admit(Link link, Function<Link, Link.Handler> handler) {
        Link.Handler session = handler.apply(link);
        ConnectionApprover current = approver;
        return current == null ? session : new Held(link, session, current);
    }

    /** The identity that a remote peer gives in its first frame. */
    private record Hello(String peerKey, String metadata) {

        /**
         * Returns null if the frame is no HELLO, or if the link rejects its credential. The application is asked only
         * about authenticated peers.
         */
        static @Nullable Hello of(byte[] frame, Link link) {
            try {
                FrameReader reader = new FrameReader();
                reader.open(frame);
                if (!(reader.next() instanceof Message.Hello hello)) {
                    return null;
                }
                link.authenticate(hello.peerKey(), hello.isServer(), hello.credential());
                return new Hello(
                        PeerKey.of(hello.peerKey()).toString(),
                        new String(FrameReader.introduction(frame), StandardCharsets.UTF_8));
            } catch (IbidException e) {
                log.debug("the first frame is not a valid handshake: {}", e.getMessage());
                return null;
            }
        }
    }

    /** A link that waits for the application's decision. */
    private final class Held implements Link.Handler {
        private final Link link;
        private final Link.Handler session;
        private final ConnectionApprover approver;
        private final List<byte[]> frames = new ArrayList<>();
        private Timers.@Nullable Timer patience;
        private String peerKey = "";
        private boolean answered;

        Held(Link link, Link.Handler session, ConnectionApprover approver) {
            this.link = link;
            this.session = session;
            this.approver = approver;
        }

        @Override
        public void received(byte[] frame) {
            if (answered) {
                session.received(frame);
                return;
            }
            frames.add(frame);
            if (frames.size() == 1) {
                ask(frame);
            }
        }

        private void ask(byte[] frame) {
            Hello hello = Hello.of(frame, link);
            if (hello == null) { // an invalid HELLO or a rejected credential, which the session reports
                answer(true, "");
                return;
            }
            peerKey = hello.peerKey();
            link.pauseReading();
            patience = timers.after(CONNECTION_APPROVAL_MS.startTimer(), () -> {
                CONNECTION_APPROVAL_MS.expired();
                answer(false, "the connection request handler did not respond");
            });
            approver.ask(
                    peerKey,
                    link.transport(),
                    hello.metadata(),
                    allowed -> loop.execute(() -> answer(allowed, "the connection request handler denied it")));
        }

        private void answer(boolean allowed, String why) {
            if (answered) {
                return;
            }
            answered = true;
            if (patience != null) {
                patience.cancel();
            }
            if (allowed) {
                link.resumeReading();
                frames.forEach(session::received);
            } else {
                log.info("Rejected the connection with {} ({}): {}", peerKey, link.remoteAddress(), why);
                session.failing(new ConnectionFailure(ConnectionFailure.Kind.DENIED, why));
                link.close(why);
            }
            frames.clear();
        }

        @Override
        public void drained() {
            session.drained();
        }

        @Override
        public boolean awaitsDrain() {
            return session.awaitsDrain();
        }

        @Override
        public void failing(ConnectionFailure failure) {
            session.failing(failure);
        }

        @Override
        public void renewed(byte[] credential) {
            session.renewed(credential);
        }

        @Override
        public void closed(String reason) {
            answered = true;
            if (patience != null) {
                patience.cancel();
            }
            frames.clear();
            session.closed(reason);
        }
    }
}
