package io.ibid.cluster.objects;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.GuardedStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's access to the cluster's object store, if it has one. Thread-safe.
 *
 * <p>The first server with a store writes an empty marker object with a random name, and the cluster agrees on that
 * name. A store without the marker is the wrong store, such as a local folder with the same path, or a mount point with
 * nothing mounted.
 */
final class SharedStore {
    private static final Logger LOG = LoggerFactory.getLogger(SharedStore.class);

    private static final String AGREED_NAME = "object-store";

    private final @Nullable GuardedStore store;
    private final ClusterKey key;
    private final Agreement agreement;
    private final long retryMs;
    private final BooleanSupplier isCancelled;

    /**
     * The object that identifies the cluster's store.
     *
     * @param location the store's location on the first server
     */
    private record Marker(String key, String location) {
        static Marker parse(String text) {
            String[] parts = text.split(" ", 2);
            return new Marker(parts[0], parts[1]);
        }

        String format() {
            return key + " " + location;
        }
    }

    private SharedStore(
            @Nullable GuardedStore store,
            ClusterKey key,
            Agreement agreement,
            long retryMs,
            BooleanSupplier isCancelled) {
        this.store = store;
        this.key = key;
        this.agreement = agreement;
        this.retryMs = retryMs;
        this.isCancelled = isCancelled;
    }

    /**
     * Verifies that the store is the cluster's. If the cluster has no store yet, this one becomes its store.
     *
     * @param store closed with the result, or after a failure
     * @param isRestart whether this server was in the cluster before. Such a server starts even if the store fails,
     *     whereas a new server more likely has a wrong address or key
     * @throws IbidException {@code store/backend} if the store fails, or the cluster has another one
     */
    static SharedStore connect(@Nullable ObjectStore store, ClusterKey key, Agreement agreement, boolean isRestart) {
        SharedStore shared = new SharedStore(
                store == null ? null : new GuardedStore(store), key, agreement, Long.MAX_VALUE, () -> false);
        try {
            shared.brief().verify(isRestart);
            return shared;
        } catch (RuntimeException e) {
            shared.close();
            throw e;
        }
    }

    private void verify(boolean isRestart) {
        if (!exists()) {
            return;
        }
        if (agreement.get(AGREED_NAME) == null) {
            proposeMarker();
        }
        Marker marker = marker();
        boolean hasMarker;
        try {
            hasMarker = client().get(marker.key()) != null;
        } catch (IbidException e) {
            if (!isRestart || store == null) {
                throw startFailure(e);
            }
            LOG.warn(
                    "Starting without the object store, so large attachments and checkpoints wait: {}", e.getMessage());
            return;
        }
        if (!hasMarker) {
            throw otherStore(marker);
        }
    }

    private void proposeMarker() {
        ObjectStore client = client();
        Marker own = new Marker(key.clusterId() + "/marker-" + UUID.randomUUID(), client.location());
        try {
            client.put(own.key(), new byte[0]);
        } catch (IbidException e) {
            throw startFailure(e);
        }
        if (!agreement.propose(AGREED_NAME, own.format()).equals(own.format())) {
            client.delete(own.key());
        }
    }

    /**
     * Changes the error code, because a starting server would mistake {@code cluster/unavailable} for an outage of
     * Kafka.
     */
    private static IbidException startFailure(IbidException cause) {
        return new IbidException(ErrorCode.STORE_BACKEND, String.valueOf(cause.getMessage()), cause);
    }

    /** Returns the same store with a short timeout. */
    SharedStore brief() {
        return new SharedStore(store, key, agreement, GuardedStore.BRIEF_MS, isCancelled);
    }

    /** Returns the same store, whose calls fail with {@code store/closed} once the condition holds. */
    SharedStore until(BooleanSupplier condition) {
        return new SharedStore(store, key, agreement, retryMs, condition);
    }

    /** Returns whether this server was given a store. */
    boolean isConfigured() {
        return store != null;
    }

    @Nullable
    String location() {
        return store == null ? null : store.location();
    }

    /** Returns whether any server of the cluster was given a store. */
    boolean exists() {
        return store != null || agreement.get(AGREED_NAME) != null;
    }

    /** See {@link GuardedStore#outage}. */
    @Nullable
    String outage() {
        return store == null ? null : store.outage();
    }

    /** See {@link GuardedStore#requireAvailable}. */
    void requireAvailable() {
        if (store != null) {
            store.requireAvailable();
        }
    }

    /** See {@link GuardedStore#probe}. */
    void probe() {
        if (store != null) {
            store.probe(marker().key());
        }
    }

    /** Returns the prefix of all objects of a database. */
    String prefix(String topic) {
        return key.clusterId() + "/" + topic + "/";
    }

    /**
     * Returns the store's files, for one task. Each call of this method checks the marker.
     *
     * @throws IbidException {@code store/backend} if this server has no store or the wrong one,
     *     {@code cluster/unavailable} if the store is unreachable
     */
    SealedFiles files() {
        Marker marker = marker();
        ObjectStore client = client();
        if (client.get(marker.key()) == null) {
            throw otherStore(marker);
        }
        return new SealedFiles(client, key);
    }

    private Marker marker() {
        String agreed = agreement.get(AGREED_NAME);
        if (agreed == null) {
            throw failure("this cluster has no object store; start its servers with --object-store");
        }
        return Marker.parse(agreed);
    }

    private ObjectStore client() {
        if (store == null) {
            throw failure("this cluster keeps its checkpoints and attachments in " + marker().location()
                    + "; start this server with --object-store too");
        }
        return store.client(retryMs, isCancelled);
    }

    private IbidException otherStore(Marker marker) {
        return failure("the object store " + location() + " is not this cluster's: it lacks the object "
                + marker.key() + ", which the first server wrote to " + marker.location()
                + ". Give every server the same shared folder or bucket as --object-store");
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
