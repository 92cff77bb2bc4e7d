package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.Subscriptions;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Urgent orders beside a bulk of products, on a link of 20 kB/s. Every document has 1,000 bytes. */
class PriorityTest extends SessionFixture {
    private static final String ORDERS = "SELECT * FROM `orders`";
    private static final String PRODUCTS = "SELECT * FROM `products`";
    private static final String STAFF = "SELECT * FROM `staff`";
    private static final String NOTES = "SELECT * FROM `notes`";
    private static final Map<String, Priority> PRIORITIES =
            Map.of("orders", Priority.HIGH, "notes", Priority.LOW, "products", Priority.BULK);
    private static final int BYTES_PER_SECOND = 20_000;
    private static final int DOCUMENT_BYTES = 1_000;
    private static final int STAFF_MEMBERS = 1_500;
    private static final long DOCUMENT_MS = 1_000L * DOCUMENT_BYTES / BYTES_PER_SECOND;

    private final SplittableRandom random = new SplittableRandom(1);

    private void openShop(int orders, int products) {
        openShop(Lab.slow(BYTES_PER_SECOND), orders, products);
    }

    private void openShop(Lab slow, int orders, int products) {
        lab = slow;
        server = lab.peer(true);

        device = newDevice();
        lab.start(server, List.of());
        insert("products", products);
        insert("orders", orders);
    }

    private SimulatedPeer newDevice() {
        SimulatedPeer peer = lab.peer(false);
        peer.priorities = query -> PRIORITIES.getOrDefault(query.collection(), Priority.NORMAL);
        return peer;
    }

    private void insert(String collection, int count) {
        if (count > 0) {
            lab.write(
                    server,
                    t -> IntStream.range(0, count).forEach(i -> Lab.insert(t, collection, "d" + i, "text", noise())));
        }
    }

    private String noise() {
        byte[] noise = new byte[DOCUMENT_BYTES * 3 / 4];
        random.nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }

    private void startDevice(String... queries) {
        lab.start(device, List.of(server), queries);
    }

    private boolean has(String collection) {
        return Lab.knows(device, collection, "d0");
    }

    private long msUntil(BooleanSupplier condition) {
        long ms = 0;
        for (; !condition.getAsBoolean(); ms += 20) {
            assertThat(ms).as("the time waited; errors: %s", lab.errors()).isLessThan(600_000);
            lab.run(20);
        }
        return ms;
    }

    private long msUntilArrival(String collection) {
        return msUntil(() -> has(collection));
    }

    private long chunkBytes() {
        return lab.sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .mapToLong(message -> message instanceof Message.Chunk chunk ? chunk.length() : 0)
                .sum();
    }

    private Subscriptions subscriptions() {
        return Lab.process(device).database().sync().subscriptions();
    }

    private static SubscriptionQuery query(String text) {
        return SubscriptionQuery.ofCanonical(text, Value.Struct.EMPTY);
    }

    @Test
    @Tag("slow")
    void urgent_documents_beside_10_mb_take_at_most_1_3_times_their_time_alone() {
        assertOvertakes(-1, 0, 1_000, 60_000);
    }

    @Test
    @Tag("long")
    void urgent_documents_overtake_at_any_moment() {
        assertOvertakes(-1, 0, 1, 5, 100, 1_000, 3_000, 6_000, 7_000, 10_000, 60_000);
    }

    /** @param headStartsMs how long before the orders each device subscribes to the products; negative for after them */
    private void assertOvertakes(long... headStartsMs) {
        openShop(Lab.slow(BYTES_PER_SECOND), 100, 10_000);
        connectNewDevice();
        lab.subscribe(device, ORDERS);
        long aloneMs = msUntilArrival("orders");
        for (long headStartMs : headStartsMs) {
            device.die(false);
            connectNewDevice();
            lab.subscribe(device, headStartMs < 0 ? ORDERS : PRODUCTS);
            if (headStartMs != 0) {
                lab.run(Math.abs(headStartMs));
            }
            lab.subscribe(device, headStartMs < 0 ? PRODUCTS : ORDERS);

            long besideMs = msUntilArrival("orders");

            assertThat(besideMs).as("after %d ms", headStartMs).isLessThanOrEqualTo(aloneMs * 13 / 10);
        }
        assertThat(lab.errors()).isEmpty();
    }

