package io.ibid.peer.runtime;

import io.ibid.core.database.Indexing;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Settings;
import io.ibid.peer.runtime.folder.Leadership;
import io.ibid.peer.runtime.statement.StoredSettings;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of an {@link OpenDatabase} that only a cluster uses. It holds back features that an older server lacks, and
 * checks that this server still leads the database. Thread-safe.
 */
public final class ClusterControl {
    private final Indexing indexing;
    private final Settings settings;

    /** Null unless the database is replicated. */
    private final @Nullable Leadership leadership;

    ClusterControl(Indexing indexing, Settings settings, @Nullable Leadership leadership) {
        this.indexing = indexing;
        this.settings = settings;
        this.leadership = leadership;
    }

    /** See {@link StoredSettings#rejectSchemaWhile}. Only a server has replicas. */
    public void rejectSchemaWhile(BooleanSupplier hasOlderServer) {
        if (settings instanceof StoredSettings stored) {
            stored.rejectSchemaWhile(hasOlderServer);
        }
    }

    /** See {@link Indexing#setHasOlderReplica}. */
    public void setHasOlderReplica(BooleanSupplier condition) {
        indexing.setHasOlderReplica(condition);
    }

    /** See {@link Indexing#deferRebuildWhile}. */
    public void deferRebuildWhile(BooleanSupplier condition) {
        indexing.deferRebuildWhile(condition);
    }

    /**
     * Calls {@link Leadership#barrier} on the leader of a replicated database, and otherwise returns at once.
     *
     * @throws IbidException {@code cluster/unavailable}
     */
    public void barrier() {
        if (leadership != null) {
            leadership.barrier();
        }
    }

    /**
     * Calls {@link Leadership#checkAvailable} on the leader of a replicated database, and otherwise does nothing.
     *
     * @throws IbidException {@code cluster/unavailable}
     */
    public void checkAvailable() {
        if (leadership != null) {
            leadership.checkAvailable();
        }
    }
}
