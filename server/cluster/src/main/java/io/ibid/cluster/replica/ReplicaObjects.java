package io.ibid.cluster.replica;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;
import java.util.List;

/** The objects that the replicas of one database share outside the log: checkpoints and blobs. Calls may block. */
public interface ReplicaObjects {

    /** Has no checkpoints, and keeps blobs in the replica's own folder. */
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
        /** Returns the snapshot's {@link ConfirmedSnapshot#offset}. */
        long offset();

        /**
         * Loads the checkpoint into an empty storage.
         *
         * @throws IbidException {@code store/corrupt} if the checkpoint is damaged, so that the caller should try the
         *     next one; any other code if it should retry later
         */
        void readInto(Storage empty);
    }

    /**
     * Returns the blobs with which the leader of a term opens its database.
     *
     * @param local the files in the folder's {@code ditto_attachments}
     */
    Blobs blobs(long term, Blobs local);

    /**
     * Returns the checkpoints, newest first.
     *
     * @throws IbidException if they cannot be listed; the replica retries
     */
    List<StoredCheckpoint> checkpoints();
}
