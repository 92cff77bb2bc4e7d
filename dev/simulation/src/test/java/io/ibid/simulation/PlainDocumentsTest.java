package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Known;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A backfill that is sent straight from records and stored without a merge has the same result as one that extracts and
 * merges all deltas.
 */
class PlainDocumentsTest {
    private static final String BLUE = "SELECT * FROM `cars` WHERE `cars`.`color` = 'blue'";
    private static final int CARS = 60;

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    @ParameterizedTest
    @CsvSource({"false, 1000000", "false, 500", "true, 1000000", "true, 500"})
    void both_ways_store_the_same(boolean isFiltered, long stagedBytesInMemory) {
        String query = isFiltered ? BLUE : SessionFixture.CARS;
        List<String> merged = download(0, query, stagedBytesInMemory);
        assertThat(merged).hasSizeGreaterThan(CARS / 3);
        assertThat(download(StoreThreshold.PLAIN_DOCUMENT_SLOTS.value(), query, stagedBytesInMemory))
                .isEqualTo(merged);
    }

    private static List<String> download(long plainSlots, String query, long stagedBytesInMemory) {
        Tuning tuning = Tuning.production()
                .with(StoreThreshold.PLAIN_DOCUMENT_SLOTS, plainSlots)
                .with(StoreThreshold.KEPT_FIELD_REMOVAL_MS, 2_000);
        try (Tuning.Scope scope = tuning.install()) {
            Lab lab = new Lab(stagedBytesInMemory, 1 << 20, 256 << 20);
            SimulatedPeer server = lab.peer(true);
            SimulatedPeer device = lab.peer(false);
            lab.start(server, List.of());
            lab.write(server, t -> {
                for (int i = 0; i < CARS; i++) {
                    Lab.insert(t, "cars", "c" + i, "color", i % 2 == 0 ? "blue" : "red", "miles", i);
                }
            });
            lab.write(server, t -> Lab.set(t, "cars", "c2", "miles", 1_000));
            lab.write(server, t -> Lab.delete(t, "cars", "c4"));
            // The device purges the first removal as it stores the document, and keeps the second.
            update(lab, server, "c10", new Modification.Unset(Path.of("miles")));
            lab.run(3_000);
            update(lab, server, "c12", new Modification.Unset(Path.of("miles")));
            update(lab, server, "c14", new Modification.Increment(Path.of("trips", "long"), 3));
            update(lab, server, "c16", new Modification.Increment(Path.of("miles"), 3));

            // The device has its own version of one document, and has evicted its own version of another.
            lab.start(device, List.of(server));
            lab.write(device, t -> Lab.insert(t, "cars", "c6", "owner", "ann"));
            lab.write(device, t -> Lab.insert(t, "cars", "c8", "owner", "bob"));
            lab.write(device, t -> Lab.evict(t, "cars", "c8"));
            lab.subscribe(device, query);
            lab.run(5_000);

            assertThat(Lab.field(device, "cars", "c2", "miles")).isEqualTo("1000");
            assertThat(Lab.field(device, "cars", "c6", "owner")).isEqualTo("ann");
            assertThat(Lab.field(device, "cars", "c6", "miles")).isEqualTo("6");
            try (Published state = Lab.process(device).database().published()) {
                assertThat(state.record(car("c10")).document().reap().size()).isOne();
                assertThat(state.record(car("c12")).document().reap().size()).isZero();
            }
            return contents(device);
        }
    }

    private static DocumentKey car(String id) {
        return new DocumentKey("cars", DocumentId.of(Value.of(id)));
    }

    private static void update(Lab lab, SimulatedPeer peer, String id, Modification modification) {
        lab.write(peer, t -> t.update("cars", car(id).id(), List.of(modification), Typing.FLEXIBLE));
    }

    @Test
    void a_document_that_is_converted_once_reaches_all_devices_in_its_latest_version() {
        assertThat(broadcast(StoreThreshold.PLAIN_DOCUMENT_SLOTS.value())).isEqualTo(broadcast(0));
    }

    /** The car enters the subscriptions of two devices, and with the next commit those of two others. */
    private static List<List<String>> broadcast(long plainSlots) {
        Tuning tuning = Tuning.production().with(StoreThreshold.PLAIN_DOCUMENT_SLOTS, plainSlots);
        try (Tuning.Scope scope = tuning.install()) {
            Lab lab = new Lab(1 << 20, 1 << 20, 256 << 20);
            SimulatedPeer server = lab.peer(true);
            lab.start(server, List.of());
            List<SimulatedPeer> devices = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                devices.add(lab.peer(false));
                lab.start(devices.getLast(), List.of(server));
                lab.subscribe(devices.getLast(), i % 2 == 0 ? BLUE : BLUE.replace("blue", "red"));
            }
            lab.run(5_000);
            lab.write(server, t -> Lab.insert(t, "cars", "c1", "color", "blue", "miles", 1));
            lab.run(1_000);
            lab.write(server, t -> Lab.set(t, "cars", "c1", "color", "red"));
            lab.run(1_000);

            for (SimulatedPeer device : devices) {
                assertThat(Lab.field(device, "cars", "c1", "color")).isEqualTo("red");
            }
            return devices.stream().map(PlainDocumentsTest::contents).toList();
        }
    }

    /** Each document with the store that it came from, its flags, its size and all its cells. */
    private static List<String> contents(SimulatedPeer peer) {
        List<String> lines = new ArrayList<>();
        try (Published state = Lab.process(peer).database().published();
                ChangeScan scan = state.changes(null, 0, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                Record record = state.record(entry.key());
                if (record != null) {
                    byte[] cells = DeltaCodec.encode(record.document().extract(Known.NOTHING));
                    lines.add(entry.key() + " " + entry.origin() + " " + record.flags() + " " + record.sizeBytes() + " "
                            + HexFormat.of().formatHex(cells));
                }
            }
        }
        return lines.stream().sorted().toList();
    }
}