    private void connectNewDevice() {
        device = newDevice();
        startDevice();
        lab.run(1_000);
    }

    @Test
    void the_four_priorities_arrive_in_order() {
        openShop(10, 10);
        insert("notes", 10);
        insert("staff", 10);
        lab.commits.clear();
        startDevice(PRODUCTS, NOTES, STAFF, ORDERS);

        msUntilArrival("orders");
        lab.run(100);
        Value.Struct held = Lab.row(device, "sync_subscriptions", PRODUCTS);
        assertThat(List.of(held.get("priority"), held.get("state")))
                .containsExactly(Value.of("bulk"), Value.of("syncing"));
        assertThat(Lab.process(device).stateOf(ORDERS)).isEqualTo("complete");
        assertThat(status(server, device).get("synced_up_to_local_commit_id")).isEqualTo(Value.of(0));
        msUntilArrival("products");
        lab.run(1_000);

        assertThat(lab.commits).hasSize(4);
        assertThat(String.join("\n", lab.commits)).containsSubsequence("orders", "staff", "notes", "products");
        assertThat(status(server, device).get("synced_up_to_local_commit_id")).isEqualTo(Value.of(Lab.head(server)));
    }

    private static Value.Struct status(SimulatedPeer at, SimulatedPeer of) {
        return (Value.Struct)
                Lab.row(at, "data_sync_info", of.peerKey().toString()).get("documents");
    }

    private Value.Struct statusOf(String priority) {
        return (Value.Struct) ((Value.Struct) status(device, server).get("per_priority_status")).get(priority);
    }

