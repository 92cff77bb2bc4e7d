package io.ibid.core.store;

import static io.ibid.core.store.TestStore.CARS;
import static io.ibid.core.store.TestStore.id;
import static io.ibid.core.store.TestStore.key;
import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.store.TestStore.struct;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Known;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.decision.HintFields;
import io.ibid.core.store.decision.ReleaseDecision;
import io.ibid.core.store.decision.Retention;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how EVICT retains changes that no remote peer has yet. */
class HiddenCopiesTest {
    private final TestStore store = new TestStore(1);
    private long deliveredUpTo;

    @BeforeEach
    void retain() {
        retainAtMost(1_000);
    }

    private void retainAtMost(long documents) {
        DeliveryStatus status = new DeliveryStatus() {
            @Override
            public boolean isExpected(String collection) {
                return true;
            }

            @Override
            public boolean isSettled(Record record, long commit) {
                return commit <= deliveredUpTo;
            }

            @Override
            public boolean endsAt(StoreId remote, String collection) {
                return true;
            }
        };
        store.settings = new WriteSettings(
                ReadSettings.SHOWN, 1 << 20, 1 << 20, HintFields.NONE, new Retention(documents, status));
    }

    private List<HiddenCopies.Entry> retained() {
        try (Published now = store.store.published()) {
            return now.retained().after(null, Integer.MAX_VALUE);
        }
    }

    private String retainedJson(String id) {
        try (Published now = store.store.published()) {
            return TestStore.json(now.retained().get(key(id)).row());
        }
    }

    private void release(List<HiddenCopies.Entry> entries) {
        store.write((Change) new ReleaseDecision(entries, Set.of(), DeliveryStatus.NONE).decide(store.store.head()));
    }

    @Test
    void only_undelivered_documents_are_retained() {
        deliveredUpTo = store.upsert("{\"_id\":\"synced\"}");
        store.upsert("{\"_id\":\"unsynced\",\"n\":1}");
        store.evict("synced");
        long commit = store.evict("unsynced");

        assertThat(store.scan(CARS)).isEmpty();
        assertThat(retained()).containsExactly(new HiddenCopies.Entry(commit, key("unsynced")));
        release(retained());
        assertThat(retained()).isEmpty();
        assertThat(store.check()).isEmpty();
    }

    @Test
    void writes_of_the_evicting_transaction_are_retained() {
        deliveredUpTo = store.upsert("{\"_id\":\"a\",\"status\":\"OPEN\"}");
        store.transact(tx -> {
            tx.update(CARS, id("a"), List.of(set("status", "\"COMPLETE\"")), Typing.FLEXIBLE);
            tx.insert(CARS, struct("{\"_id\":\"b\",\"n\":1}"), Typing.FLEXIBLE, Target.Conflict.FAIL, false);
            tx.evict(CARS, id("a"));
            tx.evict(CARS, id("b"));
        });

        assertThat(retainedJson("a")).isEqualTo("{\"_id\":\"a\",\"status\":\"COMPLETE\"}");
        assertThat(retainedJson("b")).isEqualTo("{\"_id\":\"b\",\"n\":1}");
        assertThat(store.check()).isEmpty();
    }

    @Test
    void a_late_confirmation_does_not_release_the_next_copy() {
        store.upsert("{\"_id\":\"a\",\"first\":1}");
        store.evict("a");
        List<HiddenCopies.Entry> inFlight = retained();
        store.upsert("{\"_id\":\"a\",\"second\":2}");
        assertThat(store.read("a")).isEqualTo("{\"_id\":\"a\",\"second\":2}");
        store.evict("a");

        release(inFlight);

        assertThat(retainedJson("a")).isEqualTo("{\"_id\":\"a\",\"first\":1,\"second\":2}");
    }

    @Test
    void dropping_a_copy_that_is_newer_than_its_document_is_stored_as_an_eviction() {
        insertInitial("{\"_id\":\"a\",\"status\":\"OPEN\"}");
        store.upsert("{\"_id\":\"a\",\"status\":\"PAID\"}");
        store.evict("a");
        long inserted = insertInitial("{\"_id\":\"a\",\"status\":\"OPEN\"}");
        assertThat(evictedAfter(inserted)).isEmpty();

        release(retained());

        assertThat(evictedAfter(inserted)).containsExactly(key("a"));
        assertThat(store.read("a")).isEqualTo("{\"_id\":\"a\",\"status\":\"OPEN\"}");
        assertThat(store.check()).isEmpty();
        store.evict("a");
        assertThat(store.check()).isEmpty();
    }

