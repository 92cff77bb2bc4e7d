package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The lists that precede a transfer (evictions, HELD, reconciliation) may be longer than a session, and starve neither
 * direction.
 */
@Tag("slow")
class BreakingLinkTest extends SessionFixture {
    private static final String MENU = "SELECT * FROM `menu`";
    private static final String OPEN_ORDERS = "SELECT * FROM `orders` WHERE `open` = 1";
    private static final String SHOP_ORDERS = "SELECT * FROM `orders` WHERE `shop` = 1";
    private static final int DOCUMENTS = 4_000;
    /** A whole order on the wire. */
    private static final int DOCUMENT_BYTES = 100;

    private static final int SESSIONS_PER_KILL = 20;

    enum Link {
        FAST(50_000, 10_000),
        SLOW(2_000, 30_000),
        /**
         * The device and the server are killed alternately, after the second session and then after every twentieth.
         */
        SLOW_WITH_KILLS(2_000, 30_000);

        final int bytesPerSecond;
        final int lifeMs;

        Link(int bytesPerSecond, int lifeMs) {
            this.bytesPerSecond = bytesPerSecond;
            this.lifeMs = lifeMs;
        }
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<String> queries = new ArrayList<>();
    private Link link = Link.SLOW;
    private boolean isProgressive;
    private int sessions;
    private Runnable beforeSession = () -> {};

    private void start(Link kind, String... subscribed) {
        link = kind;

        lab = isProgressive ? Lab.showing(link.bytesPerSecond) : Lab.slow(link.bytesPerSecond);
        queries.addAll(List.of(subscribed));
        server = lab.peer(true);
        device = isProgressive ? lab.deviceWithSlowDisk() : lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(), subscribed);
        lab.write(server, t -> Lab.insert(t, "menu", "tea", "price", 1));
    }

    private List<String> insertOrders(SimulatedPeer peer, int count, int open, int shop) {
        List<String> ids = Stream.generate(() -> new UUID(random.nextLong(), random.nextLong()).toString())
                .limit(count)
                .toList();
        for (int from = 0; from < count; from += 100) {
            change(
                    peer,
                    ids.subList(from, Math.min(count, from + 100)),
                    (t, id) -> Lab.insert(t, "orders", id, "open", open, "shop", shop, "text", text(32)));
        }
        return ids;
    }

    private String text(int chars) {
        byte[] noise = new byte[chars / 2];
        random.nextBytes(noise);
        return HexFormat.of().formatHex(noise);
    }

    private void change(SimulatedPeer peer, List<String> ids, BiConsumer<Transaction, String> change) {
        lab.write(peer, t -> ids.forEach(id -> change.accept(t, id)));
    }

    private void evict(List<String> ids) {
        change(device, ids, (t, id) -> Lab.evict(t, "orders", id));
    }

    private static boolean hasAll(SimulatedPeer peer, List<String> ids) {
        return ids.stream().allMatch(id -> Lab.knows(peer, "orders", id));
    }

    /** Syncs over a stable link, and then disconnects. */
    private void sync() {
        Lab.process(device).database().sync().connect(server.address());
        do {
            lab.sent.clear();
            lab.run(200_000);
        } while (lab.labels().contains("CHUNK") || lab.labels().contains("RECON"));
        Lab.process(device).database().sync().disconnect(server.address());
        lab.run(100);
    }

    /** Runs sessions until the condition holds, and allows as many sessions as are needed to carry {@code bytes}. */
    private void awaitWithin(long bytes, BooleanSupplier condition) {
        long allowed = Math.ceilDiv(bytes, link.bytesPerSecond * link.lifeMs / 1_000);
        long last = sessions + (link == Link.SLOW_WITH_KILLS ? allowed + 3 : allowed);
        do {
            assertThat(sessions).as("sessions").isLessThan((int) last);
            runSession();
        } while (!condition.getAsBoolean());
    }

