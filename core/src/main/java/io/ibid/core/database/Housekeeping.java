package io.ibid.core.database;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.peer.StoredTokens;
import io.ibid.core.threshold.StoreThreshold;
import org.slf4j.Logger;

/**
 * Lets the store forget, soon after it was opened and then every day: partners that stay away, then what only they had still to hear of, in
 * small steps between which other writers come. A step that fails ends the walk; the next one begins anew. Confinement: loop.
 */
final class Housekeeping {
    private static final Logger LOG = Logs.of(Housekeeping.class);

    private static final long DAY_MS = 24 * 3_600_000L;

    private final Database database;
    private final Timers timers;
    private final DatabaseConfig config;
    private boolean walking;

    Housekeeping(Database database, Timers timers, DatabaseConfig config) {
        this.database = database;
        this.timers = timers;
        this.config = config;
    }

    /** From now on it runs by itself. */
    void start() {
        timers.after(StoreThreshold.FIRST_PURGE_MS.startTimer(), () -> {
            StoreThreshold.FIRST_PURGE_MS.expired();
            run();
        });
    }

    private void run() {
        ParameterValues values = database.parameters().current();
        timers.after(values.get(Catalogue.DAYS_BETWEEN_REAPING) * DAY_MS, this::run);
        if (database.sync().doubtsClock()) {
            LOG.warn(
                    "The clock here is more than {} days ahead of the last time that any remote peer has shown. No tombstone and no peer"
                            + " expires until the clock is corrected or a peer with the same date connects",
                    StoreThreshold.CLOCK_DOUBTED_AHEAD_MS.value() / DAY_MS);
            return;
        }
        database.sync().forgetPartners(values.get(Catalogue.PEER_STATE_RETENTION_DAYS) * DAY_MS);
        if (!walking) {
            walking = true;
            step(reaper());
        }
    }

    /** A walk with the settings in force now. */
    private Reaper reaper() {
        SyncEngine sync = database.sync();
        return new Reaper(config.forgetting(sync.tombstones().hours()), StoredTokens::evictionsToldUpTo);
    }

    private void step(Reaper reaper) {
        Reaper.Guard guard = database.sync().forgettable();
        database.submit(head -> reaper.step(head, guard), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                LOG.warn("Forgetting expired tombstones stopped for today: {}", cause.getMessage());
                walking = false;
                return;
            }
            database.sync().purged(reaper.lastPurged());
            if (reaper.isDone()) {
                if (reaper.reaped() > 0) {
                    LOG.info("{} expired tombstones were forgotten", reaper.reaped());
                }
                walking = false;
            } else {
                step(reaper);
            }
        });
    }
}