    @Test
    void the_status_tells_when_each_priority_last_received_changes() {
        String time = "last_update_received_time";
        String open = "SELECT * FROM `products` WHERE `_id` = 'd1'";
        openShop(0, 60);
        device.priorities = query -> query.isUnfiltered() ? Priority.BULK : Priority.HIGH;
        startDevice(PRODUCTS, open);
        lab.run(1_000);
        Value first = statusOf("high").get(time);
        assertThat(first)
                .isInstanceOf(Value.Int.class)
                .isEqualTo(status(device, server).get(time));

        msUntilArrival("products");
        lab.write(server, t -> Lab.set(t, "products", "d2", "price", 2));
        lab.write(device, t -> Lab.insert(t, "sales", "s1"));
        lab.run(2_000);
        assertThat(statusOf("high").get(time)).isEqualTo(first);
        assertThat(statusOf("bulk").get(time))
                .isNotEqualTo(first)
                .isEqualTo(status(device, server).get(time));
        assertThat(statusOf("bulk").get("synced_up_to_local_commit_id")).isEqualTo(Value.of(Lab.head(device)));

        lab.write(server, t -> Lab.delete(t, "products", "d1"));
        lab.run(1_000);
        assertThat(statusOf("high").get(time)).isNotEqualTo(first);
        Value deleted = statusOf("high").get(time);
        lab.write(server, t -> IntStream.rangeClosed(0, 1_000).forEach(i -> Lab.insert(t, "products", "e" + i)));
        lab.run(5_000);
        assertThat(statusOf("high").get(time)).as("after a large unit").isNotEqualTo(deleted);
        assertThat(status(server, device).get("per_priority_status")).isEqualTo(Value.MISSING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_paused_bulk_keeps_its_progress(boolean isProgressive) {
        openShop(isProgressive ? Lab.showing(BYTES_PER_SECOND) : Lab.slow(BYTES_PER_SECOND), 400, 600);
        startDevice(PRODUCTS);
        lab.run(10_000);
        lab.subscribe(device, ORDERS);

        assertThat(msUntil(() -> Lab.process(device).stateOf(ORDERS).equals("complete")))
                .isLessThan(400 * DOCUMENT_MS * 13 / 10);
        msUntil(() -> Lab.process(device).stateOf(PRODUCTS).equals("complete"));
        assertThat(chunkBytes()).isLessThan(1_050 * DOCUMENT_BYTES);
    }

    @Test
    void a_bulk_that_has_just_begun_starts_over_only_once() {
        openShop(5, 200);
        insert("staff", 5);
        startDevice(PRODUCTS);
        lab.run(2_000);
        lab.subscribe(device, ORDERS);
        lab.run(3_000);
        lab.subscribe(device, STAFF);
        msUntilArrival("products");
        assertThat(chunkBytes()).isBetween(230L * DOCUMENT_BYTES, 280L * DOCUMENT_BYTES);

        // A backfill that has staged more than the threshold does not start over at all.
        insert("notes", 200);
        lab.sent.clear();
        lab.subscribe(device, NOTES);
        lab.run(8_000);
        lab.subscribe(device, CARS);
        msUntilArrival("notes");
        assertThat(chunkBytes()).isLessThan(210L * DOCUMENT_BYTES);
    }

    @Test
    void a_series_of_urgent_queries_cannot_starve_a_normal_backfill() {
        openShop(0, 0);
        insert("staff", 200);
        startDevice(STAFF);
        for (int i = 0; !has("staff"); i++) {
            assertThat(i).as("urgent queries").isLessThan(10);
            lab.run(2_000);
            lab.subscribe(device, ORDERS + " WHERE `_id` = 'x" + i + "'");
        }
    }

    @Test
    void a_paused_backfill_resumes_when_the_urgent_query_is_cancelled_as_a_lane_opens() {
        openShop(new Lab(8 << 20, 64 << 10, 256 << 20), 0, 0);
        insert("staff", 600);
        AtomicBoolean cancelsAtNextLane = new AtomicBoolean();
        device.interceptor = () -> new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.ResumeOk && cancelsAtNextLane.getAndSet(false)) {
                    lab.unsubscribe(device, ORDERS);
                }
                return message;
            }

            // The urgent lane stays idle, because each of its CHUNKs would make the device grant credit.
            @Override
            public @Nullable Message outbound(SessionContext session, Message message) {
                return message instanceof Message.Recon recon && recon.query() == 2 ? null : message;
            }
        };
        startDevice(STAFF);
        while (chunkBytes() < 250L * DOCUMENT_BYTES) {
            lab.run(1);
        }
        lab.subscribe(device, ORDERS);
        lab.run(1_000);
        assertThat(has("staff")).isFalse();
        cancelsAtNextLane.set(true);
        lab.subscribe(device, CARS);