    private void runSession() {
        beforeSession.run();
        lab.sent.clear();
        Lab.process(device).database().sync().connect(server.address());
        lab.run(link.lifeMs);
        assertThat(messages())
                .noneMatch(message ->
                        message instanceof Message.Fault fault && fault.code().isViolation());
        lab.network.resetOne();
        Lab.process(device).database().sync().disconnect(server.address());
        sessions++;
        if (link == Link.SLOW_WITH_KILLS && sessions % SESSIONS_PER_KILL == 2) {
            SimulatedPeer killed = sessions / SESSIONS_PER_KILL % 2 == 0 ? device : server;
            killed.die(false);
            lab.start(killed, List.of(), killed == device ? queries.toArray(String[]::new) : new String[0]);
        }
        lab.run(100);
    }

    private Stream<Message> messages() {
        return lab.sent.stream().flatMap(frame -> frame.messages().stream());
    }

    /** A small change in each direction. */
    private void exchangeWithin(long bytes) {
        List<String> order = insertOrders(device, 1, 1, 1);
        lab.write(server, t -> Lab.set(t, "menu", "tea", "price", 2));
        awaitWithin(
                bytes,
                () -> hasAll(server, order)
                        && Lab.field(device, "menu", "tea", "price").equals("2"));
    }

    private boolean hasReportedNoEviction() {
        return messages()
                .noneMatch(message -> message instanceof Message.Forget
                        || (message instanceof Message.Resume resume
                                && !resume.evicted().isEmpty()));
    }

    /** The device presents its rejected token in every session, because only the end of the backfill replaces it. */
    @Test
    void a_backfill_after_a_wider_login_resumes_without_another_reconciliation() {
        start(Link.SLOW, MENU, OPEN_ORDERS);
        server.logIn(Grant.SERVER);
        logIn(Permissions.parse("{\"read\": {\"queriesByCollection\": {\"menu\": [\"true\"]}}}"));
        List<String> orders = insertOrders(server, 2_000, 1, 1);
        sync();
        logIn(Permissions.ALL);
        runSession();
        assertThat(lab.labels()).contains("RESET", "RECON", "CHUNK");

        awaitWithin(2_000 * DOCUMENT_BYTES, () -> {
            assertThat(lab.labels()).contains("RESET").doesNotContain("RECON");
            return hasAll(device, orders);
        });
    }

