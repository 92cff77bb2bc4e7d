package io.ibid.runtime.sync;

/** How strongly a database should save power. */
public enum PowerState {
    FOREGROUND(0),
    BACKGROUND(60_000),

    /** The system withholds the network, as Android's Doze does. */
    SUSPENDED(15 * 60_000);

    /** The delay to which the backoff of dials and logins grows; 0 for the default. */
    final long retryIntervalMs;

    PowerState(long retryIntervalMs) {
        this.retryIntervalMs = retryIntervalMs;
    }
}
