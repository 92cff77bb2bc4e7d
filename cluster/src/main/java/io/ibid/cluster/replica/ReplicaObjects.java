package io.ibid.cluster.replica;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;
import java.util.List;

/**
 * What the replicas of one database share outside the log: checkpoints and the contents of attachments. Calls may
 * block.
 */
public interface ReplicaObjects {

    /** No checkpoints, and contents in the replica's own folder. */
    ReplicaObjects NONE = new ReplicaObjects() {
        @Override
        public Blobs blobs(long term, Blobs local) {
            return local;
        }

        @Override
        public List<StoredCheckpoint> checkpoints() {
            return List.of();
        }
    };

    /** A copy of every key of a {@link ConfirmedSnapshot}. */
    interface StoredCheckpoint {
        /** The snapshot's {@link ConfirmedSnapshot#offset}. */
        long offset();

        /**
         * @throws IbidException {@code store/corrupt} if it is damaged, and the next one is to be tried; any other code
         *     to retry later
         */
        void readInto(Storage empty);
    }

    /**
     * What the leader of a term opens its database with.
     *
     * @param local the files in the folder's {@code ditto_attachments}
     */
    Blobs blobs(long term, Blobs local);

    /**
     * The newest first.
     *
     * @throws IbidException if they cannot be listed; the replica retries
     */
    List<StoredCheckpoint> checkpoints();
}
