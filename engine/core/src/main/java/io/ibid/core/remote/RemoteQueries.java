package io.ibid.core.remote;

import io.ibid.core.auth.Grant;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Sends requests to neighbours and receives theirs. On a link, a device accepts requests only from a server that it has
 * dialled itself, because any peer that dials in can claim to be a server. All other requests are
 * {@link RoutedQueries}. Loop only, except for {@link
 * #connectedPeers}.
 */
public final class RemoteQueries implements SideChannel {

    public record ConnectedPeer(PeerKey key, Grant grant) {
        public boolean isServer() {
            return grant.isServer();
        }
    }

    /**
     * The limits of one response.
     *
     * @param reserveBytes called with the size of each part that arrives; returns false when there is no memory for it
     */
    public record Limits(long timeoutMs, LongPredicate reserveBytes) {}

    private final Timers timers;
    private final LongSupplier queuedRequestsMax;

    /** The neighbours, numbered in the order in which they connected. */
    private final NavigableMap<Long, Neighbour> peers = new ConcurrentSkipListMap<>();

    private long connections;
    private RequestHandler handler = RequestHandler.REJECT_ALL;

    /** @param queuedRequestsMax how many requests of one server may wait here */
    public RemoteQueries(Timers timers, LongSupplier queuedRequestsMax) {
        this.timers = timers;
        this.queuedRequestsMax = queuedRequestsMax;
    }

    /** Sets the handler that runs the requests which this device receives. */
    public void setHandler(RequestHandler handler) {
        this.handler = handler;
    }

    /** Returns the remote peers, in the order in which they connected. Any thread. */
    public List<ConnectedPeer> connectedPeers() {
        return peers.values().stream()
                .map(neighbour -> neighbour.link)
                .map(link -> new ConnectedPeer(link.peerKey(), link.grant()))
                .toList();
    }

    /**
     * Sends a request to one remote peer.
     *
     * @param done called once, unless the request is cancelled; possibly within this call
     * @return an action that cancels the request, and does nothing once the request is done
     */
    public Runnable send(PeerKey to, RemoteRequest request, Limits limits, Consumer<RemoteResponse> done) {
        // Of several links to one peer, the newest is the live one.
        for (Neighbour neighbour : peers.descendingMap().values()) {
            if (neighbour.link.peerKey().equals(to)) {
                return neighbour.peer.send(request, limits, done);
            }
        }
        done.accept(
                new RemoteResponse.Failed(ErrorCode.QUERY_EXECUTION.text(), "the device is not connected any more"));
        return () -> {};
    }

    @Override
    public ChannelId id() {
        return ChannelId.REMOTE_QUERIES;
    }

    @Override
    public Handler open(ChannelLink link) {
        Neighbour neighbour = new Neighbour(link);
        peers.put(neighbour.number, neighbour);
        return neighbour;
    }

    private final class Neighbour implements Handler {
        private final long number = connections++;
        private final ChannelLink link;
        private final RemoteQueryPeer peer;

        Neighbour(ChannelLink link) {
            boolean isDialledServer = link.isServer() && link.isDialler();
            this.link = link;
            this.peer = new RemoteQueryPeer(
                    RemoteQueries.this,
                    new QueryLink(link::send, link::queuedBytes, isDialledServer ? link.grant() : null));
        }

        @Override
        public void received(byte[] frame) {
            peer.received(RemoteCodec.message(frame));
        }

        @Override
        public void drained() {
            peer.drained();
        }

        @Override
        public void closed() {
            peers.remove(number);
            peer.close("the connection to the device was lost before it responded");
        }
    }

    RequestHandler handler() {
        return handler;
    }

    long queuedRequestsMax() {
        return queuedRequestsMax.getAsLong();
    }

    Timers timers() {
        return timers;
    }
}
