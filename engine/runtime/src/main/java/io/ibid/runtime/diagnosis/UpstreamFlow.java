package io.ibid.runtime.diagnosis;

import io.ibid.core.settings.SyncScope;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Whether a regional server sends a collection to its upstream, and whether its operator has meant that. */
public enum UpstreamFlow {
    /** The collection's scope excludes servers. */
    KEPT,
    /** The server subscribes to the collection, and sends its changes. */
    SHARED,
    /** The server only sends the collection, because its scope says so or the server is no cell. */
    SENT,
    /** A cell sends one of its own collections, whose scope is missing. */
    SCOPE_LOST,
    /** A cell sends a collection that has neither a scope nor a subscription. */
    UNDECLARED;

    /**
     * @param scope null if the setting does not name the collection
     * @param own the collections whose last named scope was SmallPeersOnly. A server that has one is a cell
     */
    public static UpstreamFlow of(String collection, @Nullable SyncScope scope, boolean isSubscribed, Set<String> own) {
        if (scope != null && !scope.admits(true)) {
            return KEPT;
        }
        if (scope == null && own.contains(collection)) {
            return SCOPE_LOST;
        }
        if (isSubscribed) {
            return SHARED;
        }
        return scope == null && !own.isEmpty() ? UNDECLARED : SENT;
    }

    boolean isLeak() {
        return this == SCOPE_LOST || this == UNDECLARED;
    }
}
