package io.ibid.cluster.objects;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * This server's access to the cluster's object store, if it has any. Thread-safe.
 *
 * <p>The first server with a store writes an empty marker object with a random name, and the cluster agrees on that name. A store without
 * the marker is another one, such as a local folder with the same path, or a mount point with nothing mounted.
 */
final class SharedStore {
    private static final String AGREED_NAME = "object-store";

    private final @Nullable ObjectStore store;
    private final ClusterKey key;
    private final Agreement agreement;

    /** @param location where the first server had the store */
    private record Marker(String key, String location) {
        static Marker parse(String text) {
            String[] parts = text.split(" ", 2);
            return new Marker(parts[0], parts[1]);
        }

        String format() {
            return key + " " + location;
        }
    }

    private SharedStore(@Nullable ObjectStore store, ClusterKey key, Agreement agreement) {
        this.store = store;
        this.key = key;
        this.agreement = agreement;
    }

    /**
     * Makes the store the cluster's, unless the cluster has one.
     *
     * @throws IbidException {@code store/backend} if the store is unreachable, or the cluster has another one
     */
    static SharedStore connect(@Nullable ObjectStore store, ClusterKey key, Agreement agreement) {
        if (store != null && agreement.get(AGREED_NAME) == null) {
            Marker own = new Marker(key.clusterId() + "/marker-" + UUID.randomUUID(), store.location());
            store.put(own.key(), new byte[0]);
            if (!agreement.propose(AGREED_NAME, own.format()).equals(own.format())) {
                store.delete(own.key());
            }
        }
        SharedStore shared = new SharedStore(store, key, agreement);
        if (shared.exists()) {
            shared.files();
        }
        return shared;
    }

    /** Whether this server was given a store. */
    boolean isConfigured() {
        return store != null;
    }

    @Nullable
    String location() {
        return store == null ? null : store.location();
    }

    /** Whether any server of the cluster was given one. */
    boolean exists() {
        return store != null || agreement.get(AGREED_NAME) != null;
    }

    /** The prefix of all objects of a database. */
    String prefix(String topic) {
        return key.clusterId() + "/" + topic + "/";
    }

    /**
     * The store, for one task. Each call looks for the marker.
     *
     * @throws IbidException {@code store/backend} if this server has no store, cannot reach it, or has the wrong one
     */
    SealedFiles files() {
        String agreed = agreement.get(AGREED_NAME);
        if (agreed == null) {
            throw failure("this cluster has no object store; start its servers with --object-store");
        }
        Marker marker = Marker.parse(agreed);
        if (store == null) {
            throw failure("this cluster keeps its checkpoints and attachments in " + marker.location()
                    + "; start this server with --object-store too");
        }
        if (store.get(marker.key()) == null) {
            throw failure("the object store " + store.location() + " is not this cluster's: it lacks the object "
                    + marker.key() + ", which the first server wrote to " + marker.location()
                    + ". Give every server the same shared folder or bucket as --object-store");
        }
        return new SealedFiles(store, key);
    }

    private static IbidException failure(String message) {
        return new IbidException(ErrorCode.STORE_BACKEND, message);
    }

    void close() {
        if (store != null) {
            store.close();
        }
    }
}
