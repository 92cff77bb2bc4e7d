package io.ibid.simulation;

import static io.ibid.core.threshold.TransportThreshold.DECLINED_MS;
import static io.ibid.core.threshold.TransportThreshold.DETOUR_HOPS;
import static io.ibid.core.threshold.TransportThreshold.DIAL_STAGGER_MS;
import static io.ibid.core.threshold.TransportThreshold.SOURCE_CANDIDATES;
import static io.ibid.core.threshold.TransportThreshold.SUMMARY_TOPICS;
import static io.ibid.simulation.MeshLab.SETTLE_MS;
import static io.ibid.simulation.MeshLab.areLinked;
import static io.ibid.simulation.MeshLab.database;
import static io.ibid.simulation.MeshLab.discover;
import static io.ibid.simulation.MeshLab.report;
import static io.ibid.simulation.MeshLab.set;
import static io.ibid.simulation.MeshLab.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.IdSet;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rights;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.CandidateStatus.State;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.Presence;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.mesh.SubscriptionSummary;
import io.ibid.core.mesh.Topic;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Crosses every threshold of the connection rule. */
class ChooserThresholdTest {
    private static final String LAN_LIMIT = "mesh_chooser_max_wlan_connections";

    @Test
    void both_sides_of_every_threshold_give_the_right_result() {
        Tuning tiny = Tuning.production()
                .with(SUMMARY_TOPICS, 2)
                .with(TransportThreshold.SUMMARY_RULE_TERMS, 3)
                .with(TransportThreshold.RECORD_RIGHTS, 2)
                .with(TransportThreshold.REMEMBERED_LOSSES, 3)
                .with(SOURCE_CANDIDATES, 3)
                .with(DIAL_STAGGER_MS, 50)
                .with(DETOUR_HOPS, 3)
                .with(DECLINED_MS, 100_000);
        try (Tuning.Scope scope = tiny.install()) {
            aLongSummaryLosesItsFiltersFirst();
            longRulesAreComparedOnlyAsAWhole();
            aRecordHasRoomForTheRightsOfSomeNeighbors();
            theLatestLostLinksAreRememberedForAWhile();
            surplusCandidatesAreIgnored();
            aSilentAddressHoldsBackTheNextForAMoment();
            backoffGrowsUntilALinkLasts();
            aLinkWithALongDetourStays();
            aDeclinedShortcutIsOfferedAgainLater();
        }
        assertThat(tiny.coverage().gaps(ThresholdGroup.CHOOSER.members())).isEmpty();
    }

    private static void aLongSummaryLosesItsFiltersFirst() {
        Topic first = Topic.filtered("c", 1);
        Topic second = Topic.filtered("c", 2);
        assertThat(SubscriptionSummary.of(List.of(first, second, Topic.offered("c")))
                        .relays(second))
                .isTrue();
        SubscriptionSummary cut = SubscriptionSummary.of(List.of(first, second, Topic.whole("d")));
        assertThat(cut.relays(second)).isFalse();
        assertThat(cut.subscribesTo("c") && cut.subscribesToAllOf("d")).isTrue();
    }

    private static Permissions ofShops(String shops) {
        return SimulatedAuthority.permit("c", "_id.shop IN " + shops, "_id.shop IN " + shops);
    }

    private static void longRulesAreComparedOnlyAsAWhole() {
        int c = Topic.whole("c").collection();
        IdSet first = Rights.of(ofShops("[1]")).read().of(c).getFirst();
        assertThat(Rights.of(ofShops("[1, 2, 3]")).mayRelay(c, first)).isTrue();
        Rights many = Rights.of(ofShops("[1, 2, 3, 4]"));
        assertThat(many.mayRelay(c, first)).isFalse();
        assertThat(many.read().of(c))
                .singleElement()
                .matches(ids -> many.mayRelay(c, ids) && !ids.isDisjointFrom(first));

        Rights wide = Rights.of(Permissions.parse("""
                {"read": {"queriesByCollection": {"a": ["true"], "b": ["true"], "c": ["true"], "d": ["true"], "e": ["true"]}}}
                """));
        assertThat(wide.read().of(c)).containsExactly(IdSet.ALL);
        assertThat(wide.read().of(Topic.whole("e").collection()))
                .singleElement()
                .isNotEqualTo(IdSet.ALL);
    }

    /** A hub with configured links to devices that have these permissions. Returns the hub last. */
    private static List<SimulatedPeer> star(MeshLab mesh, Permissions... spokes) {
        List<SimulatedPeer> peers = mesh.peers(spokes.length + 1);
        for (int i = 0; i < peers.size(); i++) {
            peers.get(i).logIn(new Grant("user", spokes[i % spokes.length], Value.Struct.EMPTY, false, 1, Grant.NEVER));
        }
        peers.subList(0, spokes.length)
                .forEach(spoke -> database(spoke).sync().connect(peers.getLast().address()));
        mesh.lab.run(SETTLE_MS);
        return peers;
    }

