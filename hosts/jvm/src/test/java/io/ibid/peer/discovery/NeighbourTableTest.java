package io.ibid.peer.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.runtime.sync.LanStatus;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

final class NeighbourTableTest {
    private static final long TTL_MS = 120_000;
    private static final Map<String, SecretKey> KEY = Map.of("key", secret("the shop's key"));

    private long nowMs;
    private int changes;
    private final NeighbourTable table =
            new NeighbourTable(new Membership(peer(0), "shop", 0, KEY), 4000, () -> nowMs, () -> changes++);

    static PeerKey peer(int number) {
        return PeerKey.of(ByteBuffer.allocate(PeerKey.LENGTH).putInt(number).array());
    }

    private static SecretKey secret(String text) {
        return new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), Membership.ALGORITHM);
    }

    private static Discovery.Service service(Membership membership, String... hosts) throws UnknownHostException {
        List<InetAddress> addresses = new ArrayList<>();
        for (String host : hosts) {
            addresses.add(InetAddress.getByName(host));
        }
        return new NeighbourTable(membership, 4040, () -> 0, () -> {}).describe(addresses);
    }

    private static Discovery.Service neighbour(int number, String... hosts) throws UnknownHostException {
        return service(new Membership(peer(number), "shop", 0, KEY), hosts);
    }

    private void hear(Discovery.Service service, long ttlMs) {
        table.onAnnounced("eth0", service.name(), service.attributes(), ttlMs);
    }

    private List<String> addresses() {
        return table.neighbours().stream()
                .flatMap(neighbour -> neighbour.addresses().stream())
                .map(PeerAddress::toString)
                .toList();
    }

    @Test
    void only_peers_with_the_same_credential_database_and_group_are_neighbours() throws Exception {
        hear(neighbour(1, "10.0.0.1"), TTL_MS);
        hear(neighbour(0, "10.0.0.9"), TTL_MS); // this peer, on another interface
        hear(service(new Membership(peer(2), "shop", 0xffff_ffffL, KEY), "10.0.0.2"), TTL_MS);
        hear(service(new Membership(peer(3), "depot", 0, KEY), "10.0.0.3"), TTL_MS);
        hear(service(new Membership(peer(4), "shop", 0, Map.of("key", secret("another"))), "10.0.0.4"), TTL_MS);
        hear(service(new Membership(peer(5), "shop", 0, Map.of("login", secret("a CA"))), "10.0.0.5"), TTL_MS);

        assertThat(table.neighbours())
                .containsExactly(new Neighbour(peer(1), List.of(new PeerAddress("10.0.0.1", 4040))));
        assertThat(table.census()).isEqualTo(new LanStatus.Census(1, List.of(0xffff_ffffL), 1, 2));
        assertThat(table.peersInOtherSyncGroups()).containsExactly(peer(2));
        assertThat(changes).isEqualTo(1);
    }

    @Test
    void an_announcement_without_an_address_makes_no_neighbour() throws Exception {
        hear(neighbour(1), TTL_MS);

        assertThat(table.neighbours()).isEmpty();
    }

    @Test
    void one_secret_in_common_is_enough() throws Exception {
        Map<String, SecretKey> both = new HashMap<>(KEY);
        both.put("login", secret("a CA"));
        hear(service(new Membership(peer(1), "shop", 0, both), "10.0.0.1"), TTL_MS);
        assertThat(addresses()).containsExactly("10.0.0.1:4040");
    }

    @Test
    void two_announcements_of_one_peer_have_nothing_in_common() throws Exception {
        Discovery.Service first = neighbour(0x41424344, "10.0.0.1");
        Discovery.Service second = neighbour(0x41424344, "10.0.0.1");
        String sealed = first.attributes().get("key");

        assertThat(first.name()).matches("[0-9a-f]{16}").isNotEqualTo(second.name());
        assertThat(first.attributes()).containsOnlyKeys("key");
        assertThat(new String(Base64.getUrlDecoder().decode(sealed), StandardCharsets.ISO_8859_1))
                .doesNotContain("shop", "ABCD");
        for (int i = 0; i + 8 <= sealed.length(); i++) {
            assertThat(second.attributes().get("key")).doesNotContain(sealed.substring(i, i + 8));
        }
    }

    @Test
    void addresses_are_listed_in_order_of_preference() throws Exception {
        hear(neighbour(1, "10.0.0.1", "fe80::1"), TTL_MS);
        hear(neighbour(1, "127.0.0.1"), TTL_MS);
        hear(neighbour(1, "10.0.0.2", "fd00::2"), TTL_MS);
        assertThat(addresses())
                .containsExactly(
                        "127.0.0.1:4040",
                        "10.0.0.2:4040",
                        "[fd00:0:0:0:0:0:0:2]:4040",
                        "10.0.0.1:4040",
                        "[fe80:0:0:0:0:0:0:1%eth0]:4040");
    }

    @Test
    void the_longest_announcement_fits_one_string_of_a_txt_record() throws Exception {
        Discovery.Service service =
                neighbour(1, "fd00::1", "fd00::2", "fd00::3", "fd00::4", "fd00::5", "fd00::6", "fd00::7");
        hear(service, TTL_MS);
        assertThat(addresses()).hasSize(6);
        assertThat("login=" + service.attributes().get("key")).hasSizeLessThanOrEqualTo(255);
    }

    @Test
    void many_addresses_crowd_out_neither_the_link_local_one_nor_a_family() throws Exception {
        hear(
                neighbour(
                        1, "10.0.0.1 10.0.0.2 10.0.0.3 10.0.0.4 10.0.0.5 10.0.0.6 fd00::1 fd00::2 fe80::1".split(" ")),
                TTL_MS);
        assertThat(addresses())
                .hasSize(6)
                .startsWith("10.0.0.1:4040")
                .endsWith("[fd00:0:0:0:0:0:0:1]:4040", "[fe80:0:0:0:0:0:0:1%eth0]:4040");
    }

    @Test
    void a_goodbye_needs_only_the_name() throws Exception {
        LanStatus.Census empty = table.census();
        for (Discovery.Service service : List.of(
                neighbour(1, "10.0.0.1"),
                service(new Membership(peer(2), "depot", 0, KEY), "10.0.0.2"),
                service(new Membership(peer(3), "shop", 7, KEY), "10.0.0.3"),
                new Discovery.Service("stranger", 4040, Map.of("key", "x")))) {
            hear(service, TTL_MS);
            assertThat(table.census()).isNotEqualTo(empty);
            table.onAnnounced("eth0", service.name(), Map.of(), 0);
            assertThat(table.census()).isEqualTo(empty);
        }
        assertThat(changes).isEqualTo(2);
    }

    @Test
    void an_announcement_lasts_until_it_is_withdrawn_or_not_repeated() throws Exception {
        Discovery.Service repeated = neighbour(1, "10.0.0.1");
        Discovery.Service withdrawn = neighbour(2, "10.0.0.2");
        hear(repeated, TTL_MS);
        hear(withdrawn, TTL_MS);
        hear(neighbour(3, "10.0.0.3"), Long.MAX_VALUE);
        nowMs = TTL_MS - 1;
        hear(repeated, TTL_MS);
        hear(withdrawn, 0);
        assertThat(addresses()).containsExactlyInAnyOrder("10.0.0.1:4040", "10.0.0.3:4040");
        nowMs = TTL_MS;
        assertThat(addresses()).containsExactly("10.0.0.1:4040");
        assertThat(changes).isEqualTo(4);
    }

    @Test
    void an_altered_announcement_neither_adds_nor_withdraws_a_neighbour() throws Exception {
        Discovery.Service real = neighbour(1, "10.0.0.1");
        hear(real, TTL_MS);
        String sealed = real.attributes().get("key");
        for (int i = 0; i < sealed.length() - 1; i++) {
            String flipped = sealed.substring(0, i) + (sealed.charAt(i) == 'A' ? 'B' : 'A') + sealed.substring(i + 1);
            for (String altered : List.of(flipped, sealed.substring(0, i), sealed.substring(0, i) + "!")) {
                table.onAnnounced("eth0", real.name(), Map.of("key", altered), 0);
                table.onAnnounced("eth1", real.name(), Map.of("key", altered), TTL_MS);
            }
        }
        table.onAnnounced("eth0", "another name", real.attributes(), TTL_MS);

        assertThat(changes).isEqualTo(1);
        assertThat(table.census()).isEqualTo(new LanStatus.Census(1, List.of(), 0, 2));
    }

    @Test
    void a_flood_displaces_no_neighbour() throws Exception {
        hear(neighbour(1, "10.0.0.1"), TTL_MS);
        for (int i = 1; i <= 100; i++) {
            table.onAnnounced("eth0", "forged-" + i, Map.of("key", "x".repeat(100)), TTL_MS);
            hear(service(new Membership(peer(i), "depot", 0, KEY), "10.0.1.1"), TTL_MS);
            hear(service(new Membership(peer(i), "shop", i, KEY), "10.0.1.1"), TTL_MS);
        }
        hear(neighbour(2, "10.0.0.2"), TTL_MS);
        LanStatus.Census census = table.census();
        assertThat(addresses()).containsExactlyInAnyOrder("10.0.0.1:4040", "10.0.0.2:4040");
        assertThat(List.of(
                        census.otherCredentials(),
                        census.otherDatabases(),
                        census.otherSyncGroups().size()))
                .containsOnly(64);

        for (int i = 3; i <= 1_100; i++) {
            hear(neighbour(i, "10.0.2.1"), TTL_MS);
        }
        assertThat(addresses()).hasSize(1_024).contains("10.0.0.1:4040", "10.0.0.2:4040");
    }

    @Test
    void an_unknown_network_is_not_shown_the_port() throws Exception {
        List<InetAddress> elsewhere = List.of(InetAddress.getByName("10.2.0.1"));
        assertThat(table.showPortWith(Set.of("10.0.0.1"))).isFalse();
        assertThat(table.describe(elsewhere).port()).isZero();
        assertThat(table.showPortWith(Set.of("10.0.0.1", "10.2.0.1"))).isTrue();
        assertThat(table.describe(elsewhere).port()).isEqualTo(4000);
    }
}
