package io.ibid.core.store;

import static io.ibid.core.store.TestStore.CARS;
import static io.ibid.core.store.TestStore.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Author;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.Residence;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A store that was copied or restored continues under a new identity. */
class OpeningTest {

    /** A residence whose valid markers the test chooses. */
    private static final class Place implements Residence {
        final List<String> marks = new ArrayList<>();
        final String name;
        int made;

        Place(String name) {
            this.name = name;
        }

        @Override
        public boolean isAt(String mark) {
            return marks.contains(mark);
        }

        @Override
        public String mark() {
            String mark = name + ++made;
            marks.add(mark);
            return mark;
        }

        @Override
        public void onSaved(String mark) {
            marks.removeIf(other -> !other.equals(mark));
        }
    }

    private final MemoryStorage storage = new MemoryStorage();
    private int opened;

    private Store open(Residence residence) {
        return open(storage, residence);
    }

    private Store open(MemoryStorage storage, Residence residence) {
        StoreIdentity identity = new StoreIdentity("test", TestStore.identity(1).devicePublicKey(), residence);
        return Store.open(storage, identity, new TestStore.TestClock(), TestStore.randomness(++opened));
    }

    private static void insert(Store store, String document) {
        Transaction transaction = store.head().transaction(WriteSettings.STANDARD);
        transaction.insert(
                CARS, TestStore.struct("{\"_id\":\"" + document + "\"}"), Typing.FLEXIBLE, Target.Conflict.FAIL, false);
        write(store, transaction.seal());
    }

    private static void write(Store store, Change change) {
        try (Commit commit = store.write(change)) {
            if (commit != null) {
                store.publish(commit);
            }
        }
    }

    @Test
    void a_store_reopened_at_its_place_keeps_its_id() {
        Place place = new Place("here");
        Store first = open(place);
        StoreId id = first.storeId();
        first.close();
        assertThat(place.marks).containsExactly("here1");
        for (int i = 2; i < 5; i++) {
            try (Store again = open(place)) {
                assertThat(again.storeId()).isEqualTo(id);
                assertThat(place.made).as("reading changes nothing").isEqualTo(i - 1);
                insert(again, "a" + i);
                insert(again, "b" + i);
                assertThat(place.marks).containsExactly("here" + i);
            }
        }
        try (Snapshot snapshot = storage.snapshot()) {
            assertThat(Check.run(snapshot)).isEmpty();
        }
    }

    @Test
    void an_older_state_that_is_put_back_over_a_newer_one_is_another_store() {
        Place place = new Place("here");
        open(place).close();
        MemoryStorage backup = storage.fork();
        StoreId id;
        try (Store store = open(place)) {
            id = store.storeId();
            insert(store, "a");
        }
        try (Store restored = open(backup, place)) {
            assertThat(restored.storeId()).isNotEqualTo(id);
        }
    }

    @Test
    void a_store_opened_elsewhere_becomes_a_new_replica() {
        StoreId before;
        try (Store store = open(new Place("here"))) {
            before = store.storeId();
            insert(store, "a");
            insert(store, "b");
            Transaction transaction = store.head().transaction(WriteSettings.STANDARD);
            transaction.evict(CARS, id("b"));
            write(store, transaction.seal());
        }
        try (Store store = open(new Place("there"))) {
            assertThat(store.storeId()).isNotEqualTo(before);
            insert(store, "c");
            Record old = store.head().record(TestStore.key("a"));
            Record fresh = store.head().record(TestStore.key("c"));
            assertThat(old).isNotNull();
            assertThat(fresh).isNotNull();
            assertThat(old.vv().toString()).isNotEqualTo(fresh.vv().toString());
            assertThat(store.head().author(0)).isNotEqualTo(authorOf(before));
            assertThat(authorOf(before).lastEvent(fresh.vv(), 0)).isZero();
            assertThat(store.head().commitId()).isEqualTo(4);
        }
        try (Snapshot snapshot = storage.snapshot()) {
            assertThat(Check.run(snapshot)).isEmpty();
        }
    }

    private static Author authorOf(StoreId store) {
        return Author.derive(TestStore.identity(1).devicePublicKey(), store.bytes(), 0);
    }

    @Test
    void an_unmarked_store_keeps_its_id_when_first_marked() {
        Store unmarked = open(Residence.UNKNOWN);
        StoreId id = unmarked.storeId();
        unmarked.close();
        try (Store marked = open(new Place("here"))) {
            assertThat(marked.storeId()).isEqualTo(id);
        }
        try (Store again = open(new Place("there"))) {
            assertThat(again.storeId()).as("its mark was settled elsewhere").isNotEqualTo(id);
        }
    }

    @Test
    void a_renewal_gives_a_running_store_another_id_and_actor() {
        try (Store store = open(Residence.UNKNOWN)) {
            StoreId before = store.storeId();
            insert(store, "a");
            write(store, store.head().renewal());
            assertThat(store.storeId()).isNotEqualTo(before);
            store.show(store.written());
            try (Published published = store.published()) {
                assertThat(published.storeId()).isEqualTo(store.storeId());
            }
            insert(store, "b");
            Record fresh = store.head().record(TestStore.key("b"));
            assertThat(fresh).isNotNull();
            assertThat(authorOf(before).lastEvent(fresh.vv(), 0)).isZero();
            assertThat(authorOf(store.storeId()).lastEvent(fresh.vv(), 0)).isPositive();
        }
    }
}
