package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.database.Database;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.Guarantees;
import io.ibid.simulation.oracle.MeshOracle;
import io.ibid.simulation.oracle.Oracle;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.Topology;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The gaps of a restore or an eviction that no published commit shows: what the peers do, and how little the oracle exempts. */
@Tag("slow")
class RestoredGapsTest extends SessionFixture {
    private static final SimulatedQuery ALL = SimulatedQuery.whole("cars");
    private static final String FIRST = "t0-100";
    private static final String LAST = "t0-199";

    private final Population population = new Population(
            Topology.CHAIN,
            List.of(0, 0, 0),
            List.of(List.of(), List.of(0), List.of(0)),
            List.of(true, true, false),
            Collections.nCopies(3, new TreeSet<>(List.of(ALL))),
            false);
    private final Oracle oracle = new Oracle(new Guarantees(population), 1);
    private final MeshOracle mesh;
    private final SimulatedPeer otherServer;

    RestoredGapsTest() {
        lab = Lab.showing(20_000);
        server = lab.peer(true);
        otherServer = lab.peer(true);
        mesh = new MeshOracle(
                new MeshOracle.Conditions(population, Machine.quick(1, 1, 1), new TreeSet<>(), true, false, false),
                oracle,
                lab.peers);
        oracle.guarantees().trustCompleteness((peer, query) -> false);
        start(server);
    }

    @Test
    void a_backfill_completes_without_what_its_restored_sender_has_lost_until_a_peer_returns_that() {
        Disk empty = server.disk().copy(1);
        start(otherServer, server);
        showHalfATransaction();
        otherServer.die(false);
        restore(server, empty);
        lab.network.healAll();
        runUntil(() -> Lab.process(device).stateOf(ALL.query()).equals("complete"));

        assertThat(Lab.knows(device, "cars", LAST)).isFalse();
        checkOrderOfDevice();

        start(otherServer, server);
        runUntil(() -> Lab.knows(device, "cars", LAST));
    }

    @Test
    void a_backfill_completes_without_a_commit_if_its_sender_has_evicted_the_rest() {
        showHalfATransaction();
        device.die(false);
        write(server, t -> {
            for (int i = 100; i < 200; i++) {
                Lab.evict(t, "cars", "t0-" + i);
            }
        });
        lab.run(100);
        lab.network.healAll();
        start(device, server);
        long shown = Lab.head(device);
        runUntil(() -> Lab.process(device).stateOf(ALL.query()).equals("complete"));

        assertThat(Lab.head(device)).isEqualTo(shown);
        assertThat(Lab.knows(device, "cars", LAST)).isFalse();
        checkOrderOfDevice();
    }

    @Test
    void the_restore_of_another_server_excuses_no_gap_of_a_backfill() {
        start(otherServer, server);
        Disk empty = otherServer.disk().copy(1);
        showHalfATransaction();
        restore(otherServer, empty);

        assertThatThrownBy(this::checkOrderOfDevice)
                .isInstanceOf(Violation.class)
                .hasMessageContaining("lacks events");
    }

    @Test
    void a_restore_that_loses_only_later_changes_excuses_no_gap_of_a_backfill() {
        showHalfATransaction();
        Disk backup = server.disk().copy(1);
        writeCars("later");
        restore(server, backup);

        assertThatThrownBy(this::checkOrderOfDevice)
                .isInstanceOf(Violation.class)
                .hasMessageContaining("lacks events");
    }

    @Test
    void early_rows_excuse_a_subscription_that_a_neighbour_completes_but_not_their_own() {
        showHalfATransaction();
        SimulatedQuery later = new SimulatedQuery("cars", 0, SimulatedQuery.Form.ID_PREFIX);
        oracle.guarantees().added(device.number(), later);
        oracle.guarantees().completed(device.number(), later);
        write(device, t -> Lab.insert(t, "cars", "t0-1", "n", 1));
        lab.run(100);

        assertThatThrownBy(this::checkOrderOfDevice)
                .isInstanceOf(Violation.class)
                .hasMessageContaining("lacks events");
    }

    @Test
    void a_document_returns_whose_arrival_and_eviction_a_backup_holds_unpublished() {
        device = lab.deviceWithSlowDisk();
        write(server, t -> Lab.insert(t, "cars", FIRST, "n", 1));
        start(device, server);
        Database database = Lab.process(device).database();
        runUntil(() -> database.store().head().commitId() == 1);
        write(device, t -> Lab.evict(t, "cars", FIRST));
        runUntil(() -> database.store().head().commitId() == 2);
        assertThat(Lab.head(device)).isZero();
        Disk backup = device.disk().copy(1);

        for (int i = 0; i < 2; i++) {
            restore(device, backup, server);
            try (Published state = Lab.process(device).database().published()) {
                assertThat(state.commitId()).isEqualTo(2);
                mesh.tokensHold(device, state);
            }
        }
        runUntil(() -> Lab.knows(device, "cars", FIRST));
    }

