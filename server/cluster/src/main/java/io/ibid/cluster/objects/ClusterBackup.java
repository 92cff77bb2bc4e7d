package io.ibid.cluster.objects;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.server.database.DatabaseCatalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Backs up all databases of a cluster from the replicas of any one server. The result is the same file that a single
 * server would write.
 */
public final class ClusterBackup {
    private ClusterBackup() {}

    /**
     * Returns a backup source for each database, the main one first. The caller closes them.
     *
     * @throws IbidException {@code cluster/unavailable} if a replica does not catch up in time
     */
    public static List<BackupSource> sources(String mainId, Collection<DatabaseObjects> databases) {
        List<DatabaseObjects> ordered = databases.stream()
                .sorted(Comparator.comparing((DatabaseObjects database) ->
                                !database.databaseId().equals(mainId))
                        .thenComparing(DatabaseObjects::databaseId))
                .toList();
        if (ordered.isEmpty() || !ordered.getFirst().databaseId().equals(mainId)) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "cannot back up the database " + mainId + ": it is not open here");
        }
        List<BackupSource> sources = new ArrayList<>();
        try {
            ordered.forEach(database -> sources.add(database.backupSource()));
            DatabaseCatalog.listInBackup(sources.getFirst(), sources);
            return sources;
        } catch (RuntimeException e) {
            sources.forEach(BackupSource::close);
            throw e;
        }
    }
}
