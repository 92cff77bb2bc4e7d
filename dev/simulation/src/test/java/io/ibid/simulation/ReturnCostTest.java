package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A till costs its server what its shop has written, whatever other shops write, delete or evict. */
@Tag("slow")
class ReturnCostTest {

    private static final int OWN = 25;
    private static final int FOREIGN = 1_100;
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 60 : 3;
    private static final List<String> COLLECTIONS = List.of("orders", "lines");

    /** What restricts a till to its shop. */
    enum ShopFilter {
        RULE,
        SET,
        QUERY
    }

    @ParameterizedTest
    @EnumSource
    void a_return_costs_about_as_little_as_a_first_sync(ShopFilter filter) {
        ShopChain chain = new ShopChain(new Lab(), filter, true);
        SimulatedPeer till = chain.till(0);
        chain.stop(till);
        chain.write(t -> put(t, "orders", 0, 1, 9));
        chain.fill(1, FOREIGN);
        chain.write(t -> IntStream.range(0, FOREIGN).forEach(n -> t.delete("lines", id(1, n))));
        chain.write(t -> IntStream.range(0, 50).forEach(n -> t.evict("orders", id(1, n))));
        chain.write(t -> {
            t.delete("orders", id(0, 2));
            put(t, "orders", 0, 3, 9);
            COLLECTIONS.forEach(collection -> put(t, collection, 0, OWN, 1));
            Lab.insert(t, "menu", "soup", "price", 3);
        });

        assertThat(chain.rowsWhile(() -> assertThat(chain.lagOf(till)).isEqualTo(Value.of(4))))
                .isLessThan(FOREIGN / 2);
        long head = Lab.head(till);
        long returning = chain.rowsWhile(() -> chain.resume(till));

        assertThat(Lab.head(till)).as("one unit").isEqualTo(head + 1);
        assertThat(Lab.knows(till, "menu", "soup")).isTrue();
        chain.assertSynced(till, 0);
        assertThat(returning).isLessThan(FOREIGN / 2).isLessThan(chain.rowsWhile(() -> chain.till(0)) * 3 / 2);
    }

    @ParameterizedTest
    @EnumSource
    void an_open_session_does_not_read_a_large_commit_of_another_shop(ShopFilter filter) {
        ShopChain chain = new ShopChain(new Lab(), filter, true);
        SimulatedPeer till = chain.till(0);
        long before = chain.records();

        chain.write(t -> {
            IntStream.range(0, FOREIGN).forEach(n -> put(t, "orders", 1, n, 0));
            put(t, "orders", 0, OWN - 1, 9);
        });

        assertThat(chain.records() - before).isLessThan(10 * OWN);
        chain.assertSynced(till, 0);
    }

    @ParameterizedTest
    @EnumSource
    void a_server_with_too_many_evictions_to_report_compares_only_the_shop(ShopFilter filter) {
        try (Tuning.Scope scope = Tuning.production()
                .with(SyncThreshold.RESUME_EVICTIONS, 20)
                .with(SyncThreshold.INDEXED_BACKFILL_DOCUMENTS, 50)
                .with(SyncThreshold.ESTIMATE_DOCUMENTS, 50)
                .install()) {
            ShopChain chain = new ShopChain(new Lab(), filter, true);
            SimulatedPeer till = chain.till(0);
            chain.stop(till);
            chain.fill(1, FOREIGN);
            chain.write(t -> IntStream.range(0, 100).forEach(n -> t.evict("orders", id(1, n))));
            chain.lab.write(till, t -> put(t, "orders", 0, OWN, 1));

            assertThat(chain.rowsWhile(() -> chain.resume(till))).isLessThan(FOREIGN);
            chain.assertSynced(till, 0);
        }
    }

    @Test
    void a_short_absence_does_not_read_the_tombstones_of_a_drained_queue() {
        ShopChain chain = new ShopChain(new Lab(), ShopFilter.RULE, true);
        SimulatedPeer till = chain.till(0);
        chain.write(t -> IntStream.range(OWN, FOREIGN).forEach(n -> put(t, "orders", 0, n, 9)));
        chain.write(t -> IntStream.range(OWN, FOREIGN).forEach(n -> t.delete("orders", id(0, n))));
        chain.stop(till);
        chain.write(t -> IntStream.range(0, 80).forEach(n -> put(t, "orders", 1, n, 0)));
        chain.write(t -> t.delete("orders", id(0, OWN - 1)));
        long before = chain.records();

        chain.resume(till);

        assertThat(chain.records() - before).isLessThan(3 * 80);
        chain.assertSynced(till, 0);
    }

