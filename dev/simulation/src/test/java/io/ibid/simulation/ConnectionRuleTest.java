package io.ibid.simulation;

import static io.ibid.simulation.MeshLab.EVERYTHING;
import static io.ibid.simulation.MeshLab.SETTLE_MS;
import static io.ibid.simulation.MeshLab.announcement;
import static io.ibid.simulation.MeshLab.areLinked;
import static io.ibid.simulation.MeshLab.database;
import static io.ibid.simulation.MeshLab.discover;
import static io.ibid.simulation.MeshLab.discoverEachOther;
import static io.ibid.simulation.MeshLab.neighbors;
import static io.ibid.simulation.MeshLab.report;
import static io.ibid.simulation.MeshLab.set;
import static io.ibid.simulation.MeshLab.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.CandidateStatus;
import io.ibid.core.mesh.CandidateStatus.State;
import io.ibid.core.mesh.Neighbor;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Route;
import io.ibid.simulation.network.SimulatedNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small meshes of whole databases, which choose their links by the connection rule. */
class ConnectionRuleTest {
    private static final String LAN_LIMIT = "mesh_chooser_max_wlan_connections";
    private static final String OTHER = "SELECT * FROM other";

    private final MeshLab mesh = new MeshLab();
    private final Lab lab = mesh.lab;

    private static List<SimulatedPeer> concat(List<SimulatedPeer> some, SimulatedPeer... more) {
        return Stream.concat(some.stream(), Stream.of(more)).toList();
    }

    // ---- getting connected

    @Test
    void a_peer_without_neighbors_dials_at_once_whichever_key_is_smaller() {
        List<SimulatedPeer> peers = mesh.peers(4, EVERYTHING);
        discover(peers.get(0), List.of(peers.get(1)));
        discover(peers.get(3), List.of(peers.get(2)));
        lab.run(30);
        assertThat(areLinked(peers.get(0), peers.get(1))).isTrue();
        assertThat(areLinked(peers.get(2), peers.get(3))).isTrue();
    }

    @Test
    void dead_addresses_delay_neither_other_sources_nor_for_long_other_addresses() {
        List<SimulatedPeer> peers = mesh.peers(4, EVERYTHING);
        SimulatedPeer rememberer = peers.get(0);
        lab.network.cut(rememberer.address(), "gone");
        database(rememberer).chooser().setCandidates("remembered", List.of(Candidate.onLan(List.of("gone"), "pkA")));
        lab.run(20);
        discover(rememberer, List.of(peers.get(1)));
        lab.run(30);
        assertThat(areLinked(rememberer, peers.get(1))).isTrue();

        SimulatedPeer dialer = peers.get(2);
        lab.network.cut(dialer.address(), "gone");
        report(dialer, Candidate.onLan(List.of("closed", "gone", peers.get(3).address()), ""));
        lab.run(400);
        assertThat(status(dialer).state()).isEqualTo(State.CONNECTED);
        assertThat(status(dialer).address()).isEqualTo(peers.get(3).address());
    }

    @Test
    void eight_peers_form_a_stable_mesh_within_seconds() {
        List<SimulatedPeer> peers = mesh.peers(8, EVERYTHING);
        discoverEachOther(peers);
        lab.run(3_000);
        assertThat(mesh.shape(peers).islands()).isEqualTo(1);
        MeshShape shape = mesh.assertSettles(peers);
        assertThat(shape.maxDegree()).isLessThanOrEqualTo(5);
        assertThat(shape.diameter()).isLessThanOrEqualTo(3);
        mesh.assertDocumentsArrive(peers, peers);
    }

    @Test
    void peers_that_know_only_a_common_list_of_addresses_form_a_sparse_mesh() {
        List<SimulatedPeer> peers = mesh.peers(12, EVERYTHING);
        Candidate[] list = peers.stream()
                .map(peer -> Candidate.onLan(List.of(peer.address()), ""))
                .toArray(Candidate[]::new);
        List<String> warnings = Warnings.of("io.ibid", () -> {
            peers.forEach(peer -> report(peer, list));
            assertThat(mesh.assertSettles(peers).maxDegree()).isLessThanOrEqualTo(5);
        });
        assertThat(warnings).isEmpty();
        assertThat(status(peers.getFirst()).state()).isEqualTo(State.SELF);
    }

