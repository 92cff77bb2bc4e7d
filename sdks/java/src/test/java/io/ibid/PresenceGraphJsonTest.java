package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.value.Value;
import io.ibid.runtime.device.Device;
import io.ibid.runtime.sync.PresenceJson;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tools draw the mesh from this JSON, so its keys, their order and its placeholders for unknown values must not change.
 */
class PresenceGraphJsonTest {
    private static final String TILL = "pkA7j6GkrL2QC3iP8fhSTM__HdKj1skX5ACa9gT71AbbcC";
    private static final String KITCHEN = "pkAsz3qHvlyhbqwAiSPaseKLgSMQWqPM2ZGHBSIspdOnzG";

    @Test
    void a_link_between_remote_peers_has_the_type_of_its_radio() {
        assertRemoteLink("bluetooth", DittoConnectionType.BLUETOOTH, "Bluetooth");
        assertRemoteLink("wifi-aware", DittoConnectionType.P2PWIFI, "P2PWiFi");
    }

    private static void assertRemoteLink(String transport, DittoConnectionType type, String jsonName) {
        List<Connection> links = List.of(new Connection(PeerKey.parse(TILL), transport));
        PresenceGraph mesh = new PresenceGraph(
                false, List.of(), List.of(new PresenceGraph.Member(PeerKey.parse(KITCHEN), null, false, links, null)));
        DittoPresenceGraph graph = graph("observer", new PeerDescription("", "", "", "{}"), mesh);
        assertThat(graph.getRemotePeers())
                .flatMap(DittoPeer::getConnections)
                .extracting(DittoConnection::getConnectionType)
                .containsExactly(type);
        assertThat(graph.toJson()).contains("\"connectionType\":\"" + jsonName + "\"");
    }

    @Test
    void the_graph_reads_as_the_golden_file() throws Exception {
        PresenceGraph mesh = new PresenceGraph(
                false,
                List.of(new Connection(PeerKey.parse(KITCHEN), "tcp")),
                List.of(new PresenceGraph.Member(
                        PeerKey.parse(KITCHEN),
                        new PeerDescription("kitchen", "", "", "{}"),
                        false,
                        List.of(new Connection(PeerKey.parse(TILL), "tcp")),
                        null)));
        DittoPresenceGraph graph =
                graph(TILL, new PeerDescription("till-1", "Linux", "0.1.0", "{\"role\":\"till\"}"), mesh);
        try (InputStream golden = PresenceGraphJsonTest.class.getResourceAsStream("/presence-graph.json")) {
            assertThat(graph.toJson() + "\n").isEqualTo(new String(golden.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static DittoPresenceGraph graph(String key, PeerDescription self, PresenceGraph mesh) {
        return DittoPresenceGraph.of(new Device.Graph(
                new PresenceJson.Peer(key, self, Value.Struct.EMPTY, mesh.hasServer(), mesh.connections()),
                PresenceJson.others(mesh, peer -> Value.Struct.EMPTY, 0)));
    }
}