    @Test
    void evictions_reach_only_the_sessions_that_may_read_them() {
        try (Tuning.Scope scope =
                crowd().with(SyncThreshold.UNCONFIRMED_EVICTIONS, 20).install()) {
            ShopChain chain = new ShopChain(new Lab(), ShopFilter.RULE, true);
            chain.fill(9, 100);
            IntStream.range(0, 3).forEach(chain::till);
            long before = chain.sync().commitDeliveries();
            chain.lab.sent.clear();

            chain.write(t -> IntStream.range(0, 100).forEach(n -> t.evict("orders", id(9, n))));
            assertThat(chain.sync().commitDeliveries()).isEqualTo(before);

            chain.write(t -> t.evict("orders", id(0, 1)));
            assertThat(chain.lab.labels()).containsOnlyOnce("FORGET").doesNotContain("ERROR");
            assertThat(day(chain.server, "orders", id(0, 1)))
                    .as("sent again by its till")
                    .isEqualTo(Value.of(0));
            assertThat(chain.sync().commitDeliveries()).isEqualTo(before + 2);
        }
    }

    @Test
    void an_eviction_reaches_a_session_whose_sets_have_yet_to_show_a_gain() {
        try (Tuning.Scope scope = crowd().install()) {
            ShopChain chain = new ShopChain(new Lab(), ShopFilter.SET, false);
            chain.fill(1, 1);
            chain.fill(2, 1);
            chain.till(0);
            chain.lab.sent.clear();

            chain.write(t -> {
                Lab.insert(t, "members", "bob", "shop", 3);
                t.evict("orders", id(2, 0));
            });
            assertThat(chain.lab.labels()).as("another shop's eviction").doesNotContain("FORGET");

            chain.write(t -> {
                Lab.insert(t, "members", "cy", "shop", 1);
                t.evict("orders", id(1, 0));
            });
            assertThat(chain.lab.labels()).containsOnlyOnce("FORGET").doesNotContain("ERROR");
        }
    }

    @Test
    void a_restarted_server_reports_the_evictions_from_before_and_after_its_start() {
        ShopChain chain = new ShopChain(new Lab(), ShopFilter.RULE, true);
        SimulatedPeer till = chain.till(0);
        chain.stop(till);
        chain.write(t -> t.evict("orders", id(0, 1)));
        chain.server.die(false);
        chain.lab.start(chain.server, List.of());
        chain.write(t -> t.evict("orders", id(0, 2)));

        chain.resume(till);

        chain.assertSynced(till, 0);
    }

    @Test
    void a_session_with_a_unit_in_flight_skips_the_commits_of_other_shops() {
        try (Tuning.Scope scope = crowd().install()) {
            ShopChain chain = new ShopChain(Lab.distant(), ShopFilter.QUERY, false);
            SimulatedPeer till = chain.till(0);
            chain.lab.run(5_000);
            long before = chain.records();

            for (int n = 0; n < 4; n++) {
                int number = n;
                chain.lab.begin(chain.server, t -> put(t, "orders", 0, number, 1));
                chain.lab.begin(
                        chain.server, t -> IntStream.range(0, 100).forEach(i -> put(t, "orders", 1 + number, i, 0)));
            }
            chain.lab.run(3_000);

            assertThat(chain.records() - before)
                    .as("only the dispatcher reads them")
                    .isLessThan(400 + OWN);
            chain.assertSynced(till, 0);
        }
    }

    @Test
    void a_long_absence_costs_no_scan() {
        ShopChain chain = new ShopChain(new Lab(), ShopFilter.RULE, true);
        chain.write(t -> IntStream.range(0, 200).forEach(n -> put(t, "lines", 0, n, 0)));
        SimulatedPeer till = chain.till(0);
        chain.stop(till);
        chain.write(t -> IntStream.range(0, FOREIGN).forEach(n -> put(t, "lines", 1, n, 0)));
        chain.write(t -> t.delete("lines", id(0, 1)));
        long before = chain.records();

        chain.resume(till);

        assertThat(chain.records() - before).isLessThan(200 + OWN);
        chain.assertSynced(till, 0);
    }