    @Test
    void a_key_prefix_is_enough_to_recognize_a_peer_of_the_mesh() {
        List<SimulatedPeer> chain = mesh.peers(3);
        discover(chain.get(1), List.of(chain.get(0), chain.get(2)));
        lab.run(SETTLE_MS);
        report(chain.get(0), Candidate.onLan(List.of(chain.get(2).address()), "pkAg"));
        assertThat(mesh.connectionsDuring(SETTLE_MS)).isZero();
    }

    @Test
    @Tag("slow")
    void a_mesh_heals_a_partition_that_discovery_misses() {
        List<SimulatedPeer> peers = mesh.peers(10, EVERYTHING);
        discoverEachOther(peers);
        lab.run(SETTLE_MS);
        List<SimulatedPeer> left = peers.subList(0, 5);
        List<SimulatedPeer> right = peers.subList(5, 10);
        for (SimulatedPeer a : left) {
            right.forEach(b -> {
                lab.network.cut(a.address(), b.address());
                lab.network.cut(b.address(), a.address());
            });
        }
        lab.run(SETTLE_MS);
        mesh.assertDocumentsArrive(left, left);
        mesh.assertDocumentsArrive(right, right);
        lab.network.healAll();
        mesh.assertDocumentsArrive(peers, peers);
        assertThat(mesh.assertSettles(peers).maxDegree()).isLessThanOrEqualTo(5);
    }

    /** Each peer sees a random earlier one, and a few others; no peer need be seen by those that it sees. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 2, 3})
    void partial_discovery_ends_in_one_quiet_mesh(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        MeshLab slow = new MeshLab(seed == 1 ? Lab.distant() : new Lab());
        List<SimulatedPeer> peers = slow.peers(16, EVERYTHING);
        List<List<SimulatedPeer>> seen = new ArrayList<>();
        for (SimulatedPeer peer : peers) {
            List<SimulatedPeer> others =
                    new ArrayList<>(List.of(peers.get(random.nextInt(Math.max(1, peer.number())))));
            random.ints(random.nextInt(3), 0, peers.size()).forEach(other -> others.add(peers.get(other)));
            seen.add(others);
            discover(peer, others);
        }
        for (int restart = 0; restart < 6; restart++) {
            slow.lab.run(random.nextInt(4_000));
            SimulatedPeer peer = peers.get(random.nextInt(peers.size()));
            peer.die(random.nextBoolean());
            slow.lab.run(random.nextInt(4_000));
            slow.start(peer, EVERYTHING);
            discover(peer, seen.get(peer.number()));
        }
        slow.lab.run(SETTLE_MS);
        assertThat(slow.assertSettles(peers).maxDegree()).isLessThanOrEqualTo(6);
        slow.assertDocumentsArrive(peers, peers);
    }

    @Test
    void a_withdrawn_candidate_keeps_its_link_and_stopped_sync_dials_no_peer() {
        List<SimulatedPeer> pair = mesh.peers(2);
        SimulatedPeer dialer = pair.getFirst();
        database(dialer).sync().stop();
        discover(dialer, pair);
        assertThat(mesh.connectionsDuring(SETTLE_MS)).isZero();
        database(dialer).sync().start();
        lab.run(30);
        report(dialer);
        mesh.assertSettles(pair);
    }

    @Test
    void the_mesh_is_stable_without_multihop_presence() {
        List<SimulatedPeer> peers = mesh.peers(9, EVERYTHING);
        peers.forEach(peer -> set(peer, "presence_use_multihop", Value.of(false)));
        discoverEachOther(peers);
        lab.run(SETTLE_MS);
        MeshShape shape = mesh.shape(peers);
        mesh.assertDocumentsArrive(peers, peers);
        assertThat(mesh.shape(peers)).isEqualTo(shape);
    }

    @Test
    void a_dial_that_is_pending_when_the_lan_is_turned_off_leaves_no_link() {
        List<SimulatedPeer> pair = mesh.peers(2);
        SimulatedPeer dialer = pair.getFirst();
        report(dialer, radio(pair.getLast()));
        lab.run(20);
        report(dialer);
        database(dialer).chooser().disconnectAll("the LAN is off");
        lab.run(1_000);
        assertThat(mesh.shape(pair).islands()).isEqualTo(2);
    }

    @Test
    void a_peer_that_denies_the_connection_is_retried_with_backoff() {
        List<SimulatedPeer> peers = mesh.peers(3, EVERYTHING);
        SimulatedPeer dialer = peers.get(0);
        SimulatedPeer denying = peers.get(1);
        List<Link> denied = new ArrayList<>();
        lab.network.open(denying.address(), new SimulatedNetwork.Port() {
            @Override
            public boolean isUp() {
                return true;
            }

            @Override
            public Link.Handler accepted(Link link) {
                denied.add(link);
                link.close("denied");
                return Lab.process(denying).accepted(link);
            }
        });
        discover(dialer, peers.subList(1, 3));
        lab.run(3_000);
        assertThat(areLinked(dialer, peers.get(2))).isTrue();
        lab.run(SETTLE_MS);
        assertThat(denied).hasSizeBetween(6, 12);
        assertThat(status(dialer).state()).isEqualTo(State.REJECTED);

        lab.network.open(denying.address(), Lab.process(denying));
        mesh.assertSettles(peers);
    }

    // ---- subscriptions

    /** Returns a settled mesh of peers that subscribe to this query. */
    private List<SimulatedPeer> crowd(String query) {
        List<SimulatedPeer> crowd = mesh.peers(12, query);
        discoverEachOther(crowd);
        lab.run(SETTLE_MS);
        return crowd;
    }

