package io.ibid.core.route;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Revocation;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.PresenceGraph;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens {@link Tunnel tunnels} to the peers of the presence graph, and accepts theirs. Loop only. */
public final class Tunnels {

    public interface Acceptor {
        /**
         * Accepts a tunnel whose initiator is authenticated.
         *
         * @throws IbidException to reject the tunnel; the initiator receives the message
         */
        Tunnel.Handler accept(Tunnel tunnel, Grant initiator);
    }

    private final Circuits circuits;
    private final Supplier<PresenceGraph> graph;
    private final Revocation.Lookup revocations;
    private final Clock clock;
    private final Timers timers;
    private final Offload offload;
    private @Nullable TunnelSecurity security;
    private @Nullable Acceptor acceptor;
    private @Nullable Routes routes;

    public Tunnels(
            Circuits circuits,
            Supplier<PresenceGraph> graph,
            Revocation.Lookup revocations,
            Clock clock,
            Timers timers,
            Offload offload) {
        this.circuits = circuits;
        this.graph = graph;
        this.revocations = revocations;
        this.clock = clock;
        this.timers = timers;
        this.offload = new SerialOffload(offload);
    }

    /** Opens and accepts tunnels from now on. Without this call, the peer only relays. */
    public void start(TunnelSecurity security, Acceptor acceptor) {
        this.security = security;
        this.acceptor = acceptor;
        circuits.setAcceptor(leg -> {
            boolean isOnDialledLink = leg.isOnDialledLink();
            new Tunnel(this, leg, () -> security.accept(isOnDialledLink)).accept(timers);
        });
    }

    /**
     * Opens a tunnel, which accepts frames at once, and returns its handler.
     *
     * @throws IbidException with the reason, if there is no route
     */
    public <H extends Tunnel.Handler> H open(PeerKey destination, Function<Tunnel, H> newHandler) {
        TunnelSecurity tls = Objects.requireNonNull(security, "tunnels were not started");
        Routes current = routes();
        List<PeerKey> path = current.to(destination);
        if (path.isEmpty()) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, current.whyNoRouteTo(destination));
        }
        CircuitEnd obstacle = circuits.obstacleTo(path.getFirst());
        if (obstacle != null) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, obstacle.description());
        }
        Tunnel tunnel = new Tunnel(this, circuits.open(path), () -> tls.connect(destination));
        H handler = newHandler.apply(tunnel);
        tunnel.connect(handler);
        return handler;
    }

    @SuppressWarnings("ReferenceEquality") // comparing two graphs costs as much as routing
    private Routes routes() {
        PresenceGraph now = graph.get();
        if (routes == null || routes.graph() != now) {
            routes = new Routes(now);
        }
        return routes;
    }

    /** @throws IbidException with the reason for the initiator */
    Tunnel.Handler admit(Tunnel tunnel, Grant initiator) {
        String ended = whyEnded(tunnel.remoteKey(), initiator);
        if (ended != null) {
            throw new IbidException(ErrorCode.AUTHENTICATION_FAILED, "its login " + ended + "; log in again");
        }
        return Objects.requireNonNull(acceptor).accept(tunnel, initiator);
    }

    /** Returns the end of the sentence "The login …" for a login that has ended, and null for a valid one. */
    @Nullable
    String whyEnded(PeerKey device, Grant grant) {
        if (grant.isExpiredAt(clock.wallMs())) {
            return "has expired";
        }
        return revocations.find(device, grant) == null ? null : "was revoked";
    }

    PeerKey own() {
        return circuits.own();
    }

    Offload offload() {
        return offload;
    }
}
