package io.ibid.core.settings;

import static io.ibid.core.settings.Effect.AT_ONCE;
import static io.ibid.core.settings.Effect.AT_START;
import static io.ibid.core.settings.Effect.NONE;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.preparation.DirectiveReader;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.settings.Domain.Choice;
import io.ibid.core.settings.Domain.Flag;
import io.ibid.core.settings.Domain.OptionalFlag;
import io.ibid.core.settings.Domain.Whole;
import io.ibid.core.value.Value;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All parameters. docs/reference/settings.md describes each. */
public final class Catalogue {
    private static final TreeMap<String, Parameter<?>> BY_NAME = new TreeMap<>();

    // ---- statements: binding

    public static final Parameter<Boolean> DQL_STRICT_MODE = flag("dql_strict_mode", false, AT_ONCE);
    public static final Parameter<Value> DQL_SELECT_STRICT_MODE =
            added("dql_select_strict_mode", OptionalFlag.ONLY, Value.NULL, AT_ONCE);
    public static final Parameter<String> DQL_OBJECT_DEFAULT =
            added("dql_object_default", Choice.of("REGISTER", "MAP"), Value.of("REGISTER"), AT_ONCE);
    public static final Parameter<Boolean> DQL_RESTRICT_SUBSCRIPTIONS =
            flag("dql_restrict_subscriptions", true, AT_ONCE);
    public static final Parameter<Value> DQL_DEFAULT_DIRECTIVES =
            added("dql_default_directives", DirectiveObject.ONLY, Value.Struct.EMPTY, AT_ONCE);
    public static final Parameter<Boolean> DQL_INDEX_DEFAULT_INCLUDE_MISSING =
            flag("dql_index_default_include_missing", true, AT_ONCE);
    public static final Parameter<DeclaredSchema> SCHEMA = added("schema", SchemaText.ONLY, Value.of(""), AT_ONCE);

    // ---- statements: running

    public static final Parameter<Long> DQL_STATEMENT_CACHE_SIZE = whole("dql_statement_cache_size", 0, 4096, AT_ONCE);
    public static final Parameter<Long> DQL_STATEMENT_MEMORY_MB = whole("dql_statement_memory_mb", 1, 256, AT_ONCE);
    public static final Parameter<Long> DQL_TOTAL_MEMORY_MB = whole("dql_total_memory_mb", 0, 0, AT_ONCE);
    public static final Parameter<Long> DQL_REQUEST_TIMEOUT_SECONDS =
            whole("dql_request_timeout_seconds", 0, 0, AT_ONCE);
    public static final Parameter<Long> DQL_SLOW_REQUEST_WARN_SECONDS =
            whole("dql_slow_request_warn_seconds", 0, 60, AT_ONCE);
    public static final Parameter<Long> DQL_REQUEST_HISTORY_SIZE = whole("dql_request_history_size", 0, 4096, AT_ONCE);
    public static final Parameter<HistoryQualifiers> DQL_REQUEST_HISTORY_QUALIFIERS =
            added("dql_request_history_qualifiers", HistoryQualifiers.Conditions.ONLY, Value.Struct.EMPTY, AT_ONCE);

    // ---- documents and transactions

