package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Size;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.status.CommitOutcomes;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.BlobDeliveryTest.Fixture;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedBlobs;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server loses changes that it has acknowledged, and that their device has evicted since. */
@Tag("slow")
class RestoredServerTest {
    private static final String OPEN = "SELECT * FROM `orders` WHERE `orders`.`done` = 0";
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;

    private final Shop shop = new Shop();

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    /** A till that subscribes to open orders, has order 1, and is connected to a server that was just backed up. */
    static final class Shop {
        final Fixture fixture = new Fixture();
        final Lab lab = fixture.lab;
        final SimulatedPeer server = fixture.server;
        final SimulatedPeer till = fixture.device(Permissions.ALL);
        private PowerCutStorage backup;
        private SimulatedBlobs files;

        Shop() {
            lab.subscribe(till, OPEN);
            lab.write(server, t -> Lab.insert(t, "orders", "1", "done", 0));
            connect();
            backUp();
        }

        void connect() {
            fixture.connect(till, server);
            lab.run(3_000);
        }

        void disconnect() {
            fixture.disconnect(till, server);
            lab.run(100);
        }

        void backUp() {
            backup = server.disk().copy(1);
            files = server.blobs().copy();
        }

        void finish(String... orders) {
            for (String order : orders) {
                lab.write(till, t -> Lab.insert(t, "orders", order, "done", 1));
            }
            lab.run(500);
        }

        void evict(String... orders) {
            lab.write(till, t -> List.of(orders).forEach(order -> Lab.evict(t, "orders", order)));
            lab.run(500);
        }

        void finishAndEvict(String... orders) {
            finish(orders);
            evict(orders);
        }

        Blob photograph(String id, int length) {
            Blob photo = fixture.photos.share(till, id, bytes(length));
            fixture.awaitDelivery(till, photo);
            fixture.evict(till, id);
            lab.run(500);
            return photo;
        }

        /** Leaves the till disconnected. */
        void restore(boolean isNoticed) {
            disconnect();
            server.die(false);
            if (isNoticed) {
                server.restore(backup.copy(2), files.copy(), true);
            } else {
                server.restore(backup.copy(2), false);
            }
            fixture.startServer(server, true);
        }

        void restoreAndConnect() {
            restore(true);
            connect();
        }

        void logIn(String user, String permissions) {
            fixture.logIn(till, user, Permissions.parse(permissions));
            lab.run(5_000);
        }

        String presentUser() {
            return database(till).sync().access().login().grant().userId();
        }

        /** Replaces the present login by one that expires, so that no later user can deliver under its permit. */
        void expirePermit() {
            long nowMs = Lab.process(till).wallMs();
            till.logIn(new Grant(presentUser(), Permissions.ALL, Value.Struct.EMPTY, false, nowMs, nowMs + 1_000));
            lab.run(2_000);
        }

        String done(String order) {
            return Lab.field(server, "orders", order, "done");
        }

        Size kept() {
            try (Published now = database(till).published()) {
                return new HiddenCopies(now.image()).deliveredSize();
            }
        }

        boolean stores(Blob content) {
            try (Snapshot snapshot = till.disk().snapshot()) {
                return BlobTable.isWhole(snapshot, content.id());
            }
        }
    }

    private static Database database(SimulatedPeer peer) {
        return Lab.process(peer).database();
    }

    /** The ids in {@code system:losses}; "unknown" for a row without one. */
    static List<String> losses(SimulatedPeer peer) {
        return database(peer).losses().rows().stream()
                .filter(row -> row.get("reason").equals(Value.of(Loss.SERVER_ROLLBACK)))
                .map(row -> row.get("document_id") instanceof Value.Text(String id) ? id : "unknown")
                .sorted()
                .toList();
    }

    private void assertListed(String... orders) {
        assertThat(losses(shop.till)).containsExactly(orders);
        assertThat(losses(shop.server)).containsExactly(orders);
    }

    private void set(String parameter, long value) {
        SessionFixture.set(shop.till, parameter, Value.of(value));
    }