    private static void aRecordHasRoomForTheRightsOfSomeNeighbors() {
        List<SimulatedPeer> peers = star(new MeshLab(), ofShops("[1]"), ofShops("[2]"), ofShops("[3]"));
        PresenceGraph graph = database(peers.getFirst()).presence().graph();
        assertThat(Objects.requireNonNull(graph.member(peers.getLast().peerKey()))
                        .connections())
                .extracting(Connection::rights)
                .containsExactly(null, Rights.of(ofShops("[2]")), null);
    }

    private static void theLatestLostLinksAreRememberedForAWhile() {
        MeshLab mesh = new MeshLab();
        List<SimulatedPeer> peers = star(mesh, Permissions.ALL, Permissions.ALL, Permissions.ALL);
        Presence hub = database(peers.getLast()).presence();
        assertThat(hub.history().isNew(peers.getFirst().peerKey())).isFalse();
        for (SimulatedPeer spoke : peers.subList(0, 3)) {
            database(spoke).sync().stop();
            mesh.lab.run(1_000);
            assertThat(hub.history().withLostLinks(hub.graph()).member(spoke.peerKey()))
                    .isNotNull();
        }
        assertThat(hub.history()
                        .withLostLinks(hub.graph())
                        .member(peers.getFirst().peerKey()))
                .isNull();
        mesh.lab.run(TransportThreshold.RECONNECT_MS.value());
        assertThat(hub.history().withLostLinks(hub.graph())).isEqualTo(hub.graph());

        database(peers.getFirst()).sync().start();
        mesh.lab.run(1_000);
        assertThat(hub.history().isNew(peers.getFirst().peerKey())).isTrue();
    }

    private static void surplusCandidatesAreIgnored() {
        SimulatedPeer peer = new MeshLab().peer();
        report(
                peer,
                IntStream.range(0, 4)
                        .mapToObj(i -> Candidate.onLan(List.of("host-" + i), ""))
                        .toArray(Candidate[]::new));
        assertThat(database(peer).chooser().statuses()).hasSize(3);
    }

    private static void aSilentAddressHoldsBackTheNextForAMoment() {
        MeshLab mesh = new MeshLab();
        SimulatedPeer a = mesh.peer();
        SimulatedPeer b = mesh.peer();
        mesh.lab.network.cut(a.address(), "silent");
        report(a, Candidate.onLan(List.of("silent", b.address()), ""));
        assertThat(mesh.connectionsDuring(50)).isZero();
        assertThat(mesh.connectionsDuring(20)).isEqualTo(1);
    }

    private static void backoffGrowsUntilALinkLasts() {
        MeshLab mesh = new MeshLab();
        SimulatedPeer a = mesh.peer();
        SimulatedPeer b = mesh.peer();
        set(b, LAN_LIMIT, Value.of(0));
        discover(a, List.of(b));
        assertThat(mesh.connectionsDuring(SETTLE_MS)).isBetween(9L, 12L);
        mesh.lab.run(SETTLE_MS);
        assertThat(mesh.connectionsDuring(4 * SETTLE_MS)).isBetween(4L, 6L);
        set(b, LAN_LIMIT, Value.of(1));
        mesh.lab.run(2 * SETTLE_MS + 1_000);
        assertThat(status(a).state()).isEqualTo(State.CONNECTED);
        mesh.lab.network.resetOne();
        assertThat(mesh.connectionsDuring(100)).isEqualTo(1);
    }

    @Test
    void backoff_does_not_grow_on_a_link_that_works_between_its_breaks() {
        MeshLab mesh = new MeshLab();
        SimulatedPeer a = mesh.peer();
        discover(a, List.of(mesh.peer()));
        for (int i = 0; i < 15; i++) {
            mesh.lab.run(9_500);
            mesh.lab.network.resetOne();
            assertThat(mesh.connectionsDuring(500)).as("after break %d", i).isEqualTo(1);
        }
    }

    /** The first peer is full, and has the only discovered link of a ring. */
    private static void aLinkWithALongDetourStays() {
        for (int size = 4; size <= 5; size++) {
            MeshLab mesh = new MeshLab();
            List<SimulatedPeer> ring = configuredChain(mesh, size);
            set(ring.getFirst(), LAN_LIMIT, Value.of(1));
            discover(ring.getLast(), List.of(ring.getFirst()));
            mesh.lab.run(SETTLE_MS);
            assertThat(areLinked(ring.getFirst(), ring.getLast())).isEqualTo(size == 5);
        }
    }

    private static void aDeclinedShortcutIsOfferedAgainLater() {
        MeshLab mesh = new MeshLab();
        List<SimulatedPeer> chain = configuredChain(mesh, 4);
        set(chain.getFirst(), LAN_LIMIT, Value.of(0));
        discover(chain.getLast(), List.of(chain.getFirst()));
        assertThat(mesh.connectionsDuring(90_000)).isEqualTo(1);
        set(chain.getFirst(), LAN_LIMIT, Value.of(6));
        mesh.lab.run(SETTLE_MS);
        assertThat(areLinked(chain.getFirst(), chain.getLast())).isTrue();
    }

    private static List<SimulatedPeer> configuredChain(MeshLab mesh, int size) {
        List<SimulatedPeer> chain = mesh.peers(size);
        for (int i = 1; i < size; i++) {
            database(chain.get(i)).sync().connect(chain.get(i - 1).address());
        }
        mesh.lab.run(5_000);
        return chain;
    }
}
