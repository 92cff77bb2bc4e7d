package io.ibid.cluster.objects;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.GuardedStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's access to the cluster's object store. Thread-safe.
 *
 * <p>The first server writes an empty marker object with a random name, and the cluster agrees on that
 * name. A store without the marker is the wrong store, such as a local folder with the same path, or a mount point with
 * nothing mounted.
 */
final class SharedStore {
    private static final Logger LOG = LoggerFactory.getLogger(SharedStore.class);

    private static final String AGREED_NAME = "object-store";

    private final GuardedStore store;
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
            GuardedStore store, ClusterKey key, Agreement agreement, long retryMs, BooleanSupplier isCancelled) {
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
    static SharedStore connect(ObjectStore store, ClusterKey key, Agreement agreement, boolean isRestart) {
        SharedStore shared = new SharedStore(new GuardedStore(store), key, agreement, Long.MAX_VALUE, () -> false);
        try {
            shared.brief().verify(isRestart);
            return shared;
        } catch (RuntimeException e) {
            shared.close();
            throw e;
        }
    }

    private void verify(boolean isRestart) {

        if (agreement.get(AGREED_NAME) == null) {
            proposeMarker();
        }
        Marker marker = marker();
        boolean hasMarker;
        try {
            hasMarker = client().get(marker.key()) != null;
        } catch (IbidException e) {
            if (!isRestart) {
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

    String location() {
        return store.location();
    }

    /** See {@link GuardedStore#outage}. */
    @Nullable
    String outage() {
        return store.outage();
    }

    /** See {@link GuardedStore#requireAvailable}. */
    void requireAvailable() {
        store.requireAvailable();
    }

    /** See {@link GuardedStore#probe}. */
    void probe() {
        store.probe(marker().key());
    }

    /** Returns the prefix of all objects of a database. */
    String prefix(String topic) {
        return key.clusterId() + "/" + topic + "/";
    }

    /**
     * Returns the store's files, for one task. Each call of this method checks the marker.
     *
     * @throws IbidException {@code store/backend} if this server has the wrong store,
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
        return Marker.parse(Objects.requireNonNull(agreement.get(AGREED_NAME), "connect has agreed on a marker"));
    }

    private ObjectStore client() {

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
        store.close();
    }
}
