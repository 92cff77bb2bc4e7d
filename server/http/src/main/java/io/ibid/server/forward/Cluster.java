package io.ibid.server.forward;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.server.auth.ApiKey;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a server needs from the cluster that it belongs to. Thread-safe.
 *
 * <p>The server polls {@link #databaseIds}, {@link #leaderOf} and {@link #operatorKey}, also for each request, so they
 * must not block. A method that blocks has a time limit. It then throws an {@link IbidException}:
 * {@code cluster/unavailable} if it has certainly changed nothing, and {@code cluster/outcome-unknown} otherwise.
 */
public interface Cluster {

    /** The history with which a database continues after its log has lost records. */
    enum History {
        /** The store of this server. */
        REPLICA,
        /** The rest of the log, with everything that was written to it since the loss. */
        LOG
    }

    /**
     * Returns the options of the main database. Its folder on this server holds the cluster's CA before the server
     * starts, and keeps this server's audit log in {@code ditto_logs}.
     */
    DatabaseOptions mainOptions();

    /** Derives 32 bytes from the cluster key. They are the same on all servers, and differ for each purpose. */
    byte[] secret(String purpose);

    /**
     * Starts to lead and follow databases. The server calls it once, when its ports are open. It need not wait for a
     * leader.
     */
    void join(Member member);

    /**
     * Hands this server's databases over to the other servers, unless it is the last one. The server calls it when it
     * begins to drain.
     */
    void handOver();

    /**
     * Stops leading, and returns once each database is {@linkplain Member#release released}. The server
     * calls it when it closes, also after a failed start. Idempotent.
     */
    void leave();

    /** Returns the ids of all databases, including the main one, as they were spelled at their creation. */
    Collection<String> databaseIds();

    /**
     * Returns how often each id, in lower case, was dropped. The result is as current as {@link #databaseIds}. Does not
     * block.
     */
    Map<String, Integer> drops();

    /**
     * Blocks until {@link #databaseIds} reflects every creation and drop that finished before this call, on any server.
     */
    void refresh();

    /**
     * Returns the {@link Member#address} of the server that last claimed a database, which may be this server. Returns
     * null if there is none, or if this server knows that the database cannot be served now.
     */
    @Nullable
    String leaderOf(String databaseId);

    /** Returns the {@link Member#address} of each server that is in the cluster now. May block. */
    Collection<String> members();

    /**
     * Creates a database. The server has validated the id, and waits for a leader afterwards.
     *
     * @return false if a database has this id, ignoring case
     */
    boolean create(String databaseId);

    /**
     * Drops a database other than the main one. When this returns, {@link #databaseIds} no longer lists it.
     *
     * @return false if there is no such database
     */
    boolean drop(String databaseId);

    /**
     * Returns an entry of the local state in this server's replica of the main database. Returns null if the entry is
     * absent, or the replica is not open.
     */
    @Nullable
    Value mainState(String namespace, String name);

    /**
     * Returns whether a database's log has lost records, so that no server leads it until {@link #recover}. Does not
     * block.
     */
    boolean isHalted(String databaseId);

    /**
     * Continues a halted database with one of its histories. It takes as long as copying the database.
     *
     * @return false if there is no such database
     */
    boolean recover(String databaseId, History keep);

    /**
     * Returns a backup source for every database, the main one first, whichever servers lead them. The caller closes
     * the sources.
     */
    List<BackupSource> backupSources();

    /**
     * Returns the body of {@code GET /api/v5/cluster}. It asks the other servers for their {@link #describeReplicas}.
     *
     * @param allDatabases whether to show more than the main database
     * @param hashes whether every replica should read and hash its store
     */
    Value describe(boolean allDatabases, boolean hashes);

    /** Describes the replicas on this server, in a form that only {@link #describe} reads. */
    Value describeReplicas(boolean hashes);

    /** Asks all servers whether they share one archive, and for the main database also about the archives of the others. */
    List<Finding> archiveFindings(String databaseId);

    /** Returns the operator key of all servers, or null until one is set. */
    @Nullable
    ApiKey operatorKey();

    /**
     * Sets the operator key unless the cluster has one, and returns whether it did. Either way, {@link #operatorKey} is
     * then set.
     */
    boolean proposeOperatorKey(ApiKey generated);

    /**
     * Sets the operator key on all servers. A server that is started with another {@code --api-key} rotates the key
     * this way.
     */
    void replaceOperatorKey(ApiKey given);
}
