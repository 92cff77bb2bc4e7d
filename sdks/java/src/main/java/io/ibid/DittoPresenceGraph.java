package io.ibid;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Value;
import io.ibid.runtime.sync.PresenceJson;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Who is connected with whom: this peer, and every peer that it can reach, directly or over others. A server is no
 * remote peer, and nobody is reached over one: it shows as {@link DittoPeer#isConnectedToDittoServer}. Immutable.
 */
public final class DittoPresenceGraph {
    private final DittoPeer localPeer;
    private final List<DittoPeer> remotePeers;

    private DittoPresenceGraph(DittoPeer localPeer, List<DittoPeer> remotePeers) {
        this.localPeer = localPeer;
        this.remotePeers = remotePeers;
    }

    /** The mesh as the peer of this key sees it. */
    static DittoPresenceGraph of(
            String own,
            PeerDescription self,
            PresenceGraph mesh,
            Value.Struct ownIdentityMetadata,
            Function<PeerKey, Value.Struct> identityMetadata) {
        return new DittoPresenceGraph(
                new DittoPeer(
                        new PresenceJson.Peer(own, self, ownIdentityMetadata, mesh.hasServer(), mesh.connections())),
                PresenceJson.others(mesh, identityMetadata, System.currentTimeMillis()).stream()
                        .map(DittoPeer::new)
                        .sorted(Comparator.comparing(DittoPeer::getPeerKey))
                        .toList());
    }

    /** This peer. */
    public DittoPeer getLocalPeer() {
        return localPeer;
    }

    /** By peer key. */
    public List<DittoPeer> getRemotePeers() {
        return remotePeers;
    }

    /** With fixed keys in a fixed order and no blanks. */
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
