package io.ibid.server.feed;

import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.List;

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
    /** The field of the settings that reports the columns which migrations have brought. It is missing if there are none. */
    public static final String NEW_COLUMNS = "newColumns";

    /** Returns what a deletion of the connector in this state leaves unfinished. */
    List<String> deletionWarnings() {
        long unsent = pendingEvents + waiting.writes();
        if (unsent == 0) {
            return List.of();
        }
        return List.of("PostgreSQL has not confirmed " + unsent + " of the changes of the connector " + name
                + ", and they stay in the documents. To send them, create the connector again with --keep ibid,"
                + " which overwrites every row that differs from its document");
    }
}