    @Test
    void a_retained_copy_in_a_backup_passes_on_the_gap_with_which_its_document_arrived() {
        write(server, t -> List.of(FIRST, LAST).forEach(id -> Lab.insert(t, "cars", id, "n", 1)));
        lab.run(100);
        write(server, t -> Lab.evict(t, "cars", LAST));
        lab.run(100);
        device = lab.peer(false);
        start(device, server);
        runUntil(() -> Lab.knows(device, "cars", FIRST));
        server.die(false);
        write(device, t -> Lab.set(t, "cars", FIRST, "n", 2));
        lab.run(100);
        write(device, t -> Lab.evict(t, "cars", FIRST));
        lab.run(100);

        start(otherServer);
        oracle.guarantees().completed(otherServer.number(), ALL);
        restore(device, device.disk().copy(1), otherServer);
        runUntil(() -> Lab.knows(otherServer, "cars", FIRST));

        assertThat(Lab.field(otherServer, "cars", FIRST, "n")).isEqualTo("2");
        assertThat(Lab.knows(otherServer, "cars", LAST)).isFalse();
    }

    @Test
    void a_retained_copy_passes_on_its_gap_although_a_crash_came_before_any_reader_saw_it() {
        write(server, t -> List.of(FIRST, LAST).forEach(id -> Lab.insert(t, "cars", id, "n", 1)));
        lab.run(100);
        write(server, t -> Lab.evict(t, "cars", LAST));
        device = lab.deviceWithSlowDisk();
        start(device);
        write(device, t -> Lab.insert(t, "cars", FIRST, "own", 1));
        runUntil(() -> Lab.head(device) == 1);
        Database database = Lab.process(device).database();
        database.sync().connect(server.address());
        runUntil(() -> database.store().head().commitId() == 2);
        server.die(false);
        write(device, t -> Lab.evict(t, "cars", FIRST));
        runUntil(() -> database.store().head().commitId() == 3);
        assertThat(Lab.head(device)).isEqualTo(1);
        device.die(false);

        start(otherServer);
        oracle.guarantees().completed(otherServer.number(), ALL);
        start(device, otherServer);
        try (Published state = Lab.process(device).database().published()) {
            oracle.reopened(device.number(), state);
        }
        runUntil(() -> Lab.knows(otherServer, "cars", FIRST));

        assertThat(Lab.field(otherServer, "cars", FIRST, "n")).isEqualTo("1");
        assertThat(Lab.knows(otherServer, "cars", LAST)).isFalse();
    }

    private void showHalfATransaction() {
        writeCars("text");
        device = lab.peer(false);
        start(device, server);
        runUntil(() -> Lab.knows(device, "cars", FIRST));
        lab.network.cut(server.address(), device.address());
        lab.run(100);
        assertThat(Lab.knows(device, "cars", LAST)).isFalse();
    }

    private void writeCars(String field) {
        write(server, t -> {
            for (int i = 100; i < 200; i++) {
                Lab.insert(t, "cars", "t0-" + i, field, Integer.toString(i).repeat(300));
            }
        });
        lab.run(20_000);
    }

    /** Makes the oracle check the device as if its subscription were complete. */
    private void checkOrderOfDevice() {
        oracle.guarantees().completed(device.number(), ALL);
        write(device, t -> Lab.insert(t, "cars", "t0-0", "n", 1));
        lab.run(100);
    }

    private void start(SimulatedPeer peer, SimulatedPeer... dials) {
        lab.start(peer, List.of(dials), ALL.query());
        Database database = Lab.process(peer).database();
        database.listen(commit -> oracle.published(peer.number(), commit));
        try (Published state = database.published()) {
            mesh.started(peer.number(), state);
            if (peer.takeRestored()) {
                oracle.restored(peer.number(), state);
            }
        }
    }

    private void restore(SimulatedPeer peer, Disk backup, SimulatedPeer... dials) {
        peer.die(false);
        peer.restore(backup.copy(1), false);
        oracle.forgetStoresOf(peer.number());
        start(peer, dials);
    }

    private void write(SimulatedPeer peer, Consumer<Transaction> writes) {
        Database database = Lab.process(peer).database();
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            writes.accept(transaction);
                            Change.Local change = (Change.Local) transaction.seal();
                            oracle.decided(peer.number(), head, change);
                            return change;
                        },
                        decided -> assertThat(decided).isInstanceOf(Decided.Committed.class));
    }

    private void runUntil(BooleanSupplier condition) {
        for (int ms = 0; ms < 120_000 && !condition.getAsBoolean(); ms++) {
            lab.run(1);
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }
}
