package io.ibid.simulation;

import static io.ibid.core.threshold.SyncThreshold.CHANGE_SCAN_ENTRIES;
import static io.ibid.core.threshold.SyncThreshold.HELD_CANDIDATES;
import static io.ibid.core.threshold.SyncThreshold.INDEXED_BACKFILL_DOCUMENTS;
import static io.ibid.core.threshold.SyncThreshold.PINNED_IDS;
import static io.ibid.core.threshold.SyncThreshold.RECONCILED_DOCUMENTS;
import static io.ibid.core.threshold.SyncThreshold.SHORTLIST_DOCUMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A sender that finds documents by their ids or by an index delivers the same as one that reads the whole collection.
 */
@Tag("slow")
class NarrowedScanTest {
    private static final int ORDERS = 120;
    private static final int SHOPS = 6;
    private static final String OF_SHOP = "SELECT * FROM orders WHERE shop = 3";

    private Lab lab = new Lab();
    private SimulatedPeer server;
    private SimulatedPeer device;

    private static Tuning narrowed() {
        return Tuning.production().with(INDEXED_BACKFILL_DOCUMENTS, 10).with(CHANGE_SCAN_ENTRIES, 4);
    }

    private static Tuning plain() {
        return Tuning.production()
                .with(PINNED_IDS, 0)
                .with(SHORTLIST_DOCUMENTS, 1)
                .with(CHANGE_SCAN_ENTRIES, 4);
    }

