package io.ibid.postgres.store;

import io.ibid.core.threshold.Threshold;

/** Thresholds of a running connector. */
public enum ConnectorThreshold implements Threshold {
    /** Rows of PostgreSQL's transactions that share a commit. A larger transaction has a commit of its own. */
    CONNECTOR_PULL_ROWS(Range.tunable(2_000, 1, 4)),

    /** Size of the pulled rows that wait in memory; more go through a temporary file. */
    CONNECTOR_PULL_MEMORY_BYTES(Range.tunable(2 << 20, 1, 200)),

    /** Size of the events in one batch. Only a larger commit is split. */
    CONNECTOR_PUSH_BYTES(Range.limit(8 << 20)),

    /** Time between two heartbeats, each of which lets PostgreSQL recycle its log. */
    CONNECTOR_HEARTBEAT_MS(Range.limit(10_000)),

    /** Time between two looks at the catalog, and so the longest for which a migration goes unnoticed by readers. */
    CONNECTOR_CATALOG_POLL_MS(Range.limit(250)),

    /** Time for which a push waits for locks, or for its confirmation, before the connector counts as failing. */
    CONNECTOR_PATIENCE_MS(Range.limit(30_000)),

    /** Time after which a pushed statement is cancelled, unless the connector's role has a {@code statement_timeout}. */
    CONNECTOR_STATEMENT_MS(Range.limit(5_000)),

    /** Log that PostgreSQL may keep for a connector before the server warns. */
    CONNECTOR_RETAINED_WAL_BYTES(Range.limit(1 << 30));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ConnectorThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
