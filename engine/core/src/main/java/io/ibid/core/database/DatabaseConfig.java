package io.ibid.core.database;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.Parameters;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.threshold.StoreThreshold;

/**
 * The configuration with which a database is opened.
 *
 * @param parameters the system parameters, which ALTER SYSTEM changes while the database is open
 * @param sync the role and the limits of sync
 */
public record DatabaseConfig(StoreIdentity identity, Parameters parameters, SyncConfig sync) {
    private static final long HOUR_MS = 3_600_000;

    /** Returns for how many hours tombstones are kept according to the settings; 0 means for ever. */
    static long tombstoneHours(ParameterValues values) {
        return values.get(Catalogue.TOMBSTONE_TTL_ENABLED) ? values.get(Catalogue.TOMBSTONE_TTL_HOURS) : 0;
    }

    /**
     * Returns the rule for purging expired tombstones and, on a device, the old part of the commit chain.
     *
     * @param tombstoneHours how long tombstones are kept; 0 means for ever
     */
    Reaper.Rule purgeRule(long tombstoneHours) {
        return new Reaper.Rule(
                tombstoneHours == 0 ? -1 : Math.min(tombstoneHours, Long.MAX_VALUE / HOUR_MS) * HOUR_MS,
                Math.toIntExact(parameters.current().get(Catalogue.TOMBSTONE_REAP_BATCH_SIZE)),
                sync.isServer() ? Long.MAX_VALUE : StoreThreshold.KEPT_CHAIN_COMMITS.value(),
                parameters.current().get(Catalogue.PURGE_RECORD_RETENTION_DAYS) * 24 * HOUR_MS,
                parameters.current().get(Catalogue.EVICTED_VERSION_RETENTION_DAYS) * 24 * HOUR_MS);
    }
}
