package io.ibid.server.feed;

import io.ibid.core.value.Value;
import java.time.Instant;

/**
 * A connector as its operator sees it.
 *
 * @param settings holds no secret
 * @param pendingEvents the changes that PostgreSQL has not confirmed, other than those that wait
 * @param pushLagSeconds the age of the oldest of them
 */
public record ConnectorStatus(
        String name,
        Instant createdAt,
        Value.Struct settings,
        Connector.Progress progress,
        UnappliedWrites.Waiting waiting,
        long pendingEvents,
        long pendingBytes,
        double pushLagSeconds) {
    /** The field of the settings that reports the columns which need a decision. It is missing if there are none. */
    public static final String NEW_COLUMNS = "newColumns";

    /** Returns the number of changes that are pending or wait. */
    long unconfirmed() {
        return pendingEvents + waiting.writes();
    }
}
