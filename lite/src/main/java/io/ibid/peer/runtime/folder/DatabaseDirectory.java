package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.image.Residence;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.peer.disk.Damage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The directory of one database, locked while it is open: {@code ditto_store} holds documents and sync metadata,
 * {@code ditto_replication} disposable staging, {@code ditto_attachments} blobs, {@code ditto_auth} the device key. A database in
 * memory has a temporary one for blobs and key.
 */
public final class DatabaseDirectory implements AutoCloseable {
    /** All databases of the process share its heap. */
    private static final MemoryBudget BUDGET =
            new MemoryBudget(Runtime.getRuntime().maxMemory());

    private final Deque<Runnable> releases = new ArrayDeque<>();
    private final Path path;
    private final StoreIdentity identity;
    private final DeviceKey deviceKey;
    private final Storage durable;
    private final Storage scratch;
    private final Blobs blobs;
    private final MemoryAccounts memory;

    public DatabaseDirectory(DatabaseOptions options) {
        boolean inMemory = options.directory() == null;
        this.path = options.directory() == null
                ? FileTree.temporary()
                : options.directory().toAbsolutePath().normalize();
        requireUsable(path);
        this.memory = BUDGET.openAccounts();
        releases.push(memory::close);
        try {
            if (inMemory) {
                releases.push(() -> FileTree.delete(path));
            }
            Leadership leadership = options.leadership();
            if (leadership == null) {
                releases.push(lock(path, options.databaseId())::close);
            }
            this.deviceKey = DeviceKey.open(path.resolve("ditto_auth"));
            FolderResidence residence = new FolderResidence(path.resolve("ditto_auth"));
            ReplicaFolder.Marker replica = ReplicaFolder.marker(path);
            Residence place;
            if (leadership != null) {
                place = Residence.CLUSTER;
                this.durable = Store.cached(leadership.storage(), memory);
            } else if (replica != null) {
                place = Residence.CLUSTER;
                this.durable =
                        new ReadOnlyStorage(store(options, residence), () -> ReplicaFolder.refusal(path, replica));
            } else {
                place = inMemory ? Residence.UNKNOWN : residence;
                this.durable = inMemory ? new MemoryStorage() : store(options, residence);
            }
            this.identity = new StoreIdentity(options.databaseId(), deviceKey.publicPoint(), place);
            releases.push(durable::close);
            this.scratch = new ScratchStorage(path.resolve("ditto_replication"));
            releases.push(scratch::close);
            Blobs local = new FileBlobs(path.resolve("ditto_attachments"));
            this.blobs = leadership == null ? local : leadership.blobs(local);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /**
     * Locks a database's directory for a caller that opens the store itself, as a replica does. Creates the directory if it is absent.
     *
     * @throws IbidException as opening the database does
     */
    public static Lock lock(Path path, String databaseId) {
        requireUsable(path);
        DirectoryLock lock = DirectoryLock.acquire(path);
        try {
            DatabaseDeletion.completeIfBegun(path);
            FormatMarker.check(path, databaseId);
            return lock::close;
        } catch (Throwable e) {
            lock.close();
            throw e;
        }
    }

    /** The lock of a directory, held until it is closed. */
    public interface Lock extends AutoCloseable {
        @Override
        void close();
    }

    private Storage store(DatabaseOptions options, FolderResidence residence) {
        Path store = path.resolve("ditto_store");
        if (residence.isMarked() && !Files.exists(store.resolve("CURRENT"))) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT, "the store " + store + " or its file CURRENT is missing" + Damage.REMEDY);
        }
        return Store.cached(StoreKind.ROCKSDB.engine().open(store, options.profile()), memory);
    }

    /** RocksDB gets paths in the JVM's own form of UTF-8, which differs in these characters, and does not find them. */
    private static void requireUsable(Path path) {
        if (path.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot open a database in " + path
                            + ": the path has an emoji or another character beyond U+FFFF; choose another folder");
        }
    }

    public Path path() {
        return path;
    }

    public StoreIdentity identity() {
        return identity;
    }

    public DeviceKey deviceKey() {
        return deviceKey;
    }

    public Storage durable() {
        return durable;
    }

    public Storage scratch() {
        return scratch;
    }

    public MemoryAccounts memory() {
        return memory;
    }

    public Blobs blobs() {
        return blobs;
    }

    /** Flushes, closes and unlocks, in the reverse order of opening, each even when another one fails. Idempotent. */
    @Override
    public void close() {
        RuntimeException first = null;
        while (!releases.isEmpty()) {
            try {
                releases.pop().run();
            } catch (RuntimeException e) {
                if (first == null) {
                    first = e;
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
