package io.ibid.core.store;

import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.threshold.StoreThreshold.FEEDS;
import static io.ibid.core.threshold.StoreThreshold.FEED_DEFINITION_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.ibid.core.env.PeerKey;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.decision.FeedWork;
import io.ibid.core.store.image.Attribution;
import io.ibid.core.store.image.Attribution.Authorship;
import io.ibid.core.store.image.Attribution.Contributor;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.image.SenderReceipt;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The events of change feeds, their retention, and their treatment by the check and a salvage. */
class FeedTest {
    private static final long LARGE = 1 << 30;

    private final TestStore store = new TestStore(1);

    @AfterEach
    void close() {
        store.close();
    }

    private static FeedDefinition definition(@Nullable String condition, long retentionBytes) {
        return new FeedDefinition(
                "f", new FeedDefinition.Source("cars", condition, false), retentionBytes, 0, Value.Struct.EMPTY);
    }

    private void create(@Nullable String condition, long retentionBytes, boolean backfills) {
        store.write(FeedWork.create(store.store.head(), 1, definition(condition, retentionBytes), backfills));
    }

    /** Returns the pending events of the first feed, with single quotes. */
    private static List<String> pending(TestStore store) {
        Image image = store.store.written().image();
        return image.feeds().read(image.snapshot(), 1, Outbox.Position.START).events().stream()
                .map(event -> new String(event.json(), UTF_8).replace('"', '\''))
                .toList();
    }

    private static String requery(long commit) {
        return "{'txnId':" + commit + ",'type':'requeryRequired','documents':[]}";
    }

    private static String changed(long commit, String change) {
        return "{'txnId':" + commit + ",'type':'documentChanged','collection':'cars','change':{'method':" + change
                + "}}";
    }

    @Test
    void hiding_husks_replaces_their_events_with_a_requery() {
        try (TestStore other = new TestStore(2)) {
            ListPeer here = new ListPeer(store, "STRING").withoutSchema();
            ListPeer there = new ListPeer(other, "STRING").withoutSchema();
            here.run("INSERT INTO cars DOCUMENTS ({'_id': 1, 'n': 1}), ({'_id': 2, 'n': 1})");
            here.syncWith(there);
            here.run("DELETE FROM cars");
            there.run("UPDATE cars SET n = 2 WHERE _id = 1");
            TestUnit.pull(store, other);
            create(null, LARGE, false);

            store.write(FeedWork.followHuskSetting(store.store.head(), 1, true));
            there.run("UPDATE cars SET n = 2 WHERE _id = 2");
            TestUnit.pull(store, other);

            assertThat(pending(store)).singleElement().asString().contains("requeryRequired");
        }
    }

