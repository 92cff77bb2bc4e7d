package io.ibid.legacy;

import java.util.List;

/** Receives the peers that this peer is connected to. */
@FunctionalInterface
public interface DittoPeersCallback {

    /** Receives the connected peers, sorted by key. */
    void update(List<DittoRemotePeer> peers) throws Exception;
}
