package io.ibid.cluster.archive;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What the databases of one run of a server have in common. In a cluster, a run is one term of one database, which counts as the main one.
 *
 * @param timeline the store id of the main database, or the id of a cluster's control topic
 * @param upkeep runs the retention, the checks of chains and their verification, one at a time
 * @param term null on a single server
 */
record ArchiveSession(
        ArchiveSettings settings,
        Destination destination,
        Marker marker,
        String run,
        String timeline,
        ArchiveClock clock,
        Survey survey,
        Executor upkeep,
        @Nullable ArchivedTerm term) {
    DatabaseKey mainKey() {
        return survey.mainKey();
    }

    /** Throws {@code store/closed} if this run has a successor in its cluster. */
    void requireLeading() {
        if (term != null) {
            term.confirm();
        }
    }
}
