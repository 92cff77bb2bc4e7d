package io.ibid.peer.runtime.sync;

/** How a peer finds other peers on the local network. */
public enum LanMode {
    OFF,
    /** Peers are known only from the parameter {@code transports_discovered_peers}. */
    LISTED_PEERS,
    /** Peers are also found by mDNS, and remembered from earlier runs. This needs a shared key or a certificate. */
    MDNS
}
