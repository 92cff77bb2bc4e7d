package io.ibid.core.database;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.progress.StoredResumeTokens;
import io.ibid.core.threshold.StoreThreshold;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Expires remote peers that stay offline, with their reports, and then purges the tombstones that only they still lacked. Runs soon after
 * the database opens and then daily, in small steps between which other writers get the write lock. A failed step ends
 * the scan, and the next run starts over. Loop only.
 */
final class Housekeeping {
    private static final Logger LOG = Logs.of(Housekeeping.class);

    private static final long DAY_MS = 24 * 3_600_000L;
    private static final long OVERDUE_HOURS = 30 * 24;
    private static final long REPORTS_PER_STEP = 500;

    private final Database database;
    private final CoalescingTimer firstRun;
    private final CoalescingTimer nextRun;
    private final DatabaseConfig config;
    private final AbsentPeers absentPeers;
    private boolean isPurging;

    /** Whether a server has acknowledged a commit to this process. Until then, a device that has a server purges no tombstone. */
    private boolean hasReachedServer;

    Housekeeping(Database database, Timers timers, DatabaseConfig config, AbsentPeers absentPeers) {
        this.absentPeers = absentPeers;
        this.database = database;
        this.firstRun = new CoalescingTimer(timers, () -> {
            StoreThreshold.FIRST_PURGE_MS.expired();
            run();
        });
        this.nextRun = new CoalescingTimer(timers, this::run);
        this.config = config;
    }

    /** Schedules the first run; each run schedules the next. */
    void start() {
        firstRun.schedule(StoreThreshold.FIRST_PURGE_MS.startTimer());
        if (!config.sync().isServer()) {
            database.sync().status().whenRefreshed(this::catchUpIfOverdue);
        }
    }

    /** An app that always ends before the first run, or always reaches its server after it, would otherwise never purge. */
    private void catchUpIfOverdue() {
        if (hasReachedServer || database.sync().peers().serverHas() == 0) {
            return;
        }
        hasReachedServer = true;
        if (isOverdue()) {
            nextRun.cancel();
            nextRun.schedule(0);
        }
    }

    /** Returns whether a tombstone has expired a month ago. */
    private boolean isOverdue() {
        long ttlHours = database.sync().tombstones().hours();
        long endHour = database.clock().wallMs() / (DAY_MS / 24) - OVERDUE_HOURS - ttlHours;
        if (ttlHours == 0 || endHour <= 0) {
            return false;
        }
        byte[] end = Keys.tombstonesFrom((int) Math.min(endHour, Integer.MAX_VALUE));
        try (Published now = database.published();
                Cursor oldest = now.image().snapshot().scan(Keys.tombstonesFrom(0), end, false)) {
            return oldest.next();
        }
    }

    private void run() {
        ParameterValues values = database.parameters().current();
        nextRun.schedule(values.get(Catalogue.DAYS_BETWEEN_REAPING) * DAY_MS);
        if (database.sync().peers().doubtsClock()) {
            LOG.warn(
                    "The local clock is more than {} days ahead of the latest time seen from any remote peer. No tombstone and"
                            + " no peer expires until the clock is corrected or a peer with the same date connects",
                    StoreThreshold.CLOCK_DOUBTED_AHEAD_MS.value() / DAY_MS);
            return;
        }
        long retentionMs = values.get(Catalogue.PEER_STATE_RETENTION_DAYS) * DAY_MS;
        int peersBefore = database.sync().peers().all().size();
        database.sync().expirePeers(retentionMs);
        if (config.sync().isServer()) {
            if (database.sync().peers().all().size() < peersBefore) {
                absentPeers.onPeersExpired();
            }
            database.sync().access().refusalKeeper().expire();
            step(new ReportExpiry(
                    knownPeers(),
                    retentionMs,
                    Math.min(REPORTS_PER_STEP, values.get(Catalogue.TOMBSTONE_REAP_BATCH_SIZE))));
        }
        if (!isPurging) {
            step(reaper());
        }
        database.attachments().collectLeftovers();
    }

    /** Returns the keys of this peer, and of the remote ones that have not expired. */
    private Set<String> knownPeers() {
        Set<String> keys = new LinkedHashSet<>();
        keys.add(config.sync().peerKey().toString());
        database.sync().peers().all().forEach(peer -> keys.add(peer.key().toString()));
        return keys;
    }

    /** Returns a new scan with the current settings. */
    private Reaper reaper() {
        SyncEngine sync = database.sync();
        return new Reaper(config.purgeRule(sync.tombstones().hours()), StoredResumeTokens::evictionsReportedUpTo);
    }

    private void step(ReportExpiry expiry) {
        database.writer().submit(head -> expiry.step(head, database.settings().writing()), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                LOG.warn(
                        "Evicting the reports of expired devices failed and is retried at the next run: {}",
                        cause.getMessage());
            } else if (!expiry.isDone()) {
                step(expiry);
            }
        });
    }

    private void step(Reaper reaper) {
        Reaper.Guard guard = database.sync().purgeHorizon();
        database.writer().submit(head -> reaper.step(head, guard), decided -> {
            isPurging = false;
            if (decided instanceof Decided.Failed(Throwable cause)) {
                LOG.warn("Purging expired tombstones failed and is retried at the next run: {}", cause.getMessage());
                return;
            }
            database.sync().peers().onPurged(reaper.lastPurged());
            reaper.lastPurged().stream()
                    .map(DocumentKey::collection)
                    .distinct()
                    .filter(guard::isWithheld)
                    .forEach(collection -> LOG.info(
                            "Purged deletions in {} that its sync scope has withheld from servers for two years or more. Another scope will not send them",
                            collection));
            if (reaper.isDone()) {
                if (reaper.reaped() > 0) {
                    LOG.info("Purged {} expired tombstones", reaper.reaped());
                }
            } else {
                step(reaper);
            }
        });
        isPurging = true;
    }
}
