package io.ibid.peer.runtime;

import io.ibid.core.database.Database;
import io.ibid.core.database.requests.Requests;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.status.SyncTotals;

/**
 * The counters of an open database at one moment. Reading them waits neither for the loop nor for the disk.
 *
 * @param commitId the newest published commit
 * @param fsyncs since the database was opened, like the counts of statements
 */
public record DatabaseStatistics(
        long commitId,
        long fsyncs,
        long activeStatements,
        long completedStatements,
        long failedStatements,
        SyncTotals sync) {

    static DatabaseStatistics of(Database database, long fsyncs) {
        Requests requests = database.requests();
        try (Published snapshot = database.published()) {
            return new DatabaseStatistics(
                    snapshot.commitId(),
                    fsyncs,
                    requests.active(),
                    requests.completed(),
                    requests.failed(),
                    database.sync().status().totals());
        }
    }

    /** Returns the number of commits that the slowest connected peer has not acknowledged. */
    public long lagCommits() {
        return Math.max(0, commitId - sync.slowestCommit());
    }
}
