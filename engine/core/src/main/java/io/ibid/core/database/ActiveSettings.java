package io.ibid.core.database;

import io.ibid.core.env.LazyPart;
import io.ibid.core.live.LiveQueries;
import io.ibid.core.mesh.ChooserSettings;
import io.ibid.core.mesh.ConnectionChooser;
import io.ibid.core.mesh.Presence;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.Parameters;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.sync.SyncEngine;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Puts the system parameters into effect: derives the settings of statements, and updates the parts that keep a copy of
 * a parameter.
 */
final class ActiveSettings {
    private final Parameters parameters;
    private final SyncEngine sync;
    private final Presence presence;
    private final LazyPart<ConnectionChooser> chooser;
    private final Revocations revocations;
    private final LiveQueries liveQueries;
    /** Derived from the values that were read last. */
    private volatile StatementSettings cached;
    /** The settings with which observers computed their results. Loop only. */
    private ReadSettings observed;
    /** The scopes with which observers computed their results; null before the first are applied. Loop only. */
    private @Nullable SyncScopes observedScopes;

    /** The value of {@code logged_out_writes} with which observers computed their results. Loop only. */
    private @Nullable String observedLoggedOutWrites;

    /** The schema that observers have been notified of. Loop only. */
    private DeclaredSchema observedSchema;

    /** Turns the configured scopes into those that apply. Loop only. */
    private UnaryOperator<SyncScopes> scopeRule = configured -> configured;

    ActiveSettings(
            Parameters parameters,
            SyncEngine sync,
            Presence presence,
            LazyPart<ConnectionChooser> chooser,
            Revocations revocations,
            LiveQueries liveQueries) {
        this.parameters = parameters;
        this.sync = sync;
        this.presence = presence;
        this.chooser = chooser;
        this.revocations = revocations;
        this.liveQueries = liveQueries;
        this.cached = StatementSettings.of(parameters.current(), sync);
        this.observed = cached.reading();
        this.observedSchema = cached.options().schema();
    }

    static ChooserSettings ofChooser(ParameterValues values) {
        return new ChooserSettings(
                values.get(Catalogue.MESH_CHOOSER_MAX_WLAN_CONNECTIONS),
                values.get(Catalogue.MESH_CHOOSER_MAX_ACTIVE_BLE_CLIENTS),
                values.get(Catalogue.MESH_CHOOSER_AVOID_REDUNDANT_BLUETOOTH),
                values.get(Catalogue.PRESENCE_USE_MULTIHOP));
    }

    /** Returns the settings for the present parameters. Thread-safe. */
    StatementSettings current() {
        StatementSettings settings = cached;
        ParameterValues values = parameters.current();
        if (settings.values() != values) {
            settings = StatementSettings.of(values, sync);
            cached = settings;
        }
        return settings;
    }

    void setScopeRule(UnaryOperator<SyncScopes> rule) {
        scopeRule = rule;
        apply();
    }

    /** Passes the present parameters to the parts that keep a copy. Loop only. */
    void apply() {
        ParameterValues values = parameters.current();
        SyncScopes scopes = scopeRule.apply(values.get(Catalogue.USER_COLLECTION_SYNC_SCOPES));
        sync.restrictTo(scopes);
        if (!scopes.equals(observedScopes)) {
            observedScopes = scopes;
            liveQueries.rerunCallersOf(PeerFunction.MAY_WRITE);
            liveQueries.rerunCallersOf(PeerFunction.SUBSCRIBED);
        }
        String loggedOutWrites = values.get(Catalogue.LOGGED_OUT_WRITES);
        if (!loggedOutWrites.equals(observedLoggedOutWrites)) {
            observedLoggedOutWrites = loggedOutWrites;
            liveQueries.rerunCallersOf(PeerFunction.MAY_WRITE);
        }
        sync.tombstones().setConfiguredHours(DatabaseConfig.tombstoneHours(values));
        sync.tombstones().setResurrects(values.get(Catalogue.STALE_PEER_POLICY).equals("RESURRECT"));
        sync.setProgressive(values.get(Catalogue.INITIAL_SYNC).equals("PROGRESSIVE"));
        sync.setBackground(values.isInBackground());
        revocations.setEnforced(values.get(Catalogue.PEER_CERTIFICATE_REVOCATION_CHECK_ENABLED));
        presence.setMultihop(values.get(Catalogue.PRESENCE_USE_MULTIHOP));
        chooser.ifCreated(created -> created.setSettings(ofChooser(values)));
        sync.status()
                .useMilliseconds(values.get(Catalogue.DATA_SYNC_INFO_TIME_UNIT).equals("ms"));
        DeclaredSchema schema = values.get(Catalogue.SCHEMA);
        if (!schema.equals(observedSchema)) {
            observedSchema = schema;
            liveQueries.schemaChanged();
        }
        ReadSettings reading = current().reading();
        if (!reading.equals(observed)) {
            observed = reading;
            liveQueries.readingChanged();
        }
    }
}