    @ParameterizedTest
    @EnumSource
    void a_returning_session_skips_only_other_shops_commits(ShopFilter filter) {
        try (Tuning.Scope scope = crowd().install()) {
            ShopChain chain = new ShopChain(Lab.slow(20_000), filter, false);
            SimulatedPeer till = chain.till(0);
            chain.stop(till);
            SplittableRandom random = new SplittableRandom(1);
            int dishes = 100;
            chain.write(t -> IntStream.range(0, dishes).forEach(n -> {
                String recipe = random.longs(400).boxed().toList().toString();
                Value.Struct dish = Value.Struct.EMPTY.with("_id", Value.of(n)).with("recipe", Value.of(recipe));
                t.insert("menu", dish, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
            }));
            chain.write(t -> put(t, "orders", 0, 1, 8));
            long before = chain.records();

            chain.resume(till); // the menu keeps the lane from reaching the head
            chain.write(t -> IntStream.range(0, FOREIGN / 2).forEach(n -> put(t, "lines", 1, n, 0)));
            chain.write(t -> t.delete("lines", id(0, 2)));
            chain.write(t -> put(t, "orders", 0, 1, 9));
            chain.lab.run(60_000);

            chain.assertSynced(till, 0);
            assertThat(chain.records() - before)
                    .as("only the dispatcher reads them")
                    .isLessThan(FOREIGN / 2 + dishes + OWN);
        }
    }

    /** The ids of storms are strings, so only this test has lookups by a secondary index under tiny thresholds. */
    @ParameterizedTest
    @EnumSource
    void random_absences_end_with_the_versions_of_the_server(ShopFilter filter) {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            try (Tuning.Scope scope = (seed % 2 == 0 ? crowd() : Tuning.production())
                    .with(SyncThreshold.FOREIGN_CHANGES, 1)
                    .with(SyncThreshold.CONCURRENT_LISTINGS, 1)
                    .with(SyncThreshold.RECENT_CHANGES, 1)
                    .with(SyncThreshold.BACKLOG_STEP_DOCUMENTS, random.nextInt(1, 9))
                    .with(SyncThreshold.CHANGE_SCAN_ENTRIES, random.nextInt(1, 9))
                    .with(SyncThreshold.SHORTLIST_DOCUMENTS, random.nextInt(1, 9))
                    .install()) {
                ShopChain chain = new ShopChain(Lab.slow(20_000), filter, seed % 3 < 2);
                List<SimulatedPeer> tills = List.of(chain.till(0), chain.till(0));
                for (int round = 0; round < 4; round++) {
                    SimulatedPeer away = tills.get(random.nextInt(2));
                    chain.stop(away);
                    chain.changeAtRandom(random, 40);
                    Lab.process(away).database().sync().start();
                    chain.changeAtRandom(random, 5);
                }
                chain.lab.run(10_000);
                tills.forEach(till -> chain.assertSynced(till, 0));
            }
        }
    }

    private static Tuning crowd() {
        return Tuning.production().with(SyncThreshold.CROWD_SESSIONS, 0);
    }

    /** The primary key does not group the documents of a shop. */
    private static DocumentId id(int shop, int number) {
        return DocumentId.of(Value.Struct.EMPTY.with("n", Value.of(number)).with("shop", Value.of(shop)));
    }

