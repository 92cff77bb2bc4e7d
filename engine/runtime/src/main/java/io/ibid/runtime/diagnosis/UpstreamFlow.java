package io.ibid.runtime.diagnosis;

import io.ibid.core.settings.SyncScope;
import org.jspecify.annotations.Nullable;

/** Whether a regional server sends a collection to its upstream, and whether its operator has meant that. */
public enum UpstreamFlow {
    /** The collection's scope excludes servers. */
    KEPT,
    /** The server subscribes to the collection, and sends its changes. */
    SHARED,
    /** The server only sends the collection, because its scope says so or the server is no cell. */
    SENT,
    /** A cell sends a collection that has neither a scope nor a subscription. */
    UNDECLARED;

    /** @param scope null if the collection has none */
    public static UpstreamFlow of(@Nullable SyncScope scope, boolean isSubscribed, boolean isCell) {
        if (scope != null && !scope.admits(true)) {
            return KEPT;
        }
        if (isSubscribed) {
            return SHARED;
        }
        return scope == null && isCell ? UNDECLARED : SENT;
    }

    boolean isLeak() {
        return this == UNDECLARED;
    }
}
