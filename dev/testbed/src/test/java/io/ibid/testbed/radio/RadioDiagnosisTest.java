package io.ibid.testbed.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.radio.RadioMode;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.sdk.PublicRadio;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.radio.RadioStatus;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testbed.radio.SimulatedAir.Physics;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoRadio.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code system:sync_diagnosis} and the other system collections say about radios. */
@Tag("slow")
class RadioDiagnosisTest {
    private static final SharedKey KEY = SharedKey.parse(SharedKey.generatePem());

    /** An adapter is full with one link. */
    private final SimulatedAir air = new SimulatedAir(new Physics(15, 0, 1, 10_000_000, 20));

    private final List<OpenDatabase> peers = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        peers.forEach(OpenDatabase::close);
        air.close();
    }

    private OpenDatabase open(SharedKey key) {
        OpenDatabase peer = OpenDatabase.open(DatabaseOptions.peer(folder.resolve("peer" + peers.size()), "cabin")
                .sharing(key));
        peers.add(peer);
        peer.subscribe("SELECT * FROM orders", Value.Struct.EMPTY);
        peer.sync().setRadioEnabled(RadioKind.BLUETOOTH, true);
        return peer;
    }

    private OpenDatabase start(SimulatedAdapter adapter, SharedKey key) {
        OpenDatabase peer = open(key);
        peer.sync().setRadio(PublicRadio.adapt(adapter));
        peer.sync().start(List.of(), List.of());
        return peer;
    }

    private static List<Value.Struct> rows(OpenDatabase peer, String source) {
        try (Execution result =
                peer.execute("SELECT * FROM system:" + source, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return result.rest().stream().map(ResultRow::value).toList();
        }
    }

    private static List<String> column(List<Value.Struct> rows, String field) {
        return rows.stream()
                .map(row -> row.get(field) instanceof Value.Text text ? text.value() : Json.write(row.get(field)))
                .toList();
    }

    private static List<Value.Struct> awaitCauses(OpenDatabase peer, String... causes) {
        return Wait.until(
                () -> rows(peer, "sync_diagnosis"),
                rows -> column(rows, "cause").equals(List.of(causes)));
    }

    private static void awaitHealthy(OpenDatabase peer) {
        Wait.until(() -> !peer.mesh().graph().connections().isEmpty());
        awaitCauses(peer);
    }

    @Test
    void each_problem_of_a_driver_is_a_finding_in_the_driver_s_words() {
        SimulatedAdapter adapter = air.add(0, 0);
        OpenDatabase peer = start(adapter, KEY);
        Map<Problem.Kind, String> causes = Map.of(
                Problem.Kind.NO_ADAPTER, "no_radio_adapter",
                Problem.Kind.SWITCHED_OFF, "radio_off",
                Problem.Kind.NO_SCAN_PERMISSION, "radio_not_permitted",
                Problem.Kind.NO_ADVERTISE_PERMISSION, "radio_not_permitted",
                Problem.Kind.UNAVAILABLE, "radio_unavailable",
                Problem.Kind.UNSTABLE_LINKS, "radio_unstable",
                Problem.Kind.TRACKABLE, "radio_trackable");
        String aboutAdapter = "sync_diagnosis WHERE cause != 'connecting' AND cause != 'out_of_range'";
        for (Problem.Kind kind : Problem.Kind.values()) {
            adapter.setProblems(
                    List.of(new Problem(kind, "A is wrong.", "Fix A."), new Problem(kind, "B is wrong.", "Fix B.")));
            List<Value.Struct> findings = Wait.until(() -> rows(peer, aboutAdapter), rows -> !rows.isEmpty());
            assertThat(column(findings, "cause")).containsOnly(causes.get(kind));
            assertThat(column(findings, "message")).containsExactly("A is wrong.", "B is wrong.");
            assertThat(column(findings, "remedy")).containsExactly("Fix A.", "Fix B.");

            adapter.setProblems(List.of());
            Wait.until(() -> rows(peer, aboutAdapter), List::isEmpty);
        }
    }

    @Test
    void the_diagnosis_follows_the_state_of_the_radio() {
        SimulatedAdapter adapter = air.add(0, 0);
        OpenDatabase peer = start(adapter, KEY);
        awaitHealthy(start(air.add(5, 0), KEY));
        awaitHealthy(peer);

        Wait.untilAsserted(
                () -> assertThat(column(rows(peer, "sync_peers"), "transport")).containsExactly("bluetooth"));
        peer.execute(
                        "ALTER SYSTEM SET system_info_sample_interval_secs = 1",
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD)
                .close();
        Wait.untilAsserted(() -> assertThat(
                        column(rows(peer, "system_info WHERE `key` LIKE 'connections%' AND `value` = 1"), "key"))
                .containsExactly("connections_bluetooth"));
        assertThat(column(rows(peer, "transports_info WHERE `value`.state = 'on'"), "_id"))
                .containsExactly("bluetooth");

        adapter.setProblems(List.of(new Problem(Problem.Kind.TRACKABLE, "Privacy is off.", "Turn it on.")));
        awaitCauses(peer, "radio_trackable");
        adapter.setPowered(false);
        awaitCauses(peer, "radio_off");
    }

    @Test
    void a_missing_driver_is_a_finding_only_if_the_radio_was_requested() {
        OpenDatabase desktop = open(KEY);
        desktop.sync().radio(RadioKind.BLUETOOTH).configure(RadioMode.IF_AVAILABLE, Radio.Settings.DEFAULT);
        desktop.sync().start(List.of("127.0.0.1:0"), List.of());
        Wait.until(() -> desktop.sync().radioStatuses().getFirst().state() == RadioStatus.State.NO_DRIVER);
        assertThat(rows(desktop, "sync_diagnosis")).isEmpty();

        desktop.sync().setRadioEnabled(RadioKind.BLUETOOTH, true);
        awaitCauses(desktop, "no_radio_driver");
    }

    @Test
    void a_radio_needs_a_credential() {
        assertThat(column(awaitCauses(start(air.add(0, 0), null), "no_credential"), "address"))
                .containsExactly("bluetooth");
    }

    @Test
    @Tag("long")
    void the_diagnosis_follows_who_is_in_range() {
        OpenDatabase peer = start(air.add(0, 0), KEY);
        awaitCauses(peer, "out_of_range");
        start(air.add(0, 5), SharedKey.parse(SharedKey.generatePem()));
        awaitCauses(peer, "only_strangers");
        SimulatedAdapter walker = air.add(5, 0);
        start(walker, KEY);
        awaitHealthy(peer);

        walker.moveTo(50, 0);
        assertThat(column(awaitCauses(peer, "out_of_range"), "message").getFirst())
                .contains("last heard one over Bluetooth");
        walker.moveTo(5, 0);
        awaitHealthy(peer);
    }

    @Test
    @Tag("long")
    void a_full_adapter_is_a_finding_until_it_has_room() {
        OpenDatabase full = start(air.add(0, 0), KEY);
        SimulatedAdapter occupant = air.add(-10, 0);
        awaitHealthy(start(occupant, KEY));
        OpenDatabase late = start(air.add(10, 0), KEY);
        for (OpenDatabase peer : List.of(late, full)) {
            assertThat(column(awaitCauses(peer, "radio_link_failed"), "message").getFirst())
                    .contains("an adapter is full");
        }

        occupant.moveTo(-50, 0);
        awaitHealthy(late);
        awaitHealthy(full);
    }
}
