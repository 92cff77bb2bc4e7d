package io.ibid.peer.runtime.sync;

/** How a peer finds other peers on the local network. */
public enum LanMode {
    OFF,
    /** Only from the parameter {@code transports_discovered_peers}. */
    LISTED_PEERS,
    /** Also by mDNS, and from its memory of earlier neighbours. This needs a shared key or a certificate. */
    MDNS
}
