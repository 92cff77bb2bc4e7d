package io.ibid.cluster.archive;

import java.util.concurrent.Executor;

/**
 * What the databases of one run of a server have in common.
 *
 * @param timeline the store id of the main database
 * @param upkeep runs the retention, the checks of chains and their verification, one at a time
 */
record ArchiveSession(
        ArchiveSettings settings,
        Destination destination,
        Marker marker,
        String run,
        String timeline,
        ArchiveClock clock,
        Survey survey,
        Executor upkeep) {
    DatabaseKey mainKey() {
        return new DatabaseKey(marker.database(), 0);
    }
}