    /** The two join at different peers, and discover the others only then. */
    private void joinApart(List<SimulatedPeer> crowd, SimulatedPeer a, SimulatedPeer b) {
        SimulatedPeer accessor = crowd.stream()
                .min(Comparator.comparing(peer -> neighbors(peer).size()))
                .orElseThrow();
        discover(a, List.of(accessor));
        discover(b, List.of(accessor));
        lab.run(SETTLE_MS);
        assertThat(areLinked(a, b)).isFalse();
        discover(a, List.of(accessor, b));
        lab.run(SETTLE_MS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM other | SELECT * FROM c | SELECT * FROM c",
                "SELECT * FROM c WHERE shop = 2 | SELECT * FROM c WHERE shop = 1 | SELECT * FROM c WHERE shop = 1",
                "SELECT * FROM c WHERE shop = 2 | SELECT * FROM c | SELECT * FROM c WHERE shop = 1",
                "SELECT * FROM c WHERE shop = 2 | SELECT * FROM c WHERE shop = 1 | SELECT * FROM c WHERE paid = 1"
            })
    @Tag("slow")
    void two_peers_that_want_the_same_documents_are_not_left_apart_by_others(String queries) {
        String[] crowdAndPair = queries.split(" \\| ");
        List<SimulatedPeer> crowd = crowd(crowdAndPair[0]);
        List<SimulatedPeer> pair = List.of(mesh.peer(crowdAndPair[1]), mesh.peer(crowdAndPair[2]));
        joinApart(crowd, pair.get(0), pair.get(1));
        mesh.assertDocumentsArrive(pair, pair, "shop", 1, "paid", 1);
        mesh.assertSettles(concat(crowd, pair.get(0), pair.get(1)));
    }

    @Test
    void a_peer_that_only_writes_gets_a_link_to_a_subscriber() {
        SimulatedPeer sensor = mesh.peer();
        SimulatedPeer reader = mesh.peer(EVERYTHING);
        joinApart(crowd(OTHER), reader, sensor);
        assertThat(areLinked(sensor, reader)).isFalse();
        mesh.assertDocumentsArrive(List.of(sensor), List.of(reader));
    }

    @Test
    void a_relay_that_subscribes_to_everything_needs_no_bypass_until_it_stops() {
        SimulatedPeer relay = mesh.peer(EVERYTHING);
        List<SimulatedPeer> pair = mesh.peers(2, "SELECT * FROM c WHERE shop = 1");
        joinApart(List.of(relay), pair.get(0), pair.get(1));
        assertThat(areLinked(pair.get(0), pair.get(1))).isFalse();
        lab.unsubscribe(relay, EVERYTHING);
        lab.run(100);
        mesh.assertDocumentsArrive(pair, pair, "shop", 1);
    }

