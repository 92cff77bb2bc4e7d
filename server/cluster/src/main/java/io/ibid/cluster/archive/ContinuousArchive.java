package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FormatMarker;
import io.ibid.peer.runtime.folder.StoreRecorder;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.database.Archive;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.DatabaseCatalog;
import io.ibid.server.database.HostedDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The continuous backup of a single server. The main database must be opened with it as its recorder, and be closed
 * before it. Thread-safe.
 */
public final class ContinuousArchive implements Archive, StoreRecorder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousArchive.class);

    private static final long FIRST_RETENTION_US = TimeUnit.MINUTES.toMicros(1);

    /**
     * What the databases of a server have in common, once the main one is open.
     *
     * @param upkeep runs the retention and the checks of chains, one at a time
     */
    record Shared(ArchiveSettings settings, Destination destination, Marker marker, String timeline, Executor upkeep) {}

    private final ArchiveSettings settings;
    private final Destination destination;

    /** The stores that are open and not archived yet, by their database's directory. */
    private final Map<Path, RecordingStorage> opened = new ConcurrentHashMap<>();

    private final ScheduledExecutorService upkeep = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("ibid-archive-upkeep").factory());

    /** The marker at the start; null if the archive was unused or unreachable. */
    private @Nullable Marker found;

    private @Nullable Shared shared;
    private @Nullable Archiver mainArchiver;

    /**
     * How long the start of a database waits for a synchronous archive. The databases start in series, so once one has
     * waited in vain, the others do not wait. The creation of a database waits as long as a write.
     */
    private Duration openingPatience = Duration.ofSeconds(1);

    private ContinuousArchive(ArchiveSettings settings, DatabaseOptions main) {
        this.settings = settings;
        this.destination = new Destination(
                settings.opener().get(), Objects.requireNonNull(main.directory()), main.encryptionKey());
    }

    /**
     * Opens the archive, before the main database. An archive that cannot be reached does not fail the start.
     *
     * @throws IbidException if the archive is in use and the data folder is new, as after the loss of a disk. The
     *     folder then stays free for a restore
     */
    public static ContinuousArchive open(ArchiveSettings settings, DatabaseOptions main) {
        ContinuousArchive archive = new ContinuousArchive(settings, main);
        try {
            archive.checkBeforeOpening(Objects.requireNonNull(main.directory()));
            return archive;
        } catch (RuntimeException e) {
            archive.close();
            throw e;
        }
    }

    private synchronized void checkBeforeOpening(Path folder) {
        if (destination.liesIn(folder.resolve(".."))) {
            LOG.warn("The archive {} lies in the data folder, and would be lost with it", destination.location());
        }
        try {
            found = destination.peekMarker();
        } catch (IbidException e) {
            if (e.code() == ErrorCode.STORE_FORMAT) {
                throw e;
            }
            LOG.warn("The server starts although its archive cannot be read: {}", e.getMessage());
        }
        if (found != null && !FormatMarker.hasDatabase(folder)) {
            throw found.belongsToAnother(destination.location());
        }
    }

    @Override
    public Storage wrap(Storage store, Path database, Path spool, DataCipher cipher) {
        RecordingStorage storage = new RecordingStorage(store, new Spool(spool, cipher, settings.spoolBytes()));
        opened.put(database, storage);
        return storage;
    }

    @Override
    public synchronized DatabaseArchive start(HostedDatabase database) {
        RecordingStorage storage = Objects.requireNonNull(
                opened.remove(database.open().directory()),
                "the database was opened without the archive as its recorder");
        if (shared == null) {
            shared = startMain(database, storage);
        }
        Archiver archiver = new Archiver(shared, database, storage, mainArchiver);
        if (mainArchiver == null) {
            mainArchiver = archiver;
        }
        archiver.start();
        Duration syncTimeout = settings.syncTimeout();
        if (syncTimeout != null) {
            ArchiveBarrier barrier = new ArchiveBarrier(archiver, syncTimeout);
            storage.afterSync(barrier::await);
            if (!barrier.guardOpening(database.open(), storage, storage.isNew() ? syncTimeout : openingPatience)) {
                openingPatience = Duration.ZERO;
            }
        }
        return archiver;
    }

    private Shared startMain(HostedDatabase main, RecordingStorage storage) {
        Marker own = new Marker(
                main.id(),
                main.open().peerKey(),
                Marker.keyIdOf(main.open().options().encryptionKey()));
        if (found != null) {
            found.requireSame(own, destination.location());
        }
        String timeline = storage.read(store ->
                HexFormat.of().formatHex(Metadata.identity(store).storeId().bytes()));
        Shared started = new Shared(settings, destination, own, timeline, upkeep);
        LOG.info("Archiving to {}, as the timeline {}", destination.location(), timeline);
        long intervalUs = settings.upkeepIntervalUs();
        Future<?> unused = upkeep.scheduleWithFixedDelay(
                () -> deleteExpired(started, storage),
                Math.min(FIRST_RETENTION_US, intervalUs),
                intervalUs,
                TimeUnit.MICROSECONDS);
        return started;
    }

    private void deleteExpired(Shared server, RecordingStorage main) {
        String mainId = server.marker().database();
        try {
            destination.claim(server.marker(), upkeep::isShutdown);
            Map<String, Integer> existing = new HashMap<>(main.read(DatabaseCatalog::generationsIn));
            existing.put(mainId, 0);
            new Retention(server.timeline(), Micros.now(), settings.retentionUs())
                    .run(destination.files(upkeep::isShutdown), mainId, existing);
        } catch (RuntimeException e) {
            if (!(e instanceof IbidException known && known.code() == ErrorCode.STORE_CLOSED)) {
                LOG.warn(
                        "Deleting the expired part of the archive has failed, and will be retried: {}", e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        upkeep.shutdown();
        destination.close();
    }
}
