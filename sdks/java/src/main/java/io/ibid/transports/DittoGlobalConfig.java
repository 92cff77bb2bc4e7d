package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Settings for all transports. Not thread-safe; a database keeps its own copy. */
public final class DittoGlobalConfig {
    private static final long GROUP_MAX = 0xFFFF_FFFFL;

    private long syncGroup;
    private long routingHint;

    /**
     * Returns the sync group: from 0 to 2^32 - 1, and 0 by default. Peers that discover each other connect only within
     * one group. Groups provide no security.
     */
    public long getSyncGroup() {
        return syncGroup;
    }

    /** @throws IllegalArgumentException if the group is not from 0 to 2^32 - 1 */
    public void setSyncGroup(long group) {
        if (group < 0 || group > GROUP_MAX) {
            throw new IllegalArgumentException("the sync group must be from 0 to 2^32 - 1, not " + group);
        }
        syncGroup = group;
    }

    /**
     * Returns the number that logins and WebSockets send in the header {@code X-DITTO-ROUTING-HINT}, so that a load
     * balancer can route related peers to one server. With 0, the default, no header is sent.
     */
    public long getRoutingHint() {
        return routingHint;
    }

    /** @throws IllegalArgumentException if the hint is negative */
    public void setRoutingHint(long hint) {
        if (hint < 0) {
            throw new IllegalArgumentException("the routing hint is negative: " + hint);
        }
        routingHint = hint;
    }

    DittoGlobalConfig copy() {
        DittoGlobalConfig copy = new DittoGlobalConfig();
        copy.syncGroup = syncGroup;
        copy.routingHint = routingHint;
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoGlobalConfig that
                && syncGroup == that.syncGroup
                && routingHint == that.routingHint;
    }

    @Override
    public int hashCode() {
        return Objects.hash(syncGroup, routingHint);
    }

    @Override
    public String toString() {
        return "DittoGlobalConfig[syncGroup=" + syncGroup + ", routingHint=" + routingHint + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoGlobalConfig config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoGlobalConfig());
        }

        Builder(DittoGlobalConfig config) {
            this.config = config;
        }

        /** Sets {@link #getSyncGroup()}. */
        public Builder syncGroup(long group) {
            config.setSyncGroup(group);
            return this;
        }

        /** Sets {@link #getSyncGroup()}. */
        public void setSyncGroup(long group) {
            config.setSyncGroup(group);
        }

        /** Sets {@link #getRoutingHint()}. */
        public Builder routingHint(long hint) {
            config.setRoutingHint(hint);
            return this;
        }

        /** Sets {@link #getRoutingHint()}. */
        public void setRoutingHint(long hint) {
            config.setRoutingHint(hint);
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoGlobalConfig build() {
            return config.copy();
        }
    }
}
