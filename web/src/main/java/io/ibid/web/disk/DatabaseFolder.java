package io.ibid.web.disk;

import io.ibid.core.attachment.Erasure;
import io.ibid.core.database.Database;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.store.Store;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.DataCipher;
import io.ibid.peer.runtime.folder.SealedBlobs;
import io.ibid.peer.transport.login.LoginStore;
import io.ibid.web.engine.Calls;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The open folder of one database: its stores, attachments, device key and logins. */
public final class DatabaseFolder implements AutoCloseable {
    private static final Logger LOG = Logs.of(DatabaseFolder.class);

    /** Ends each error about damage that no salvage can repair. */
    static final String REMEDY = "; restore the folder from a copy" + Failures.OR_DELETE;

    static final String LOGINS = "logins";
    private static final String STORE = "store/";

    private static final long MEMTABLE_BYTES = 4 << 20;

    private final HostFiles files;
    private final VolumeSpace space;
    private final Volume volume;
    private final FolderKeys keys;
    private final DataCipher cipher;
    private final StoreIdentity identity;
    private final MemoryAccounts memory;
    private final Storage durable;
    private final Storage scratch;
    private final VolumeBlobs blobFiles;
    private final JournalTrimmer trimmer;
    private boolean isClosed;

    /**
     * Opens the database, or creates it.
     *
     * @throws IbidException {@code encryption/…}, {@code store/format}, {@code store/corrupt} or {@code store/backend}
     */
    public DatabaseFolder(
            HostFiles files,
            HostCrypto crypto,
            String databaseId,
            byte @Nullable [] encryptionKey,
            Timers timers,
            MemoryBudget budget) {
        this.files = files;
        try {
            space = new VolumeSpace(files, timers);
            volume = space.volume;
            keys = new FolderKeys(volume, crypto, databaseId, encryptionKey);
        } catch (IOException e) {
            throw Failures.atOpening(files.path(), e);
        }
        if (!volume.damage().isEmpty()) {
            throw Damage.atOpening(
                    new VolumeFolder(volume, STORE), volume.damage().getFirst());
        }
        cipher = keys.cipher;
        identity = new StoreIdentity(databaseId, keys.deviceKey.compressedPoint(), files.residence());
        Supplier<StoreOptions> options = () ->
                new StoreOptions(cipher.forStore(), timers::after, MEMTABLE_BYTES, budget.newStoreAccount(), LOG::warn);
        scratch = new VolumeScratch(space, folder -> SortedStorage.scratch(folder, options.get()));
        SortedStorage sorted = SortedStorage.open(new VolumeFolder(volume, STORE), options.get());
        memory = budget.openAccounts();
        durable = Store.cached(sorted, memory);
        blobFiles = new VolumeBlobs(space, timers);
        trimmer = new JournalTrimmer(sorted, timers);
        space.start(sorted);
        if (files.kind().equals("memory")) {
            LOG.warn(
                    "This page has no access to OPFS, so the database {} is in memory. What has not synced is lost with the tab",
                    databaseId);
        }
    }

    /** Lets the database reject writes that would take the space that removals need. A full disk also ends the grace of evicted attachments. */
    public void watch(Database database) {
        keys.repair();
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
        return new VolumeLogins(new SmallFile(volume, LOGINS, cipher));
    }

    public LoginStore lastLogout() {
        return new VolumeLogins(new SmallFile(volume, "last_logout", cipher));
    }

    public void register(Calls calls) {
        calls.register(
                "storage.status",
                call -> call.reply(Value.Struct.builder()
                        .put("kind", Value.of(files.kind()))
                        .put("usedBytes", Value.of(usedBytes()))
                        .put("storeBytes", Value.of(storeBytes()))
                        .put("attachmentBytes", Value.of(attachmentBytes()))
                        .build()));
    }

    public long storeBytes() {
        return new VolumeFolder(volume, STORE).sizeBytes();
    }

    public long attachmentBytes() {
        return new VolumeFolder(volume, VolumeBlobs.PREFIX).sizeBytes();
    }

    /** What the contents take of the disk or the quota, with the reserve. */
    public long usedBytes() {
        return Pages.offset(volume.pages.count());
    }

    /** Idempotent. The database must be closed. */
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
