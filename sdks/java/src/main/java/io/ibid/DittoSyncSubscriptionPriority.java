package io.ibid;

/**
 * How urgently a device wants the first transfer of a subscription. A remote peer completes the more urgent
 * subscriptions first. Later changes of all subscriptions arrive in one order, so that transactions stay whole.
 */
public enum DittoSyncSubscriptionPriority {
    /** For the few documents without which the user cannot begin. */
    HIGH,
    /** The default. */
    NORMAL,
    /** For documents that can wait for those of the default priority. */
    LOW,
    /** For large collections that can wait for all others. */
    BULK
}