    @Test
    @Tag("slow")
    void interleaved_groups_of_subscribers_each_get_their_documents() {
        List<SimulatedPeer> all = new ArrayList<>();
        for (int i = 0; i < 18; i++) {
            all.add(mesh.peer("SELECT * FROM c WHERE shop = " + i % 6));
        }
        discoverEachOther(all);
        assertThat(mesh.assertSettles(all).maxDegree()).isLessThanOrEqualTo(6);
        for (int shop = 0; shop < 6; shop++) {
            int number = shop;
            List<SimulatedPeer> group =
                    all.stream().filter(peer -> peer.number() % 6 == number).toList();
            mesh.assertDocumentsArrive(group, group, "shop", shop);
        }
    }

    // ---- limits

    @Test
    void a_spoke_retries_a_hub_at_capacity_until_a_link_is_free() {
        SimulatedPeer hub = mesh.peer(EVERYTHING);
        List<SimulatedPeer> spokes = mesh.peers(6, EVERYTHING);
        spokes.forEach(spoke -> discover(spoke, List.of(hub)));
        lab.run(1_000);
        SimulatedPeer seventh = mesh.peer(EVERYTHING);
        discover(seventh, List.of(hub));
        assertThat(mesh.connectionsDuring(120_000)).isBetween(10L, 20L);
        assertThat(status(seventh).state()).isEqualTo(State.AT_CAPACITY);
        assertThat(String.valueOf(status(seventh).failure())).contains("at capacity", LAN_LIMIT);
        assertThat(neighbors(hub)).hasSize(6);

        spokes.getFirst().die(false);
        lab.run(SETTLE_MS);
        mesh.assertDocumentsArrive(List.of(hub), List.of(seventh));
    }

    @Test
    void the_neighbors_of_a_full_hub_free_a_link_for_a_peer_that_sees_only_the_hub() {
        SimulatedPeer hub = mesh.peer(EVERYTHING);
        List<SimulatedPeer> spokes = mesh.peers(6, EVERYTHING);
        spokes.forEach(spoke -> discover(spoke, List.of(hub)));
        lab.run(5_000);
        SimulatedPeer seventh = mesh.peer(EVERYTHING);
        discover(seventh, List.of(hub));
        discoverEachOther(concat(spokes, hub));
        lab.run(SETTLE_MS);
        mesh.assertSettles(concat(spokes, hub, seventh));
    }

