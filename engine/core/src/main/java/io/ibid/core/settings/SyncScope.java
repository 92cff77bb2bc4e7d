package io.ibid.core.settings;

import org.jspecify.annotations.Nullable;

/**
 * The remote peers to which this device sends a collection's documents. A scope does not restrict what the device
 * receives.
 */
public enum SyncScope {
    /** To all peers. This is the default. */
    ALL_PEERS("AllPeers"),
    /** To servers only. */
    BIG_PEER_ONLY("BigPeerOnly"),
    /** To all peers except servers. */
    SMALL_PEERS_ONLY("SmallPeersOnly"),
    /** To no peer. */
    LOCAL_PEER_ONLY("LocalPeerOnly");

    private final String text;

    SyncScope(String text) {
        this.text = text;
    }

    /** Returns the scope's name in statements. */
    public String text() {
        return text;
    }

    /** Whether a collection of this scope is sent to a remote peer of that role. */
    public boolean admits(boolean isServer) {
        return switch (this) {
            case ALL_PEERS -> true;
            case BIG_PEER_ONLY -> isServer;
            case SMALL_PEERS_ONLY -> !isServer;
            case LOCAL_PEER_ONLY -> false;
        };
    }

    /** Returns the scope of this name, in any case, or null if there is none. */
    static @Nullable SyncScope of(String text) {
        for (SyncScope scope : values()) {
            if (scope.text.equalsIgnoreCase(text)) {
                return scope;
            }
        }
        return null;
    }
}
