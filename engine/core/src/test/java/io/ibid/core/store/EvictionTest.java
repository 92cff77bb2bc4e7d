package io.ibid.core.store;

import static io.ibid.core.store.TestStore.CARS;
import static io.ibid.core.store.TestStore.id;
import static io.ibid.core.store.TestStore.key;
import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.store.TestStore.struct;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Target.Conflict;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.image.Stubs;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests EVICT, the stubs that it leaves, and the rule that no actor writes below its own events. */
class EvictionTest {

    private static long epoch(TestStore store) {
        return store.store.written().image().identity().epoch();
    }

    private static Eviction eviction(TestStore store, String id) {
        Image image = store.store.written().image();
        return image.eviction(image.collection(CARS), id(id));
    }

    @Test
    void an_eviction_is_reported_to_remote_peers_even_after_the_document_is_back() {
        try (TestStore store = new TestStore(1)) {
            store.upsert("{\"_id\":\"x\"}");
            store.upsert("{\"_id\":\"y\"}");
            long before = store.store.head().commitId();
            store.evict("x");
            store.evict("y");
            try (Published published = store.store.published()) {
                assertThat(published.evictedAfter(before, 10)).containsExactly(key("x"), key("y"));
                assertThat(published.evictedAfter(before, 1)).hasSize(1);
                assertThat(published.evictedAfter(before + 1, 10)).containsExactly(key("y"));
            }
            store.upsert("{\"_id\":\"x\"}");
            try (Published published = store.store.published()) {
                assertThat(published.evictedAfter(before, 10)).containsExactly(key("x"), key("y"));
                assertThat(published.evictedAfter(before + 1, 10)).containsExactly(key("y"));
            }
            store.upsert("{\"_id\":\"x\",\"a\":1}");
            store.evict("x");
            try (Published published = store.store.published()) {
                assertThat(published.evictedAfter(before + 1, 10)).containsExactly(key("y"), key("x"));
            }
        }
    }

    @Test
    void rewriting_an_evicted_document_takes_a_new_actor_for_that_document_alone() {
        try (TestStore store = new TestStore(1)) {
            store.upsert("{\"_id\":\"x\"}");
            store.upsert("{\"_id\":\"y\"}");
            Actor first = store.actor(store.author());
            long own = store.record("x").vv().get(first);
            store.evict("x");
            assertThat(eviction(store, "x")).isEqualTo(new Eviction(3, new Stub(own, null)));

            store.upsert("{\"_id\":\"x\",\"a\":1}");
            store.update("x", set("a", "2"));
            store.upsert("{\"_id\":\"y\",\"a\":1}");
            assertThat(actors(store, "x"))
                    .containsExactly(store.actor(store.author().successor()));
            assertThat(actors(store, "y")).containsExactly(first);
        }
    }

    @Test
    @Tag("slow")
    void rewriting_many_evicted_documents_in_one_transaction_takes_one_new_actor() {
        try (TestStore store = new TestStore(1)) {
            List<String> ids = IntStream.range(0, 2_000).mapToObj(i -> "d" + i).toList();
            Consumer<Transaction> insertAll = tx -> ids.forEach(
                    id -> tx.insert(CARS, struct("{\"_id\":\"" + id + "\"}"), Typing.FLEXIBLE, Conflict.FAIL, false));
            store.transact(insertAll);
            store.transact(tx -> ids.forEach(id -> tx.evict(CARS, id(id))));
            store.transact(insertAll);

            assertThat(ids.stream().flatMap(id -> actors(store, id).stream()).distinct())
                    .containsExactly(store.actor(store.author().successor()));
        }
    }

    private static List<Actor> actors(TestStore store, String id) {
        VersionVector vv = store.record(id).vv();
        return IntStream.range(0, vv.size()).mapToObj(vv::actor).toList();
    }

    @Test
    void evicting_foreign_documents_needs_no_stub_and_no_new_actor() {
        try (TestStore author = new TestStore(1);
                TestStore store = new TestStore(2)) {
            author.upsert("{\"_id\":\"x\",\"a\":1}");
            TestUnit.pull(store, author);
            store.evict("x");
            assertThat(eviction(store, "x").stub().ownHlc()).isZero();
            TestUnit.pull(store, author);
            assertThat(eviction(store, "x").stub().ownHlc()).isZero();
            store.update("x", set("a", "2"));
            assertThat(actors(store, "x")).contains(store.actor(store.author()));
        }
    }

