package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.RadioLab.MANUALS;
import static io.ibid.simulation.RadioLab.NOTES;
import static io.ibid.simulation.RadioLab.hasManuals;
import static io.ibid.simulation.RadioLab.transports;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.Connection;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Route;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole databases on the simulated radio. */
class RadioTest {
    private final RadioLab radios = new RadioLab();
    private final Lab lab = radios.lab;

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    @Test
    void a_device_with_internet_carries_the_changes_of_a_radio_chain() {
        SimulatedPeer server = lab.peer(true);
        lab.start(server, List.of());
        MeshLab.database(radios.device(0, NOTES)).sync().connect(server.address());
        radios.device(14, NOTES);
        SimulatedPeer last = radios.device(28, NOTES);
        assertThat(radios.msUntilANoteArrives(last, server)).isLessThan(10_000);
        last.antenna().moveTo(100);
        lab.run(400_000); // all addresses change
        assertThat(transports(last)).isEmpty();
        last.antenna().moveTo(28);
        assertThat(radios.msUntilANoteArrives(server, last)).isLessThan(8_000);
    }

    @Test
    void slow_devices_dial_although_their_clocks_advance_while_they_decide() {
        List<SimulatedPeer> chain =
                List.of(radios.device(0, NOTES), radios.device(14, NOTES), radios.device(28, NOTES));
        chain.forEach(SimulatedPeer::tickAtEachClockRead);
        assertThat(radios.msUntilANoteArrives(chain.getFirst(), chain.getLast()))
                .isLessThan(10_000);
    }

    @Test
    void a_hello_may_be_longer_than_a_bluetooth_frame() {
        SimulatedPeer a = radios.device(0, NOTES);
        SimulatedPeer b = radios.device(5, NOTES);
        Grant grant = new Grant("user".repeat(400), Permissions.ALL, Value.Struct.EMPTY, false, 0, Grant.NEVER);
        a.logIn(grant);
        b.logIn(grant);
        assertThat(radios.msUntilANoteArrives(a, b)).isLessThan(3_000);
    }

    @Test
    void a_transfer_resumes_over_bluetooth_when_the_wifi_falls_silent() {
        SimulatedPeer a = radios.device(0, MANUALS);
        SimulatedPeer b = radios.device(10, MANUALS);
        SimulatedPeer observer = radios.device(20, NOTES);
        lab.run(10_000);
        Route wifi = lab.network.add(new Route("wifi", b.address(), LinkProfile.LAN, 100_000, 2));
        MeshLab.report(a, Candidate.onLan(List.of(wifi.address()), b.peerKey().toString()));
        lab.run(60_000);
        assertThat(linksAsSeenBy(observer, a)).containsExactly("simulated");

        radios.writeManuals(a, 200);
        radios.msUntil(() -> wifi.bytes() > 170_000);
        wifi.setUp(false);
        long before = a.antenna().carriedBytes();
        assertThat(radios.msUntil(() -> hasManuals(b)))
                .as("12 s of silence first")
                .isBetween(12_000L, 22_000L);
        assertThat(a.antenna().carriedBytes() - before).isLessThan(90_000);
        assertThat(linksAsSeenBy(observer, a)).containsExactly("bluetooth");
    }

    private static List<String> linksAsSeenBy(SimulatedPeer observer, SimulatedPeer device) {
        return MeshLab.database(observer).presence().graph().member(device.peerKey()).connections().stream()
                .map(Connection::transport)
                .toList();
    }

    @Test
    void switching_one_transport_off_leaves_the_links_and_dials_of_the_other() {
        SimulatedPeer device = radios.device(0, NOTES);
        radios.device(5, NOTES);
        radios.msUntil(() -> device.antenna().dials() == 1);
        MeshLab.database(device).chooser().disconnect("simulated"::equals, "the LAN is off");
        MeshLab.discover(device, List.of(radios.device(100, NOTES)));
        lab.run(3_000);
        assertThat(transports(device)).containsExactlyInAnyOrder("bluetooth", "simulated");
        assertThat(device.antenna().dials()).isOne();
        device.antenna().setPowered(false);
        assertThat(transports(device)).containsExactly("simulated");
    }

    @Test
    void a_transaction_arrives_although_it_takes_longer_than_any_link_lasts() {
        SimulatedPeer a = radios.device(0, MANUALS);
        SimulatedPeer b = radios.device(5, MANUALS);
        lab.run(5_000);
        radios.writeManuals(a, 150);
        for (int links = 0; !hasManuals(b); links++) {
            assertThat(links).isLessThan(8);
            radios.msUntil(() -> MeshLab.areLinked(a, b));
            lab.run(2_000);
            b.antenna().moveTo(50);
            lab.run(20_000);
            b.antenna().moveTo(5);
        }
    }

    /**
     * A link lasts at most 30 s, and the manuals take 80 s. Each neighbor resumes its own transfer when the newcomer
     * passes again.
     */
    @Test
    @Tag("long")
    void a_first_sync_completes_although_the_device_keeps_walking_from_neighbor_to_neighbor() {
        List<SimulatedPeer> crew = IntStream.rangeClosed(0, 6)
                .mapToObj(i -> radios.device(10.0 * i, MANUALS))
                .toList();
        radios.writeManuals(crew.get(3), 1_500);
        lab.run(600_000);
        assertThat(crew).allMatch(RadioLab::hasManuals);
        SimulatedPeer newcomer = radios.device(0, MANUALS);
        for (int seconds = 0; !hasManuals(newcomer); seconds++) {
            assertThat(seconds).isLessThan(900);
            newcomer.antenna().moveTo(Math.abs(seconds % 120 - 60));
            lab.run(1_000);
        }
    }