    @AfterEach
    void the_store_is_sound_and_retains_nothing() {
        try (Published now = database(shop.till).published()) {
            assertThat(Check.run(now.image().snapshot())).isEmpty();
            assertThat(now.retained().count()).isZero();
        }
    }

    // ---- delivering again

    /**
     * An idle time lets the till's token pass the backup. Without it, only the server's own token shows a silent
     * rollback.
     */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "false, 40000"})
    void finished_orders_are_redelivered_after_a_restore(boolean isNoticed, long idleMs) {
        shop.finishAndEvict("1", "2");
        shop.lab.run(idleMs);

        shop.restore(isNoticed);
        assertThat(shop.done("1")).isEqualTo("0");
        shop.lab.commits.clear();
        shop.connect();
        shop.lab.run(10_000);

        assertThat(List.of(shop.done("1"), shop.done("2"))).containsOnly("1");
        assertThat(shop.lab.commits).noneMatch(commit -> commit.startsWith(shop.till.address() + " unit"));
        assertListed();
    }

    @Test
    void a_delivered_copy_returns_after_each_restore() {
        shop.disconnect();
        shop.finishAndEvict("2");
        shop.connect();
        shop.till.die(true);
        shop.fixture.start(shop.till);
        for (int round = 0; round < 2; round++) {
            shop.restoreAndConnect();
            assertThat(shop.done("2")).isEqualTo("1");
        }
    }

    @Test
    void a_power_cut_at_any_moment_of_the_redelivery_loses_nothing() {
        shop.finishAndEvict("2");
        for (int ms = 0; ms < 30; ms++) {
            shop.restore(true);
            shop.fixture.connect(shop.till, shop.server);
            shop.lab.run(ms);
            shop.till.die(true);
            shop.fixture.start(shop.till);
            shop.connect();
            assertThat(shop.done("2")).as("cut after %d ms", ms).isEqualTo("1");
        }
    }

    @Test
    void a_document_that_was_evicted_twice_arrives_with_both_changes() {
        shop.lab.write(shop.till, t -> Lab.insert(t, "orders", "2", "table", 7));
        shop.lab.run(500);
        shop.evict("2");
        shop.finishAndEvict("2");
        shop.restoreAndConnect();
        assertThat(shop.done("2")).isEqualTo("1");
        assertThat(Lab.field(shop.server, "orders", "2", "table")).isEqualTo("7");
    }

    @Test
    void a_till_that_is_killed_right_after_its_eviction_still_notices_a_silent_rollback() {
        shop.finishAndEvict("2");
        shop.till.die(false);
        shop.fixture.start(shop.till);

        shop.restore(false);
        shop.connect();
        shop.lab.run(10_000);

        assertThat(shop.done("2")).isEqualTo("1");
    }

    @Test
    void a_power_cut_at_the_moment_of_the_eviction_hides_no_silent_rollback() {
        SimulatedPeer newcomer = shop.fixture.device(Permissions.ALL);
        shop.fixture.connect(newcomer, shop.server);
        shop.lab.write(newcomer, t -> Lab.insert(t, "orders", "2", "done", 1));
        shop.lab.run(1_000);
        long before = Lab.head(newcomer);
        shop.lab.begin(newcomer, t -> Lab.evict(t, "orders", "2"));
        while (Lab.head(newcomer) == before) {
            shop.lab.time.runUntil(shop.lab.time.nowUs() + 1);
        }
        newcomer.die(true);
        shop.fixture.start(newcomer);

        shop.restore(false);
        shop.fixture.connect(newcomer, shop.server);
        shop.lab.run(10_000);

        assertThat(shop.done("2")).isEqualTo("1");
    }

    /** The backup has no token for the till, and the till has too many evictions to show its own. */
    @Test
    void a_silent_rollback_to_before_the_first_delivery_is_noticed_without_any_token() {
        try (Tuning.Scope few =
                Tuning.inForce().with(SyncThreshold.RESUME_EVICTIONS, 2).install()) {
            SimulatedPeer newcomer = shop.fixture.device(Permissions.ALL);
            List<String> orders = List.of("2", "3", "4");
            shop.fixture.connect(newcomer, shop.server);
            shop.lab.write(newcomer, t -> orders.forEach(order -> Lab.insert(t, "orders", order, "done", 1)));
            shop.lab.run(3_000);
            assertThat(orders).map(shop::done).containsOnly("1");
            shop.fixture.disconnect(newcomer, shop.server);
            shop.lab.write(newcomer, t -> orders.forEach(order -> Lab.evict(t, "orders", order)));

            shop.restore(false);
            shop.fixture.connect(newcomer, shop.server);
            shop.lab.run(10_000);

            assertThat(orders).map(shop::done).containsOnly("1");
        }
    }

    @Test
    void a_server_that_has_lost_nothing_gets_nothing_again() {
        shop.finishAndEvict("1", "2");
        shop.server.die(true);
        shop.fixture.startServer(shop.server, true);
        long head = Lab.head(shop.till);
        shop.lab.run(MINUTE_MS);
        assertThat(Lab.head(shop.till)).isEqualTo(head);
    }

    /** With more evictions than RESUME can name, the server drops its token until a unit of the till replaces it. */
    @Test
    void a_server_that_keeps_dropping_its_token_gets_the_copies_only_once() {
        try (Tuning.Scope none =
                Tuning.inForce().with(SyncThreshold.RESUME_EVICTIONS, 0).install()) {
            shop.finishAndEvict("2");
            shop.disconnect();
            shop.lab.write(shop.server, t -> Lab.evict(t, "orders", "1"));
            shop.connect();
            long head = Lab.head(shop.till);
            assertThat(shop.lab.commits)
                    .as("the first session without a token")
                    .anyMatch(commit ->
                            commit.startsWith(shop.server.address() + " unit") && commit.contains("orders/1"));

            shop.disconnect();
            shop.lab.write(shop.server, t -> Lab.evict(t, "orders", "2"));
            shop.connect();

            assertThat(shop.done("2")).isEqualTo("nothing");
            assertThat(Lab.head(shop.till)).isEqualTo(head);
        }
    }

    @Test
    void a_document_that_the_till_has_only_received_is_not_kept() {
        shop.evict("1");
        assertThat(shop.kept()).isEqualTo(Size.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 300_000})
    void a_photo_is_kept_for_the_redelivery_period(int length) {
        Blob photo = shop.photograph("p", length);
        shop.disconnect();
        shop.lab.run(47 * HOUR_MS);
        shop.restoreAndConnect();
        assertThat(AttachmentLab.read(shop.server, photo.id())).isEqualTo(bytes(length));

        shop.disconnect();
        shop.lab.run(50 * HOUR_MS);
        assertThat(shop.stores(photo)).isFalse();
        assertThat(shop.kept()).isEqualTo(new Size(1, 0));
    }

    @Test
    void a_regional_server_delivers_its_evicted_orders_again_when_its_upstream_is_restored() {
        shop.disconnect();
        SimulatedPeer regional = shop.lab.peer(false);
        regional.isRegional = true;
        regional.logIn(new Grant("north", Permissions.ALL, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        shop.lab.start(regional, List.of(shop.server));
        shop.fixture.connect(shop.till, regional);
        shop.lab.run(3_000);
        shop.finish("2");
        shop.fixture.disconnect(shop.till, regional);
        assertThat(shop.done("2")).isEqualTo("1");
        shop.lab.write(regional, t -> Lab.evict(t, "orders", "2"));

        shop.restore(true);
        assertThat(shop.done("2")).isEqualTo("nothing");
        shop.lab.run(MINUTE_MS);
        assertThat(shop.done("2")).isEqualTo("1");
    }

    // ---- without a copy

    @Test
    void the_wait_for_a_commit_that_the_server_has_lost_fails() {
        shop.finish("in the backup");
        long kept = Lab.head(shop.till);
        shop.evict("in the backup");
        shop.backUp();
        shop.finish("2");
        long lost = Lab.head(shop.till);
        shop.evict("2");
        shop.disconnect();
        shop.lab.run(50 * HOUR_MS);
        shop.restoreAndConnect();
        shop.finish("3");

        assertListed("2");
        CommitOutcomes outcomes = database(shop.till).sync().status().outcomes();
        assertThat(outcomes.of(lost, null))
                .isInstanceOfSatisfying(
                        CommitOutcomes.Outcome.Failed.class,
                        failed -> assertThat(failed.message()).contains("a restored server has lost", "system:losses"));
        assertThat(List.of(outcomes.of(kept, null), outcomes.of(Lab.head(shop.till), null)))
                .containsOnly(new CommitOutcomes.Outcome.Arrived());
    }

    @Test
    void work_missing_after_the_period_is_listed_once() {
        shop.finishAndEvict("in the backup");
        shop.backUp();
        shop.finishAndEvict("1", "2");
        shop.disconnect();
        shop.lab.run(50 * HOUR_MS);
        shop.restoreAndConnect();
        assertListed("1", "2");

        shop.lab.write(
                shop.till,
                t -> database(shop.till)
                        .losses()
                        .rows()
                        .forEach(row -> t.dismissLoss(((Value.Text) row.get("_id")).value())));
        shop.disconnect();
        shop.connect();
        assertThat(losses(shop.till)).isEmpty();
    }

    @Test
    void a_long_list_is_finished_over_links_that_keep_breaking() {
        set("evict_keep_delivered_hours", 0);
        String[] orders =
                IntStream.range(1_000, 1_700).mapToObj(String::valueOf).toArray(String[]::new);
        shop.finishAndEvict(orders);
        shop.restore(true);
        shop.lab.network.addTap((from, to, frame) -> {
            if (frame[0] == 6 && frame.length > 3_000) {
                shop.lab.time.after(1, () -> shop.fixture.breakLinks(shop.till));
            }
        });
        shop.connect();
        shop.lab.run(5 * MINUTE_MS);
        assertListed(orders);
    }

    // ---- bounds

    @Test
    void old_photos_go_before_any_document() {
        set("evict_keep_delivered_bytes", 100_000);
        shop.finishAndEvict("2");
        Blob older = shop.photograph("older", 60_000);
        assertThat(shop.kept().bytes()).isGreaterThan(60_000);
        Blob newer = shop.photograph("newer", 60_001);
        assertThat(shop.kept().bytes()).isBetween(60_001L, 100_000L);
        shop.disconnect();
        shop.lab.run(25 * MINUTE_MS);
        assertThat(shop.stores(older)).isFalse();

        shop.restoreAndConnect();
        assertThat(shop.done("2")).isEqualTo("1");
        assertThat(Lab.knows(shop.server, PHOTOS, "older")).isTrue();
        assertThat(AttachmentLab.read(shop.server, newer.id())).isEqualTo(bytes(60_001));
    }

    @Test
    void copies_dropped_at_the_bound_are_listed() {
        shop.finishAndEvict("2");
        set("evict_keep_delivered_bytes", 2 * shop.kept().bytes());
        shop.finishAndEvict("3");
        assertThat(shop.kept().bytes())
                .isEqualTo(database(shop.till).sync().deliveries().keeping().bytesMax());
        shop.finishAndEvict("4");
        shop.restoreAndConnect();
        assertThat(shop.done("4")).isEqualTo("1");
        assertListed("2", "3");
    }

    @Test
    void a_shorter_period_applies_to_what_is_kept() {
        shop.finishAndEvict("2");
        set("evict_keep_delivered_hours", 0);
        shop.lab.run(2 * MINUTE_MS);
        assertThat(shop.kept()).isEqualTo(new Size(1, 0));
    }

    @Test
    void a_full_disk_frees_the_delivered_copies() {
        Blob photo = shop.photograph("p", 300_000);
        shop.finish("2");
        database(shop.till).writer().reserve().watch(bytes -> !shop.stores(photo));
        shop.evict("2");
        assertThat(shop.kept().documents()).isEqualTo(1);

        shop.lab.begin(shop.till, t -> Lab.insert(t, "orders", "3", "done", 0));
        shop.lab.run(100);
        assertThat(database(shop.till).writer().isReadOnly()).isTrue();
        shop.lab.run(5_000);
        assertThat(shop.kept()).isEqualTo(new Size(1, 0));
        assertThat(database(shop.till).writer().isReadOnly()).isFalse();
    }

    @Test
    void a_blob_that_the_app_discards_is_not_kept() {
        shop.disconnect();
        Blob photo = shop.fixture.photos.share(shop.till, bytes(300_000));
        shop.fixture.evict(shop.till, "p");
        shop.server.blobs().fill(true);
        shop.connect();
        assertThat(shop.kept().bytes()).isGreaterThan(300_000);

        shop.lab.write(
                shop.till,
                t -> t.giveUpContent(
                        PHOTOS, DocumentId.of(Value.of("p")), null, photo.id().toString()));
        assertThat(shop.kept().bytes()).isLessThan(1_000);
    }

    /** The acknowledgement may arrive between the app's query of the undelivered work and its decision. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_delivered_change_comes_back_although_the_app_has_given_its_document_up(boolean isEvictedFirst) {
        shop.finish("2");
        shop.lab.write(shop.till, t -> {
            if (isEvictedFirst) {
                Lab.evict(t, "orders", "2");
            }
            t.giveUp("orders", DocumentId.of(Value.of("2")), null);
        });

        shop.restoreAndConnect();

        assertThat(shop.done("2")).isEqualTo("1");
        assertListed();
    }

    @Test
    void an_undelivered_change_that_the_app_has_given_up_is_neither_sent_nor_listed() {
        shop.disconnect();
        shop.finish("1");
        shop.lab.write(shop.till, t -> t.giveUp("orders", DocumentId.of(Value.of("1")), null));

        shop.restoreAndConnect();

        assertThat(shop.done("1")).isEqualTo("0");
        assertListed();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void giving_a_change_up_keeps_the_version_of_an_earlier_delivered_one(boolean isEvictedFirst) {
        shop.finish("2");
        shop.disconnect();
        shop.lab.write(shop.till, t -> Lab.set(t, "orders", "2", "note", "a mistake"));
        if (isEvictedFirst) {
            shop.evict("2");
        }
        shop.lab.write(shop.till, t -> Lab.giveUp(t, "orders", "2"));
        shop.restoreAndConnect();
        assertListed("2");
    }

    @Test
    void a_given_up_change_is_no_loss_at_a_server_that_has_the_delivered_one() {
        shop.finish("2");
        shop.backUp();
        shop.disconnect();
        shop.lab.write(shop.till, t -> Lab.set(t, "orders", "2", "note", "a mistake"));
        shop.lab.write(shop.till, t -> Lab.giveUp(t, "orders", "2"));
        shop.restoreAndConnect();
        assertListed();
    }

    /** The stored document has the events that the copy lacks, so the till never asks the server about them. */
    @Test
    void a_copy_whose_doubt_stays_open_is_sent_only_once() {
        set("evict_keep_delivered_hours", 0);
        shop.finishAndEvict("2");
        set("evict_keep_delivered_hours", 48);
        shop.disconnect();
        shop.finishAndEvict("2");
        shop.connect();
        shop.lab.subscribe(shop.till, "SELECT * FROM `orders`");
        shop.lab.run(3_000);
        shop.restoreAndConnect();
        shop.evict("1"); // any eviction makes the till look at its doubts again
        shop.lab.run(10_000);
        long head = Lab.head(shop.till);

        shop.lab.run(20_000);

        assertThat(shop.done("2")).isEqualTo("1");
        assertThat(Lab.head(shop.till)).isEqualTo(head);
    }

    // ---- logins

    /** The server's guard stands for a removal that the till has not learnt of when it asks. */
    @Test
    void a_restored_till_lists_a_loss_although_it_has_just_lost_the_right_to_read() {
        Lab lab = new Lab();
        SimulatedPeer server = lab.peer(true);
        SimulatedPeer till = lab.peer(false);
        lab.start(server, List.of());
        lab.start(till, List.of(server), OPEN);
        SessionFixture.set(till, "evict_keep_delivered_hours", Value.of(0));
        lab.run(3_000);
        PowerCutStorage backup = server.disk().copy(1);
        lab.write(till, t -> Lab.insert(t, "orders", "2", "done", 1));
        lab.run(3_000);
        lab.write(till, t -> Lab.evict(t, "orders", "2"));
        till.die(/* isPowerCut= */ false);
        till.restore(till.disk().copy(1), /* isNoticed= */ true);
        server.die(/* isPowerCut= */ false);
        server.restore(backup, /* isNoticed= */ true);
        server.guard(Permissions.NONE);

        lab.start(server, List.of());
        lab.start(till, List.of(server), OPEN);
        lab.run(10_000);

        assertThat(losses(till)).containsExactly("2");
    }

    @Test
    void a_login_deletes_the_delivered_copies_that_it_may_not_read() {
        Blob photo = shop.photograph("p", 300_000);
        shop.finishAndEvict("2");
        shop.expirePermit();
        shop.logIn(
                "b",
                "{\"read\": {\"queriesByCollection\": {\"orders\": [\"true\"]}}, \"write\": {\"everything\": true}}");
        assertThat(shop.stores(photo)).isFalse();

        shop.restoreAndConnect();
        assertThat(shop.done("2")).isEqualTo("1");
        assertThat(losses(shop.server)).containsExactly("p");
    }

    @Test
    void a_former_users_unreadable_copy_returns_without_its_photo() {
        Blob photo = shop.photograph("p", 300_000);
        shop.logIn("b", "{\"read\": {\"queriesByCollection\": {\"orders\": [\"true\"]}}}");
        assertThat(shop.stores(photo)).isFalse();

        shop.restoreAndConnect();
        assertThat(Lab.knows(shop.server, "photos", "p")).isTrue();
    }

    /** After the crash, the till has stored the server's new store id, but still the acknowledgement of the old one. */
    @Test
    void an_order_returns_that_is_evicted_after_a_crash_in_the_first_session_with_the_restored_server() {
        shop.finish("2");
        shop.lab.run(2 * MINUTE_MS); // saves the acknowledgement
        shop.restore(true);
        StoreId former = lastMetStore();
        shop.fixture.connect(shop.till, shop.server);
        while (former.equals(lastMetStore())) {
            shop.lab.time.runUntil(shop.lab.time.nowUs() + 1);
        }
        shop.till.die(false);
        shop.fixture.start(shop.till);
        assertThat(shop.done("2")).isEqualTo("nothing");

        shop.evict("2");
        shop.connect();

        assertThat(shop.done("2")).isEqualTo("1");
    }

    private StoreId lastMetStore() {
        try (Snapshot disk = shop.till.disk().snapshot()) {
            byte[] row = disk.get(HiddenKeys.server(shop.server.peerKey().bytes()));
            return StoreId.of(Arrays.copyOfRange(row, row.length - StoreId.LENGTH, row.length));
        }
    }

    @Test
    void a_copy_waits_for_a_login_that_may_write_it() {
        shop.finishAndEvict("2");
        shop.expirePermit();
        shop.logIn("b", "{\"read\": {\"everything\": true}}");
        shop.restoreAndConnect();
        assertThat(shop.done("2")).isEqualTo("nothing");
        assertThat(database(shop.till).sync().status().isDelivered(Lab.head(shop.till)))
                .isTrue();

        shop.logIn("a", "{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}");
        assertThat(shop.done("2")).isEqualTo("1");
        assertListed();
    }

    @Test
    void a_copy_that_no_login_may_write_is_listed_when_its_period_ends() {
        shop.finishAndEvict("2");
        shop.logIn(shop.presentUser(), "{\"read\": {\"everything\": true}}");
        shop.restoreAndConnect();
        set("evict_keep_delivered_hours", 0);
        shop.lab.run(2 * MINUTE_MS);
        assertThat(losses(shop.till)).containsExactly("2");
        assertThat(losses(shop.server)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_lost_order_waits_for_a_login_that_may_write_it(boolean isNoticed) {
        shop.finish("in the backup");
        shop.backUp();
        shop.finish("2");
        shop.restore(isNoticed);
        shop.expirePermit();
        shop.logIn("b", "{\"read\": {\"everything\": true}}");
        shop.connect();
        shop.lab.run(10_000);

        assertThat(losses(shop.till)).containsExactly("2");
        assertThat(database(shop.till).sync().status().undeliveredWork()).isEmpty();
        assertThat(database(shop.till).sync().peers().all())
                .map(PeerProgress::syncedUpTo)
                .containsExactly(Lab.head(shop.till));

        shop.till.die(false);
        shop.fixture.start(shop.till);
        shop.connect();
        shop.logIn("a", "{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}");
        assertThat(shop.done("2")).isEqualTo("1");
    }

    @Test
    void a_stored_order_that_its_author_may_no_longer_write_is_undelivered_again() {
        shop.finish("2");
        shop.restore(false);
        shop.logIn("a", "{\"read\": {\"everything\": true}}");
        shop.connect();
        shop.lab.run(10_000);
        assertThat(database(shop.till).sync().status().undeliveredWork())
                .map(Undelivered::reason)
                .containsExactly("permissionDenied");

        shop.logIn("a", "{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}");
        assertThat(shop.done("2")).isEqualTo("1");
        assertListed();
    }

    @Test
    void a_neighbours_change_that_the_next_user_may_not_pass_on_is_no_loss() {
        shop.lab.write(shop.till, t -> Lab.set(t, "orders", "1", "table", 7));
        shop.lab.run(500);
        SimulatedPeer kitchen = shop.fixture.device(Permissions.ALL);
        shop.lab.subscribe(kitchen, OPEN);
        shop.disconnect();
        shop.logIn("b", "{\"read\": {\"everything\": true}}");
        shop.fixture.connect(kitchen, shop.server);
        shop.lab.run(3_000);
        shop.fixture.disconnect(kitchen, shop.server);
        shop.lab.write(kitchen, t -> Lab.set(t, "orders", "1", "note", "cooking"));
        shop.fixture.connect(kitchen, shop.till);
        shop.lab.run(3_000);
        assertThat(Lab.field(shop.till, "orders", "1", "note")).isEqualTo("cooking");

        shop.connect();

        assertListed();
        assertThat(database(shop.till).sync().peers().setAside().byPeer()).isEmpty();
    }

    @Test
    void a_login_that_may_neither_read_nor_write_them_lists_the_lost_changes_on_the_device() {
        shop.finish("in the backup");
        shop.backUp();
        shop.finishAndEvict("evicted by the app");
        shop.finish("evicted by the login");
        shop.restore(true);
        shop.expirePermit();
        shop.logIn("b", "{\"read\": {\"queriesByCollection\": {\"menu\": [\"true\"]}}}");
        shop.connect();

        assertThat(losses(shop.till)).containsExactly("evicted by the app", "evicted by the login");
        assertThat(losses(shop.server)).isEmpty();
    }

    @Test
    void a_login_that_may_only_write_keeps_no_copy() {
        shop.lab.write(shop.server, t -> Lab.insert(t, "orders", "shared", "done", 0));
        shop.lab.run(500);
        shop.finish("shared");
        shop.backUp();
        shop.lab.write(shop.server, t -> Lab.set(t, "orders", "shared", "note", "of the server"));
        shop.lab.write(shop.server, t -> Lab.set(t, "orders", "shared", "done", 0));
        shop.lab.run(500);
        shop.logIn("a", "{\"write\": {\"everything\": true}}");
        shop.finishAndEvict("2");
        assertThat(shop.kept()).isEqualTo(new Size(2, 0));

        shop.restoreAndConnect();
        assertThat(losses(shop.server)).containsExactly("2", "shared");
        assertThat(losses(shop.till)).containsExactly("2");
    }
}
