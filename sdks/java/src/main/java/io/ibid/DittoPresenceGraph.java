package io.ibid;

import io.ibid.runtime.device.Device;
import io.ibid.runtime.sync.PresenceJson;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The peers of the mesh and their connections: this peer, and every peer that it can reach directly or through others.
 * A server is not listed as a remote peer, and neither are the peers behind it. It shows only as
 * {@link DittoPeer#isConnectedToDittoServer}. Immutable.
 */
public final class DittoPresenceGraph {
    private final DittoPeer localPeer;
    private final List<DittoPeer> remotePeers;

    private DittoPresenceGraph(DittoPeer localPeer, List<DittoPeer> remotePeers) {
        this.localPeer = localPeer;
        this.remotePeers = remotePeers;
    }

    static DittoPresenceGraph of(Device.Graph graph) {
        return new DittoPresenceGraph(
                new DittoPeer(graph.local()),
                graph.remote().stream()
                        .map(DittoPeer::new)
                        .sorted(Comparator.comparing(DittoPeer::getPeerKey))
                        .toList());
    }

    /** Returns this peer. */
    public DittoPeer getLocalPeer() {
        return localPeer;
    }

    /** Returns the other peers, sorted by peer key. */
    public List<DittoPeer> getRemotePeers() {
        return remotePeers;
    }

    /** Returns the graph as compact JSON, with fixed keys in a fixed order. */
    public String toJson() {
        return PresenceJson.graph(
                localPeer.source(), remotePeers.stream().map(DittoPeer::source).toList());
    }

    /** The same as {@link #toJson()}. */
    public String serializeToJson() {
        return toJson();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoPresenceGraph that
                && localPeer.equals(that.localPeer)
                && remotePeers.equals(that.remotePeers);
    }

    @Override
    public int hashCode() {
        return localPeer.hashCode() * 31 + remotePeers.hashCode();
    }

    @Override
    public String toString() {
        return toJson();
    }
}