    @Test
    void edits_overtake_a_backfill_and_a_photo_in_both_directions() {
        editWhileServing(1);
    }

    @Test
    @Tag("slow")
    void edits_overtake_the_backfills_and_photos_of_three_neighbors() {
        editWhileServing(3);
    }

    @Test
    @Tag("slow")
    void edits_overtake_photos_that_cross_in_both_directions() {
        AttachmentLab attachments = new AttachmentLab(lab);
        SimulatedPeer a = radios.device(0, NOTES, ALL_PHOTOS);
        SimulatedPeer b = radios.device(5, NOTES, ALL_PHOTOS);
        var ofA = attachments.share(a, "a", AttachmentLab.bytes(900_000));
        var ofB = attachments.share(b, "b", AttachmentLab.bytes(900_001));
        lab.run(5_000);
        attachments.fetch(b, ofA);
        lab.run(2_000);
        AttachmentLab.Watched fetch = attachments.fetch(a, ofB);
        for (int edit = 0; edit < 25; edit++) {
            lab.run(1_500);
            assertThat(radios.msUntilANoteArrives(a, b)).isLessThan(1_000);
            assertThat(radios.msUntilANoteArrives(b, a)).isLessThan(1_000);
        }
        assertThat(fetch.completed).isNull();
    }

    private void editWhileServing(int neighbors) {
        AttachmentLab attachments = new AttachmentLab(lab);
        SimulatedPeer hub = radios.device(0, NOTES, ALL_PHOTOS);
        radios.writeManuals(hub, 200);
        var photo = attachments.share(hub, AttachmentLab.bytes(500_000));
        List<SimulatedPeer> readers = IntStream.range(0, neighbors)
                .mapToObj(i -> radios.device(i % 2 == 0 ? 10 : -10, NOTES, ALL_PHOTOS))
                .toList();
        lab.run(20_000);
        readers.forEach(reader -> lab.subscribe(reader, MANUALS));
        List<AttachmentLab.Watched> fetches =
                readers.stream().map(reader -> attachments.fetch(reader, photo)).toList();
        SimulatedPeer reader = readers.getFirst();
        for (int edit = 0; edit < 12; edit++) {
            lab.run(500);
            assertThat(radios.msUntilANoteArrives(hub, reader)).isLessThan(1_000);
            assertThat(radios.msUntilANoteArrives(reader, hub)).isLessThan(1_000);
        }
        assertThat(hasManuals(reader)).isFalse();
        assertThat(fetches).allMatch(fetch -> fetch.completed == null);
        radios.msUntil(() -> hasManuals(reader) && fetches.getFirst().completed != null);
    }

    @Test
    void an_edit_waits_for_an_earlier_transaction_that_it_may_depend_on() {
        SimulatedPeer a = radios.device(0, NOTES, MANUALS);
        SimulatedPeer b = radios.device(5, NOTES, MANUALS);
        lab.run(5_000);
        radios.writeManuals(a, 60);
        assertThat(radios.msUntilANoteArrives(a, b)).isBetween(3_000L, 4_500L);
        assertThat(hasManuals(b)).isTrue();
    }

    @Test
    @Tag("slow")
    void eight_devices_settle_into_one_mesh_with_at_most_four_links_each() {
        devices_in_a_row_settle_into_one_mesh(8, 4);
    }

    @Test
    @Tag("slow")
    void ten_walking_devices_converge_with_little_presence_data() {
        CabinRun.Report report = CabinRun.run(1, 10, 30_000);
        assertThat(report.agreementMs()).isLessThan(30_000);
        assertThat(report.presenceShare()).isBetween(0.001, 0.1);
    }

    @ParameterizedTest
    @CsvSource({"30, 0.1", "30, 2", "20, 7", "12, 14"})
    @Tag("long")
    void devices_in_a_row_settle_into_one_mesh(int count, double spacingMetres) {
        List<SimulatedPeer> devices = IntStream.range(0, count)
                .mapToObj(i -> radios.device(i * spacingMetres, NOTES))
                .toList();
        assertThat(radios.msUntilANoteArrives(devices.getFirst(), devices.getLast()))
                .isLessThan(30_000);
        lab.run(60_000);
        new MeshLab(lab).assertSettles(devices);
        assertThat(devices).allMatch(device -> transports(device).size() <= 4);
    }

    @Test
    @Tag("slow")
    void a_storm_among_radios_keeps_the_invariants() {
        SimulationRun.Report report =
                SimulationRun.run(RunOptions.STORMY.withRadios().plan(20));
        assertThat(report.violation()).isNull();
        assertThat(SimulationRun.run(RunOptions.STORMY.withRadios().plan(20)).frameChecksum())
                .isEqualTo(report.frameChecksum());
    }

    @Test
    @Tag("long")
    void many_storms_among_radios_keep_the_invariants() {
        RunOptions options = RunOptions.STORMY.withRadios();
        for (long seed = 1; seed <= 40; seed++) {
            SimulationRun.Report report = SimulationRun.run((seed % 2 == 0 ? options : options.tiny()).plan(seed));
            assertThat(report.violation()).as("%s", report).isNull();
        }
    }
}
