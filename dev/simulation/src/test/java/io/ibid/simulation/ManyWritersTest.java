package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What documents with many writers cost on the links of whole peers. */
@Tag("slow")
class ManyWritersTest extends SessionFixture {
    private static final long HEAP_BYTES = 64 << 20;

    static void increment(Transaction transaction, String id) {
        transaction.update(
                "cars",
                DocumentId.of(Value.of(id)),
                List.of(new Modification.Increment(Path.of("sold"), 1)),
                Typing.FLEXIBLE);
    }

    private void createAndIncrement(SimulatedPeer peer, int documents) {
        lab.write(
                peer,
                t -> IntStream.range(0, documents).forEach(i -> {
                    Lab.insert(t, "cars", "c" + i);
                    increment(t, "c" + i);
                }));
    }

    /** Starts a server whose counters have a share of each of its openings. */
    private void startServerAfter(int openings, int documents) {
        server = lab.peer(true);
        server.heapBytes = HEAP_BYTES;
        for (int i = 0; i < openings; i++) {
            lab.start(server, List.of());
            createAndIncrement(server, documents);
            server.die(false);
        }
        lab.start(server, List.of());
    }

    private SimulatedPeer till() {
        SimulatedPeer till = lab.peer(false);

        lab.start(till, List.of(server), CARS);
        lab.run(1_000);
        return till;
    }

    /** Returns the largest frame of one sale, on any link. */
    private int sell(SimulatedPeer till) {
        lab.sent.clear();
        lab.write(till, t -> increment(t, "c0"));
        lab.run(60_000);
        return lab.sent.stream().mapToInt(Lab.Sent::bytes).max().orElseThrow();
    }

    @Test
    void a_sale_a_minute_costs_tens_of_bytes_on_each_link_through_a_server() {
        startServerAfter(70, 1);
        List<SimulatedPeer> tills = List.of(till(), till());
        assertThat(sell(server)).as("the first change after a first sync").isLessThan(100);
        for (int i = 0; i < 8; i++) {
            assertThat(sell(tills.get(i % 2))).isLessThan(i < 4 ? 3_000 : 80);
        }
        assertThat(tills).allMatch(till -> Lab.field(till, "cars", "c0", "sold").equals("79"));

        MemoryAccount memory = Lab.process(server).database().memory().of(MemoryUse.SYNC_BASES);
        assertThat(memory.usedBytes()).isPositive();
        tills.forEach(till -> till.die(false));
        lab.run(60_000);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void counters_stay_exact_beyond_the_limits_of_bases() {
        for (Tuning limited : List.of(
                Tuning.production().with(SyncThreshold.CHUNK_BASES_BYTES, 3_000),
                Tuning.production().with(SyncThreshold.LANE_BASES, 2),
                Tuning.production().with(SyncThreshold.LANE_BASES_BYTES, 3_000),
                Tuning.production().with(SyncThreshold.UNUSED_BASE_MS, 1_000))) {
            try (Tuning.Scope scope = limited.install()) {
                lab = new Lab();
                startServerAfter(4, 6);
                device = till();
                for (int i = 0; i < 3; i++) {
                    createAndIncrement(server, 6);
                    createAndIncrement(device, 6);
                    lab.run(20_000);
                }
                assertThat(IntStream.range(0, 6))
                        .allMatch(
                                i -> Lab.field(device, "cars", "c" + i, "sold").equals("10"));
                assertThat(lab.errors()).isEmpty();
            }
        }
    }

    @Test
    void sixteen_peers_that_connect_receive_less_than_half_of_the_full_entries() {
        long withBases = entryBytesOfReconnection();
        try (Tuning.Scope noBases =
                Tuning.inForce().with(SyncThreshold.LANE_BASES_BYTES, 1).install()) {
            assertThat(withBases).isLessThan(entryBytesOfReconnection() / 2);
        }
    }

    private long entryBytesOfReconnection() {
        lab = new Lab();
        for (int i = 0; i < 16; i++) {
            SimulatedPeer peer = lab.peer(false);

            peer.heapBytes = HEAP_BYTES;
            lab.start(peer, List.of(), CARS);
            createAndIncrement(peer, 20);
        }
        for (int i = 0; i < 16; i++) {
            for (int step : List.of(1, 2)) {
                Lab.process(lab.peers.get(i))
                        .database()
                        .sync()
                        .connect(lab.peers.get((i + step) % 16).address());
            }
        }
        lab.run(3_000);
        assertThat(lab.peers)
                .allMatch(peer -> Lab.field(peer, "cars", "c19", "sold").equals("16"));
        return lab.sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .mapToLong(message -> message instanceof Message.Chunk chunk ? chunk.length() : 0)
                .sum();
    }
}
