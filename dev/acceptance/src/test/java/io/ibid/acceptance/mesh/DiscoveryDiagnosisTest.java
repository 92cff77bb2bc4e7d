package io.ibid.acceptance.mesh;

import static io.ibid.acceptance.mesh.Fixture.CARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Peers that search the LAN and hear only strangers. They multicast on loopback. */
@Tag("slow")
class DiscoveryDiagnosisTest {
    private final Tuning.Scope impatient =
            Tuning.production().with(SyncThreshold.FIRST_SEARCH_MS, 1).install();
    private final Fixture fixture = new Fixture();
    private final SharedKey key = Fixture.newKey();

    @AfterEach
    void close() throws Exception {
        try (impatient) {
            fixture.close();
        }
    }

    @Test
    void only_the_isolated_peer_reports_strangers() {
        Member till = fixture.lanPeer("till", key, "demo", 0);
        Member kitchen = fixture.lanPeer("kitchen", key, "demo", 0);
        fixture.lanPeer("other key", Fixture.newKey(), "demo", 0).awaitCauses(Cause.OTHER_KEY);
        fixture.lanPeer("other database", key, "other", 0).awaitCauses(Cause.OTHER_DATABASE);
        Member bar = fixture.lanPeer("bar", key, "demo", 7);
        assertThat(bar.awaitCauses(Cause.OTHER_SYNC_GROUP).getFirst()).contains("sync group 7", "(0)");
        till.awaitHealthy(1);
        kitchen.awaitHealthy(1);

        bar.database.sync().setSyncGroup(0);
        bar.awaitCauses();
    }

    @Test
    @Tag("long")
    void a_mesh_of_eight_has_no_finding_also_after_one_has_left() {
        List<Member> peers = IntStream.range(0, 8)
                .mapToObj(i -> fixture.lanPeer("till-" + i, key, "demo", 0))
                .toList();
        peers.forEach(peer -> peer.execute("INSERT INTO cars DOCUMENTS ({'colour': 'blue'})"));
        peers.forEach(peer -> peer.awaitCars(8));
        peers.forEach(Member::awaitCauses);

        peers.getFirst().database.close();
        for (Member peer : peers.subList(1, 8)) {
            Wait.until(() -> peer.database.mesh().graph().others(), others -> others.size() == 6);
            peer.awaitCauses();
        }
    }

    @Test
    void the_lan_without_an_interface() {
        fixture.lanPeer("till", key, "demo", 0, "no-such-interface").awaitCauses(Cause.DISCOVERY_FAILED);
    }

    @Test
    void a_first_login_in_flight_is_no_missing_credential() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Member till = fixture.peer("till").subscribe(CARS);
            till.database.sync().configureLan(LanMode.MDNS, 0);
            till.start("ws://127.0.0.1:" + silent.getLocalPort()).awaitCauses(Cause.CONNECTING);
        }
    }

    @Test
    void the_lan_without_a_credential() {
        Member till = fixture.peer("till").subscribe(CARS);
        till.database.sync().configureLan(LanMode.MDNS, 0);
        till.database.sync().start(List.of(), List.of());
        till.awaitCauses(Cause.NO_CREDENTIAL);
    }
}
