package io.ibid.core.threshold;

/** Thresholds of circuits, tunnels and the remote queries that use them. */
public enum RouteThreshold implements Threshold {
    /** The most links in a route. */
    ROUTE_HOPS(Range.limit(16)),
    /** Circuits that each end may have open on one link; further ones wait. Part of the protocol. */
    LINK_CIRCUITS(Range.limit(32)),
    /** Bytes that a circuit may send on one link before it needs credit. Part of the protocol. */
    CIRCUIT_WINDOW_BYTES(Range.limit(64 << 10)),
    /**
     * Bytes of a circuit in one frame. A link on which this many bytes of all circuits are queued gets no further frame
     * until it has drained.
     */
    CIRCUIT_FRAME_BYTES(Range.tunable(16 << 10, 64, 1_024)),
    /**
     * The first bytes of a circuit on a link, which do not wait for pacing. This lets a handshake and a small response
     * overtake a backfill.
     */
    CIRCUIT_UNPACED_BYTES(Range.limit(4 << 10)),
    /** The size of a frame inside a tunnel. */
    TUNNEL_FRAME_BYTES(Range.limit(1 << 20)),
    /** The time in which the initiator of a tunnel must be authenticated. */
    TUNNEL_HANDSHAKE_MS(Range.limit(60_000)),
    /** Remote queries that a device serves through tunnels at the same time. */
    ROUTED_REQUESTS(Range.limit(8));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    RouteThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
