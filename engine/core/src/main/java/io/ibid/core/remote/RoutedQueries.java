package io.ibid.core.remote;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.route.Tunnel;
import io.ibid.core.route.TunnelSecurity;
import io.ibid.core.route.Tunnels;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.MalformedException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives remote queries between any peers of the presence graph. Each request has a tunnel of its own, so
 * the device authorizes the requester by its current credential, whichever peers relay it. Loop only.
 */
public final class RoutedQueries {
    private final RemoteQueries queries;
    private final Tunnels tunnels;
    private int acceptedTunnels;

    public RoutedQueries(RemoteQueries queries, Tunnels tunnels) {
        this.queries = queries;
        this.tunnels = tunnels;
    }

    /** Starts the tunnels. It must be called before {@link #send}. */
    public void start(TunnelSecurity security) {
        tunnels.start(security, this::accept);
    }

    /** Works like {@link RemoteQueries#send}. */
    public Runnable send(
            PeerKey to, RemoteRequest request, RemoteQueries.Limits limits, Consumer<RemoteResponse> done) {
        Session session;
        try {
            session = tunnels.open(to, tunnel -> new Session(tunnel, null, () -> {}));
        } catch (IbidException noRoute) {
            done.accept(RemoteQueryPeer.failure(String.valueOf(noRoute.getMessage())));
            return () -> {};
        }
        Runnable cancel = session.peer.send(request, limits, response -> {
            session.tunnel.close();
            done.accept(response);
        });
        return () -> {
            session.tunnel.close(); // which cancels the request at the device
            cancel.run();
        };
    }

    private Tunnel.Handler accept(Tunnel tunnel, Grant requester) {
        if (!requester.permissions().remoteQuery() || !requester.permissions().readsEverything()) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED,
                    "a remote query needs the permissions remoteQuery and read.everything, which the login of "
                            + requester.userId() + " does not both have");
        }
        if (ChannelThreshold.ROUTED_REQUESTS.isReachedBy(acceptedTunnels)) {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION, "too many remote queries are running on the device; retry later");
        }
        acceptedTunnels++;
        return new Session(tunnel, requester, () -> acceptedTunnels--);
    }

    private final class Session implements Tunnel.Handler {
        private final Tunnel tunnel;
        private final RemoteQueryPeer peer;
        private final Runnable onEnded;
        private int requests;

        Session(Tunnel tunnel, @Nullable Grant requester, Runnable onEnded) {
            this.tunnel = tunnel;
            this.peer = new RemoteQueryPeer(queries, new QueryLink(tunnel::send, tunnel::queuedBytes, requester));
            this.onEnded = onEnded;
        }

        @Override
        public void received(byte[] frame) {
            RemoteMessage message = RemoteCodec.message(frame);
            if (message instanceof RemoteMessage.Ask && ++requests > 1) {
                throw new MalformedException("a tunnel carries only one request");
            }
            peer.received(message);
        }

        @Override
        public void drained() {
            peer.drained();
        }

        @Override
        public void failed(String reason) {
            onEnded.run();
            peer.close(reason);
        }
    }
}
