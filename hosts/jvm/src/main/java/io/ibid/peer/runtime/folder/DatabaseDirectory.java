package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.image.Residence;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.engine.ProcessMemory;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.engine.StoreEngine;
import io.ibid.peer.platform.SharedThreads;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The directory of one database, locked while it is open: {@code ditto_store} holds documents and sync metadata,
 * {@code ditto_replication} disposable staging, {@code ditto_attachments} blobs, {@code ditto_auth} the device key. A
 * database in memory has a temporary directory for its blobs and its key.
 */
public final class DatabaseDirectory implements AutoCloseable {
    /** The directory of the durable store. */
    public static final String STORE = "ditto_store";

    /** The prefix of an app's default directory, which the database id follows. */
    public static final String APP_PREFIX = "ditto-";

    /** The directory of the device's keys and logins. */
    static final String AUTH = "ditto_auth";

    static final String STAGING = "ditto_replication";

    private final Deque<Runnable> releases = new ArrayDeque<>();
    private final Path path;
    private final StoreIdentity identity;
    private final @Nullable EncryptionKey encryptionKey;
    private final DataCipher cipher;
    private final @Nullable ReserveFile reserve;
    private final DeviceKey deviceKey;
    private final Storage durable;
    private final @Nullable SalvagingStorage salvaging;
    private final Storage scratch;
    private final Blobs blobs;
    private final MemoryAccounts memory;

    /** How opening treats a damaged store. */
    public enum OnDamage {
        /** Reports the damage. For servers and commands, whose operator decides. */
        REPORT,
        /** Salvages the store. For devices. */
        SALVAGE
    }

    public DatabaseDirectory(DatabaseOptions options) {
        this(options, OnDamage.REPORT);
    }

