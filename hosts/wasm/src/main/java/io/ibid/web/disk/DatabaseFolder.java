package io.ibid.web.disk;

import io.ibid.core.attachment.store.Erasure;
import io.ibid.core.database.Database;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.store.Store;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.SealedBlobs;
import io.ibid.runtime.login.LoginStore;
import io.ibid.runtime.login.MirroredLoginStore;
import io.ibid.web.engine.Loop;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The open folder of one database: its stores, attachments, device key and logins. */
public final class DatabaseFolder implements AutoCloseable {
    private static final Logger LOG = Logs.of(DatabaseFolder.class);

    static final String LOGINS = "logins";
    static final String LOGINS_COPY = "logins.copy";

    static final long MEMTABLE_BYTES = 4 << 20;

    private final HostFiles files;
    private final VolumeSpace space;
    private final Volume volume;
    private final FolderKeys keys;
    private final DataCipher cipher;
    private final StoreIdentity identity;
    private final MemoryAccounts memory;
    private final VolumeStore store;
    private final Storage durable;
    private final Storage scratch;
    private final VolumeBlobs blobFiles;
    private final JournalTrimmer trimmer;
    private boolean isClosed;

    /**
     * Opens the database, or creates it. A damaged one is salvaged.
     *
     * @throws IbidException {@code encryption/…}, {@code store/format} or {@code store/backend}
     */
    public DatabaseFolder(
            HostFiles files,
            HostCrypto crypto,
            String databaseId,
            byte @Nullable [] encryptionKey,
            Loop loop,
            MemoryBudget budget) {
        this.files = files;
        try {
            space = new VolumeSpace(files, loop);
            volume = space.volume;
            keys = new FolderKeys(volume, crypto, databaseId, encryptionKey);
        } catch (IOException e) {
            throw Failures.atOpening(files.path(), e);
        }
        cipher = keys.cipher;
        identity = new StoreIdentity(databaseId, keys.deviceKey.compressedPoint(), files.residence());
        Supplier<StoreOptions> options = () ->
                new StoreOptions(cipher.forStore(), loop::after, MEMTABLE_BYTES, budget.newStoreAccount(), LOG::warn);
        scratch = new VolumeScratch(space, folder -> SortedStorage.scratch(folder, options.get()));
        blobFiles = new VolumeBlobs(space, loop);
        store = new VolumeStore(
                volume, cipher.forStore(), options, new StoreSalvage.Surroundings(identity, blobs(), loop, loop));
        memory = budget.openAccounts();
        durable = Store.cached(store.salvaging, memory);
        trimmer = new JournalTrimmer(store, loop);
        space.start(store);
        if (files.kind().equals("memory")) {
            LOG.warn(
                    "This page has no access to OPFS, so the database {} is in memory. What has not synced is lost with the tab",
                    databaseId);
        }
    }

    /**
     * Lets the database salvage its store, and reject writes that would use the space that removals need. On a full
     * disk, unreferenced attachments are deleted before their grace period ends.
     */
    public void watch(Database database) {
        keys.repair();
        database.salvageWith(store.salvaging);
        database.writer().reserve().watch(space);
        space.onFull(() -> database.attachments().unreferenced().eraseAll(outcome -> {
            if (outcome instanceof Erasure.Failed failed) {
                LOG.warn(
                        "Deleting unused attachments to free space failed: {}",
                        failed.cause().getMessage());
            }
        }));
        database.listen(commit -> {
            trimmer.onCommit();
            if (commit.evicts()) {
                space.onEviction();
            }
        });
    }

    /** Salvages the store of a database that has met damage while it was opening. */
    public void salvage() {
        store.salvaging.salvage(0);
    }

    public Storage durable() {
        return durable;
    }

    public Storage scratch() {
        return scratch;
    }

    public Blobs blobs() {
        return cipher.encrypts() ? new SealedBlobs(blobFiles, cipher) : blobFiles;
    }

    public MemoryAccounts memory() {
        return memory;
    }

    public StoreIdentity identity() {
        return identity;
    }

    public DeviceKey deviceKey() {
        return keys.deviceKey;
    }

    public LoginStore logins() {
        return new MirroredLoginStore(
                new VolumeLogins(new SmallFile(volume, LOGINS, cipher)),
                new VolumeLogins(new SmallFile(volume, LOGINS_COPY, cipher)));
    }

    public LoginStore lastLogout() {
        return new VolumeLogins(new SmallFile(volume, "last_logout", cipher));
    }

    public String kind() {
        return files.kind();
    }

    public long storeBytes() {
        return store.folder().sizeBytes();
    }

    public long attachmentBytes() {
        return new VolumeFolder(volume, VolumeBlobs.PREFIX).sizeBytes();
    }

    /** Returns the bytes that the pages take of the disk or the quota, including the reserve. */
    public long usedBytes() {
        return Pages.offset(volume.pages.count());
    }

    /**
     * Closes the folder, and writes its database in the layout of the JVM. No database may have been opened on it.
     *
     * @throws IbidException {@code store/backend} if the files cannot be read or written
     */
    public void export(FolderExport.Target target) {
        try {
            FolderExport export = new FolderExport(volume, keys, identity, target);
            try {
                export.prepare(durable);
            } catch (DamagedFileException damage) {
                salvage();
                export.prepare(durable);
            }
            close();
            export.write(logins().read());
        } catch (IOException e) {
            throw Failures.of("export the database", volume.path, e);
        }
    }

    /** Closes the folder. The database must be closed already. Idempotent. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        blobFiles.stop();
        space.stop();
        try (memory;
                durable) {
            scratch.close();
        }
        space.finish();
    }
}
