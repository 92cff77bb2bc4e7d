package io.ibid.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.terminal.CellWidth;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

class MeshDrawingTest {
    private static final String SHOP = """
            {"self": "pkA",
             "nodes": [{"peerKey": "pkA", "role": "device", "deviceName": "till-1", "serverHops": 1},
                       {"peerKey": "pkS", "role": "server", "serverHops": 0},
                       {"peerKey": "pkB", "role": "device", "deviceName": "till-2", "serverHops": 2},
                       {"peerKey": "pkC", "role": "device", "deviceName": "NAME", "serverHops": 2},
                       {"peerKey": "pkD", "role": "device", "deviceName": null, "serverHops": 3},
                       {"peerKey": "pkE", "role": "device", "deviceName": "gone", "serverHops": null}],
             "links": [{"from": "pkA", "to": "pkS", "transport": "websocket", "lag": {"documents": 12}},
                       {"from": "pkA", "to": "pkB", "transport": "tls", "lag": {"documents": 0}},
                       {"from": "pkA", "to": "pkC", "transport": "tls", "lag": {"documents": 0}},
                       {"from": "pkB", "to": "pkC", "transport": "tls"},
                       {"from": "pkD", "to": "pkB", "transport": "tls"}]}
            """;

    private static MeshDrawing shop(String name) {
        return new MeshDrawing((Value.Struct) Json.parse(SHOP.replace("NAME", name)));
    }

    @Test
    void the_tree_follows_the_shortest_paths() {
        List<String> lines = shop("till-3").lines(100, 100);
        assertThat(lines.getFirst()).isEqualTo("4 devices and 1 server in the mesh, 5 links; 1 more offline");
        assertThat(lines.subList(3, lines.size()))
                .map(String::stripTrailing)
                .containsExactly(
                        "till-1 (this peer)             direct                pkA",
                        "├─ server           websocket          12 documents  pkS",
                        "├─ till-2           tls        2 hops  in sync       pkB  till-3",
                        "│  └─ pkD           tls        3 hops                pkD",
                        "└─ till-3           tls        2 hops  in sync       pkC  till-2");
    }

    @Test
    void a_hostile_name_cannot_break_the_layout() {
        List<String> lines =
                shop("\\u001b]0;title\\u0007\\n\\u202e" + "店".repeat(500)).lines(70, 100);
        assertThat(lines).hasSize(8).allSatisfy(line -> {
            assertThat(CellWidth.of(line)).isLessThanOrEqualTo(70);
            assertThat(line).doesNotContainPattern("[\\p{Cc}\\p{Cf}]");
        });
    }

    @Test
    void a_mesh_that_does_not_fit_counts_the_rest() {
        assertThat(shop("till-3").lines(100, 6)).hasSize(6).last().asString().startsWith("and 3 more");
    }
}
