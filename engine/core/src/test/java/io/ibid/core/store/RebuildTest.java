package io.ibid.core.store;

import static io.ibid.core.store.TestStore.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A rebuild derives the entries that the store itself would have written, and makes a consistent store from any
 * surviving data.
 */
class RebuildTest {
    private final TestStore store = new TestStore(1);
    private final List<String> losses = new ArrayList<>();

    @BeforeEach
    void fill() {
        store.retainEvictedChanges();
        store.createIndex("by_a", true, "a");
        store.work(5, 100);
        String image = "{\"id\":\"" + AttachmentId.ofContent(new byte[32], 1) + "\",\"len\":1,\"metadata\":{}}";
        for (String id : List.of("kept", "deleted", "evicted", "back")) {
            store.upsert("{\"_id\":\"" + id + "\",\"a\":1,\"image\":" + image + "}");
        }
        store.delete("deleted");
        store.evict("evicted");
        store.evict("back");
        store.upsert("{\"_id\":\"back\",\"a\":2}");
        for (int i = 0; i < CommitChain.BLOCK; i++) {
            store.upsert("{\"_id\":\"busy\",\"a\":" + i + "}");
        }
    }

    private MemoryStorage rebuild(MemoryStorage target, boolean isComplete) {
        TestStore.salvage(target, isComplete, new SalvageReport() {
            @Override
            public void loss(String sentence) {
                losses.add(sentence);
            }

            @Override
            public void rescued(int collectionNumber, String collection, Value.Struct document) {
                assertThat(losses.getLast()).startsWith("dropped the");
            }
        });
        try (Snapshot snapshot = target.snapshot()) {
            assertThat(Check.run(snapshot)).isEmpty();
            assertThat(Metadata.identity(snapshot).storeId()).isNotEqualTo(store.store.storeId());
        }
        return target;
    }

    /** The release of the retained copy counts as an eviction that is later than the stored document. */
    @Test
    void a_document_that_was_rewritten_before_its_copy_was_released_stays() {
        store.release("back");
        List<String> documents = entries(store.storage, Keys.DOCUMENTS);

        assertThat(entries(rebuild(store.storage.fork(), false), Keys.DOCUMENTS))
                .isEqualTo(documents);

        MemoryStorage damaged = store.storage.fork();
        Batch lost = new Batch();
        for (String entry : entries(damaged, Keys.CHANGES)) {
            lost.remove(HexFormat.of().parseHex(entry, 0, entry.indexOf('=')));
        }
        damaged.write(lost);
        assertThat(entries(rebuild(damaged, false), Keys.DOCUMENTS))
                .as("without the change index")
                .isEqualTo(documents);
    }

    @Test
    void a_lease_that_is_lost_or_outdated_is_replaced_by_one_beyond_the_last_commit() {
        Batch lost = new Batch();
        lost.remove(Keys.meta(Keys.LEASE));
        Batch outdated = new Batch();
        outdated.put(Keys.meta(Keys.LEASE), Metadata.number(1));

        for (Batch damage : List.of(lost, outdated)) {
            MemoryStorage damaged = store.storage.fork();
            damaged.write(damage);
            try (Snapshot rebuilt = rebuild(damaged, false).snapshot()) {
                assertThat(Metadata.lease(rebuilt))
                        .isGreaterThan(Metadata.head(rebuilt).hlc());
            }
        }
    }

    private static List<String> entries(MemoryStorage storage, byte table) {
        List<String> entries = new ArrayList<>();
        try (Snapshot snapshot = storage.snapshot();
                Cursor cursor = snapshot.scan(new byte[] {table}, new byte[] {(byte) (table + 1)}, false)) {
            while (cursor.next()) {
                entries.add(HexFormat.of().formatHex(cursor.key()) + "="
                        + HexFormat.of().formatHex(cursor.value()));
            }
        }
        return entries;
    }

    @Test
    @Tag("slow")
    void the_tables_of_a_sound_store_come_out_as_they_were() {
        MemoryStorage rebuilt = rebuild(store.storage.fork(), true);
        assertThat(losses).isEmpty();
        for (byte table : List.of(
                Keys.ATTACHMENTS,
                Keys.DOCUMENTS,
                HiddenKeys.TABLE,
                Keys.CHANGES,
                Keys.TOMBSTONES,
                Keys.INDEX_ENTRIES)) {
            assertThat(entries(rebuilt, table))
                    .as("table %s", (char) table)
                    .isNotEmpty()
                    .isEqualTo(entries(store.storage, table));
        }
    }

    @Test
    @Tag("slow")
    void whichever_entries_are_lost_or_cut_short_the_result_is_sound() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            Batch remains = new Batch();
            try (Snapshot snapshot = store.storage.snapshot();
                    Cursor cursor = snapshot.scan(new byte[0], null, false)) {
                while (cursor.next()) {
                    byte[] value = cursor.value();
                    int fate = random.nextInt(10);
                    if (fate > 0) {
                        remains.put(cursor.key(), fate == 1 ? Arrays.copyOf(value, value.length / 2) : value);
                    }
                }
            }
            MemoryStorage damaged = new MemoryStorage();
            damaged.write(remains);
            rebuild(damaged, false);
        }
    }
}