    @Test
    void configured_addresses_and_servers_count_in_no_limit() {
        SimulatedPeer server = lab.peer(true);
        mesh.start(server);
        SimulatedPeer hub = mesh.peer(EVERYTHING);
        set(hub, LAN_LIMIT, Value.of(1));
        database(hub).sync().connect(server.address());
        List<SimulatedPeer> spokes = mesh.peers(8, EVERYTHING);
        for (SimulatedPeer spoke : spokes) {
            discover(spoke, List.of(hub));
            database(spoke).sync().connect(hub.address());
        }
        lab.run(5_000);
        SimulatedPeer discovering = mesh.peer(EVERYTHING);
        discover(discovering, List.of(hub));
        mesh.assertSettles(concat(spokes, hub, server, discovering));
        assertThat(neighbors(hub))
                .hasSize(10)
                .filteredOn(Neighbor::isDiscovered)
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void a_lowered_limit_thins_the_mesh_without_splitting_it(int limit) {
        List<SimulatedPeer> peers = mesh.peers(10, EVERYTHING);
        discoverEachOther(peers);
        lab.run(SETTLE_MS);
        peers.forEach(peer -> set(peer, LAN_LIMIT, Value.of(limit)));
        lab.run(200);
        assertThat(mesh.shape(peers).maxDegree()).isLessThanOrEqualTo(limit);
        lab.run(SETTLE_MS);
        assertThat(mesh.assertSettles(peers).maxDegree()).isLessThanOrEqualTo(limit);
    }

    @Test
    void peers_with_different_limits_do_not_flap() {
        List<SimulatedPeer> peers = mesh.peers(10, EVERYTHING);
        peers.subList(0, 5).forEach(peer -> set(peer, LAN_LIMIT, Value.of(2)));
        discoverEachOther(peers);
        lab.run(SETTLE_MS);
        mesh.assertSettles(peers);
    }

    @Test
    void every_forced_candidate_stays_connected() {
        List<SimulatedPeer> others = mesh.peers(6, EVERYTHING);
        discoverEachOther(others);
        lab.run(SETTLE_MS);
        SimulatedPeer forcing = mesh.peer(EVERYTHING);
        report(forcing, others.stream().map(peer -> announcement(peer).forced()).toArray(Candidate[]::new));
        mesh.assertSettles(concat(others, forcing));
        assertThat(database(forcing).chooser().statuses())
                .extracting(CandidateStatus::state)
                .containsOnly(State.CONNECTED);
    }

    // ---- sync groups

    @Test
    void a_sync_group_restricts_only_discovered_links() {
        List<SimulatedPeer> peers = mesh.peers(3, EVERYTHING);
        SimulatedPeer stranger = peers.get(0);
        SimulatedPeer a = peers.get(1);
        SimulatedPeer b = peers.get(2);
        database(stranger).setSyncGroup(0xffff_ffffL);
        lab.write(stranger, transaction -> Lab.insert(transaction, "c", "foreign"));
        discoverEachOther(peers);
        lab.run(SETTLE_MS);
        assertThat(areLinked(a, b)).isTrue();
        assertThat(Lab.knows(a, "c", "foreign") || Lab.knows(b, "c", "foreign")).isFalse();
        assertThat(status(a).state()).isEqualTo(State.OTHER_GROUP);

        database(b).setSyncGroup(0xffff_ffffL);
        lab.run(3_000);
        assertThat(Lab.knows(b, "c", "foreign")).isTrue();
        assertThat(Lab.knows(a, "c", "foreign")).isFalse();

        database(a).sync().connect(stranger.address());
        lab.run(1_000);
        assertThat(Lab.knows(a, "c", "foreign")).isTrue();
    }

    // ---- Bluetooth

    private Candidate radio(SimulatedPeer peer) {
        Route route = new Route("radio of " + peer.address(), peer.address(), LinkProfile.BLUETOOTH_LE, 20_000, 50);
        return new Candidate(
                List.of(lab.network.add(route).address()), peer.peerKey().toString(), LinkProfile.BLUETOOTH_LE, false);
    }

    @Test
    void bluetooth_is_used_only_while_the_lan_is_unavailable() {
        List<SimulatedPeer> pair = mesh.peers(2, EVERYTHING);
        SimulatedPeer a = pair.get(0);
        SimulatedPeer b = pair.get(1);
        report(a, radio(b));
        lab.run(1_000);
        assertThat(neighbors(b)).extracting(Neighbor::profile).containsExactly(LinkProfile.BLUETOOTH_LE);
        report(a, radio(b), announcement(b));
        mesh.assertSettles(pair);
        assertThat(neighbors(b)).extracting(Neighbor::profile).containsExactly(LinkProfile.LAN);
        report(a, radio(b));
        database(b).chooser().disconnectAll("the LAN is off");
        mesh.assertDocumentsArrive(pair, pair);
    }

    @Test
    void bluetooth_links_have_a_limit_of_their_own() {
        SimulatedPeer hub = mesh.peer();
        set(hub, "mesh_chooser_max_active_ble_clients", Value.of(2));
        set(hub, LAN_LIMIT, Value.of(1));
        mesh.peers(3).forEach(spoke -> report(spoke, radio(hub)));
        report(mesh.peer(), announcement(hub));
        lab.run(SETTLE_MS);
        assertThat(neighbors(hub))
                .extracting(Neighbor::profile)
                .containsExactlyInAnyOrder(LinkProfile.BLUETOOTH_LE, LinkProfile.BLUETOOTH_LE, LinkProfile.LAN);
    }

    @Test
    void a_redundant_bluetooth_link_is_avoided_on_request() {
        List<SimulatedPeer> chain = mesh.peers(4);
        SimulatedPeer first = chain.getFirst();
        for (int i = 1; i < chain.size(); i++) {
            discover(chain.get(i), List.of(chain.get(i - 1)));
        }
        report(first, radio(chain.getLast()));
        mesh.assertSettles(chain);
        assertThat(areLinked(first, chain.getLast())).isTrue();

        set(first, "mesh_chooser_avoid_redundant_bluetooth", Value.of(true));
        mesh.assertSettles(chain);
        assertThat(areLinked(first, chain.getLast())).isFalse();

        chain.remove(1).die(false);
        lab.run(SETTLE_MS);
        assertThat(areLinked(first, chain.getLast())).isTrue();
    }
}
