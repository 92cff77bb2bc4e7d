package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.database.DatabaseCatalog;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what the {@link Retention} no longer keeps. Runs on the upkeep thread; any thread may read the failure. */
final class Expiry {
    private static final Logger LOG = LoggerFactory.getLogger(Expiry.class);

    private static final long FIRST_RUN_US = TimeUnit.MINUTES.toMicros(1);

    private final ArchiveSession session;
    private final OwnStores stores;
    private final ArchiveSupervisor supervisor;
    private final BooleanSupplier isCancelled;

    /** Null except in the first database of a cluster. */
    private final @Nullable DroppedArchives dropped;

    private volatile @Nullable String failure;

    /** The supervisor's count of doubts when the latest run began. The end of an outage raises that count. */
    private long doubtsAtRun;

    Expiry(
            ArchiveSession session,
            OwnStores stores,
            ArchiveSupervisor supervisor,
            @Nullable DroppedArchives dropped,
            BooleanSupplier isCancelled) {
        this.dropped = dropped;
        this.session = session;
        this.stores = stores;
        this.supervisor = supervisor;
        this.isCancelled = isCancelled;
    }

    /** Returns why the latest run has failed, or null. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Schedules the runs on the upkeep thread, and returns the tasks. */
    List<Future<?>> scheduleOn(ScheduledExecutorService upkeep) {
        long intervalUs = session.settings().upkeepIntervalUs();
        long tickMs = ArchiveSupervisor.TICK_MS;
        return List.of(
                upkeep.scheduleWithFixedDelay(
                        this::run, Math.min(FIRST_RUN_US, intervalUs), intervalUs, TimeUnit.MICROSECONDS),
                upkeep.scheduleWithFixedDelay(this::repeatAfterOutage, tickMs, tickMs, TimeUnit.MILLISECONDS));
    }

    /** Without this, an outage of seconds would be reported as a fault of the expiry until the next regular run. */
    private void repeatAfterOutage() {
        if (failure != null && supervisor.doubts() != doubtsAtRun) {
            run();
        }
    }

    private void run() {
        doubtsAtRun = supervisor.doubts();
        List<Abandonment> abandoned = supervisor.abandoned();
        try {
            if (abandoned != null) {
                deleteExpired(abandoned);
                failure = null;
            }
        } catch (RuntimeException e) {
            if (!(e instanceof IbidException known && known.code() == ErrorCode.STORE_CLOSED)) {
                failure = String.valueOf(e.getMessage());
                LOG.warn("Deleting the expired part of the archive has failed, and will be retried: {}", failure);
            }
        }
    }

    private void deleteExpired(List<Abandonment> abandoned) {
        session.destination().claim(session.marker(), isCancelled);
        SealedFiles files = session.destination().files(isCancelled);
        Retention retention = survey(files, Survey.Depth.CHANGED, abandoned);
        if (!retention.expired().isEmpty()) {
            retention = survey(files, Survey.Depth.EXACT, abandoned);
        }
        Branches branches = retention.branches();
        supervisor.review(branches);
        for (ArchiveBranch tip : retention.expiredTips()) {
            LOG.warn(
                    "Deleting the abandoned branch {} from the archive, because its retention has passed: {}",
                    tip.run(),
                    branches.describe(tip, stores.shared(branches, tip)));
        }
        for (DatabaseFiles.Owner expired : retention.expired()) {
            new DatabaseFiles(files, expired.database()).deleteGeneration(expired.generation());
            session.survey().onDeleted(expired.database(), expired.generation());
        }
        if (dropped != null) {
            dropped.expire(files, !supervisor.otherBranches().isEmpty());
        }
        requireReadable(branches);
    }

    private Retention survey(SealedFiles files, Survey.Depth depth, List<Abandonment> abandoned) {
        Branches branches = session.survey().read(files, depth);
        Set<DatabaseKey> existing = new HashSet<>(Set.of(session.mainKey()));
        stores.main()
                .read(DatabaseCatalog::generationsIn)
                .forEach((id, drops) -> existing.add(new DatabaseKey(id, drops)));
        return new Retention(
                branches,
                session.run(),
                existing,
                abandoned,
                session.clock().uptimeUs(),
                session.settings().retentionUs());
    }

    private static void requireReadable(Branches branches) {
        for (History history : branches.histories()) {
            if (!history.unreadable().isEmpty()) {
                throw new IbidException(
                        ErrorCode.STORE_CORRUPT,
                        "nothing of the database " + history.files().id() + " expires until this descriptor is deleted,"
                                + " together with the objects of its generation under bases/ and segments/: "
                                + history.unreadable().firstEntry().getValue().getMessage());
            }
        }
    }
}
