package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes of release 0.2.0, which know neither the challenge nor the secret of a login, find and sync with those of this build. */
@Tag("long")
final class ReleasedPeersTest {
    private static String released;

    private final List<Node> nodes = new ArrayList<>();
    private VirtualNetwork network;
    private int orders;

    @TempDir
    Path folder;

    @BeforeAll
    static void buildRelease(@TempDir Path build) throws Exception {
        released = ReleasedBuild.classPath(build);
    }

    @BeforeEach
    void createNetwork() throws Exception {
        network = new VirtualNetwork();
    }

    @AfterEach
    void close() {
        nodes.forEach(Node::close);
        if (network != null) {
            network.close();
        }
    }

    /** The first node has the address 10.9.0.1, the second 10.9.0.2, and so on. */
    private Node start(String build, List<String> command) throws Exception {
        VirtualNetwork.Host host = network.host();
        host.connect("eth0", "shop", "10.9.0." + (nodes.size() + 1) + "/24");
        nodes.add(new Node("node-" + nodes.size(), host, folder, build, command));
        return nodes.getLast();
    }

    private Node peer(String build, String... options) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("peer", "--http=127.0.0.1:0", "--subscribe=SELECT * FROM orders"));
        command.addAll(List.of(options));
        return start(build, command);
    }

    private void assertSync(Node... peers) throws Exception {
        for (Node peer : peers) {
            peer.execute("INSERT INTO orders DOCUMENTS ({'_id': " + ++orders + "})");
        }
        for (Node peer : peers) {
            peer.awaitOrders(orders);
        }
    }

    private static void stop(Node node) throws Exception {
        assertThat(node.process().terminate(Wait.LIMIT)).isZero();
    }

    @Test
    void with_a_shared_key_either_release_dials_the_other_unless_privacy_is_strict() throws Exception {
        String key = "--shared-key=" + Files.writeString(folder.resolve("key.pem"), SharedKey.generatePem());
        Node listener = peer(Launched.CLASS_PATH, key, "--listen=0.0.0.0:4040");
        Node old = peer(released, key, "--listen=0.0.0.0:4040", "--connect=10.9.0.1:4040");
        assertSync(listener, old, peer(Launched.CLASS_PATH, key, "--connect=10.9.0.2:4040"));
        assertThat(listener.process().log()).doesNotContain("rejected");

        listener.execute("ALTER SYSTEM SET transports_strict_privacy = true");
        stop(old);
        old.restart();
        listener.process().awaitLog("turn transports_strict_privacy off");
    }

    @Test
    void logins_that_either_release_has_issued_or_stored_meet_without_their_server() throws Exception {
        Node server =
                start(released, List.of("serve", "--http=10.9.0.1:4443", "--peer=127.0.0.1:0", "--dev-token=token"));
        String[] login = {"--lan", "--connect=https://10.9.0.1:4443", "--dev-token=token", "--ca=" + server.caFile()};
        Node ofOldServer = peer(Launched.CLASS_PATH, login);
        assertSync(server, ofOldServer);
        stop(ofOldServer);
        stop(server);
        server.upgrade();
        Node old = peer(released, login);
        Node recent = peer(Launched.CLASS_PATH, login);
        assertSync(server, old, recent);
        stop(server);

        stop(recent);
        recent.restart();
        assertSync(old, recent);
        for (Node node : List.of(old, recent)) {
            node.await("a neighbour", () -> node.lan().get("neighbours").equals(Value.of(1)));
        }
        stop(old);
        old.upgrade();
        assertSync(old, recent);
        stop(old);
        ofOldServer.restart();
        assertSync(ofOldServer, recent);
    }
}
