package io.ibid.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.mesh.MeshDrawing;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.ServerOptions;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cabin of {@code ibid demo --radio}, through its routes. */
@Tag("slow")
class CabinTest {
    private static void post(ApiClient api, String path, String json) {
        api.call("POST", "demo/cabin/" + path, (Value.Struct) Json.parse(json.replace('\'', '"')));
    }

    @Test
    void the_cabin_syncs_over_radio_links_within_range(@TempDir Path folder) {
        String key = DemoServer.newApiKey();
        try (Cabin cabin = new Cabin(folder.resolve("cabin"), SimulatedAir.Physics.FAST);
                ApiClient api =
                        new ApiClient(cabin.start(new ServerOptions("127.0.0.1", 0).operatorKey(key)), null, key)) {
            Attendant purser = cabin.attendants().getFirst();
            Attendant economy = cabin.attendants().getLast();
            assertThat(api.call("GET", "whoami", null).get("isRadioDemo")).isEqualTo(Value.TRUE);

            post(api, "Economy/order", "{'seat': '30A', 'item': 'Tea'}");
            Value id = Wait.until(purser::orders, orders -> !orders.isEmpty())
                    .getFirst()
                    .get("_id");
            post(api, "Purser/serve", "{'id': " + Json.write(id) + "}");
            Wait.until(() -> economy.orders().getFirst().get("served").equals(Value.TRUE));
            Wait.untilAsserted(() -> {
                Value.Struct mesh = api.call("GET", "mesh", null);
                assertThat(new MeshDrawing(mesh).lines(100, 20))
                        .filteredOn(line -> line.contains("bluetooth"))
                        .hasSize(3);
                assertThat(Json.write(mesh))
                        .contains("\"connectionType\":\"Bluetooth\"")
                        .doesNotContain("AccessPoint");
            });

            post(api, "Economy/move", "{'x': 60, 'y': 0.5}");
            Wait.until(() -> economy.graph().connections().isEmpty());

            assertThatThrownBy(() -> post(api, "Economy/move", "{'x': 61, 'y': 0}"))
                    .hasMessageContaining("\"x\" must be a number from 0 to 60");
            assertThatThrownBy(() -> post(api, "Economy/order", "{'seat': 1}")).hasMessageContaining("the strings");
            assertThatThrownBy(() -> post(api, "Economy/serve", "{'id': 'x'}")).hasMessageContaining("no such order");
            assertThatThrownBy(() -> post(api, "Captain/move", "{}")).hasMessageContaining("no attendant Captain");
        }
        assertThat(folder).isEmptyDirectory();
    }
}
