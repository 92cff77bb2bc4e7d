package io.ibid.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.node.ClusterReport.Response;
import io.ibid.cluster.placement.ServerInfo;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressCheckTest {
    private static final ServerInfo GOOD = new ServerInfo("a", "a:1", "http://a", "demo", "1");
    private static final ServerInfo WRONG = new ServerInfo("b", "b:1", "http://b", "demo", "1");

    @Test
    void a_server_that_never_responds_is_named_once_and_one_that_did_is_left_alone() {
        List<ServerInfo> asked = new ArrayList<>();
        AddressCheck check = new AddressCheck(servers -> {
            asked.addAll(servers);
            return servers.stream()
                    .map(server -> new Response(server, Value.Struct.EMPTY, server.equals(WRONG) ? "refused" : null))
                    .toList();
        });
        List<ServerInfo> group = List.of(GOOD, WRONG);

        assertThat(check.run(group)).isEmpty();
        assertThat(check.run(group)).isEmpty();
        assertThat(check.run(group)).singleElement().asString().contains("http://b: refused", "--cluster-address");
        assertThat(check.run(group)).isEmpty();
        assertThat(asked).containsOnlyOnce(GOOD);
    }
}
