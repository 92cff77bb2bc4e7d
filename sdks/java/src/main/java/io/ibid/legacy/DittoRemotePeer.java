package io.ibid.legacy;

/**
 * A remote peer that this peer is connected to.
 *
 * @param getPeerKey the key that identifies the peer for as long as it keeps its store
 * @param isServer whether the peer is a server
 */
public record DittoRemotePeer(String getPeerKey, boolean isServer) {}