    private long insertInitial(String json) {
        return store.transact(tx -> tx.insert(CARS, struct(json), Typing.FLEXIBLE, Target.Conflict.FAIL, true));
    }

    private List<DocumentKey> evictedAfter(long commit) {
        try (Published now = store.store.published()) {
            return now.evictedAfter(commit, Integer.MAX_VALUE);
        }
    }

    @Test
    void an_eviction_beyond_the_retention_limit_is_rejected() {
        retainAtMost(2);
        List.of("a", "b", "c").forEach(id -> store.upsert("{\"_id\":\"" + id + "\"}"));
        store.evict("a");
        store.transact(tx -> {
            tx.savepoint();
            tx.evict(CARS, id("b"));
            assertThatThrownBy(() -> tx.evict(CARS, id("c")))
                    .isInstanceOf(IbidException.class)
                    .hasMessageContaining("evict_unsynced_documents_max");
            tx.rollbackToSavepoint();
            tx.evict(CARS, id("c"));
        });

        assertThat(store.scan(CARS)).containsExactly("{\"_id\":\"b\"}");
        assertThat(retained()).extracting(HiddenCopies.Entry::key).containsExactly(key("a"), key("c"));
    }

    @Test
    void a_limit_of_zero_retains_nothing() {
        retainAtMost(0);
        store.upsert("{\"_id\":\"a\"}");
        store.evict("a");

        assertThat(store.scan(CARS)).isEmpty();
        assertThat(retained()).isEmpty();
    }

    @Test
    void a_retained_copy_keeps_its_attachments() {
        AttachmentId photo = AttachmentId.ofContent(new byte[32], 1);
        store.upsert("{\"_id\":\"a\",\"photo\":" + ReferencesTest.token(photo) + "}");
        store.evict("a");
        try (Published now = store.store.published()) {
            assertThat(now.isReferenced(photo)).isTrue();
            assertThat(now.refersTo(key("a"), photo)).isTrue();
        }
        assertThat(store.check()).isEmpty();

        release(retained());

        assertThat(store.store.head().isReferenced(photo)).isFalse();
    }

    @Test
    void check_finds_a_copy_that_would_never_be_sent() {
        store.upsert("{\"_id\":\"a\"}");
        long commit = store.evict("a");
        Batch damage = new Batch();
        damage.removeOnce(HiddenKeys.order(commit, 1, id("a")));
        damage.remove(HiddenKeys.size(1));
        store.storage.write(damage);

        assertThat(store.check()).extracting(Finding::table).containsExactly("retained", "retained");
    }

    /**
     * The witness is a remote peer that gets every committed state at once. At the end, the store must be able to
     * deliver the same data.
     */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {false, true})
    void random_transactions_lose_no_event(boolean spills) {
        if (spills) {
            store.store.spillTo(new MemoryStorage(), 1);
            store.store.limitBatches(200);
        }
        Workload workload = new Workload(7);
        TreeMap<DocumentKey, Document> witness = new TreeMap<>();
        for (int i = 0; i < 120; i++) {
            store.transact(workload::transaction);
            for (int number = 0; number < 6; number++) {
                DocumentKey key = key("d" + number);
                Document kept = kept(key);
                Document seen = witness.computeIfAbsent(key, first -> new Document());
                if (!kept.isBlank()) {
                    seen.merge(kept.extract(Known.NOTHING), 1);
                    assertThat(json(key, kept)).isEqualTo(json(key, seen));
                }
                assertThat(kept.vv()).isEqualTo(seen.vv());
            }
        }
        assertThat(retained()).isNotEmpty();
        assertThat(store.check()).isEmpty();
    }

    private Document kept(DocumentKey key) {
        Document document = new Document();
        try (Published now = store.store.published()) {
            for (Record record : new Record[] {now.record(key), now.retained().get(key)}) {
                if (record != null) {
                    document.merge(record.document().extract(Known.NOTHING), 1);
                }
            }
        }
        return document;
    }

    private static String json(DocumentKey key, Document document) {
        return TestStore.json(Record.of(key, document).row());
    }
}
