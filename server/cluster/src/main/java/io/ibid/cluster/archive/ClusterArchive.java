package io.ibid.cluster.archive;

import io.ibid.cluster.control.ControlRecord;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.replica.ReplicationLog;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.Leadership;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.server.database.Archive;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.DatabaseCatalog;
import io.ibid.server.database.HostedDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server's share in the continuous backup of a cluster. Each database has an archive of its own in the common location, which its leader writes, and in which each term is a run. Close it after the replicas. Thread-safe.
 */
public final class ClusterArchive implements Archive, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterArchive.class);

    /** A term whose store is open, and whose database is not served yet. */
    private record Opened(
            RecordingStorage storage,
            ArchiveClock clock,
            ReplayPoints points,
            Supplier<ReplicationLog> log,
            Path spool,
            Path scratch) {}

    private record Led(RecordingStorage storage, Archiver archiver) {}

    private final ArchiveSettings settings;
    private final Destination destination;
    private final Marker marker;
    private final String timeline;
    private final Supplier<ControlState> catalog;
    private final VerificationSchedule verification;

    // The keys of these maps are the ids of the databases.
    private final Map<String, Opened> opened = new ConcurrentHashMap<>();
    private final Map<String, Led> led = new ConcurrentHashMap<>();

    private final ScheduledExecutorService upkeep = thread("ibid-archive-upkeep");
    private final ScheduledExecutorService watch = thread("ibid-archive-watch");

    /** The {@link Marker#clusterMark} that this server sees in a folder; empty if that is unknown, and for a bucket. */
    private volatile String seenMark = "";

    /**
     * @param first the prepared replica of the cluster's first database
     * @param timeline distinguishes this cluster from one that is restored from it
     */
    public ClusterArchive(
            ArchiveSettings settings, DatabaseOptions first, String timeline, Supplier<ControlState> catalog) {
        this.settings = settings;
        this.timeline = timeline;
        this.catalog = catalog;
        this.marker = new Marker(
                first.databaseId(),
                ReplicaFolder.peerKey(first),
                Marker.keyIdOf(first.encryptionKey()),
                Marker.FORMAT,
                ArchiveClock.newRunId());
        this.destination = Destination.open(settings, first);
        this.verification = new VerificationSchedule(
                settings,
                destination,
                () -> led.values().stream()
                        .map(term -> term.archiver().verifier())
                        .toList());
    }

    private static ScheduledExecutorService thread(String name) {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name).factory(), new ThreadPoolExecutor.DiscardPolicy());
        thread.setRemoveOnCancelPolicy(true);
        return thread;
    }

    /**
     * Rejects an archive that is in use, before an empty server founds a cluster, as it would after the loss of all disks.
     *
     * @param isFounded asks whether another server has founded the cluster meanwhile, and may have begun the archive
     */
    public static void requireUnused(ArchiveSettings settings, DatabaseOptions main, BooleanSupplier isFounded) {
        try (Destination destination = Destination.open(settings, main)) {
            Marker found = destination.peekMarkerAtStart();
            if (found != null && !isFounded.getAsBoolean()) {
                throw found.belongsToAnother(destination.location());
            }
        }
    }

    /** Checks that the archive is this cluster's. One that cannot be reached does not fail the start. */
    @Override
    public void start() {
        Marker found = destination.peekMarkerAtStart();
        if (found != null) {
            found.requireSame(marker, destination.location());
        }
        LOG.info("Archiving the databases that this server leads to {}", destination.location());
        Future<?> unusedVerification = repeat(upkeep, verification::tick, VerificationSchedule.TICK_MS);
        Future<?> unusedCatalog = repeat(watch, this::recordCatalog, ArchiveSupervisor.TICK_MS);
        if (!destination.isBilled()) {
            Future<?> unusedMark = repeat(watch, this::readMark, ArchiveSupervisor.TICK_MS);
        }
    }

    private static Future<?> repeat(ScheduledExecutorService thread, Runnable task, long intervalMs) {
        return thread.scheduleWithFixedDelay(task, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    /** A follower claims a folder too, so that one which is not shared shows before a failover. */
    private void readMark() {
        try {
            destination.claimBriefly(marker);
            Marker found = destination.peekMarker();
            seenMark = found == null ? "" : found.clusterMark();
        } catch (IbidException e) {
            if (!seenMark.isEmpty()) {
                LOG.warn("The archive cannot be used: {}", e.getMessage());
            }
            seenMark = "";
        }
    }

    /** Returns a text that is equal on the servers that see the same archive; empty while that is unknown. */
    public String identity() {
        return destination.isBilled() ? destination.location() : seenMark;
    }

    public String location() {
        return destination.location();
    }

    /**
     * Returns the options with which a replica archives its terms.
     *
     * @param log opens a further reader of the replica's log
     */
    public DatabaseOptions recording(DatabaseOptions replica, Supplier<ReplicationLog> log) {
        return replica.recordedBy((store, database, spools, cipher) -> {
            ArchiveClock clock = new ArchiveClock(settings.clock());
            String run = ArchiveClock.newRunId();
            ReplayPoints points;
            try (Snapshot start = store.snapshot()) {
                points = new ReplayPoints(start);
            }
            // The spool of an earlier term may have writes that the log has rejected.
            FileTree.discard(spools);
            Path spool = spools.resolve(run);
            RecordingStorage storage = new RecordingStorage(
                    store, new Spool(spool, cipher, settings.spoolBytes(), clock), clock, run, points);
            opened.put(
                    replica.databaseId(),
                    new Opened(storage, clock, points, log, spool, spools.resolveSibling("copies")));
            return storage;
        });
    }

    @Override
    public DatabaseArchive add(HostedDatabase database) {
        Opened term = Objects.requireNonNull(
                opened.remove(database.id()), "the replica was opened without the archive as its recorder");
        RecordingStorage storage = term.storage();
        AtomicBoolean hasEnded = new AtomicBoolean();
        Archiver.Shared shared = sharedOf(database, term, hasEnded::get);
        ArchiveSupervisor supervisor = shared.supervisor();
        if (database.id().equals(marker.database())) {
            recordCatalog(storage);
        }
        Archiver archiver =
                new Archiver(shared, database, storage, term.scratch(), null, supervisor::onFirstGeneration);
        List<Future<?>> tasks = new ArrayList<>(shared.expiry().scheduleOn(upkeep));
        tasks.add(repeat(watch, supervisor::tick, ArchiveSupervisor.TICK_MS));
        led.put(database.id(), new Led(storage, archiver));
        storage.beforeClose(() -> {
            if (!hasEnded.getAndSet(true)) {
                led.remove(database.id());
                tasks.forEach(task -> task.cancel(false));
                supervisor.stop();
                archiver.stop();
                storage.abandonSpool();
                FileTree.discard(term.spool());
            }
        });
        archiver.start();
        Duration syncTimeout = settings.syncTimeout();
        if (syncTimeout != null) {
            archiver.synchronize(syncTimeout, ContinuousArchive.OPENING_PATIENCE);
        }
        return archiver;
    }

    private Archiver.Shared sharedOf(HostedDatabase database, Opened term, BooleanSupplier hasEnded) {
        DatabaseKey key = new DatabaseKey(database.id(), database.generation());
        Leadership leadership = Objects.requireNonNull(database.open().options().leadership());
        ArchiveSession session = new ArchiveSession(
                settings,
                destination,
                marker,
                term.storage().lineage().run(),
                timeline,
                term.clock(),
                Survey.ofOnly(key),
                upkeep,
                new ArchivedTerm(leadership, term.points(), term.log()));
        OwnStores stores = new OwnStores(key, term.storage());
        ArchiveSupervisor supervisor = new ArchiveSupervisor(session, stores);
        DroppedArchives dropped =
                key.id().equals(marker.database()) ? new DroppedArchives(session, term.storage(), catalog) : null;
        return new Archiver.Shared(session, supervisor, new Expiry(session, stores, supervisor, dropped, hasEnded));
    }

    /** Reports that a database may have been created or dropped. Does not block. */
    public void onCatalogChange() {
        watch.execute(this::recordCatalog);
    }

    private void recordCatalog() {
        Led first = led.get(marker.database());
        try {
            if (first != null) {
                recordCatalog(first.storage());
            }
        } catch (IbidException e) {
            LOG.warn("Archiving the list of databases has failed, and will be retried: {}", e.getMessage());
        }
    }

    /** Copies the list of databases into the first one, where a restore finds it as it does a single server's. */
    private void recordCatalog(RecordingStorage first) {
        ControlState state = catalog.get();
        Set<String> further =
                state.databases().stream().skip(1).map(ControlRecord.Create::id).collect(Collectors.toSet());
        Batch change = first.read(store -> DatabaseCatalog.replacing(store, further, state.drops()));
        if (!change.isEmpty()) {
            first.tryWriteOwn(change, true);
        }
    }

    /** Returns the archive of a database, or null unless this server leads it. */
    public @Nullable DatabaseArchive of(String databaseId) {
        Led term = led.get(databaseId);
        return term == null ? null : term.archiver();
    }

    /** Returns the offset before which a database's log may be trimmed. Only the leader knows one beyond 0. */
    public long neededOffset(String databaseId) {
        Led term = led.get(databaseId);
        return term == null ? 0 : term.storage().neededOffset();
    }

    @Override
    public void close() {
        watch.shutdown();
        upkeep.execute(verification::close);
        upkeep.shutdown();
        destination.close();
    }
}
