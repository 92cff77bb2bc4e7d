package io.ibid.server.forward;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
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

    /** What a database continues with after its log has lost records. */
    enum History {
        /** The store of this server. */
        REPLICA,
        /** What is left of the log, with all that was written to it since. */
        LOG
    }

    /**
     * The options of the main database. Its folder on this server holds the cluster's CA before the server starts, and
     * keeps this server's audit log in {@code ditto_logs}.
     */
    DatabaseOptions mainOptions();

    /** 32 bytes that all servers derive alike from the cluster key, and that differ for each purpose. */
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

    /** The ids of all databases, the main one included, as they were spelled at their creation. */
    Collection<String> databaseIds();

    /** How often each id, in lower case, was dropped. It is as current as {@link #databaseIds}, and does not block. */
    Map<String, Integer> drops();

    /**
     * Blocks until {@link #databaseIds} reflects every creation and drop that finished before this call, on any server.
     */
    void refresh();

    /**
     * The {@link Member#address} of the server that has last claimed a database, which may be this one. Null if there
     * is none, or if this server knows that it cannot be served now.
     */
    @Nullable
    String leaderOf(String databaseId);

    /** The {@link Member#address} of each server that is in the cluster now. May block. */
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

    /** The releases that the servers run. */
    Collection<String> releases();

    /**
     * An entry of the local state in this server's replica of the main database. Null if it is absent, or the replica
     * is not open.
     */
    @Nullable
    Value mainState(String namespace, String name);

    /** Whether a database's log has lost records, so that no server leads it until {@link #recover}. Does not block. */
    boolean isHalted(String databaseId);

    /**
     * Continues a halted database with one of its histories. It takes as long as copying the database.
     *
     * @return false if there is no such database
     */
    boolean recover(String databaseId, History keep);

    /**
     * Holds every database for a backup, the main one first, whichever servers lead them. The caller closes the
     * sources.
     */
    List<BackupSource> backupSources();

    /**
     * The body of {@code GET /api/v5/cluster}. Asks the other servers for their {@link #describeReplicas}.
     *
     * @param allDatabases whether to show more than the main one
     * @param hashes whether every replica is to read and hash its store
     */
    Value describe(boolean allDatabases, boolean hashes);

    /** The replicas on this server, in a form that only {@link #describe} reads. */
    Value describeReplicas(boolean hashes);

    /** The operator key of all servers; null until one is set. */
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