    public static final Parameter<Boolean> HIDE_HUSKED_DOCUMENTS = flag("hide_husked_documents", true, AT_ONCE);
    public static final Parameter<String> FORBIDDEN_WRITES =
            added("forbidden_writes", Choice.of("WARN", "FAIL"), Value.of("FAIL"), AT_ONCE);
    public static final Parameter<String> LOGGED_OUT_WRITES =
            added("logged_out_writes", Choice.of("ALLOW", "FAIL"), Value.of("FAIL"), AT_ONCE);
    public static final Parameter<Long> DOCUMENT_SIZE_SOFT_LIMIT_BYTES =
            whole("document_size_soft_limit_bytes", 1024, 262_144, AT_START);
    public static final Parameter<Long> DOCUMENT_SIZE_HARD_LIMIT_BYTES =
            whole("document_size_hard_limit_bytes", 1024, 5_242_880, AT_START);
    public static final Parameter<Long> TRANSACTION_DURATION_BEFORE_LOGGING_MS =
            whole("transaction_duration_before_logging_ms", 0, 10_000, AT_ONCE);
    public static final Parameter<Long> TRANSACTION_TRACE_INTERVAL_MS =
            whole("transaction_trace_interval_ms", 1, 5_000, AT_ONCE);
    public static final Parameter<Long> WRITE_TXN_TRACE_INTERVAL_MS =
            whole("write_txn_trace_interval_ms", 1, 10_000, AT_ONCE);
    public static final Parameter<Long> TRANSACTION_IDLE_TIMEOUT_SECONDS =
            whole("transaction_idle_timeout_seconds", 0, 60, AT_ONCE);
    public static final Parameter<Boolean> TOMBSTONE_TTL_ENABLED = flag("tombstone_ttl_enabled", true, AT_ONCE);
    public static final Parameter<Long> TOMBSTONE_TTL_HOURS =
            added(new Parameter<>("tombstone_ttl_hours", Whole.from(1), Value.of(168), Value.of(720), AT_ONCE));
    public static final Parameter<Long> DAYS_BETWEEN_REAPING =
            added("days_between_reaping", new Whole(1, 36_500), Value.of(1), AT_ONCE);
    public static final Parameter<Long> TOMBSTONE_REAP_BATCH_SIZE =
            added("tombstone_reap_batch_size", new Whole(1, 1_000_000), Value.of(10_000), AT_ONCE);
    public static final Parameter<Long> PURGE_RECORD_RETENTION_DAYS = added(new Parameter<>(
            "purge_record_retention_days", new Whole(1, 36_500), Value.of(730), Value.of(36_500), AT_ONCE));
    public static final Parameter<Long> EVICTED_VERSION_RETENTION_DAYS =
            added("evicted_version_retention_days", new Whole(1, 36_500), Value.of(36_500), AT_ONCE);
    public static final Parameter<Long> PEER_STATE_RETENTION_DAYS =
            added("peer_state_retention_days", new Whole(1, 36_500), Value.of(30), AT_ONCE);

    public static final Parameter<Long> ATTACHMENT_GRACE_SECONDS = added(new Parameter<>(
            "attachment_grace_seconds", new Whole(1, 3_153_600_000L), Value.of(600), Value.of(2_592_000), AT_ONCE));
    public static final Parameter<Long> EVICT_UNSYNCED_DOCUMENTS_MAX =
            whole("evict_unsynced_documents_max", 0, 100_000, AT_ONCE);
    public static final Parameter<Long> EVICT_KEEP_DELIVERED_HOURS =
            added("evict_keep_delivered_hours", new Whole(0, 876_000), Value.of(48), AT_ONCE);
    public static final Parameter<Long> EVICT_KEEP_DELIVERED_BYTES =
            whole("evict_keep_delivered_bytes", 0, 32 << 20, AT_ONCE);

    // ---- system collections and observers

    public static final Parameter<Long> LIVE_QUERY_SYSTEM_COLLECTION_REFRESH_INTERVAL =
            whole("live_query_system_collection_refresh_interval", 10, 500, AT_ONCE);
    public static final Parameter<Long> SYSTEM_INFO_SAMPLE_INTERVAL_SECS =
            whole("system_info_sample_interval_secs", 1, 600, AT_ONCE);
    public static final Parameter<Boolean> METRICS_EXPORTER_VIRTUAL_COLLECTION_ENABLED =
            flag("metrics_exporter_virtual_collection_enabled", false, AT_START);
    public static final Parameter<String> DATA_SYNC_INFO_TIME_UNIT =
            added("data_sync_info_time_unit", Choice.of("s", "ms"), Value.of("s"), AT_ONCE);

    // ---- sync

