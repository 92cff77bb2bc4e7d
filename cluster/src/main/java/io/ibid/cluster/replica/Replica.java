package io.ibid.cluster.replica;

import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One database's life on one server: it follows the log, and leads when asked to. Thread-safe. */
public final class Replica implements AutoCloseable {

    /** Called in order on one thread of the replica. A call may block and use the database, but must not close the replica. */
    public interface Listener {
        /** A term has begun. The database belongs to the replica, which closes it. */
        void leading(OpenDatabase database);

        /** The term is about to end, or has ended. The replica closes the database when this returns. */
        void steppingDown(OpenDatabase database);

        /** The state, the leader or the problem has changed. */
        void changed(ReplicaStatus status);
    }

    private Replica() {}

    /**
     * Locks the folder, opens its store and starts to follow. Does not wait for the log.
     *
     * @param options the folder must hold the database's device key already
     * @param address where other servers reach this one
     * @param log closed with the replica, or if it cannot be opened
     * @throws IbidException if the folder is locked or damaged, or holds the store of a single server
     */
    public static Replica open(
            DatabaseOptions options, String address, ReplicationLog log, ReplicaObjects objects, Listener listener) {
        throw new UnsupportedOperationException("not built yet");
    }

    /**
     * Catches up, claims the database and opens it. Idempotent, and does not block. The replica claims again after an outage of the log, but
     * not after another server has deposed it.
     */
    public void lead() {
        throw new UnsupportedOperationException("not built yet");
    }

    /** Stops leading or claiming. The future completes once the database is closed, after its running statements have finished. */
    public CompletableFuture<Void> resign() {
        throw new UnsupportedOperationException("not built yet");
    }

    /** Does not block. */
    public ReplicaStatus status() {
        throw new UnsupportedOperationException("not built yet");
    }

    /**
     * The store with every write that any server had acknowledged before this call.
     *
     * @throws IbidException {@code cluster/unavailable} if the replica has not caught up in time
     */
    public ConfirmedSnapshot confirmedSnapshot(Duration timeout) {
        throw new UnsupportedOperationException("not built yet");
    }

    /** The store as it is, however far behind; null while the replica has none. */
    public @Nullable ConfirmedSnapshot localSnapshot() {
        throw new UnsupportedOperationException("not built yet");
    }

    /** Reads the whole of a {@link #confirmedSnapshot}. */
    public StoreHash hash(Duration timeout) {
        throw new UnsupportedOperationException("not built yet");
    }

    /** Resigns, stops following and unlocks the folder. Idempotent. */
    @Override
    public void close() {
        throw new UnsupportedOperationException("not built yet");
    }
}
