package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.VirtualNetwork;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Processes of release 0.6.0 find and sync with those of this build. In a chain, a released peer dials one peer of this build and is dialled by another, so
 * documents arrive only if both directions work.
 */
@Tag("long")
final class ReleasedPeersTest {
    private static final String CURRENT = Launched.CLASS_PATH;

    /** How small peers link. */
    enum Link {
        TCP,
        WEBSOCKET;

        List<String> listen(String address) {
            if (this == TCP) {
                return List.of("--listen=" + address, "--http=127.0.0.1:0");
            }
            return address.startsWith("127.")
                    ? List.of("--http=" + address)
                    : List.of("--http=" + address, "--plain-http");
        }

        String connect(String address) {
            return "--connect=" + (this == TCP ? "" : "ws://") + address;
        }
    }

    private final List<Node> nodes = new ArrayList<>();
    private VirtualNetwork network;

    /** If set, all nodes run on this host, which has only loopback. */
    private VirtualNetwork.@Nullable Host onlyHost;

    private int orders;

    @TempDir
    Path folder;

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

    private static String released() throws Exception {
        return ReleasedBuild.V0_6_0.classPath();
    }

    /** The IP address of the node that starts next. */
    private String nextIp() {
        return onlyHost == null ? "10.9.0." + (nodes.size() + 1) : "127.0.0.1";
    }

    private Node start(String build, List<String> command) throws Exception {
        VirtualNetwork.Host host = onlyHost;
        if (host == null) {
            host = network.host();
            host.connect("eth0", "shop", nextIp() + "/24");
        }
        nodes.add(new Node("node-" + nodes.size(), host, folder, build, command));
        return nodes.getLast();
    }

    private Node server(String build) throws Exception {
        return start(
                build, List.of("serve", "--http=" + nextIp() + ":4443", "--peer=127.0.0.1:0", "--dev-token=token"));
    }

    private static List<String> peerCommand(List<String> credential) {
        List<String> command = new ArrayList<>(List.of("peer", "--subscribe=SELECT * FROM orders"));
        command.addAll(credential);
        return command;
    }

    private Node peer(String build, List<String> credential, String... options) throws Exception {
        List<String> command = peerCommand(credential);
        command.add("--http=127.0.0.1:0");
        command.addAll(List.of(options));
        return start(build, command);
    }

    /** Three peers, of which each dials the one before it. The second is of the release. */
    private Node[] chain(Link link, List<String> credential) throws Exception {
        List<Node> chain = new ArrayList<>();
        List<String> dial = List.of();
        for (String build : List.of(CURRENT, released(), CURRENT)) {
            String address = nextIp() + ":" + (4040 + nodes.size());
            List<String> command = peerCommand(credential);
            command.addAll(link.listen(address));
            command.addAll(dial);
            chain.add(start(build, command));
            dial = List.of(link.connect(address));
        }
        return chain.toArray(Node[]::new);
    }

    private List<String> sharedKey() throws IOException {
        return List.of("--shared-key=" + Files.writeString(folder.resolve("key.pem"), SharedKey.generatePem()));
    }

    private static List<String> loginAt(Node server) {
        URI url = server.process().url();
        return url.getScheme().equals("https")
                ? List.of("--connect=" + url, "--dev-token=token", "--ca=" + server.caFile())
                : List.of("--connect=" + url, "--dev-token=token");
    }

    /** Sync alone would also work if only one of them could read the other's announcement. */
    private static void assertHearEachOther(Node first, Node second) {
        for (Node node : List.of(first, second)) {
            node.await("a neighbour", () -> node.lan().get("neighbours").equals(Value.of(1)));
        }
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
    void concurrent_edits_of_a_list_merge_through_a_released_relay() throws Exception {
        Node[] chain = chain(Link.TCP, sharedKey());
        String declared = "COLLECTION orders (items LIST)";
        chain[0].execute("INSERT INTO " + declared
                + " DOCUMENTS ({'items': ARRAY {'_id': id} FOR id IN ['a', 'b', 'c', 'd'] END})");
        chain[2].awaitOrders(1);
        chain[1].process().kill();
        for (String edit : List.of(
                "append(items, 'last')", "move(items, 'a', NULL)", "move(items, 'd', 'c')", "delete(items, 'b')")) {
            chain[0].execute("UPDATE " + declared + " SET items = array_" + edit);
        }
        for (String edit : List.of(
                "move(items, 'd', 'a')",
                "prepend('first', items)",
                "update(items, 'a', {'ok': true})",
                "update(items, 'b', {'ok': true})")) {
            chain[2].execute("UPDATE " + declared + " SET items = array_" + edit);
        }
        chain[1].restart();

        Value merged = Json.parse(
                "{'items':['first',{'_id':'d'},{'_id':'c'},'last',{'_id':'a','ok':true}]}".replace('\'', '"'));
        for (Node end : List.of(chain[0], chain[2])) {
            end.await(
                    "the merged list",
                    () -> end.execute("SELECT items FROM " + declared)
                            .getFirst()
                            .equals(merged));
            assertThat(chain[1].execute("SELECT * FROM orders")).isEqualTo(end.execute("SELECT * FROM orders"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void with_a_shared_key_either_release_dials_the_other(Link link) throws Exception {
        Node[] chain = chain(link, sharedKey());
        Node listener = chain[0];

        assertSync(chain);
        assertThat(listener.process().log()).doesNotContain("rejected");

        listener.process().kill();
        listener.restart();
        assertSync(chain);
    }

    @ParameterizedTest
    @EnumSource
    void with_a_login_either_release_dials_the_other_without_their_server(Link link) throws Exception {
        Node server = server(CURRENT);
        Node[] chain = chain(link, loginAt(server));
        assertSync(nodes.toArray(Node[]::new));
        stop(server);

        assertSync(chain);
    }

    @Test
    void logins_cross_releases_in_both_directions() throws Exception {
        onlyHost = network.host();
        Node server = server(released());
        Node recent = peer(CURRENT, loginAt(server));
        assertSync(server, recent);
        stop(server);

        server.upgrade();
        assertSync(server, recent, peer(released(), loginAt(server)));
    }

    @Test
    void peers_with_a_shared_key_find_each_other_on_loopback() throws Exception {
        onlyHost = network.host();
        List<String> key = sharedKey();
        Node old = peer(released(), key, "--lan");
        Node recent = peer(CURRENT, key, "--lan");

        assertSync(old, recent);
        assertHearEachOther(old, recent);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logins_of_either_release_connect_without_their_server(boolean isOnLoopback) throws Exception {
        onlyHost = isOnLoopback ? network.host() : null;
        String released = released();
        Node server = server(released);
        List<String> login = loginAt(server);
        Node ofOldServer = peer(CURRENT, login, "--lan");
        assertSync(server, ofOldServer);
        stop(ofOldServer);
        stop(server);
        server.upgrade();
        Node old = peer(released, login, "--lan");
        Node recent = peer(CURRENT, login, "--lan");
        assertSync(server, old, recent);
        stop(server);

        stop(recent);
        recent.restart();
        assertSync(old, recent);
        assertHearEachOther(old, recent);
        stop(old);
        old.upgrade();
        assertSync(old, recent);
        stop(old);
        ofOldServer.restart();
        assertSync(ofOldServer, recent);
    }
}