        assertThat(msUntilArrival("staff")).isLessThan(1_000);
    }

    @Test
    void a_backfill_that_was_held_back_is_reconciled_by_the_estimate_of_its_own_lane() {
        openShop(10, 1);
        lab.write(server, t -> IntStream.range(0, STAFF_MEMBERS).forEach(i -> Lab.insert(t, "staff", "d" + i)));
        String others = STAFF + " WHERE `_id` != 'x'";
        startDevice(others);
        msUntilArrival("staff");
        lab.unsubscribe(device, others);
        lab.run(1_000);
        lab.sent.clear();
        List.of(ORDERS, STAFF, PRODUCTS).forEach(query -> lab.subscribe(device, query));
        msUntilArrival("products");

        assertThat(Lab.process(device).stateOf(STAFF)).isEqualTo("complete");
        assertThat(chunkBytes()).isLessThan(12L * DOCUMENT_BYTES);
    }

    @Test
    void a_new_sender_keeps_a_transaction_whole_across_queries_that_were_complete() {
        openShop(1, 1);
        startDevice(ORDERS, PRODUCTS);
        msUntilArrival("products");
        device.die(false);
        SimulatedPeer till = lab.peer(false);
        lab.start(till, List.of(), ORDERS, PRODUCTS);
        lab.write(till, t -> List.of("orders", "products").forEach(collection -> Lab.insert(t, collection, "new")));
        lab.commits.clear();
        lab.start(device, List.of(till), ORDERS, PRODUCTS);
        lab.run(2_000);

        assertThat(lab.commits).contains(device.address() + " unit orders/new products/new");
    }

    @Test
    void live_changes_stay_in_order_when_the_link_breaks_while_the_bulk_is_committed() {
        openShop(1, 1);
        SimulatedPeer slow = lab.deviceWithSlowDisk();
        slow.priorities = device.priorities;
        device = slow;
        startDevice(ORDERS, PRODUCTS);
        msUntil(() -> lab.sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .anyMatch(message -> message instanceof Message.Cut cut && cut.backfillLane() == 2));
        lab.run(3 * DOCUMENT_MS); // the CUT arrives
        assertThat(has("products")).isFalse();
        lab.network.resetOne();
        lab.write(server, t -> {
            IntStream.range(0, 200).forEach(i -> Lab.insert(t, "products", "e" + i, "text", noise()));
            Lab.insert(t, "orders", "new");
        });

        msUntil(() -> Lab.knows(device, "orders", "new"));
        assertThat(Lab.knows(device, "products", "e0")).isTrue();
    }

    @Test
    void an_urgent_query_overtakes_although_all_lanes_are_taken() {
        openShop(100, 300);
        insert("staff", 300);
        startDevice(STAFF);
        for (int i = 0; i < 9; i++) {
            lab.run(100);
            lab.subscribe(device, PRODUCTS + " WHERE `_id` != 'x" + i + "'");
        }
        lab.subscribe(device, ORDERS);

        assertThat(msUntilArrival("orders")).isLessThan(100 * DOCUMENT_MS * 13 / 10);
        msUntilArrival("products");
        assertThat(has("staff")).isTrue();
    }

    @Test
    void a_query_has_the_most_urgent_priority_of_its_registrations() {
        openShop(0, 100);
        insert("staff", 400);
        startDevice(STAFF, PRODUCTS);
        lab.run(1_000);
        subscriptions().add(query(PRODUCTS), Priority.HIGH);

        assertThat(msUntilArrival("products")).isLessThan(100 * DOCUMENT_MS * 13 / 10);
        assertThat(Lab.row(device, "sync_subscriptions", PRODUCTS).get("priority"))
                .isEqualTo(Value.of("high"));
        subscriptions().remove(query(PRODUCTS), Priority.HIGH);
        lab.run(100);
        assertThat(Lab.row(device, "sync_subscriptions", PRODUCTS).get("priority"))
                .isEqualTo(Value.of("bulk"));
        assertThat(Lab.process(device).stateOf(PRODUCTS)).isEqualTo("complete");
    }

    @Test
    void cancelling_the_urgent_query_releases_the_bulk_at_once() {
        openShop(400, 10);
        startDevice(ORDERS, PRODUCTS);
        lab.run(15_000);
        assertThat(has("products")).as("while urgent documents flow").isFalse();
        lab.unsubscribe(device, ORDERS);

        assertThat(msUntilArrival("products")).isLessThan(2_000);
        assertThat(has("orders")).isFalse();
    }

    @Test
    void an_urgent_query_that_stalls_holds_the_bulk_back_for_ten_seconds() {
        openShop(10, 10);
        device.interceptor = () -> new Interceptor() {
            @Override
            public @Nullable Message outbound(SessionContext session, Message message) {
                return message instanceof Message.Recon recon && recon.query() == 1 ? null : message;
            }
        };
        startDevice(ORDERS, PRODUCTS);

        assertThat(msUntilArrival("products")).isBetween(10_000L, 16_000L);
        assertThat(has("orders")).isFalse();
    }

    @Test
    void an_urgent_query_whose_documents_are_hidden_holds_nothing_back() {
        openShop(10, 10);
        server.guard(SimulatedAuthority.allBut(new DocumentKey("products", DocumentId.of(Value.of("d9")))));
        startDevice(ORDERS, PRODUCTS);

        assertThat(msUntilArrival("products")).isLessThan(1_000);
        assertThat(has("orders")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 15_000})
    void both_arrive_in_order_over_a_link_that_breaks_every_three_seconds(long headStartMs) {
        openShop(100, 600);
        startDevice(PRODUCTS);
        lab.run(headStartMs);
        lab.subscribe(device, ORDERS);
        for (int breaks = 0; !has("products"); breaks++) {
            assertThat(breaks).isLessThan(20);
            lab.network.resetOne();
            lab.run(3_000);
            assertThat(has("orders") || breaks < 4).isTrue();
        }
        assertThat(chunkBytes()).isLessThan(850L * DOCUMENT_BYTES);
    }

    @Test
    void a_restart_with_a_new_urgent_query_keeps_what_the_bulk_has_staged() {
        openShop(100, 1_000);
        startDevice(PRODUCTS);
        lab.run(40_000);
        device.die(false);
        lab.sent.clear();
        startDevice(PRODUCTS, ORDERS);

        assertThat(msUntilArrival("orders")).isLessThan(100 * DOCUMENT_MS * 13 / 10);
        msUntilArrival("products");
        assertThat(chunkBytes()).isLessThan(600L * DOCUMENT_BYTES);
    }

    @Test
    void a_transaction_across_priorities_stays_whole_even_behind_a_backlog() {
        openShop(1, 1);
        startDevice(ORDERS, PRODUCTS);
        msUntilArrival("products");
        device.die(false);
        insert("products", 100);
        lab.write(server, t -> {
            Lab.insert(t, "orders", "new");
            Lab.insert(t, "products", "new");
        });
        startDevice(ORDERS, PRODUCTS);

        assertThat(msUntil(() -> Lab.knows(device, "orders", "new"))).isGreaterThan(100 * DOCUMENT_MS);
        assertThat(Lab.knows(device, "products", "new")).isTrue();
    }

    @Test
    void a_second_sender_reports_nothing_as_synced_before_it_has_sent_the_bulk() {
        openShop(1, 100);
        SimulatedPeer relay = newDevice();
        lab.start(relay, List.of(server), ORDERS);
        lab.start(device, List.of(relay), ORDERS);
        msUntilArrival("orders");
        device.die(false);
        startDevice(ORDERS, PRODUCTS);
        lab.run(2_000);

        assertThat(Lab.process(device).stateOf(ORDERS)).isEqualTo("complete");
        assertThat(status(server, device).get("synced_up_to_local_commit_id")).isEqualTo(Value.of(0));
        msUntilArrival("products");
    }

    @Test
    void a_relay_passes_urgent_documents_on_before_it_has_the_bulk() {
        openShop(20, 300);
        SimulatedPeer relay = newDevice();
        lab.start(relay, List.of(server), ORDERS, PRODUCTS);
        lab.start(device, List.of(relay), ORDERS, PRODUCTS);

        assertThat(msUntilArrival("orders")).isLessThan(2 * 20 * DOCUMENT_MS * 13 / 10);
        msUntilArrival("products");
    }

    @Test
    @Tag("long")
    void fresh_runs_with_priorities_keep_every_invariant() {
        long first = Long.getLong("ibid.firstStorm", new SplittableRandom().nextLong(1_000_000_000));
        long runs = Long.getLong("ibid.storms", 200);
        assertInvariants(RunOptions.STORMY.tiny(), first, runs);
        assertInvariants(RunOptions.STORMY, first, runs / 2);
        assertInvariants(RunOptions.USUAL, first, runs / 4);
        assertInvariants(RunOptions.STORMY.withRadios(), first, runs / 10);
    }

    private static void assertInvariants(RunOptions options, long first, long runs) {
        SimulationRuns.inOrder(
                first,
                first + runs - 1,
                seed -> SimulationRun.run(options.plan(seed).withPriorities()),
                report -> {
                    assertThat(report.violation())
                            .as("%s with %s", report, options)
                            .isNull();
                    return true;
                });
    }
}