    public static final Parameter<SyncScopes> USER_COLLECTION_SYNC_SCOPES =
            added("user_collection_sync_scopes", SyncScopes.Assignments.ONLY, Value.Struct.EMPTY, AT_ONCE);
    public static final Parameter<Long> SYNC_BATCH_WINDOW_MS = whole("sync_batch_window_ms", 0, 20, AT_START);
    public static final Parameter<Long> SYNC_CREDIT_BYTES = whole("sync_credit_bytes", 65_536, 1 << 20, AT_START);
    public static final Parameter<Long> UNIT_BYTES_MAX =
            added("unit_bytes_max", new Whole(1 << 20, 256 << 20), Value.of(256 << 20), AT_START);
    public static final Parameter<Long> STAGING_BYTES_MAX = whole("staging_bytes_max", 1 << 20, 8L << 30, AT_START);
    public static final Parameter<Long> SYNC_FRAME_BYTES_MAX = whole("sync_frame_bytes_max", 65_536, 1 << 20, AT_START);
    public static final Parameter<Long> CLOCK_AHEAD_HOURS_MAX =
            added("clock_ahead_hours_max", new Whole(1, 8784), Value.of(8784), AT_START);
    public static final Parameter<String> INITIAL_SYNC =
            added("initial_sync", Choice.of("STRICT", "PROGRESSIVE"), Value.of("STRICT"), AT_ONCE);
    public static final Parameter<String> POWER_PROFILE =
            added("power_profile", Choice.of("FOREGROUND", "BACKGROUND"), Value.of("FOREGROUND"), AT_ONCE);
    public static final Parameter<String> STALE_PEER_POLICY =
            added("stale_peer_policy", Choice.of("QUARANTINE", "RESURRECT"), Value.of("QUARANTINE"), AT_ONCE);
    public static final Parameter<Boolean> ENABLE_ATTACHMENT_PERMISSION_CHECKS =
            flag("enable_attachment_permission_checks", false, AT_ONCE);
    public static final Parameter<Boolean> PEER_CERTIFICATE_REVOCATION_CHECK_ENABLED =
            flag("peer_certificate_revocation_check_enabled", true, AT_ONCE);
    public static final Parameter<Long> SMALL_PEER_INFO_PUBLISH_INTERVAL_SECS =
            whole("small_peer_info_publish_interval_secs", 1, 300, AT_ONCE);
    public static final Parameter<Boolean> ENABLE_REMOTE_QUERY = flag("enable_remote_query", true, AT_ONCE);
    public static final Parameter<Boolean> REMOTE_QUERY_TRUST_PEERS = flag("remote_query_trust_peers", false, AT_ONCE);
    public static final Parameter<Long> MAX_OPEN_REMOTE_QUERY_REQUESTS =
            whole("max_open_remote_query_requests", 0, 1000, AT_ONCE);
    public static final Parameter<Long> REMOTE_QUERY_REQUEST_TIMEOUT_SECS =
            whole("remote_query_request_timeout_secs", 1, 90, AT_ONCE);
    public static final Parameter<Long> REMOTE_QUERY_RESPONSE_SIZE_LIMIT_BYTES =
            whole("remote_query_response_size_limit_bytes", 1024, 10_485_760, AT_ONCE);
    public static final Parameter<Long> MESH_CHOOSER_MAX_WLAN_CONNECTIONS =
            whole("mesh_chooser_max_wlan_connections", 0, 6, AT_ONCE);
    public static final Parameter<Long> MESH_CHOOSER_MAX_ACTIVE_BLE_CLIENTS =
            whole("mesh_chooser_max_active_ble_clients", 0, 4, AT_ONCE);
    public static final Parameter<Boolean> MESH_CHOOSER_AVOID_REDUNDANT_BLUETOOTH =
            flag("mesh_chooser_avoid_redundant_bluetooth", false, AT_ONCE);
    public static final Parameter<Long> TCP_SERVER_BIND_MDNS_SERVER_PORT =
            added("tcp_server_bind_mdns_server_port", new Whole(0, 65_535), Value.of(0), AT_ONCE);
    public static final Parameter<List<ListedPeer>> TRANSPORTS_DISCOVERED_PEERS =
            added("transports_discovered_peers", ListedPeer.Entries.ONLY, Value.Array.EMPTY, AT_ONCE);
    public static final Parameter<Boolean> TRANSPORTS_STRICT_PRIVACY =
            flag("transports_strict_privacy", false, AT_ONCE);
    public static final Parameter<Boolean> PRESENCE_USE_MULTIHOP = flag("presence_use_multihop", true, AT_ONCE);