    private void logIn(Permissions permissions) {
        device.logIn(new Grant("anna", permissions, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        lab.run(1_000);
    }

    /** The default suite runs the costly tests only on the hardest link. */
    static List<Link> links() {
        return Boolean.getBoolean("ibid.long") ? List.of(Link.values()) : List.of(Link.SLOW_WITH_KILLS);
    }

    @ParameterizedTest
    @EnumSource
    void the_nightly_eviction_delays_nothing(Link kind) {
        start(kind, MENU, OPEN_ORDERS);
        List<String> closed = insertOrders(device, DOCUMENTS, 0, 1);
        sync();
        evict(closed);
        exchangeWithin(1);
        awaitWithin(DOCUMENTS * 50 + 120_000, this::hasReportedNoEviction);
    }

    @ParameterizedTest
    @MethodSource("links")
    void evicted_documents_that_are_still_selected_return(Link kind) {
        start(kind, MENU, OPEN_ORDERS);
        List<String> open = insertOrders(server, DOCUMENTS, 1, 1);
        sync();
        evict(open);
        exchangeWithin(1);
        awaitWithin(2 * DOCUMENTS * DOCUMENT_BYTES, () -> hasAll(device, open));
    }

    @ParameterizedTest
    @MethodSource("links")
    void more_evictions_than_a_session_reports_are_found_by_comparing(Link kind) {
        start(kind, MENU, OPEN_ORDERS);
        List<String> open = insertOrders(server, DOCUMENTS, 1, 1);
        List<String> closed = insertOrders(device, 10_100 - DOCUMENTS / 2, 0, 1);
        sync();
        evict(closed);
        evict(open.subList(0, DOCUMENTS / 2));
        exchangeWithin(3 * DOCUMENTS * DOCUMENT_BYTES);
        assertThat(hasAll(device, open)).isTrue();
    }

    @Test
    @Tag("long")
    void a_backlog_is_sent_once_although_the_comparison_finds_it_only_on_the_device() {
        start(Link.SLOW, OPEN_ORDERS);
        List<String> closed = insertOrders(device, 10_100, 0, 1);
        insertOrders(server, DOCUMENTS, 1, 1);
        sync();
        evict(closed);
        List<String> backlog = insertOrders(device, DOCUMENTS, 1, 1);
        Set<DocumentKey> keys = backlog.stream()
                .map(id -> new DocumentKey("orders", DocumentId.of(Value.of(id))))
                .collect(Collectors.toSet());
        LongAdder sent = new LongAdder();

        awaitWithin(3 * DOCUMENTS * DOCUMENT_BYTES, () -> {
            sent.add(messages()
                    .flatMap(message ->
                            message instanceof Message.Chunk chunk ? chunk.entries().stream() : Stream.empty())
                    .filter(entry -> keys.contains(entry.key()))
                    .count());
            return hasAll(server, backlog);
        });
        assertThat(sent.sum()).as("entries, with those in flight at each break").isLessThan(DOCUMENTS * 3 / 2);
    }

    @ParameterizedTest
    @MethodSource("links")
    void a_changed_subscription_completes(Link kind) {
        start(kind, MENU, OPEN_ORDERS);
        insertOrders(server, DOCUMENTS, 1, 1);
        insertOrders(server, DOCUMENTS, 0, 2);
        List<String> added = insertOrders(server, DOCUMENTS / 2, 0, 1);
        sync();
        queries.set(1, SHOP_ORDERS);
        lab.unsubscribe(device, OPEN_ORDERS);
        lab.subscribe(device, SHOP_ORDERS);
        exchangeWithin(1);
        awaitWithin(2 * 2 * DOCUMENTS * DOCUMENT_BYTES, () -> hasAll(device, added));
    }

    @ParameterizedTest
    @MethodSource("links")
    void documents_that_left_the_query_between_sessions_arrive(Link kind) {
        start(kind, MENU, OPEN_ORDERS);
        List<String> held = insertOrders(server, DOCUMENTS, 1, 1);
        sync();
        insertOrders(server, DOCUMENTS, 0, 2);
        List<String> closed = held.subList(0, DOCUMENTS - 200);
        BiConsumer<Transaction, String> close = (t, id) -> Lab.set(t, "orders", id, "open", 0);
        change(server, closed, close);
        Iterator<String> others = held.listIterator(closed.size());
        beforeSession =
                () -> change(server, Stream.generate(others::next).limit(10).toList(), close);
        exchangeWithin(DOCUMENTS * DOCUMENT_BYTES);
        assertThat(closed)
                .allMatch(id -> Lab.field(device, "orders", id, "open").equals("0"));
    }

    @ParameterizedTest
    @MethodSource("links")
    void a_restored_server_and_its_device_exchange_what_they_lack(Link kind) {
        exchangeAfterRestore(kind, false);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void a_restored_server_also_gets_the_copies_of_evicted_orders(Link kind) {
        exchangeAfterRestore(kind, true);
    }

    private void exchangeAfterRestore(Link kind, boolean keepsCopies) {
        start(kind, MENU, OPEN_ORDERS);
        insertOrders(server, DOCUMENTS / 2, 1, 1);
        List<String> closed = insertOrders(device, DOCUMENTS / 2, 0, 1);
        sync();
        if (!keepsCopies) {
            set(device, "evict_unsynced_documents_max", Value.of(0));
        }
        evict(closed);
        PowerCutStorage backup = server.disk().copy(1);
        List<String> lost = insertOrders(device, DOCUMENTS / 2, 1, 1);
        sync();
        server.die(false);
        server.restore(backup, true);
        lab.start(server, List.of());
        List<String> later = insertOrders(server, DOCUMENTS / 2, 1, 1);
        exchangeWithin(3L * (DOCUMENTS + (keepsCopies ? closed.size() : 0)) * DOCUMENT_BYTES);
        assertThat(hasAll(server, lost)).isTrue();
        assertThat(hasAll(device, later)).isTrue();
    }

    @Test
    void a_first_sync_of_overlapping_queries_ends_although_each_session_carries_eight_kilobytes() {
        start(Link.SLOW, MENU, OPEN_ORDERS, SHOP_ORDERS, "SELECT * FROM `orders` WHERE `shop` = 2");
        List<String> all = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            all.addAll(insertOrders(server, 100, 1, 1));
            all.addAll(insertOrders(server, 100, 1, 2));
            insertOrders(server, 100, 0, 3);
        }
        List<String> own = insertOrders(device, 400, 1, 1);
        awaitOverSmallSessions(3 * 1_200 * DOCUMENT_BYTES / 2, () -> hasAll(device, all) && hasAll(server, own));
    }

    /**
     * The first query starts from nothing. The second is reconciled, and selects documents that the device already
     * holds.
     */
    @Test
    void a_progressive_sync_of_several_queries_ends_although_each_session_carries_eight_kilobytes() {
        isProgressive = true;
        start(Link.SLOW, OPEN_ORDERS);
        insertOrders(server, 600, 1, 1);
        List<String> added = new ArrayList<>(insertOrders(server, 300, 0, 0));
        added.addAll(insertOrders(server, 20, 0, 1));
        sync();
        lab.unsubscribe(device, OPEN_ORDERS);
        lab.subscribe(device, "SELECT * FROM `orders` WHERE `shop` = 0");
        lab.subscribe(device, SHOP_ORDERS);
        awaitOverSmallSessions(5 * 320 * DOCUMENT_BYTES / 4, () -> hasAll(device, added));
    }

    /**
     * The reconciliation outlasts the sessions, and the device's disk is still busy with a batch when each of them
     * ends.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_progressive_backfill_resumes_within_documents_that_the_device_has(boolean hasEvicted) {
        isProgressive = true;
        start(Link.SLOW, OPEN_ORDERS);
        List<String> held = insertOrders(server, 600, 1, 1);
        List<String> added = insertOrders(server, 600, 0, 1);
        sync();
        lab.unsubscribe(device, OPEN_ORDERS);
        if (hasEvicted) {
            evict(held.subList(0, 10));
        }
        lab.subscribe(device, SHOP_ORDERS);
        awaitOverSmallSessions(2 * 1_200 * DOCUMENT_BYTES, () -> {
            lab.begin(device, t -> Lab.insert(t, "notes", "busy", "text", text(8)));
            return hasAll(device, added);
        });
    }

    /**
     * The device has too many evictions to name, so it reconciles, and finds that the other peer lacks the large
     * document.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_surplus_document_crosses_once_if_a_backfill_or_a_stored_repair_has_it_too(boolean isBackfilled) {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.RESUME_EVICTIONS, 0).install()) {
            lab = Lab.slow(Link.SLOW.bytesPerSecond);
            server = lab.peer(false);
            device = lab.peer(false);
            lab.start(server, List.of(), MENU);
            lab.start(device, List.of(), OPEN_ORDERS);
            List<String> held = insertOrders(server, 2, 1, 1);
            sync();
            lab.write(device, t -> Lab.insert(t, "orders", "large", "open", 1, "text", text(200_000)));

            evict(held.subList(0, 1));
            if (isBackfilled) {
                lab.subscribe(server, OPEN_ORDERS);
            } else {
                runSession(); // stores the repair, and ends before it has arrived
                evict(held.subList(1, 2));
            }

            Lab.process(device).database().sync().connect(server.address());
            lab.run(400_000);

            assertThat(lab.sent.stream().mapToInt(Lab.Sent::bytes).sum()).isBetween(200_000, 260_000);
            assertThat(Lab.knows(server, "orders", "large")).isEqualTo(isBackfilled);
        }
    }

    /** A reconciliation that ends before the server's RESUME cannot know the backlog, and so stores repairs for it. */
    @Test
    void a_stored_repair_of_a_document_in_the_backlog_does_not_send_it_twice() {
        isProgressive = true; // a slow disk, so that the scan begins before the repairs are loaded
        start(Link.SLOW, OPEN_ORDERS);
        insertOrders(device, 1, 1, 1);
        sync();
        List<DocumentKey> backlog = insertOrders(device, 1_000, 1, 1).stream()
                .map(id -> new DocumentKey("orders", DocumentId.of(Value.of(id))))
                .toList();
        StoreId remote;
        try (Published now = Lab.process(server).database().published()) {
            remote = now.image().identity().storeId();
        }
        Lab.process(device).database().writer().submit(head -> head.addRepairs(remote, backlog), ignored -> {});
        lab.run(1_000);
        lab.sent.clear();

        Lab.process(device).database().sync().connect(server.address());
        for (int i = 0; i < 50; i++) {
            lab.write(device, t -> Lab.insert(t, "notes", "busy", "text", text(8)));
        }
        lab.run(400_000);

        assertThat(lab.sent.stream()
                        .filter(frame -> frame.from().equals(device.address()))
                        .flatMap(frame -> frame.messages().stream())
                        .filter(Message.Chunk.class::isInstance)
                        .flatMap(chunk -> ((Message.Chunk) chunk).entries().stream())
                        .filter(entry -> entry.delta().floor().isEmpty())
                        .map(Message.Entry::key)
                        .filter(backlog::contains))
                .containsExactlyInAnyOrderElementsOf(backlog);
    }

    /** An eviction in each session invalidates the checkpoint, so the backfill advances only through staged runs. */
    @Test
    void a_backfill_without_a_checkpoint_reuses_what_it_has_staged_around_the_end_of_a_held_page() {
        start(Link.SLOW, OPEN_ORDERS);
        List<String> open = new ArrayList<>(insertOrders(server, 20, 1, 1));
        insertOrders(server, SyncThreshold.FIRST_HELD_CANDIDATES.intValue(), 0, 1);
        open.addAll(insertOrders(server, 300, 1, 1));

        awaitOverSmallSessions(2 * open.size() * DOCUMENT_BYTES, () -> {
            lab.write(device, t -> Lab.insert(t, "notes", "note"));
            lab.write(device, t -> Lab.evict(t, "notes", "note"));
            return hasAll(device, open);
        });
    }

    /**
     * Each session picks the retained copies again, and the repairs of those that have returned. They share their staged
     * runs with entries that no later session sends in that place.
     */
    @ParameterizedTest
    @CsvSource({"5, 1100, 1", "5, 1300, 0", "100, 60, 1", "1, 7000, 0"})
    void a_backlog_arrives_behind_evicted_changes_that_fill_most_of_each_session(int count, int chars, int open) {
        start(Link.FAST, OPEN_ORDERS);
        List<String> evicted = insertOrders(server, count, 1, 1);
        sync();
        change(device, evicted, (t, id) -> Lab.insert(t, "orders", id, "open", open, "text", text(chars)));
        evict(evicted);
        List<String> backlog = insertOrders(device, 500, 1, 1);

        int bytes = backlog.size() * DOCUMENT_BYTES + count * (DOCUMENT_BYTES + chars);
        awaitOverSmallSessions(2 * bytes, () -> hasAll(server, backlog));
    }

    /** Each connection breaks when it has carried 8 kB, and three of them may be lost to reconciliations. */
    private void awaitOverSmallSessions(int bytesMax, BooleanSupplier condition) {
        IdentityHashMap<Object, Integer> carried = new IdentityHashMap<>();
        lab.network.onArrival((end, channel, bytes) -> {
            if (carried.merge(end, bytes, Integer::sum) >= 8_000) {
                end.reset();
            }
        });
        Lab.process(device).database().sync().connect(server.address());
        for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
            assertThat(seconds).isLessThan(600);
            lab.run(1_000);
        }
        assertThat(carried.size() / 2).isLessThanOrEqualTo(3 + Math.ceilDiv(bytesMax, 8_000));
    }
}
