package io.ibid.cluster.archive;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.GuardedStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.encryption.EncryptionKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The object store of an archive, as all databases of one server share it. Thread-safe. */
final class Destination implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Destination.class);

    /** How long a request may take with its retries. The archiver then reports the failure, and tries again. */
    private static final long REQUEST_MS = 30_000;

    private static final long CANCEL_CHECK_MS = 100;

    private final GuardedStore store;
    private final ClusterKey key;
    private final boolean isFolder;
    private final UsedLocation used;

    // Each upload holds one part of a file in memory, so these bound the memory of any number of databases.
    private final Semaphore mainBase = new Semaphore(1);
    private final Semaphore bases = new Semaphore(2, true);
    private final Semaphore segments = new Semaphore(8, true);

    /** Decides behind which uploads a base queues. */
    enum BaseKind {
        /** No write of any database is restorable without this base, so it waits for no other. */
        MAIN,
        /** The base of a new database is tiny, and must not wait for those of large ones. */
        NEW,
        OTHER
    }

    interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    /** @param main the directory of the main database */
    Destination(ObjectStore store, Path main, @Nullable EncryptionKey key) {
        this.isFolder = store instanceof FolderStore;
        this.used = new UsedLocation(main, store.location());
        this.store = new GuardedStore(isFolder ? new MarkedFolder(store, used) : store);
        this.key = Marker.sealingKey(key);
    }

    /** Opens the store, and warns if it lies in the data folder. */
    static Destination open(ArchiveSettings settings, DatabaseOptions main) {
        Path folder = Objects.requireNonNull(main.directory());
        Destination destination = new Destination(settings.opener().get(), folder, main.encryptionKey());
        if (destination.liesIn(folder.resolve(".."))) {
            LOG.warn("The archive {} lies in the data folder, and would be lost with it", destination.location());
        }
        return destination;
    }

    String location() {
        return store.location();
    }

    /** Returns the latest failure while requests get no response, and otherwise null. */
    @Nullable
    String outage() {
        return store.outage();
    }

    /** Returns what the operator should change about the store, or null. */
    @Nullable
    String advice() {
        return store.advice();
    }

    /** Closes the circuit breaker if an outage is over. */
    void probe() {
        store.probe(Marker.NAME);
    }

    /** Reads the marker without waiting long, as a start does. */
    @Nullable
    Marker peekMarker() {
        return Marker.read(store.client(GuardedStore.BRIEF_MS, () -> false));
    }

    /** Works like {@link #peekMarker}, but also returns null if the archive cannot be reached. */
    @Nullable
    Marker peekMarkerAtStart() {
        try {
            return peekMarker();
        } catch (IbidException e) {
            if (e.code() == ErrorCode.STORE_FORMAT) {
                throw e;
            }
            LOG.warn("The server starts although its archive cannot be read: {}", e.getMessage());
            return null;
        }
    }

    /**
     * Marks an unused archive as this server's, and rejects another server's, and one that has vanished. An archive of
     * format 1 gets the present format, so that earlier releases leave it alone. That of a server which has joined a cluster becomes the cluster's.
     */
    void claim(Marker own, BooleanSupplier isCancelled) {
        claim(own, store.client(REQUEST_MS, isCancelled));
    }

    /** Works like {@link #claim(Marker, BooleanSupplier)}, but does not wait long. */
    void claimBriefly(Marker own) {
        claim(own, store.client(GuardedStore.BRIEF_MS, () -> false));
    }

    private void claim(Marker own, ObjectStore client) {
        boolean wasUsed = used.isSaved(); // first, because another database may be claiming the archive too
        Marker found = Marker.read(client);
        if (found != null) {
            found.requireSame(own, location());
        } else if (wasUsed) {
            throw used.markerIsGone();
        }
        if (isFolder) {
            createPrivateFolders();
        }
        if (found == null || found.format() < own.format() || found.isOfCluster() != own.isOfCluster()) {
            own.write(client);
        }
        if (!wasUsed) {
            recordUse();
        }
    }

    /** A full disk must not stop the archiving. The next claim tries again. */
    private synchronized void recordUse() {
        try {
            used.save();
        } catch (IOException e) {
            LOG.warn("Cannot record that the archive {} is in use: {}", location(), e.toString());
        }
    }

    /** Keeps other users from the documents and private keys, also in a folder that they may enter. */
    private void createPrivateFolders() {
        try {
            for (String kind : List.of(DatabaseFiles.DESCRIPTORS, DatabaseFiles.BASES, DatabaseFiles.SEGMENTS)) {
                DurableDirectory.createPrivate(Path.of(location(), kind));
            }
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot create the folders of the archive " + location() + ": " + e, e);
        }
    }

    private boolean liesIn(Path folder) {
        return isFolder
                && Path.of(location()).startsWith(folder.toAbsolutePath().normalize());
    }

    SealedFiles files(BooleanSupplier isCancelled) {
        return new SealedFiles(store.client(REQUEST_MS, isCancelled), key);
    }

    /** Works like {@link #files}, for a start, which does not wait long. */
    SealedFiles filesBriefly() {
        return new SealedFiles(store.client(GuardedStore.BRIEF_MS, () -> false), key);
    }

    DatabaseFiles filesOf(DatabaseKey database, BooleanSupplier isCancelled) {
        return new DatabaseFiles(files(isCancelled), database);
    }

    /** Returns whether a provider may charge for each request. */
    boolean isBilled() {
        return location().contains("://");
    }

    Permit permitBase(BaseKind kind, BooleanSupplier isCancelled) {
        Semaphore permits = switch (kind) {
            case MAIN -> mainBase;
            case NEW -> segments;
            case OTHER -> bases;
        };
        return acquire(permits, isCancelled);
    }

    Permit permitSegment(BooleanSupplier isCancelled) {
        return acquire(segments, isCancelled);
    }

    private static Permit acquire(Semaphore permits, BooleanSupplier isCancelled) {
        try {
            while (!isCancelled.getAsBoolean()) {
                if (permits.tryAcquire(CANCEL_CHECK_MS, TimeUnit.MILLISECONDS)) {
                    return permits::release;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new IbidException(ErrorCode.STORE_CLOSED, "the upload was cancelled");
    }

    @Override
    public void close() {
        store.close();
    }
}
