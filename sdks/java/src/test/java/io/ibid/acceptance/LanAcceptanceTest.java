package io.ibid.acceptance;

import static io.ibid.acceptance.Peers.count;
import static io.ibid.acceptance.Peers.insert;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConditionSource;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoTransportCondition;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers on one machine find each other as their transport configuration says. They multicast on loopback only. */
@Tag("slow")
final class LanAcceptanceTest {
    private final String key = SharedKey.generatePem();
    private final List<Ditto> open = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeEach
    void allowLoopback() {
        System.setProperty(InterfaceFilter.PROPERTY, "loopback");
    }

    @AfterEach
    void close() {
        open.forEach(Ditto::close);
        System.clearProperty(InterfaceFilter.PROPERTY);
    }

    private Ditto open(String name, String database, @Nullable String sharedKey) {
        Ditto ditto = DittoFactory.create(Peers.config(database)
                .smallPeersOnlyConnect(sharedKey)
                .persistenceDirectory(directory.resolve(name))
                .build());
        open.add(ditto);
        ditto.sync.registerSubscription("SELECT * FROM orders");
        return ditto;
    }

    private Ditto start(String name, Ditto.UpdateTransportConfig configuration) {
        Ditto ditto = open(name, "shop", key);
        ditto.updateTransportConfig(configuration);
        insert(ditto, "orders", Map.of("_id", name));
        ditto.sync.start();
        return ditto;
    }

    private Ditto start(String name) {
        return start(name, config -> {});
    }

    /** A field of the row {@code lan} in {@code system:transports_info}, as JSON. */
    private static String lan(Ditto ditto, String field) {
        try (DittoQueryResult result = ditto.store.execute("SELECT * FROM system:transports_info WHERE _id = 'lan'")) {
            Value.Struct row =
                    (Value.Struct) Json.parse(result.getItems().getFirst().jsonString());
            return Json.write(((Value.Struct) row.get("value")).get(field));
        }
    }

    private static boolean isAlone(Ditto ditto) {
        return ditto.getPresence().getGraph().getRemotePeers().isEmpty();
    }

    private static void set(Ditto ditto, String parameter, String value) {
        ditto.store.execute("ALTER SYSTEM SET " + parameter + " = " + value).close();
    }

    @Test
    void only_peers_of_the_same_group_connect_on_the_lan() throws Exception {
        Ditto one = start("one");
        Ditto two = start("two");
        Ditto otherGroup = start("group", config -> config.global().syncGroup(7));
        Ditto otherDatabase = open("database", "depot", key);
        Ditto otherKey = open("key", "shop", SharedKey.generatePem());
        otherDatabase.sync.start();
        otherKey.sync.start();

        Wait.until(() -> count(one, "orders") == 2 && count(two, "orders") == 2);
        Wait.until(() -> lan(one, "other_sync_groups").equals("[7]")
                && lan(one, "other_databases").equals("1")
                && !lan(one, "other_credentials").equals("0"));
        assertThat(lan(one, "state")).isEqualTo("\"on\"");
        assertThat(lan(one, "neighbours")).isEqualTo("1");
        assertThat(lan(one, "interfaces")).contains("\"hears_itself\":true");
        assertThat(List.of(otherGroup, otherDatabase, otherKey))
                .allMatch(other -> lan(other, "neighbours").equals("0") && isAlone(other));

        otherGroup.updateTransportConfig(config -> config.global().syncGroup(0));
        Wait.until(() -> count(otherGroup, "orders") == 3);
    }

    @Test
    void the_lan_is_switched_off_and_on_while_sync_runs() throws Exception {
        Ditto one = start("one");
        Ditto two = start("two");
        Wait.until(() -> count(two, "orders") == 2);

        two.updateTransportConfig(config -> config.peerToPeer().lan().isEnabled(false));
        assertThat(lan(two, "state")).isEqualTo("\"disabled\"");
        assertThat(lan(two, "port")).isEqualTo("0");
        Wait.until(() -> isAlone(one) && lan(one, "neighbours").equals("0"));
        insert(one, "orders", Map.of("_id", "later"));

        two.updateTransportConfig(config -> config.peerToPeer().lan().isEnabled(true));
        Wait.until(() -> count(two, "orders") == 3);
        two.sync.stop();
        Wait.until(() -> lan(one, "neighbours").equals("0"));
    }

    @Test
    void neighbours_reconnect_after_a_restart_without_multicast() throws Exception {
        Ditto one = start("one");
        Ditto two = start("two");
        Wait.until(() -> count(one, "orders") == 2 && count(two, "orders") == 2);
        String port = lan(one, "port");
        one.close();
        two.close();

        System.setProperty(InterfaceFilter.PROPERTY, "no-such-interface");
        Ditto oneAgain = start("one");
        Ditto twoAgain = start("two");
        insert(oneAgain, "orders", Map.of("_id", "later"));
        Wait.until(() -> count(twoAgain, "orders") == 3);
        assertThat(lan(oneAgain, "state")).isEqualTo("\"no_interface\"");
        assertThat(lan(oneAgain, "port")).isEqualTo(port);
    }

    @Test
    void without_mdns_a_fixed_port_and_a_list_of_peers_connect_them() throws Exception {
        Ditto.UpdateTransportConfig noMdns = config -> config.peerToPeer().lan().mdnsEnabled(false);
        Ditto one = start("one", noMdns);
        Ditto two = start("two", noMdns);
        assertThat(lan(one, "state")).isEqualTo("\"disabled\"");
        int port = FreePort.choose();

        set(one, "TCP_SERVER_BIND_MDNS_SERVER_PORT", String.valueOf(port));
        set(two, "TRANSPORTS_DISCOVERED_PEERS", "[{'address': 'tcp://127.0.0.1:" + port + "', 'type': 'force'}]");
        Wait.until(() -> count(one, "orders") == 2 && count(two, "orders") == 2);

        two.updateTransportConfig(config -> config.peerToPeer().lan().isEnabled(false));
        Wait.until(() -> isAlone(one));
    }

    @Test
    void a_taken_port_is_reported_until_a_retry_binds_it() throws Exception {
        Map<DittoConditionSource, DittoTransportCondition> conditions = new ConcurrentHashMap<>();
        Ditto ditto = open("one", "shop", key);
        ditto.observeTransportConditions(event -> conditions.put(event.source(), event.condition()));
        String port;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = String.valueOf(taken.getLocalPort());
            set(ditto, "tcp_server_bind_mdns_server_port", port);
            ditto.sync.start();
            assertThat(lan(ditto, "error")).contains("cannot listen on 127.0.0.1:" + port);
            Wait.until(() -> conditions.get(DittoConditionSource.Mdns) == DittoTransportCondition.MdnsFailure);
        }
        Wait.until(() -> conditions.get(DittoConditionSource.Mdns) == DittoTransportCondition.Ok);
        assertThat(lan(ditto, "port")).isEqualTo(port);
    }

    @Test
    void a_peer_without_a_credential_opens_no_port() {
        Ditto ditto = open("one", "shop", null);
        set(ditto, "tcp_server_bind_mdns_server_port", "4041");
        ditto.sync.start();
        assertThat(lan(ditto, "state")).isEqualTo("\"no_credential\"");
        assertThat(lan(ditto, "port")).isEqualTo("0");
        assertThat(lan(ditto, "interfaces")).isEqualTo("[]");
    }
}