    @Test
    void a_stub_is_removed_when_all_evicted_events_are_back() {
        try (TestStore store = new TestStore(1);
                TestStore lagging = new TestStore(2);
                TestStore current = new TestStore(3)) {
            store.upsert("{\"_id\":\"x\",\"a\":1}");
            TestUnit.pull(lagging, store);
            store.update("x", set("a", "2"));
            TestUnit.pull(current, store);
            store.evict("x");
            long own = eviction(store, "x").stub().ownHlc();

            TestUnit.pull(store, lagging);
            assertThat(eviction(store, "x").stub().ownHlc()).isEqualTo(own);
            TestUnit.pull(store, current);
            assertThat(eviction(store, "x").stub().ownHlc()).isZero();
            store.update("x", set("a", "3"));
            assertThat(actors(store, "x")).hasSize(1);
        }
    }

    @Test
    void an_update_of_a_copy_from_a_lagging_peer_is_written_under_a_new_actor() {
        try (TestStore store = new TestStore(1);
                TestStore lagging = new TestStore(2)) {
            store.upsert("{\"_id\":\"x\",\"a\":1}");
            TestUnit.pull(lagging, store);
            store.update("x", set("a", "2"));
            store.evict("x");
            TestUnit.pull(store, lagging);
            store.update("x", set("b", "3"));
            assertThat(actors(store, "x")).hasSize(2);
        }
    }

    /**
     * Shows why the rule exists. An author evicts a document that it wrote, and writes it again. One replica has both
     * versions, and another only the second. Without the rule, the second version's vector claims events that it does
     * not have, and the two replicas never converge.
     */
    @Test
    void evicting_and_writing_again_loses_data_only_under_the_old_actor() {
        assertThat(twoLives()).hasSize(2).containsOnly("{\"_id\":\"x\",\"a\":1,\"b\":1,\"n\":11}");
        try (Tuning.Scope broken = Ablation.KEEP_ACTOR_AFTER_EVICT.install()) {
            assertThat(twoLives()).allMatch(document -> document.contains("\"n\":10"));
        }
    }

    private static List<String> twoLives() {
        try (TestStore author = new TestStore(1);
                TestStore both = new TestStore(2);
                TestStore second = new TestStore(3)) {
            author.upsert("{\"_id\":\"x\",\"a\":1}");
            author.update("x", TestStore.increment("n", 1));
            TestUnit.pull(both, author);
            author.evict("x");
            author.upsert("{\"_id\":\"x\",\"b\":1}");
            author.update("x", TestStore.increment("n", 10));
            TestUnit.pull(both, author);
            TestUnit.pull(second, author);
            TestUnit.pull(second, both);
            assertThat(second.record("x").vv()).isEqualTo(both.record("x").vv());
            return List.of(both.read("x"), second.read("x"));
        }
    }

    @Test
    @Tag("slow")
    void too_many_stubs_start_a_new_epoch_instead() {
        try (TestStore store = new TestStore(1)) {
            store.transact(tx -> {
                for (int i = 0; i <= StoreThreshold.EVICTION_STUBS.intValue(); i++) {
                    tx.insert(CARS, struct("{\"_id\":" + i + "}"), Typing.FLEXIBLE, Conflict.FAIL, false);
                }
            });
            store.transact(tx -> {
                for (int i = 0; i <= StoreThreshold.EVICTION_STUBS.intValue(); i++) {
                    tx.evict(CARS, DocumentId.of(Value.of(i)));
                }
            });
            assertThat(epoch(store)).isEqualTo(1);
            assertThat(store.scan(CARS)).isEmpty();
            try (Published published = store.store.published()) {
                assertThat(published.evictedAfter(1, 20_000)).hasSize(StoreThreshold.EVICTION_STUBS.intValue() + 1);
            }
            assertThat(Stubs.count(store.store.written().image().snapshot())).isZero();
        }
    }

    @Test
    void a_document_written_and_evicted_in_one_transaction_leaves_nothing() {
        try (TestStore store = new TestStore(1)) {
            store.transact(tx -> {
                tx.insert(CARS, struct("{\"_id\":\"x\"}"), Typing.FLEXIBLE, Conflict.FAIL, false);
                tx.update(CARS, id("x"), List.of(set("a", "1")), Typing.FLEXIBLE);
                assertThat(tx.evict(CARS, id("x"))).isTrue();
                assertThat(tx.source().count(CARS)).isZero();
            });
            assertThat(store.store.head().commitId()).isZero();
            assertThat(eviction(store, "x")).isNull();
        }
    }
}