    public DatabaseDirectory(DatabaseOptions options, OnDamage onDamage) {
        boolean inMemory = options.directory() == null;
        this.path = options.directory() == null
                ? FileTree.temporary()
                : options.directory().toAbsolutePath().normalize();
        this.memory = ProcessMemory.BUDGET.openAccounts();
        releases.push(memory::close);
        try {
            if (inMemory) {
                releases.push(() -> FileTree.discard(path));
            }
            releases.push(SharedThreads.acquire()::close);
            Leadership leadership = options.leadership();
            if (leadership == null) {
                releases.push(lock(path, options)::close);
            }
            this.encryptionKey = options.encryptionKey();
            this.cipher = DataKeyFile.open(path, encryptionKey);
            this.reserve = inMemory || leadership != null ? null : new ReserveFile(path, !options.server());
            if (reserve != null) {
                releases.push(reserve::close);
            }
            DataKeyFile.requireOwnKey(path, cipher);
            StoreEngine engine = StoreKind.of(path).engine(cipher);
            this.deviceKey = DeviceKey.open(
                    path.resolve(AUTH),
                    cipher,
                    onDamage == OnDamage.SALVAGE ? DeviceKey.IfLost.RENEW : DeviceKey.IfLost.REFUSE);
            FormatMarker.complete(path);
            if (encryptionKey != null) {
                releases.push(new DataKeyWatch(path, DataKeyFile.wrapped(path, encryptionKey))::close);
            }
            FolderResidence residence = options.server()
                    ? FolderResidence.ofServer(path.resolve(AUTH))
                    : new FolderResidence(path.resolve(AUTH));
            ReplicaFolder.Marker replica = ReplicaFolder.marker(path);
            boolean isReplicated = leadership != null || replica != null;
            Residence place = isReplicated ? Residence.CLUSTER : inMemory ? Residence.UNKNOWN : residence;
            this.identity = new StoreIdentity(options.databaseId(), deviceKey.publicPoint(), place);
            Blobs local = FileBlobs.inDatabase(path, cipher);
            this.salvaging = onDamage == OnDamage.SALVAGE && !isReplicated && !inMemory
                    ? DeviceStore.open(path, engine, options.profile(), identity, local)
                    : null;
            if (leadership != null) {
                this.durable = recorded(leadership.storage(), options);
            } else if (replica != null) {
                this.durable = new ReadOnlyStorage(store(engine, options), () -> ReplicaFolder.refusal(path, replica));
            } else if (salvaging != null) {
                this.durable = Store.cached(salvaging, memory);
            } else {
                this.durable = inMemory ? new MemoryStorage() : store(engine, options);
            }
            releases.push(durable::close);
            if (leadership == null) {
                // Closing does not wait for every reader, such as a poll of the sync status.
                releases.push(durable::closeSnapshots);
            }
            this.scratch = new ScratchStorage(
                    path.resolve(options.recorder() == null ? STAGING : STAGING + "/scratch"), engine);
            releases.push(scratch::close);
            this.blobs = leadership == null ? local : leadership.blobs(local);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /**
     * Locks a database's directory for a caller that opens the store itself, as a replica does. Creates the directory
     * if it is absent.
     *
     * @throws IbidException as opening the database does
     */
    public static Lock lock(DatabaseOptions options) {
        Path path = Objects.requireNonNull(options.directory()).toAbsolutePath().normalize();
        SharedThreads.Lease threads = SharedThreads.acquire();
        try {
            Lock lock = lock(path, options);
            return () -> {
                try (threads) {
                    lock.close();
                }
            };
        } catch (Throwable e) {
            threads.close();
            throw e;
        }
    }

    private static Lock lock(Path path, DatabaseOptions options) {
        String databaseId = options.databaseId();
        StoreKind expected =
                FormatMarker.hasDatabase(path) ? FormatMarker.knownKind(path) : StoreKind.forNewFolder(options);
        if (expected != null) {
            expected.requireUsable(path, databaseId); // before the lock, which writes a file
        }
        DirectoryLock lock = DirectoryLock.acquire(path);
        try {
            DatabaseDeletion.completeIfBegun(path);
            FolderUpdate.recover(path);
            if (!FormatMarker.hasDatabase(path)) {
                markNew(path, options);
            }
            MarkerRepair.run(path, options);
            FormatMarker.check(path, databaseId).requireUsable(path, databaseId);
            return lock::close;
        } catch (Throwable e) {
            lock.close();
            throw e;
        }
    }

    private static void markNew(Path path, DatabaseOptions options) {
        EncryptionKey key = options.encryptionKey();
        if (key == null) {
            FormatMarker.mark(path, options.databaseId(), StoreKind.forNewFolder(options));
        } else {
            DataKeyFile.write(path, key, DataCipher.random(JcaProvider.INSTANCE));
            FormatMarker.markEncrypted(path, options.databaseId());
        }
    }

    /** The lock of a directory, held until it is closed. */
    public interface Lock extends AutoCloseable {
        @Override
        void close();
    }

    /** Returns the engine of a directory that this process has locked. */
    public static StoreEngine engine(DatabaseOptions options) {
        return StoreKind.of(Objects.requireNonNull(options.directory())).engine(cipherOf(options));
    }

    /**
     * Returns the cipher of an existing directory.
     *
     * @throws IbidException {@code encryption/…} if the options' key does not fit
     */
    public static DataCipher cipherOf(DatabaseOptions options) {
        return DataKeyFile.open(Objects.requireNonNull(options.directory()), options.encryptionKey());
    }

    /** Returns the id of the database in a directory; empty if it has none. */
    public static String databaseIdOf(Path path) {
        return FormatMarker.databaseId(path);
    }

    /** Returns whether the directory has a store, or gets it when an interrupted conversion is completed. */
    public static boolean hasStore(Path path) {
        return Files.isDirectory(path.resolve(STORE)) || FormatMarker.isUpdating(path);
    }

    private Storage store(StoreEngine engine, DatabaseOptions options) {
        return recorded(openStore(path, engine, options.profile()), options);
    }

    private Storage recorded(Storage store, DatabaseOptions options) {
        StoreRecorder recorder = options.recorder();
        try {
            return Store.cached(
                    recorder == null ? store : recorder.wrap(store, path, path.resolve(STAGING + "/archive"), cipher),
                    memory);
        } catch (Throwable e) {
            store.close();
            throw e;
        }
    }

    /** Opens the store of a locked directory. Never creates an empty store in place of one that was lost. */
    static Storage openStore(Path path, StoreEngine engine, Profile profile) {
        requireStore(path, engine);
        return engine.open(path.resolve(STORE), profile);
    }

    /** @throws IbidException {@code store/corrupt} if the directory has had a store, and has lost it */
    static void requireStore(Path path, StoreEngine engine) {
        Path auth = path.resolve(AUTH);
        if (Files.exists(auth) && new FolderResidence(auth).isMarked()) {
            engine.requireExists(path.resolve(STORE));
        }
    }

    public Path path() {
        return path;
    }

    public StoreIdentity identity() {
        return identity;
    }

    public @Nullable EncryptionKey encryptionKey() {
        return encryptionKey;
    }

    public DataCipher cipher() {
        return cipher;
    }

    /** Returns the reserve file; null for a database in memory, and for the leader of a replicated one. */
    public @Nullable ReserveFile reserve() {
        return reserve;
    }

    public DeviceKey deviceKey() {
        return deviceKey;
    }

    public Storage durable() {
        return durable;
    }

    /** Returns the storage below {@link #durable} if the directory salvages itself, and otherwise null. */
    public @Nullable SalvagingStorage salvaging() {
        return salvaging;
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

    /** Flushes, closes and unlocks, in the reverse order of opening, and continues if a step fails. Idempotent. */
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

    /** A storage that rejects every write. */
    private record ReadOnlyStorage(Storage storage, Supplier<IbidException> refusal) implements Storage {
        @Override
        public Snapshot snapshot() {
            return storage.snapshot();
        }

        @Override
        public void write(Batch batch) {
            throw refusal.get();
        }

        @Override
        public void sync() {
            storage.sync();
        }

        @Override
        public void verifyBlocks() {
            storage.verifyBlocks();
        }

        @Override
        public long syncs() {
            return storage.syncs();
        }

        @Override
        public void closeSnapshots() {
            storage.closeSnapshots();
        }

        @Override
        public void close() {
            storage.close();
        }
    }
}