    private static void put(Transaction transaction, String collection, int shop, int number, int day) {
        Value.Struct document =
                Value.Struct.EMPTY.with("_id", id(shop, number).value()).with("day", Value.of(day));
        transaction.insert(collection, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
    }

    private static Value day(SimulatedPeer peer, String collection, DocumentId id) {
        try (Published now = Lab.process(peer).database().published()) {
            Record record = now.record(new DocumentKey(collection, id));
            return record == null || record.isTombstone()
                    ? Value.MISSING
                    : record.row().field(Path.of("day"));
        }
    }

    /** A server. Its tills subscribe to the menu, and to their shop's lines and its orders of the days 0 and 1. */
    private static final class ShopChain {
        private final Lab lab;
        private final ShopFilter filter;
        private final SimulatedPeer server;
        private final ReadCounter rows = new ReadCounter();

        ShopChain(Lab lab, ShopFilter filter, boolean hasIndexes) {
            this.lab = lab;
            this.filter = filter;
            server = lab.peer(true);
            server.wrapStorage = rows::wrap;
            server.logIn(Grant.SERVER);
            lab.start(server, List.of());
            for (String collection : hasIndexes ? COLLECTIONS : List.<String>of()) {
                List<IndexShape.Key> keys = List.of(
                        new IndexShape.Key(new Path(List.of("_id", "shop")), false),
                        new IndexShape.Key(Path.of("day"), false));
                Lab.process(server)
                        .database()
                        .indexing()
                        .create(
                                new IndexShape(collection, "by_shop", keys, true),
                                false,
                                failure -> assertThat(failure).isNull());
                lab.run(100);
            }
            write(t -> Lab.insert(t, "members", "ann", "shop", 0));
            fill(0, OWN);
        }

        SimulatedPeer till(int shop) {
            SimulatedPeer till = lab.peer(false);
            String rule = switch (filter) {
                case RULE -> "_id.shop == " + shop;
                case SET -> "_id.shop IN {{shops}}";
                case QUERY -> "true";
            };
            String rules =
                    "{\"queriesByCollection\": {\"orders\": [\"%1$s\"], \"lines\": [\"%1$s\"], \"menu\": [\"true\"]}}"
                            .formatted(rule);
            String rights = "{\"read\": %1$s, \"write\": %1$s}".formatted(rules);
            if (filter == ShopFilter.SET) {
                Value.Struct template = ((Value.Struct) Json.parse(rights))
                        .with("sets", Json.parse("[{\"name\": \"shops\", \"query\": \"SELECT shop FROM members\"}]"));
                Membership sets = new Membership(
                        PermissionsTemplate.parseWithoutClaims(template), "ann", 0, Lab.process(server)::wallMs);
                sync().setMemberships((peer, grant, credential) -> sets);
                till.install(new FollowingApp(lab, server, till, "ann", sets));
            } else {
                till.logIn(new Grant(
                        till.address(), Permissions.parse(rights), Value.Struct.EMPTY, false, 0, Grant.NEVER));
            }
            String where = filter == ShopFilter.QUERY ? " WHERE _id.shop = " + shop : " WHERE true";
            lab.start(
                    till,
                    List.of(server),
                    "SELECT * FROM menu",
                    "SELECT * FROM lines" + where,
                    "SELECT * FROM orders" + where + " AND day = 0",
                    "SELECT * FROM orders" + where + " AND day = 1");
            lab.run(3_000);
            return till;
        }

        SyncEngine sync() {
            return Lab.process(server).database().sync();
        }

        void write(Consumer<Transaction> writes) {
            lab.write(server, writes);
            lab.run(500);
        }

        void fill(int shop, int documents) {
            COLLECTIONS.forEach(name ->
                    write(t -> IntStream.range(0, documents).forEach(n -> put(t, name, shop, n, 0))));
        }

        void changeAtRandom(SplittableRandom random, int documentsMax) {
            for (int commit = 0; commit < 6; commit++) {
                lab.begin(
                        server,
                        t -> IntStream.range(0, random.nextInt(documentsMax)).forEach(i -> {
                            String collection = COLLECTIONS.get(random.nextInt(2));
                            int shop = random.nextInt(6);
                            int number = random.nextInt(OWN);
                            int day = random.nextInt(5);
                            if (day == 3) {
                                t.delete(collection, id(shop, number));
                            } else if (day == 4 && shop > 0) {
                                t.evict(collection, id(shop, number));
                            } else {
                                put(t, collection, shop, number, day);
                            }
                        }));
                lab.run(random.nextInt(1, 60));
            }
        }

        void stop(SimulatedPeer till) {
            Lab.process(till).database().sync().stop();
            lab.run(200);
        }

        void resume(SimulatedPeer till) {
            Lab.process(till).database().sync().start();
            lab.run(3_000);
        }

        long records() {
            return sync().status().totals().readRecords();
        }

        /** Returns the rows that the server's storage has read, in all tables. */
        long rowsWhile(Runnable scenario) {
            rows.take();
            scenario.run();
            return rows.take();
        }

        Value lagOf(SimulatedPeer till) {
            return ((Value.Struct) Lab.row(server, "sync_peers", till.peerKey().toString())
                            .get("lag"))
                    .get("documents");
        }

        void assertSynced(SimulatedPeer till, int shop) {
            List<Value> selected = List.of(Value.of(0), Value.of(1));
            for (int number = 0; number <= OWN; number++) {
                DocumentId id = id(shop, number);
                assertThat(day(till, "lines", id)).as("line %s", id).isEqualTo(day(server, "lines", id));
                if (selected.contains(day(till, "orders", id)) || selected.contains(day(server, "orders", id))) {
                    assertThat(day(till, "orders", id)).as("order %s", id).isEqualTo(day(server, "orders", id));
                }
            }
        }
    }
}