    /** Order 3 is deleted, and its tombstone keeps the shop. */
    private void startServer() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of(), OF_SHOP);
        createIndexOfShops();
        for (int shop = 0; shop < SHOPS; shop++) {
            int first = shop;
            lab.write(
                    server,
                    t -> IntStream.iterate(first, n -> n < ORDERS, n -> n + SHOPS)
                            .forEach(n -> Lab.insert(t, "orders", "o" + n, "shop", n % SHOPS, "n", 0)));
        }
        lab.write(server, t -> Lab.insert(t, "notes", "note", "n", 0));
        lab.begin(server, t -> Lab.delete(t, "orders", "o3"));
        lab.run(1_000);
    }

    private void createIndexOfShops() {
        IndexShape index = new IndexShape("orders", "shops", List.of(new IndexShape.Key(Path.of("shop"), false)), true);
        Lab.process(server).database().indexing().create(index, false, failure -> {});
    }

    /** How many documents the server has read and found unselected. */
    private Value withheld() {
        return withheldFrom(device);
    }

    private Value withheldFrom(SimulatedPeer receiver) {
        return ((Value.Struct) Lab.row(server, "sync_peers", receiver.peerKey().toString())
                        .get("withheld"))
                .get("subscription");
    }

    private SyncEngine sync() {
        return Lab.process(device).database().sync();
    }

    private List<String> ordersOnDevice() {
        return IntStream.range(0, ORDERS)
                .mapToObj(n -> "o" + n)
                .filter(id -> Lab.knows(device, "orders", id))
                .map(id -> id + " " + Lab.field(device, "orders", id, "shop"))
                .toList();
    }

    private List<String> firstSync(Tuning tuning, String condition) {
        try (Tuning.Scope scope = tuning.install()) {
            lab = new Lab();
            startServer();
            lab.start(device, List.of(server), "SELECT * FROM orders WHERE " + condition, "SELECT * FROM notes");
            lab.run(2_000);
            assertThat(Lab.knows(device, "notes", "note")).isTrue();
            return ordersOnDevice();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop = 3", "shop IN (1, 3.0) AND _id != ''", "shop > 2", "_id IN ('o3', 'o4', 'none')"})
    void a_narrowed_first_sync_reads_only_what_it_sends(String condition) {
        List<String> expected = firstSync(plain(), condition);
        assertThat(withheld()).isNotEqualTo(Value.of(0));

        assertThat(firstSync(narrowed(), condition)).isEqualTo(expected).contains("o3 nothing");
        assertThat(withheld()).isEqualTo(Value.of(0));
    }

    @Test
    void an_index_serves_a_single_query_on_a_collection_of_moderate_size() {
        assertThat(firstSync(Tuning.production(), "shop = 3")).hasSize(ORDERS / SHOPS);
        assertThat(withheld()).isEqualTo(Value.of(0));
    }

    /**
     * The device's slow disk delays an ACK, so the server cannot ask about its full page of HELD candidates. The backfill
     * then restarts with a new index, and requests the device's filter.
     */
    @Test
    void a_request_for_a_filter_adds_no_candidate_to_a_full_page() {
        try (Tuning.Scope scope = narrowed().with(HELD_CANDIDATES, 10).install()) {
            server = lab.peer(true);
            device = lab.deviceWithSlowDisk();
            lab.start(server, List.of());
            lab.write(
                    server,
                    t -> IntStream.range(0, ORDERS).forEach(n -> Lab.insert(t, "orders", "o" + n, "shop", n % SHOPS)));
            lab.start(device, List.of(server), "SELECT * FROM notes");
            lab.run(30_000);
            lab.subscribe(device, OF_SHOP);
            lab.run(100);

            reopenOrders();
            createIndexOfShops();
            lab.run(100);
            reopenOrders();
            lab.run(30_000);

            assertThat(lab.errors()).isEmpty();
            assertThat(ordersOnDevice()).hasSize(ORDERS / SHOPS);
        }
    }

    /** Closes the sync scope of the orders and opens it again, which restarts their backfill. */
    private void reopenOrders() {
        SyncEngine sender = Lab.process(server).database().sync();
        sender.restrictTo(new SyncScopes(new TreeMap<>(Map.of("orders", SyncScope.LOCAL_PEER_ONLY))));
        sender.restrictTo(new SyncScopes(new TreeMap<>()));
        lab.run(100);
    }

    @Test
    void a_result_that_is_too_long_to_list_is_found_by_the_scan() {
        List<String> expected = firstSync(plain(), "shop = 3");

        assertThat(firstSync(narrowed().with(SHORTLIST_DOCUMENTS, 20), "shop = 3"))
                .isEqualTo(expected);
        assertThat(withheld()).isEqualTo(Value.of(0));
        for (int limit : new int[] {19, 5}) {
            assertThat(firstSync(narrowed().with(SHORTLIST_DOCUMENTS, limit), "shop = 3"))
                    .isEqualTo(expected);
            assertThat(withheld()).isNotEqualTo(Value.of(0));
        }
    }

    /** The evicted documents fill several CHUNKs, so the lane is still sending them when the response to HELD arrives. */
    @Test
    void a_backfill_continues_after_evictions_that_came_while_it_asked_what_the_device_holds() {
        List<String> ids = IntStream.range(0, 20).mapToObj(n -> "moved" + n).toList();
        try (Tuning.Scope scope = narrowed().install()) {
            lab = Lab.distantWithSmallChunks();
            startServer();
            lab.start(device, List.of(server));
            lab.write(device, t -> ids.forEach(id -> Lab.insert(t, "orders", id, "shop", 1, "note", id.repeat(10))));
            lab.run(10_000);
            lab.write(server, t -> ids.forEach(id -> Lab.set(t, "orders", id, "shop", 3)));
            lab.run(5_000);

            lab.sent.clear();
            lab.subscribe(device, OF_SHOP);
            while (lab.sent.stream()
                    .flatMap(frame -> frame.messages().stream())
                    .noneMatch(Message.Held.class::isInstance)) {
                lab.run(1);
            }
            lab.write(device, t -> ids.forEach(id -> Lab.evict(t, "orders", id)));
            lab.run(10_000);

            assertThat(ordersOnDevice()).hasSize(ORDERS / SHOPS);
            assertThat(ids)
                    .allMatch(id -> Lab.field(device, "orders", id, "shop").equals("3"));
        }
    }

    @Test
    void backfills_share_space_for_eight_full_lists() {
        try (Tuning.Scope scope = narrowed().with(SHORTLIST_DOCUMENTS, 20).install()) {
            lab = Lab.slow(10_000);
            startServer();
            SplittableRandom random = new SplittableRandom(1);
            for (int n = 9; n < ORDERS; n += SHOPS) {
                String id = "o" + n;
                byte[] noise = new byte[4_000];
                random.nextBytes(noise);
                lab.write(
                        server,
                        t -> Lab.set(t, "orders", id, "photo", HexFormat.of().formatHex(noise)));
            }

            List<SimulatedPeer> interrupted = startDevices(8);
            lab.run(1_000);
            assertThat(interrupted).noneMatch(peer -> Lab.knows(peer, "orders", "o9"));
            interrupted.forEach(peer -> Lab.process(peer).database().sync().stop());
            lab.run(15_000);

            for (int round = 0; round < 2; round++) {
                List<SimulatedPeer> devices = startDevices(9);
                lab.run(30_000);
                assertThat(devices).allMatch(peer -> Lab.knows(peer, "orders", "o117"));
                assertThat(devices.stream().map(this::withheldFrom))
                        .filteredOn(Value.of(0)::equals)
                        .hasSize(8);
            }
        }
    }

    private List<SimulatedPeer> startDevices(int count) {
        List<SimulatedPeer> devices =
                Stream.generate(() -> lab.peer(false)).limit(count).toList();
        devices.forEach(peer -> lab.start(peer, List.of(server), OF_SHOP));
        return devices;
    }

    @Test
    void a_device_that_holds_documents_still_learns_of_one_that_has_left_its_new_query() {
        Tuning tuning = narrowed().with(RECONCILED_DOCUMENTS, 1);
        try (Tuning.Scope scope = tuning.install()) {
            startServer();
            lab.start(device, List.of(server), OF_SHOP);
            lab.run(2_000);
            lab.unsubscribe(device, OF_SHOP);
            lab.run(100);
            lab.write(server, t -> Lab.set(t, "orders", "o9", "shop", 0));

            lab.subscribe(device, "SELECT * FROM orders WHERE shop IN (3, 4)");
            lab.run(2_000);

            assertThat(ordersOnDevice()).contains("o9 0", "o4 4");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop = 3", "_id IN ('o9', 'o15', 'o16', 'o21') AND shop = 3"})
    void documents_that_change_during_an_interrupted_backfill_end_up_right(String condition) {
        for (int seed = 0; seed < 5; seed++) {
            try (Tuning.Scope scope = narrowed().install()) {
                lab = Lab.slow(20_000);
                startServer();
                lab.start(device, List.of(server), "SELECT * FROM orders WHERE " + condition);
                disturb(new SplittableRandom(seed));
                lab.run(10_000);
            }
            for (int n = 4; n < ORDERS; n++) {
                String shop = Lab.field(device, "orders", "o" + n, "shop");
                String expected = Lab.field(server, "orders", "o" + n, "shop");
                boolean isSelected =
                        expected.equals("3") && (!condition.contains("_id") || condition.contains("'o" + n + "'"));
                if (isSelected || shop.equals("3")) {
                    assertThat(shop).as("order %d, seed %d", n, seed).isEqualTo(expected);
                }
            }
        }
    }

    private void disturb(SplittableRandom random) {
        for (int step = 0; step < 40; step++) {
            String id = "o" + random.nextInt(4, 24);
            int shop = random.nextInt(2, 5);
            lab.begin(server, t -> Lab.set(t, "orders", id, "shop", shop));
            lab.run(random.nextInt(1, 8));
            if (random.nextInt(15) == 0) {
                sync().stop();
                lab.run(500);
                sync().start();
            }
        }
    }
}
