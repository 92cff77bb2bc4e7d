package io.ibid.simulation;

import static io.ibid.simulation.TransactionModel.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.crdt.Hint;
import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Losses;
import io.ibid.core.store.Store;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.hidden.WriteRightsHistory;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.status.CommitOutcomes;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.scenario.Bias;
import io.ibid.simulation.scenario.RunPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Documents, transactions and commits on both sides of every {@link StoreThreshold}. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoreThresholdTest {
    private static final ThresholdCoverage COVERAGE = new ThresholdCoverage();

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Boolean.getBoolean("ibid.long") ? 300 : 12);
    }

    /** Simulated disks fail all the time, and their log would fill pages. */
    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    private static Tuning.Scope install(Tuning tuning) {
        return tuning.recordingTo(COVERAGE).install();
    }

    private static Tuning.Scope install(StoreThreshold threshold, long value) {
        return install(Tuning.production().with(threshold, value));
    }

    /**
     * Every third seed has all thresholds of the store at their least value, so that coverage does not depend on lucky
     * draws.
     */
    private static Tuning tiny(int seed) {
        Tuning tuning = Tuning.tiny(seed);
        if (seed % 3 == 1) {
            for (Threshold threshold : ThresholdGroup.STORE.members()) {
                tuning = tuning.with(threshold, threshold.range().tinyMin());
            }
        }
        return tuning;
    }

    // ---- seeded workloads

    @ParameterizedTest
    @MethodSource("seeds")
    void transactions_agree_with_a_map_through_failing_statements_and_power_cuts(int seed) {
        try (Tuning.Scope scope = install(tiny(seed))) {
            new TransactionModel(seed).run(40);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void units_from_remote_peers_keep_every_invariant(int seed) {
        RunPlan plan = RunOptions.STORMY.tiny().plan(seed).with(tiny(seed).recordingTo(COVERAGE));
        assertThat(SimulationRun.run(plan).violation()).isNull();
    }

    @Test
    void forbidden_documents_are_evicted_in_steps() {
        for (int seed = 0; seed < 4; seed++) {
            Tuning tuning = Tuning.production().with(StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS, 1 + seed % 2);
            RunPlan plan = Bias.plan(seed, 0, Rule.KEEP_AFTER_RIGHT_ENDS.ablation(), Ablation.NONE);
            assertThat(SimulationRun.run(plan.with(tuning.recordingTo(COVERAGE)))
                            .violation())
                    .isNull();
        }
    }

    @Test
    void delivered_copies_are_bounded_in_number_and_age() {
        Tuning tuning = Tuning.production()
                .with(StoreThreshold.DELIVERED_EVICTION_DOCUMENTS, 4)
                .with(StoreThreshold.DELIVERED_EVICTION_MS, 2 * 3_600_000L);
        try (Tuning.Scope scope = install(tuning)) {
            RestoredServerTest.Shop shop = new RestoredServerTest.Shop();
            SessionFixture.set(shop.till, "evict_keep_delivered_hours", Value.of(0));
            shop.finishAndEvict("a", "b", "c", "d", "e");
            assertThat(shop.kept().documents()).isEqualTo(4);
            shop.finishAndEvict("f");
            shop.restoreAndConnect();
            assertThat(RestoredServerTest.losses(shop.till)).containsExactly("c", "d", "f");

            shop.disconnect();
            shop.lab.run(90 * 60_000L);
            assertThat(shop.kept().documents()).isEqualTo(3);
            shop.lab.run(2 * 3_600_000L);
            assertThat(shop.kept().documents()).isZero();
        }
    }

    @Test
    void carried_copies_are_bounded_in_size_and_age() {
        try (Tuning.Scope scope = install(Tuning.production())) {
            new CustodyTest().the_oldest_sales_beyond_the_bound_are_dropped();
            new CustodyTest().a_sale_that_no_server_confirms_in_time_is_dropped();
        }
    }

    @Test
    void too_many_former_rights_cover_every_document() {
        try (Tuning.Scope scope = install(StoreThreshold.FORMER_RIGHTS_BYTES, 100)) {
            Shops shops = new Shops();
            SimulatedPeer till = shops.device(Shops.of("a"));
            DocumentKey neverPermitted = new DocumentKey("cars", DocumentId.of(Value.of("car")));
            for (String shop : List.of("b", "c")) {
                shops.logIn(till, Shops.of(shop));
                shops.lab.run(200);
                try (Published state = Lab.process(till).database().published()) {
                    assertThat(WriteRightsHistory.of(state.image()).covers(neverPermitted))
                            .isEqualTo(shop.equals("c"));
                }
            }
        }
    }

    @Test
    void too_many_former_values_of_sets_cover_every_document() {
        try (Tuning.Scope scope = install(StoreThreshold.FORMER_SET_BYTES, 100)) {
            OwnSetsTest device = new OwnSetsTest();
            device.startAsAnn();
            device.apply("a", "b");
            assertThat(device.wasEverWritable("d")).isFalse();
            device.apply("a");
            assertThat(device.wasEverWritable("d")).isTrue();
        }
    }

    @Test
    void the_oldest_ranges_of_lost_commits_are_joined() {
        try (Tuning.Scope scope = install(StoreThreshold.LOST_COMMIT_RANGES, 2)) {
            Lab lab = new Lab();
            SimulatedPeer device = lab.peer(false);
            lab.start(device, List.of(), "SELECT * FROM cars");
            List<Long> commits = new ArrayList<>();
            for (String id : List.of("a", "b", "c", "d")) {
                lab.write(device, t -> Lab.insert(t, "cars", id));
                commits.add(Lab.head(device));
                lab.write(device, t -> Lab.giveUp(t, "cars", id));
            }
            CommitOutcomes outcomes =
                    Lab.process(device).database().sync().status().outcomes();
            assertThat(commits.stream().map(commit -> outcomes.of(commit, null).toString()))
                    .satisfiesExactly(
                            first -> assertThat(first).contains("many commits"),
                            second -> assertThat(second).contains("many commits"),
                            third -> assertThat(third).contains("document c in cars"),
                            fourth -> assertThat(fourth).contains("document d in cars"));
        }
    }

    @Test
    void a_full_list_of_losses_drops_delivered_work_first() {
        try (Tuning.Scope scope = install(StoreThreshold.LOSS_ROWS, 2)) {
            Lab lab = new Lab();
            SimulatedPeer device = lab.peer(false);
            lab.start(device, List.of());
            Losses losses = Lab.process(device).database().losses();
            for (String id : List.of("undelivered", "a", "b", "c")) {
                Loss loss = new Loss(Loss.DAMAGED, "lost")
                        .withDocument(new DocumentKey("cars", DocumentId.of(Value.of(id))))
                        .withUndelivered(id.equals("undelivered"));
                losses.add(List.of(loss, loss), failure -> assertThat(failure).isNull());
                lab.run(1_000);
            }
            assertThat(losses.rows())
                    .extracting(row -> row.get(row.get("count") instanceof Value.Int ? "count" : "document_id"))
                    .containsExactlyInAnyOrder(Value.of("undelivered"), Value.of("c"), Value.of(2));
        }
    }

    @Test
    void a_unit_that_builds_on_more_evicted_documents_than_one_request_names_arrives() {
        try (Tuning.Scope scope = install(StoreThreshold.UNIT_NEEDED_DOCUMENTS, 2)) {
            SessionFixture fixture = new SessionFixture() {};
            fixture.connect();
            List<String> ids = List.of("a", "b", "c");
            fixture.lab.write(fixture.server, t -> ids.forEach(id -> Lab.insert(t, "cars", id, "x", 1, "y", 1)));
            fixture.lab.run(1_000);

            fixture.lab.begin(fixture.server, t -> ids.forEach(id -> Lab.set(t, "cars", id, "y", 2)));
            fixture.lab.begin(fixture.device, t -> ids.forEach(id -> Lab.evict(t, "cars", id)));
            fixture.lab.run(5_000);

            for (String id : ids) {
                assertThat(Lab.field(fixture.device, "cars", id, "x")).isEqualTo("1");
                assertThat(Lab.field(fixture.device, "cars", id, "y")).isEqualTo("2");
            }
        }
    }

    @Test
    void more_documents_than_one_request_names_enter_a_query_between_two_sessions() {
        try (Tuning.Scope scope = install(StoreThreshold.UNIT_NEEDED_DOCUMENTS, 2)) {
            Lab lab = new Lab();
            SimulatedPeer server = lab.peer(true);
            SimulatedPeer device = lab.peer(false);
            String open = "SELECT * FROM `cars` WHERE `cars`.`y` = 2";
            List<String> ids = List.of("a", "b", "c");
            lab.start(server, List.of());
            lab.write(server, t -> ids.forEach(id -> Lab.insert(t, "cars", id, "x", 1, "y", 1)));
            lab.start(device, List.of(server), open);
            lab.run(2_000);
            Lab.process(device).database().sync().stop();
            lab.write(server, t -> ids.forEach(id -> Lab.set(t, "cars", id, "y", 2)));
            Lab.process(device).database().sync().start();
            lab.run(5_000);

            assertThat(lab.labels()).filteredOn("NEED"::equals).hasSize(2);
            assertThat(ids).allMatch(id -> Lab.field(device, "cars", id, "x").equals("1"));
        }
    }

    // ---- failures

    /** Runs an action on a new store. */
    private static void withStore(Consumer<Store> use) {
        try (Store store = PartsUnderPowerCutTest.open(new PowerCutStorage(1), 1)) {
            use.accept(store);
        }
    }

    private static Transaction begin(Store store) {
        return store.head().transaction(WriteSettings.STANDARD);
    }

    private static void commit(Store store, String... statements) {
        Transaction transaction = begin(store);
        for (String statement : statements) {
            execute(transaction, statement);
        }
        Objects.requireNonNull(store.write(transaction.seal())).close();
    }

    @Test
    void a_failed_spill_rolls_back_only_its_own_transaction() {
        withStore(store -> {
            PowerCutStorage scratch = new PowerCutStorage(1);
            store.spillTo(scratch, 1_000);
            Transaction transaction = begin(store);
            execute(transaction, "INSERT INTO c DOCUMENTS ({'_id': 1}), ({'_id': 2}), ({'_id': 3})");
            scratch.inject(PowerCutStorage.Fault.DISK_FULL);

            assertThatThrownBy(() -> execute(transaction, "UPDATE c SET n = 1"))
                    .hasMessageContaining("the disk is full");
            assertThatThrownBy(transaction::seal).hasMessageContaining("The transaction was rolled back");
            commit(store, "INSERT INTO c DOCUMENTS ({'_id': 4})");
            assertThat(execute(begin(store), "SELECT _id FROM c"))
                    .map(Json::write)
                    .containsExactly("{\"_id\":4}");
        });
    }

    @Test
    void recovery_applies_about_one_part_at_a_time() {
        PowerCutStorage disk = new PowerCutStorage(1);
        String documents = "({'blob': '" + "x".repeat(1_000) + "'})";
        try (Tuning.Scope scope = install(StoreThreshold.COMMIT_PART_BYTES, 2_000)) {
            // The power fails at the first write after the commit has become certain.
            try (Store store = PartsUnderPowerCutTest.open(
                    new Watched(disk, batch -> {
                        if (isApplying(disk)) {
                            throw new PartsUnderPowerCutTest.PowerCut();
                        }
                    }),
                    1)) {
                assertThatThrownBy(() -> commit(
                                store,
                                "INSERT INTO c DOCUMENTS " + String.join(", ", Collections.nCopies(100, documents))))
                        .isInstanceOf(PartsUnderPowerCutTest.PowerCut.class);
            }
            List<Long> batchBytes = new ArrayList<>();
            try (Store store = PartsUnderPowerCutTest.open(
                    new Watched(disk.cutPower(), batch -> batchBytes.add(batch.weight())), 1)) {
                assertThat(execute(begin(store), "SELECT _id FROM c")).hasSize(100);
            }
            assertThat(Collections.max(batchBytes)).isLessThan(3 * 2_000);
        }
    }

    private static boolean isApplying(Storage storage) {
        try (Snapshot snapshot = storage.snapshot()) {
            return Metadata.applying(snapshot) != null;
        }
    }

    /** A storage that passes each batch to a listener before it writes the batch. */
    private record Watched(Storage storage, Consumer<Batch> watcher) implements Storage {
        @Override
        public Snapshot snapshot() {
            return storage.snapshot();
        }

        @Override
        public void write(Batch batch) {
            watcher.accept(batch);
            storage.write(batch);
        }

        @Override
        public void sync() {
            storage.sync();
        }

        @Override
        public long syncs() {
            return storage.syncs();
        }

        @Override
        public void close() {}
    }

    // ---- limits

    @Test
    void a_path_with_too_many_keys_is_refused() {
        try (Tuning.Scope scope = install(StoreThreshold.FIELD_PATH_KEYS, 3)) {
            withStore(store -> {
                commit(store, "INSERT INTO c DOCUMENTS ({'_id': 1, 'a': {'b': {'c': 1}}})");
                for (String deeper : List.of(
                        "INSERT INTO c DOCUMENTS ({'a': {'b': {'c': {'d': 1}}}})",
                        "UPDATE c SET w.x.y.z = 1",
                        "UPDATE c SET w.x.y = {'z': 1}")) {
                    assertThatThrownBy(() -> execute(begin(store), deeper))
                            .hasMessageContaining("its path has 4 keys; 1 to 3 are allowed");
                }
            });
        }
    }

    @Test
    void a_list_does_not_grow_beyond_its_limit() {
        String insert = "UPDATE COLLECTION c (l LIST) SET l = array_insert(l, 1, 2)";
        try (Tuning.Scope scope = install(Tuning.production()
                .with(StoreThreshold.LIST_ELEMENTS, 3)
                .with(StoreThreshold.LIST_POSITION_NUMBERS, 3))) {
            withStore(store -> {
                commit(store, "INSERT INTO COLLECTION c (l LIST) DOCUMENTS ({'l': [1, 3]})");
                commit(store, insert);
                assertThatThrownBy(() -> execute(begin(store), insert + " WHERE l = [1, 2, 3]"))
                        .hasMessageContaining("would have 4 elements, and the limit is 3");
            });
        }
    }

    @Test
    void a_save_keeps_a_bounded_number_of_unread_values() {
        try (Tuning.Scope scope = install(Tuning.production().with(StoreThreshold.UNREAD_SIBLINGS, 1))) {
            withStore(
                    store -> {
                        commit(store, "INSERT INTO c DOCUMENTS ({'n': 1})");
                        commit(store, "UPDATE c APPLY CHANGES FROM {} TO {'n': 2}");
                        commit(store, "UPDATE c APPLY CHANGES FROM {} TO {'n': 3}");
                        commit(
                                store,
                                "UPDATE c APPLY CHANGES FROM {} TO {'n': 4} WHERE array_length(siblings(n)) = 2"); // fails otherwise
                    });
        }
    }

    @Test
    void a_tombstone_keeps_only_the_fields_that_fit() {
        try (Tuning.Scope scope = install(Tuning.production())) {
            Value.Struct fields = (Value.Struct) Json.parse("{\"a\":\"" + "x".repeat(64) + "\",\"b\":1}");
            assertThat(Hint.of(fields)).isEqualTo(new Hint((Value.Struct) Json.parse("{\"b\":1}")));
        }
    }

    private static IndexShape index(String... fields) {
        List<IndexShape.Key> keys = Arrays.stream(fields)
                .map(field -> new IndexShape.Key(Path.of(field), false))
                .toList();
        return new IndexShape("c", "i", keys, true);
    }

    @Test
    void an_index_with_too_many_keys_is_refused() {
        try (Tuning.Scope scope = install(StoreThreshold.INDEX_KEYS, 2)) {
            withStore(store -> {
                assertThat(IndexWork.create(store.head(), index("a", "b"), false))
                        .isInstanceOf(Change.Indexing.class);
                assertThatThrownBy(() -> IndexWork.create(store.head(), index("a", "b", "c"), false))
                        .hasMessageContaining("at most 2 keys");
            });
        }
    }

    @Test
    void an_index_finds_a_document_with_any_number_of_type_variants() {
        try (Tuning.Scope scope = install(StoreThreshold.INDEX_VARIANT_COMBINATIONS, 2)) {
            withStore(store -> {
                store.write(IndexWork.create(store.head(), index("a", "b"), false));
                store.write(IndexWork.next(store.head(), Integer.MAX_VALUE));
                commit(
                        store,
                        "INSERT INTO c DOCUMENTS ({'_id': 1, 'a': true, 'b': true}), ({'_id': 2, 'a': true, 'b': true})");
                commit(
                        store,
                        "UPDATE COLLECTION c (a COUNTER) APPLY a RESTART WITH 1",
                        "UPDATE COLLECTION c (b COUNTER) APPLY b RESTART WITH 1 WHERE _id = 2");
                for (String condition :
                        List.of("(a REGISTER) USE INDEX 'i' WHERE a = true", "(a COUNTER) USE INDEX 'i' WHERE a = 1")) {
                    assertThat(execute(begin(store), "SELECT _id FROM COLLECTION c " + condition))
                            .hasSize(2);
                }
            });
        }
    }

    @Test
    void an_array_index_finds_a_document_with_any_number_of_elements_and_any_id() {
        Tuning tuning = Tuning.production()
                .with(StoreThreshold.INDEX_DOCUMENT_ENTRIES, 2)
                .with(StoreThreshold.INDEX_DOCUMENT_ID_BYTES, 20)
                .with(StoreThreshold.INDEX_STEP_ENTRIES, 2);
        try (Tuning.Scope scope = install(tuning)) {
            withStore(store -> {
                commit(store, "INSERT INTO c DOCUMENTS ({'_id': 1, 'a': [7, 8]}), ({'_id': 2, 'a': [9, 8, 7]})");
                commit(store, "INSERT INTO c DOCUMENTS ({'_id': 'a long id', 'a': [8, 7]}), ({'_id': 3, 'a': [8]})");
                IndexShape shape = IndexShape.inverted("c", "i", IndexShape.Kind.ARRAY, List.of(Path.of("a")));
                store.write(IndexWork.create(store.head(), shape, false));
                while (IndexWork.next(store.head(), Integer.MAX_VALUE) instanceof Change.Indexing step) {
                    store.write(step);
                }
                assertThat(execute(begin(store), "SELECT _id FROM c USE INDEX 'i' WHERE array_contains(a, 7)"))
                        .hasSize(3);
            });
        }
    }

    @Test
    void refused_changes_are_counted_for_a_bounded_number_of_collections() {
        try (Tuning.Scope scope = install(StoreThreshold.REFUSAL_COLLECTIONS, 1)) {
            Refusals refusals = new Refusals();
            for (String collection : List.of("a", "b", "a")) {
                refusals.count(Refusals.Reason.PERMISSION, new DocumentKey(collection, DocumentId.of(Value.of(1))));
            }
            assertThat(refusals.gaps()).isEqualTo(Map.of("a", 2L));
            assertThat(refusals.count(Refusals.Reason.PERMISSION)).isEqualTo(3);
        }
    }

    @Test
    void changes_of_authors_that_are_not_tracked_arrive_too() {
        try (Tuning.Scope scope = install(StoreThreshold.TRACKED_AUTHORS, 1)) {
            Lab lab = new Lab();
            SimulatedPeer server = lab.peer(true);
            lab.start(server, List.of());
            for (String id : List.of("one", "other")) {
                SimulatedPeer device = lab.peer(false);
                lab.start(device, List.of(server));
                lab.write(device, t -> Lab.insert(t, "cars", id, "n", 1));
                lab.run(1_000);
                assertThat(Lab.field(server, "cars", id, "n")).isEqualTo("1");
            }
        }
    }

    @Test
    void a_peer_whose_resume_token_is_older_than_the_kept_chain_catches_up() {
        try (Tuning.Scope scope = install(StoreThreshold.KEPT_CHAIN_COMMITS, 10)) {
            Lab lab = new Lab();
            SimulatedPeer writer = lab.peer(false);
            SimulatedPeer reader = lab.peer(false);
            lab.start(writer, List.of());
            lab.start(reader, List.of(writer), "SELECT * FROM cars");
            lab.write(writer, t -> Lab.insert(t, "cars", "x", "n", 0));
            lab.run(1_000);
            lab.network.cut(writer.address(), reader.address());
            for (int i = 1; i <= 2 * CommitChain.BLOCK + 20; i++) {
                int n = i;
                lab.write(writer, t -> Lab.set(t, "cars", "x", "n", n));
            }
            lab.run(StoreThreshold.FIRST_PURGE_MS.value());
            assertThat(Lab.process(writer).database().store().written().chainTail(1))
                    .isEmpty();

            lab.network.healAll();
            lab.run(120_000);
            assertThat(Lab.field(reader, "cars", "x", "n")).isEqualTo(Integer.toString(2 * CommitChain.BLOCK + 20));
        }
    }

    @Test
    void a_device_lists_a_bounded_number_of_collections_and_subscriptions() {
        for (int limit = 1; limit <= 2; limit++) {
            try (Tuning.Scope scope = install(Tuning.production()
                    .with(StoreThreshold.PEER_INFO_COLLECTIONS, limit)
                    .with(StoreThreshold.PEER_INFO_SUBSCRIPTIONS, limit))) {
                Row info = smallPeerInfo("a", "b");
                assertThat(((Value.Struct) info.field(Path.of("store", "collection_num_docs"))).size())
                        .isEqualTo(limit);
                assertThat(((Value.Array) info.field(Path.of("local_subscriptions"))).elements())
                        .hasSize(limit);
            }
        }
    }

    /** Returns the small peer info of a device that has these collections and subscribes to them. */
    private static Row smallPeerInfo(String... collections) {
        Lab lab = new Lab();
        SimulatedPeer server = lab.peer(true);
        SimulatedPeer device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(
                device,
                List.of(server),
                Arrays.stream(collections).map(name -> "SELECT * FROM " + name).toArray(String[]::new));
        Database database = Lab.process(device).database();
        database.store().register(new SystemCollection() {
            @Override
            public String name() {
                return "system_info";
            }

            @Override
            public List<Value.Struct> rows() {
                return Arrays.stream(collections)
                        .map(name -> (Value.Struct)
                                Json.parse("{\"key\":\"collection_num_docs[" + name + "]\",\"value\":0}"))
                        .toList();
            }
        });
        for (SimulatedPeer peer : List.of(server, device)) {
            Lab.process(peer).database().presence().introduce(new PeerDescription("till", "Linux", "1", "{}"));
        }
        database.smallPeerInfo().configure(true, "{}");
        lab.run(5_000);
        try (Published state = database.published();
                Rows rows = state.source(ReadSettings.SHOWN).scan(DocumentKey.SMALL_PEER_INFO, Typing.FLEXIBLE)) {
            return Objects.requireNonNull(rows.next());
        }
    }

    @Test
    void a_document_at_its_bounds_stops_only_itself() {
        List<Consumer<DocumentBoundsTest>> tests = List.of(
                DocumentBoundsTest::a_merge_beyond_the_bound_of_actors_is_refused,
                DocumentBoundsTest::a_merge_beyond_the_bound_of_dots_is_refused);
        for (Consumer<DocumentBoundsTest> test : tests) {
            DocumentBoundsTest fixture = new DocumentBoundsTest();
            fixture.tuning = fixture.tuning.recordingTo(COVERAGE);
            test.accept(fixture);
        }
    }

    @Test
    void a_document_with_many_writers_is_reported() {
        try (Tuning.Scope scope = install(StoreThreshold.WARNED_DOCUMENT_ACTORS, 3)) {
            Lab lab = new Lab();
            SimulatedPeer till = lab.peer(false);
            List<String> warnings = new ArrayList<>();
            for (int opening = 1; opening <= 3; opening++) {
                if (opening > 1) {
                    till.die(false);
                }
                lab.start(till, List.of());
                assertThat(warnings).isEmpty();
                lab.write(till, t -> {
                    Lab.insert(t, "cars", "total", "x", 1);
                    t.warnings().forEach(warning -> warnings.add(warning.description()));
                });
            }
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("of cars has 3 or more writers", "each shop and day");
            Database database = Lab.process(till).database();
            for (int listed : List.of(1, 0)) {
                lab.run(13 * 3_600_000L);
                try (Published snapshot = database.published()) {
                    assertThat(database.manyWriters().documents(snapshot)).hasSize(listed);
                }
            }
        }
    }

    @Test
    void continued_copies_and_purge_records_expire() {
        try (Tuning.Scope scope = install(Tuning.production())) {
            new LongLivedDocumentTest().a_write_takes_a_new_actor_once_its_copy_has_expired();
            new StalePeerTest().a_purge_record_expires();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void a_crowded_document_syncs_whether_or_not_its_copy_is_continued(int copyBytes) {
        try (Tuning.Scope scope = install(Tuning.production()
                .with(StoreThreshold.CROWDED_DOCUMENT_ACTORS, 2)
                .with(StoreThreshold.CONTINUED_COPY_BYTES, copyBytes))) {
            SessionFixture fixture = new SessionFixture() {};
            fixture.connect();
            fixture.lab.unsubscribe(fixture.device, SessionFixture.CARS);
            for (int n = 0; n < 6; n++) {
                int value = n;
                fixture.lab.write(fixture.device, t -> Lab.insert(t, "cars", "till", "n", value));
                fixture.lab.run(1_000);
                assertThat(Lab.field(fixture.server, "cars", "till", "n")).isEqualTo(Integer.toString(n));
                fixture.lab.write(fixture.device, t -> Lab.evict(t, "cars", "till"));
            }
            fixture.lab.run(StoreThreshold.FIRST_PURGE_MS.value());
        }
    }

    @Test
    void openings_and_suspensions_add_actors_up_to_a_share() {
        try (Tuning.Scope scope = install(Tuning.production())) {
            new RollbackTest().restarts_add_no_more_than_a_share_of_actors_to_a_document();
            new RollbackTest().a_server_that_was_suspended_takes_a_new_actor();
        }
    }

    @Test
    void misdated_changes_are_redated_in_steps_after_any_number_of_epochs() {
        for (int epochs : new int[] {0, 3}) {
            try (Tuning.Scope scope = install(Tuning.production()
                    .with(StoreThreshold.EVICTION_STUBS, 0)
                    .with(StoreThreshold.REDATING_COMMIT_BYTES, 1))) {
                DegradationFixture fixture = new DegradationFixture() {};
                fixture.connect();
                for (int epoch = 0; epoch < epochs; epoch++) {
                    String id = "evicted" + epoch;
                    fixture.lab.write(fixture.device, t -> Lab.insert(t, "dogs", id));
                    fixture.lab.run(1_000);
                    fixture.lab.write(fixture.device, t -> Lab.evict(t, "dogs", id));
                }
                fixture.device.jumpClock(DegradationFixture.YEARS_MS);
                List<String> ids = List.of("a", "b");
                ids.forEach(id -> fixture.insert(fixture.device, id));
                fixture.lab.run(5_000);
                fixture.device.jumpClock(-DegradationFixture.YEARS_MS);
                fixture.insert(fixture.device, "new");
                fixture.lab.run(5_000);

                assertThat(ids)
                        .allSatisfy(id -> assertThat(Lab.field(fixture.server, "cars", id, "x"))
                                .isEqualTo("1"));
            }
        }
    }

    @Test
    void peers_expire_unless_the_clock_is_in_doubt() {
        for (long days : new long[] {40, 600}) {
            try (Tuning.Scope scope = install(Tuning.production())) {
                SessionFixture fixture = new SessionFixture() {};
                fixture.connect();
                fixture.device.die(false);
                fixture.lab.run(1_000);
                fixture.server.jumpClock(days * 24 * DegradationFixture.HOUR_MS);
                fixture.lab.run(StoreThreshold.FIRST_PURGE_MS.value());

                SystemCollection peers = Lab.process(fixture.server)
                        .database()
                        .sync()
                        .systemCollections()
                        .getFirst();
                assertThat(peers.rows()).hasSize(days == 40 ? 0 : 1);
            }
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void both_sides_of_every_threshold_were_reached() {
        assertThat(COVERAGE.gaps(ThresholdGroup.STORE.members())).isEmpty();
    }
}
