package io.ibid.cluster.archive;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.FormatMarker;
import io.ibid.peer.runtime.folder.StoreRecorder;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.database.Archive;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.HostedDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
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

    /** How long the start waits for a synchronous archive. The creation of a database waits as long as a write. */
    static final Duration OPENING_PATIENCE = Duration.ofSeconds(1);

    /** A store that is open, and a folder for temporary copies of it. */
    private record Opened(RecordingStorage storage, Path scratch) {}

    /** The parts that exist once the main database is open. */
    private record Started(Archiver.Shared shared, OwnStores stores) {}

    private final ArchiveSettings settings;
    private final Destination destination;
    private final ArchiveClock clock;
    private final String run = ArchiveClock.newRunId();

    /** The stores that are open and not archived yet, by their database's directory. */
    private final Map<Path, Opened> opened = new ConcurrentHashMap<>();

    /** The archivers of the open databases, the main one first. */
    private final List<Archiver> archivers = new CopyOnWriteArrayList<>();

    private final ScheduledExecutorService upkeep = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("ibid-archive-upkeep").factory());
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("ibid-archive-watch").factory());

    /** The marker at the start; null if the archive was unused or unreachable. */
    private @Nullable Marker found;

    private @Nullable Started started;

    /** Null until the archiving starts, and after it has ended. */
    private volatile @Nullable VerificationSchedule verification;

    /** False until the server has opened its databases. Only then can their place in the archive be judged. */
    private boolean isArchiving;

    private ContinuousArchive(ArchiveSettings settings, DatabaseOptions main) {
        this.settings = settings;
        this.clock = new ArchiveClock(settings.clock());
        this.destination = Destination.open(settings, main);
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
        found = destination.peekMarkerAtStart();
        if (found != null && !FormatMarker.hasDatabase(folder)) {
            throw found.belongsToAnother(destination.location());
        }
    }

    @Override
    public Storage wrap(Storage store, Path database, Path spool, DataCipher cipher) {
        RecordingStorage storage =
                new RecordingStorage(store, new Spool(spool, cipher, settings.spoolBytes(), clock), clock, run);
        Path scratch = spool.resolveSibling("copies");
        FileTree.discard(scratch); // a kill may have left some
        opened.put(database, new Opened(storage, scratch));
        return storage;
    }

    @Override
    public synchronized DatabaseArchive add(HostedDatabase database) {
        Opened store = Objects.requireNonNull(
                opened.remove(database.open().directory()),
                "the database was opened without the archive as its recorder");
        boolean isMain = started == null;
        Started server = started == null ? startMain(database, store.storage()) : started;
        started = server;
        ArchiveSupervisor supervisor = server.shared().supervisor();
        Runnable onFirstGeneration = !isMain
                ? () -> {}
                : () -> {
                    supervisor.onFirstGeneration();
                    archivers.forEach(Archiver::wake);
                    tickNow(supervisor);
                };
        Archiver archiver = new Archiver(
                server.shared(),
                database,
                store.storage(),
                store.scratch(),
                isMain ? null : archivers.getFirst(),
                onFirstGeneration);
        archivers.add(archiver);
        server.stores().add(archiver.key(), store.storage());
        store.storage().beforeClose(() -> {
            if (isMain) {
                supervisor.stop();
            }
            archiver.stop();
            server.stores().remove(archiver.key());
            archivers.remove(archiver);
        });
        if (isArchiving) {
            begin(List.of(archiver));
        }
        return archiver;
    }

    private Started startMain(HostedDatabase main, RecordingStorage storage) {
        Marker own = new Marker(
                main.id(),
                main.open().peerKey(),
                Marker.keyIdOf(main.open().options().encryptionKey()),
                Marker.FORMAT,
                "");
        if (found != null) {
            found.requireSame(own, destination.location());
        }
        String timeline = storage.read(store ->
                HexFormat.of().formatHex(Metadata.identity(store).storeId().bytes()));
        ArchiveSession session = new ArchiveSession(
                settings, destination, own, run, timeline, clock, new Survey(main.id()), upkeep, null);
        OwnStores stores = new OwnStores(session.mainKey(), storage);
        ArchiveSupervisor supervisor = new ArchiveSupervisor(session, stores);
        Expiry expiry = new Expiry(session, stores, supervisor, null, upkeep::isShutdown);
        return new Started(new Archiver.Shared(session, supervisor, expiry), stores);
    }

    @Override
    public synchronized void start() {
        Archiver.Shared shared = Objects.requireNonNull(started, "the main database was not added")
                .shared();
        shared.supervisor().admitAtStart();
        LOG.info("Archiving to {}, as the branch {}", destination.location(), run);
        long tickMs = ArchiveSupervisor.TICK_MS;
        Future<?> unusedWatch =
                watch.scheduleWithFixedDelay(shared.supervisor()::tick, tickMs, tickMs, TimeUnit.MILLISECONDS);
        shared.expiry().scheduleOn(upkeep);
        VerificationSchedule schedule = new VerificationSchedule(
                settings,
                destination,
                () -> archivers.stream().map(Archiver::verifier).toList());
        long sliceGapMs = VerificationSchedule.TICK_MS;
        Future<?> unusedVerification =
                upkeep.scheduleWithFixedDelay(schedule::tick, sliceGapMs, sliceGapMs, TimeUnit.MILLISECONDS);
        verification = schedule;
        isArchiving = true;
        begin(archivers);
    }

    private void tickNow(ArchiveSupervisor supervisor) {
        try {
            watch.execute(supervisor::tick);
        } catch (RejectedExecutionException closed) {
            LOG.debug("The archive was closed before the server could announce itself");
        }
    }

    private void begin(List<Archiver> added) {
        added.forEach(Archiver::start);
        Duration syncTimeout = settings.syncTimeout();
        if (syncTimeout != null) {
            // The databases wait in series, so once one has waited in vain, the others do not wait.
            Duration patience = OPENING_PATIENCE;
            for (Archiver archiver : added) {
                patience = archiver.synchronize(syncTimeout, patience) ? patience : Duration.ZERO;
            }
        }
    }

    /** Returns the archive of an open database. */
    public DatabaseArchive of(String databaseId) {
        return archivers.stream()
                .filter(archiver -> archiver.key().id().equals(databaseId))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        watch.shutdown();
        VerificationSchedule schedule = verification;
        verification = null;
        if (schedule != null) {
            upkeep.execute(schedule::close);
        }
        upkeep.shutdown();
        destination.close();
    }
}
