package io.ibid;

import java.util.Objects;

/**
 * The options of {@link DittoSync#registerSubscription(String, java.util.Map, DittoSyncSubscriptionOptions)}.
 * Immutable.
 */
public final class DittoSyncSubscriptionOptions {
    private final DittoSyncSubscriptionPriority priority;

    /** Creates the default options, whose priority is {@link DittoSyncSubscriptionPriority#NORMAL}. */
    public DittoSyncSubscriptionOptions() {
        this(DittoSyncSubscriptionPriority.NORMAL);
    }

    /** Creates options with this priority. */
    public DittoSyncSubscriptionOptions(DittoSyncSubscriptionPriority priority) {
        this.priority = Objects.requireNonNull(priority, "priority");
    }

    /** Returns how urgently the device wants the subscription's first transfer. */
    public DittoSyncSubscriptionPriority getPriority() {
        return priority;
    }
}
