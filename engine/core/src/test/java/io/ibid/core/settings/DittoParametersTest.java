package io.ibid.core.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.execution.Settings.Setting;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parameters that apps for Ditto set, and that Ibid does not have under that name. */
class DittoParametersTest {
    private static final String OLDER = "mesh_chooser_max_wlan_clients";

    private final Parameters parameters = new Parameters(false, Map.of());

    private static long wlanConnections(Parameters parameters) {
        return parameters.current().get(Catalogue.MESH_CHOOSER_MAX_WLAN_CONNECTIONS);
    }

    @Test
    void an_older_name_is_an_alias_of_the_current_parameter() {
        assertThat(parameters.set(OLDER, Value.of(12)))
                .isEqualTo(new Setting(
                        OLDER, Value.of(12), OLDER + " is an older name of mesh_chooser_max_wlan_connections"));
        assertThat(wlanConnections(parameters)).isEqualTo(12);
        assertThat(parameters.show(OLDER).value()).isEqualTo(Value.of(12));
        parameters.reset(OLDER);
        assertThat(wlanConnections(parameters)).isEqualTo(6);

        assertThat(wlanConnections(new Parameters(false, Map.of("DITTO_MESH_CHOOSER_MAX_WLAN_CLIENTS", "9"))))
                .isEqualTo(9);
        assertThat(wlanConnections(new Parameters(false, Map.of(), Value.Struct.EMPTY.with(OLDER, Value.of(8)))))
                .isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backend_sqlite3_wal_size_threshold_bytes",
                "blob_session_request_timeout_secs",
                "data_sync_enabled",
                "dql_enable_preview_mode",
                "enable_reaper_preferred_hour_scheduling",
                "mesh_chooser_peer_block_time_ms",
                "metrics_exporter_prometheus_http_listener_addr",
                "ngn_sync_enabled",
                "reaper_preferred_hour",
                "replication_session_request_timeout_secs",
                "transport_websocket_connect_timeout",
                "transports_websocket_include_jwt_in_header"
            })
    void a_parameter_of_a_part_that_is_missing_only_warns(String name) {
        String warning = name + " has no effect in this version";
        assertThat(parameters.set(name, Value.TRUE).warning()).isEqualTo(warning);
        assertThat(parameters.show(name)).isEqualTo(new Setting(name, Value.NULL, warning));
        assertThat(parameters.reset(name).value()).isEqualTo(Value.NULL);
        assertThat(Parameters.isSettable(name, Value.TRUE)).isFalse();

        Value.Struct configured = Value.Struct.EMPTY.with(name, Value.TRUE);
        assertThat(Parameters.warnings(configured)).containsExactly(warning);
        assertThat(new Parameters(false, Map.of(), configured).notStandard()).isEmpty();
    }

    @Test
    void a_misspelt_name_and_a_value_that_must_not_be_ignored_are_errors() {
        assertThatThrownBy(() -> parameters.set("transports_strict_privcy", Value.TRUE))
                .hasMessageContaining("did you mean 'transports_strict_privacy'");
        assertThatThrownBy(() -> parameters.set("mesh_chooser_max_wlan", Value.of(3)))
                .hasMessageContaining("did you mean 'mesh_chooser_max_wlan_connections'");
        assertThatThrownBy(() -> parameters.set("data_sync_enabled", Value.FALSE))
                .hasMessageContaining("stop sync");
    }

    @Test
    void the_reference_lists_all_names() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/settings.md"));
        assertThat(DittoParameters.IGNORED_NAMES).allMatch(name -> page.contains("`" + name + "`"));
        assertThat(DittoParameters.IGNORED_PREFIXES).allMatch(prefix -> page.contains("`" + prefix + "…`"));
    }
}
