package io.ibid.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DevicesHandlerTest {
    private static final String REPORTS = "SELECT device_name, os FROM __small_peer_info";

    @Test
    void metadata_of_the_greatest_depth_hides_no_device(@TempDir Path folder) {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
                RealServer server = new RealServer(folder)) {
            device.sync().start(List.of(), server.database.sync().listening());
            for (int levels : List.of(Nesting.MAX, Nesting.MAX - 1)) {
                String name = "till " + levels;
                String metadata = "{\"a\":".repeat(levels) + "1" + "}".repeat(levels);
                device.mesh().tellServers(true, metadata);
                device.mesh().introduce(JvmMachine.described(name, metadata));

                Wait.until(() -> server.execute(REPORTS).body().contains(name));
                String reports =
                        server.execute("SELECT * FROM __small_peer_info").body();
                assertThat(reports).contains(name, "\"metadata\":" + (levels < Nesting.MAX ? metadata : "{}"));
                assertThat(server.execute("SELECT * FROM system:peers").body()).contains(name);
                assertThat(server.call("GET", "/api/v5/mesh", null).body()).contains(name);
                assertThat(server.call("GET", "/presence", null).body()).contains(name);
            }
        }
    }

    @Test
    void an_offline_device_without_a_report_keeps_its_name() {
        try (OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
                OpenDatabase hub = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            till.mesh().introduce(JvmMachine.described("the till", "{}"));
            hub.mesh().introduce(JvmMachine.described("the hub", "{}"));
            hub.sync().start(List.of("127.0.0.1:0"), List.of());
            till.sync().start(List.of(), hub.sync().listening());
            Wait.until(() -> Json.write(hub.mesh().document(false)).contains("the till"));

            till.sync().stop();

            Wait.until(() -> Json.write(hub.mesh().document(false)).contains("\"offline\""));
            assertThat(Json.write(hub.mesh().document(false))).contains("the till");
        }
    }

    @Test
    void a_device_stays_forgotten_until_it_returns(@TempDir Path folder) {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            String path = "/api/v5/mesh/" + device.peerKey();
            device.mesh().introduce(JvmMachine.described("till", "{}"));
            try (RealServer server = new RealServer(folder)) {
                device.sync().start(List.of(), server.database.sync().listening());
                Wait.until(() -> server.execute(REPORTS).body().contains("till"));
                assertThat(server.call("DELETE", path, null).statusCode()).isEqualTo(409);
                assertThat(server.call("DELETE", "/api/v5/mesh/" + server.database.peerKey(), null)
                                .statusCode())
                        .isEqualTo(409);
                assertThat(server.call("DELETE", "/api/v5/mesh/till", null).body())
                        .contains("invalid peer key");

                device.sync().stop();
                Wait.until(() -> server.call("DELETE", path, null).statusCode() == 200);
            }
            device.execute("INSERT INTO cars DOCUMENTS ({'_id': 'late'})", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                    .close();

            try (RealServer server = new RealServer(folder)) {
                assertThat(server.call("GET", "/api/v5/mesh", null).body())
                        .doesNotContain(device.peerKey().toString());
                assertThat(server.execute(REPORTS).body()).doesNotContain("till");

                device.sync().start(List.of(), server.database.sync().listening());
                Wait.until(() -> server.execute("SELECT * FROM cars").body().contains("late"));
                Wait.until(() -> server.execute(REPORTS).body().contains("till"));
            }
        }
    }
}
