package io.ibid.core.settings;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.NearestName;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * The names that apps for Ditto set and that the {@link Catalogue} lacks: an older name of one parameter, and the
 * parameters of parts that Ibid does not have. docs/reference/settings.md lists them. All names are in lower case.
 */
public final class DittoParameters {
    private static final String OLDER_WLAN_NAME = "mesh_chooser_max_wlan_clients";
    private static final String DATA_SYNC_ENABLED = "data_sync_enabled";

    static final List<String> IGNORED_NAMES = List.of(
            "additional_p2p_trusted_ca_certs",
            DATA_SYNC_ENABLED,
            "dql_concurrent_request_limit",
            "dql_enable_preview_mode",
            "dql_use_legacy_projection",
            "enable_reaper_preferred_hour_scheduling",
            "max_query_time",
            "network_enable_ngn",
            "remote_flamegraph_request_enabled");

    /** Ditto has hundreds of parameters that tune these parts, and its releases add and remove some. */
    static final List<String> IGNORED_PREFIXES = List.of(
            "backend_sqlite3_",
            "blob_",
            "doc_id_filter_",
            "doc_sync_",
            "mesh_chooser_",
            "metrics_exporter_",
            "ngn_",
            "reaper_",
            "replication_",
            "sqlite3_",
            "transport_",
            "transports_",
            "udp_");

    private DittoParameters() {}

    /** Returns the name that the parameter has in Ibid, which is the given one unless that is an older name. */
    public static String currentName(String name) {
        return name.equals(OLDER_WLAN_NAME) ? Catalogue.MESH_CHOOSER_MAX_WLAN_CONNECTIONS.name() : name;
    }

    /** Whether the parameter is accepted without effect. A misspelt name of the catalogue is not, despite its prefix. */
    static boolean isIgnored(String name) {
        return Catalogue.find(currentName(name)) == null
                && (IGNORED_NAMES.contains(name)
                        || (IGNORED_PREFIXES.stream().anyMatch(name::startsWith) && !isMisspelt(name)));
    }

    private static boolean isMisspelt(String name) {
        return !NearestName.typo(name, Catalogue.names()).isEmpty()
                || Catalogue.names().stream().anyMatch(known -> known.startsWith(name));
    }

    /** Rejects a value of an ignored parameter if ignoring it would do harm. */
    static void requireHarmless(String name, Value value) {
        if (name.equals(DATA_SYNC_ENABLED) && !value.equals(Value.TRUE)) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    name + " takes only true; to hold documents back, stop sync or set user_collection_sync_scopes");
        }
    }
}