    private List<Batch.Put> entries(byte... prefix) {
        List<Batch.Put> entries = new ArrayList<>();
        try (Snapshot snapshot = store.storage.snapshot();
                Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                entries.add(new Batch.Put(cursor.key(), cursor.value()));
            }
        }
        return entries;
    }

    @Test
    void a_connectors_feed_skips_the_commits_that_write_its_checkpoint() {
        FeedDefinition.Source source = new FeedDefinition.Source(List.of("boats", "cars"));
        FeedDefinition definition = new FeedDefinition("c", source, LARGE, 0, Value.Struct.EMPTY);
        store.write(FeedWork.create(store.store.head(), 1, FeedDefinition.decode(definition.encode()), false));
        store.upsert("{\"_id\":\"a\"}");
        store.transact(transaction -> {
            transaction.delete("cars", TestStore.id("a"));
            transaction.put(new SidePut(FeedKeys.checkpoint(1), new byte[0]));
        });
        store.upsert("{\"_id\":\"b\"}");
        store.delete("b");

        Image image = store.store.written().image();
        Value.Struct b = TestStore.struct("{\"_id\":\"b\"}");
        assertThat(image.feeds()
                        .read(image.snapshot(), 1, Outbox.Position.START)
                        .events())
                .map(ConnectorEvent::decode)
                .allMatch(event -> event.origin() == ConnectorEvent.Origin.STORE
                        && event.writes().size() == 1)
                .map(event ->
                        new ConnectorEvent(event.commit(), event.key(), event.before(), event.after(), event.isHusk()))
                .containsExactly(
                        new ConnectorEvent(1, TestStore.key("a"), null, TestStore.struct("{\"_id\":\"a\"}"), false),
                        new ConnectorEvent(3, TestStore.key("b"), null, b, false),
                        new ConnectorEvent(4, TestStore.key("b"), b, null, false));
        assertThat(store.check()).isEmpty();

        store.write(FeedWork.delete(store.store.head(), 1));
        assertThat(entries(FeedKeys.TABLE)).isEmpty();
    }

    @Test
    void a_connectors_event_stores_its_attribution_with_or_without_a_receipt() {
        Attribution bob = new Attribution(9, List.of(new Contributor("bob", null, Authorship.CLAIMED, 5)));
        SenderReceipt receipt = new SenderReceipt(
                PeerKey.of(new byte[StoreIdentity.KEY_LENGTH]), StoreId.of(new byte[StoreId.LENGTH]), 3);
        ConnectorEvent insert = new ConnectorEvent(7, TestStore.key("a"), null, Value.Struct.EMPTY, false);
        for (ConnectorEvent plain : List.of(insert, insert.between(Value.Struct.EMPTY, null))) {
            ConnectorEvent sent = plain.withReceipt(receipt);
            assertThat(List.of(sent, sent.withAttribution(bob), plain.withAttribution(bob)))
                    .allSatisfy(event ->
                            assertThat(ConnectorEvent.decode(event.encode(0))).isEqualTo(event));
        }
    }

    @Test
    void a_connectors_event_that_names_no_origin_is_read_as_a_merge() {
        // The id "a", commit 7, a husk, no document before, and an empty one after.
        FeedEvent stored =
                new FeedEvent(0, "cars".getBytes(UTF_8), HexFormat.of().parseHex("61610701f6a0"));

        assertThat(ConnectorEvent.decode(stored))
                .isEqualTo(new ConnectorEvent(
                        7, TestStore.key("a"), null, Value.Struct.EMPTY, true, ConnectorEvent.Origin.MERGE, List.of()));
    }

    @Test
    void events_follow_a_document_across_the_condition() {
        create("kw > 50", LARGE, false);
        store.upsert("{\"_id\":\"a\",\"kw\":40}");
        store.update("a", set("kw", "60"));
        store.update("a", set("kw", "70"));
        store.update("a", set("kw", "50"));
        store.update("a", set("kw", "80"));
        store.delete("a");

        assertThat(pending(store))
                .containsExactly(
                        changed(2, "'upsert','oldValue':null,'newValue':{'_id':'a','kw':60}"),
                        changed(3, "'update','oldValue':{'_id':'a','kw':60},'newValue':{'_id':'a','kw':70}"),
                        changed(4, "'remove','value':{'_id':'a','kw':70}"),
                        changed(5, "'upsert','oldValue':null,'newValue':{'_id':'a','kw':80}"),
                        changed(6, "'remove','value':{'_id':'a','kw':80}"));
    }

    @Test
    void an_eviction_and_a_write_of_the_same_value_give_no_event() {
        store.upsert("{\"_id\":\"a\",\"kw\":40}");
        create(null, LARGE, false);
        assertThat(store.update("a", set("kw", "40"))).isEqualTo(2);
        assertThat(store.evict("a")).isEqualTo(3);
        assertThat(pending(store)).isEmpty();
    }

    @Test
    void a_change_ahead_of_the_backfill_follows_the_old_value() {
        store.upsert("{\"_id\":\"a\"}");
        store.upsert("{\"_id\":\"b\"}");
        create(null, LARGE, true);
        store.delete("b");
        store.write(FeedWork.backfill(store.store.head(), 1));

        assertThat(pending(store))
                .containsExactly(
                        changed(2, "'upsert','oldValue':null,'newValue':{'_id':'b'}"),
                        changed(3, "'remove','value':{'_id':'b'}"),
                        changed(1, "'upsert','oldValue':null,'newValue':{'_id':'a'}"));
    }

    @Test
    @Tag("slow")
    void without_delivery_the_events_on_disk_stay_within_the_retention() {
        long retentionBytes = 10_000;
        create(null, retentionBytes, false);
        for (int i = 1; i <= 300; i++) {
            store.upsert("{\"_id\":" + i + ",\"text\":\"" + "x".repeat(i % 100 < 70 ? 0 : 3_000) + "\"}");
            long onDisk = entries(FeedKeys.prefix(FeedKeys.EVENT)).stream()
                    .mapToLong(entry -> FeedEvent.decode(entry.value()).sizeBytes())
                    .sum();
            assertThat(onDisk).isLessThanOrEqualTo(retentionBytes + FeedEvent.OVERHEAD_BYTES * 3);
        }
        assertThat(pending(store).getFirst())
                .isEqualTo(requery(301 - pending(store).size()));
    }

    @Test
    void a_large_document_is_not_copied_for_each_feed() {
        int documentBytes = 50_000;
        for (int feed = 1; feed <= FEEDS.value(); feed++) {
            store.write(FeedWork.create(store.store.head(), feed, definition(null, LARGE), false));
        }
        store.upsert("{\"_id\":\"a\",\"text\":\"" + "x".repeat(documentBytes) + "\"}");
        store.update("a", set("n", "1")); // loads the classes

        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();
        store.update("a", set("n", "2"));
        long allocated = thread.getCurrentThreadAllocatedBytes() - before;

        assertThat(entries(FeedKeys.prefix(FeedKeys.EVENT))).hasSize(3 * FEEDS.intValue());
        assertThat(allocated).isLessThan(FEEDS.value() * 2 * documentBytes);
    }

    @Test
    void a_store_without_feeds_has_no_trace_of_them() {
        store.upsert("{\"_id\":\"a\"}");
        assertThat(store.store.written().image().feeds()).isEqualTo(FeedSet.NONE);
        assertThat(entries(FeedKeys.TABLE)).isEmpty();
        create(null, LARGE, false);
        store.delete("a");
        store.write(FeedWork.delete(store.store.head(), 1));
        assertThat(entries(FeedKeys.TABLE)).isEmpty();
        assertThat(FeedWork.sweep(store.store.head())).isEqualTo(Change.NOTHING);
    }

    @Test
    void commits_of_a_release_without_feeds_give_requery_required() {
        create(null, LARGE, false);
        store.upsert("{\"_id\":\"a\"}");
        List<Batch.Put> table = entries(FeedKeys.TABLE);
        store.write(FeedWork.delete(store.store.head(), 1));
        store.upsert("{\"_id\":\"unnoticed\"}");
        MemoryStorage storage = store.storage.fork();
        Batch untouched = new Batch();
        table.forEach(untouched::add);
        storage.write(untouched);

        try (TestStore upgraded = new TestStore(1, storage)) {
            upgraded.delete("a");
            assertThat(pending(upgraded)).containsExactly(requery(2), changed(3, "'remove','value':{'_id':'a'}"));
        }
    }

    @Test
    void a_new_store_id_gives_requery_required() {
        create(null, LARGE, false);
        store.upsert("{\"_id\":\"a\"}");
        store.write(store.store.head().renewal());
        assertThat(pending(store)).containsExactly(requery(1));
    }

    @Test
    void a_salvage_turns_a_lost_event_into_a_requery() {
        create(null, LARGE, false);
        store.upsert("{\"_id\":\"a\"}");
        MemoryStorage damaged = store.storage.fork();
        Batch damage = new Batch();
        damage.removeOnce(FeedKeys.event(1, 0));
        damage.put(FeedKeys.event(2, 0), FeedEvent.requeryRequired(1, 0).encode());
        damaged.write(damage);
        try (Snapshot snapshot = damaged.snapshot()) {
            assertThat(Check.run(snapshot).toString()).contains("it counts 1 events", "belongs to no outbox");
        }

        TestStore.salvage(damaged, true, new SalvageReport() {
            @Override
            public void loss(String sentence) {
                throw new AssertionError(sentence);
            }

            @Override
            public void rescued(int collectionNumber, String collection, Value.Struct document) {
                throw new AssertionError(document);
            }
        });
        try (TestStore salvaged = new TestStore(1, damaged)) {
            salvaged.write(FeedWork.sweep(salvaged.store.head()));
            assertThat(pending(salvaged)).containsExactly(requery(1));
        }
    }

    @Test
    void a_condition_is_one_deterministic_expression() {
        for (String condition :
                List.of("", "kw >", "true LIMIT 1", "kw = :kw", "(".repeat(500) + "kw", "clock() > 1")) {
            assertThatThrownBy(() -> definition(condition, LARGE)).hasMessageContaining("the condition is invalid");
        }
    }

    @Test
    void the_number_and_the_size_of_feeds_are_limited() {
        Value large = Value.of("x".repeat(FEED_DEFINITION_BYTES.intValue()));
        FeedDefinition small = definition(null, LARGE);
        FeedDefinition tooLarge =
                small.withSink(Value.Struct.builder().put("url", large).build());
        assertThatThrownBy(() -> FeedWork.create(store.store.head(), 1, tooLarge, false))
                .hasMessageContaining("262144 bytes");
        for (int feed = 1; feed <= FEEDS.value(); feed++) {
            store.write(FeedWork.create(store.store.head(), feed, small, false));
        }
        assertThatThrownBy(() -> FeedWork.create(store.store.head(), 100, small, false))
                .hasMessageContaining("64 feeds");
    }
}