    // ---- logs and support bundles

    public static final Parameter<Long> SUPPORT_BUNDLE_REQUEST_RATE =
            whole("support_bundle_request_rate", 0, 3, AT_ONCE);
    public static final Parameter<Long> SUPPORT_BUNDLE_REQUEST_TIMEOUT =
            whole("support_bundle_request_timeout", 1, 30, AT_ONCE);
    public static final Parameter<Long> SUPPORT_BUNDLE_RETENTION_LIMIT =
            whole("support_bundle_retention_limit", 1, 10, AT_ONCE);
    public static final Parameter<Long> ROTATING_LOG_FILE_MAX_SIZE_MB =
            whole("rotating_log_file_max_size_mb", 1, 1, AT_ONCE);
    public static final Parameter<Long> ROTATING_LOG_FILE_MAX_AGE_H =
            whole("rotating_log_file_max_age_h", 1, 24, AT_ONCE);
    public static final Parameter<Long> ROTATING_LOG_FILE_MAX_FILES_ON_DISK =
            whole("rotating_log_file_max_files_on_disk", 1, 15, AT_ONCE);

    static {
        // These parameters control parts of Ditto that Ibid does not have. Programs set them, and must not fail because
        // of that.
        added("dql_request_history_log_dump_limit", new Whole(0, Long.MAX_VALUE), Value.of(Long.MAX_VALUE), NONE);
        added("transports_wifi_aware_background_mode", Domain.Any.ONLY, Value.of(false), NONE);
        flag("disable_replication_gc_on_evict", false, NONE);
    }

    private Catalogue() {}

    private static <T> Parameter<T> added(String name, Domain<T> domain, Value standard, Effect effect) {
        return added(new Parameter<>(name, domain, standard, standard, effect));
    }

    private static <T> Parameter<T> added(Parameter<T> parameter) {
        if (BY_NAME.put(parameter.name(), parameter) != null) {
            throw new AssertionError(parameter.name() + " stands here twice");
        }
        return parameter;
    }

    private static Parameter<Boolean> flag(String name, boolean standard, Effect effect) {
        return added(name, Flag.ONLY, Value.of(standard), effect);
    }

    private static Parameter<Long> whole(String name, long min, long standard, Effect effect) {
        return added(name, Whole.from(min), Value.of(standard), effect);
    }

    /** Returns all parameters, sorted by name. */
    public static Collection<Parameter<?>> all() {
        return BY_NAME.values();
    }

    static Set<String> names() {
        return BY_NAME.keySet();
    }

    /** Returns the parameter of this lower-case name, or null if there is none. */
    static @Nullable Parameter<?> find(String name) {
        return BY_NAME.get(name);
    }

    /**
     * The domain of objects with valid planner directives. They are checked here, because an invalid one would make
     * every later statement fail.
     */
    private enum DirectiveObject implements Domain<Value> {
        ONLY;

        @Override
        public Value accept(String parameter, Value given) {
            if (!(given instanceof Value.Struct directives)) {
                throw refusal(parameter, given);
            }
            try {
                DirectiveReader.check(directives);
            } catch (QueryException refused) {
                throw new IbidException(refused.code(), refused.bareText(), refused);
            }
            return given;
        }

        @Override
        public Value read(Value accepted) {
            return accepted;
        }

        /** Each statement repeats this warning, but the person who has set the parameter may not see those. */
        @Override
        public @Nullable String warning(Value accepted) {
            return accepted instanceof Value.Struct directives
                    ? DirectiveReader.check(directives).stream()
                            .map(Warning::description)
                            .findFirst()
                            .orElse(null)
                    : null;
        }

        @Override
        public String text() {
            return "an object";
        }
    }
}
