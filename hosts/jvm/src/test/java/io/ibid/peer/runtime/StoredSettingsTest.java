package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.syntax.SchemaParser;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.statement.StoredSettings;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.LogLines;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredSettingsTest {
    @TempDir
    private Path folder;

    private OpenDatabase server() {
        return OpenDatabase.open(DatabaseOptions.server(folder, "t").under(Map.of("DITTO_TOMBSTONE_TTL_HOURS", "100")));
    }

    private static String run(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return Json.write(execution.rest().getFirst().value());
        }
    }

    @Test
    void a_server_keeps_what_was_set_over_the_environment_until_it_is_reset() {
        try (OpenDatabase database = server()) {
            run(database, "ALTER SYSTEM SET TOMBSTONE_TTL_HOURS = 5");
            run(database, "ALTER SYSTEM SET user_collection_sync_scopes = {drafts: 'LocalPeerOnly'}");
            run(database, "ALTER SYSTEM SET sync_batch_window_ms = 1");
            assertThatThrownBy(() -> run(database, "ALTER SYSTEM SET tombstone_ttl_hours = 0"))
                    .hasMessageContaining("from 1");
        }
        try (OpenDatabase database = server()) {
            assertThat(run(database, "SHOW tombstone_ttl_hours")).endsWith(":5}");
            assertThat(run(database, "SHOW sync_batch_window_ms")).endsWith(":20}");
            assertThat(run(database, "ALTER SYSTEM RESET tombstone_ttl_hours")).endsWith(":100}");
        }
        try (OpenDatabase database = server()) {
            assertThat(run(database, "SHOW tombstone_ttl_hours")).endsWith(":100}");
            assertThat(run(database, "SHOW user_collection_sync_scopes")).contains("drafts");
        }
    }

    @Test
    void invalid_stored_settings_are_ignored_until_a_reset_removes_them() {
        try (OpenDatabase database = server()) {
            database.localState().put("settings", "a_parameter_of_another_version", Value.of(1));
            database.localState().put("settings", "days_between_reaping", Value.of("daily"));
            run(database, "ALTER SYSTEM SET dql_strict_mode = true");
        }
        try (OpenDatabase database = server()) {
            assertThat(run(database, "SHOW days_between_reaping")).endsWith(":1}");
            assertThat(run(database, "SHOW dql_strict_mode")).endsWith(":true}");
            run(database, "ALTER SYSTEM RESET ALL");
            assertThat(database.localState().list("settings")).isEmpty();
        }
    }

    @Test
    void a_stored_schema_overrides_the_configured_one_with_a_short_warning() {
        DatabaseOptions options = DatabaseOptions.server(folder, "t")
                .withParameters(Value.Struct.of(Map.of("schema", Value.of("COLLECTION configured (a STRING)"))));
        try (OpenDatabase database = OpenDatabase.open(options)) {
            run(database, "ALTER SYSTEM SET schema = 'COLLECTION stored (a STRING)" + " ".repeat(10_000) + "'");
        }
        try (LogLines log = new LogLines(StoredSettings.class.getName());
                OpenDatabase database = OpenDatabase.open(options)) {
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("RESET schema")
                    .hasSizeLessThan(1000);
            assertThat(run(database, "SHOW schema")).contains("stored");
            assertThat(run(database, "ALTER SYSTEM RESET schema")).contains("configured");
        }
    }

    @Test
    void a_device_stores_nothing() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(folder, "t"))) {
            run(database, "ALTER SYSTEM SET dql_strict_mode = true");
            assertThat(database.localState().list("settings")).isEmpty();
        }
    }

    @Test
    void a_server_keeps_the_longest_schema() {
        String definition = "COLLECTION c (name STRING)";
        String longest = definition + " ".repeat(SchemaParser.BYTES_MAX - definition.length());
        try (OpenDatabase database = server()) {
            run(database, "ALTER SYSTEM SET schema = '" + longest + "'");
        }
        try (OpenDatabase database = server()) {
            String misspelt = "SELECT COUNT(nmae) AS n FROM c";
            assertThatThrownBy(() -> run(database, misspelt)).hasMessageContaining("did you mean name?");

            run(database, "ALTER SYSTEM RESET schema");
            assertThat(run(database, misspelt)).endsWith(":0}");
        }
    }
}
