package io.ibid.core.storage.cache;

import static io.ibid.core.storage.cache.CacheHistory.allowing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class CachedStorageTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 300 : 60;

    private static final byte TABLE = 'D';

    @Test
    @Tag("slow")
    void snapshots_of_random_histories_show_what_a_sorted_map_showed_then() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            CacheHistory.run(seed, 400);
        }
    }

    @Test
    void a_write_beside_a_large_value_is_seen() {
        Storage storage = new CachedStorage(new MemoryStorage(), allowing(100_000_000), TABLE);
        Batch first = new Batch();
        first.put(key(0), new byte[] {0});
        first.put(key(9), new byte[140_000]);
        storage.write(first);
        for (byte round = 1; round <= 3; round++) {
            try (Snapshot snapshot = storage.snapshot()) {
                assertThat(count(snapshot)).isEqualTo(1 + round);
            }
            Batch batch = new Batch();
            batch.put(key(0), new byte[] {round});
            batch.put(key(round), new byte[0]);
            storage.write(batch);
            try (Snapshot snapshot = storage.snapshot()) {
                assertThat(snapshot.get(key(0))).containsExactly(round);
            }
        }
    }

    @Test
    void what_was_read_once_is_not_read_again() {
        AtomicInteger reads = new AtomicInteger();
        Storage storage = new CachedStorage(new CountingStorage(reads), allowing(1_000_000), TABLE);
        write(storage, 1000);
        try (Snapshot snapshot = storage.snapshot()) {
            assertThat(count(snapshot)).isEqualTo(1000);
            int after = reads.get();
            assertThat(count(snapshot)).isEqualTo(1000);
            assertThat(snapshot.get(key(7))).isNotNull();
            assertThat(snapshot.get(key(1001))).isNull();
            assertThat(reads).hasValue(after);
        }
        write(storage, 1);
        try (Snapshot snapshot = storage.snapshot()) {
            int after = reads.get();
            assertThat(count(snapshot)).isEqualTo(1000);
            assertThat(reads).describedAs("a write replaces what it touches").hasValue(after);
        }
    }

    @Test
    void a_shared_value_is_safe_to_hold_without_a_copy() {
        Storage storage = new CachedStorage(new MemoryStorage(), allowing(1_000_000), TABLE);
        write(storage, 1);
        byte[] shared;
        try (Snapshot snapshot = storage.snapshot();
                Cursor cursor = snapshot.scan(key(0), key(1), false)) {
            assertThat(cursor.next()).isTrue();
            shared = cursor.sharedValue();
            assertThat(cursor.sharedValue()).isSameAs(shared);
            assertThat(cursor.value()).isEqualTo(shared).isNotSameAs(shared);
        }
        Batch batch = new Batch();
        batch.put(key(0), "twenty further bytes".getBytes(StandardCharsets.UTF_8));
        storage.write(batch);
        assertThat(shared).isEqualTo(new byte[20]);
    }

    @Test
    void lookups_read_pages_too() {
        AtomicInteger reads = new AtomicInteger();
        Storage storage = new CachedStorage(new CountingStorage(reads), allowing(1_000_000), TABLE);
        write(storage, 1000);
        try (Snapshot snapshot = storage.snapshot()) {
            Random random = new Random(1);
            for (int i = 0; i < 10_000; i++) {
                assertThat(snapshot.get(key(random.nextInt(1000)))).isNotNull();
            }
        }
        assertThat(reads.get()).isLessThan(2_000);
    }

    @Test
    @Tag("slow")
    void the_cache_stays_within_its_bounds() {
        PageCache cache = new PageCache(allowing(50_000), new Tables(new byte[] {TABLE}));
        MemoryStorage storage = new MemoryStorage();
        write(storage, 10_000);
        try (CachedSnapshot snapshot = new CachedSnapshot(storage.snapshot(), 0, cache)) {
            for (int round = 0; round < 20; round++) {
                assertThat(count(snapshot)).isEqualTo(10_000);
                assertThat(cache.state().pages().bytes()).isBetween(25_000L, 50_000L);
            }
        }
    }

    @Test
    void what_grows_in_the_cache_stays_within_its_bounds_too() {
        PageCache cache = new PageCache(allowing(50_000), new Tables(new byte[] {TABLE}));
        MemoryStorage storage = new MemoryStorage();
        write(storage, 300);
        try (CachedSnapshot snapshot = new CachedSnapshot(storage.snapshot(), 0, cache)) {
            count(snapshot);
        }
        Batch batch = new Batch();
        for (int i = 0; i < 300; i++) {
            batch.put(key(i), new byte[300]);
        }
        cache.end(cache.begin(batch));
        assertThat(cache.state().pages().bytes()).isBetween(1L, 50_000L);
    }

    @Test
    @Tag("slow")
    void a_page_that_is_flooded_by_one_batch_is_given_up() {
        Storage storage = new CachedStorage(new MemoryStorage(), allowing(100_000_000), TABLE);
        write(storage, 10);
        try (Snapshot snapshot = storage.snapshot()) {
            assertThat(count(snapshot)).isEqualTo(10); // one page knows the whole table now
        }
        Batch batch = new Batch();
        for (int i = 0; i < 300_000; i++) {
            batch.put(new byte[] {TABLE, (byte) (i >> 16), (byte) (i >> 8), (byte) i}, new byte[0]);
        }
        assertThatCode(() -> storage.write(batch)).doesNotThrowAnyException();
        try (Snapshot snapshot = storage.snapshot()) {
            assertThat(count(snapshot)).isEqualTo(300_010);
        }
    }

    @Test
    void looking_for_what_does_not_exist_fills_no_memory() {
        PageCache cache = new PageCache(allowing(1_000_000), new Tables(new byte[] {TABLE}));
        MemoryStorage storage = new MemoryStorage();
        write(storage, 100);
        try (CachedSnapshot snapshot = new CachedSnapshot(storage.snapshot(), 0, cache)) {
            for (int i = 0; i < 50_000; i++) {
                byte[] from = {TABLE, 0, (byte) (i >> 16), (byte) (i >> 8), (byte) i};
                try (Cursor cursor = snapshot.scan(from, Arrays.copyOf(from, 6), false)) {
                    assertThat(cursor.next()).isFalse();
                }
            }
        }
        assertThat(cache.state().pages().size()).isLessThan(100);
    }

    @Test
    void damage_is_detected_only_when_a_read_reaches_it() {
        byte[] damaged = key(30);
        Storage storage = new CachedStorage(new DamagedStorage(damaged), allowing(1_000_000), TABLE);
        write(storage, 100);
        try (Snapshot snapshot = storage.snapshot();
                Cursor cursor = snapshot.scan(new byte[] {TABLE}, new byte[] {TABLE + 1}, false)) {
            for (int round = 0; round < 10; round++) {
                assertThat(snapshot.get(key(29))).isNotNull();
            }
            for (int i = 0; i < 30; i++) {
                assertThat(cursor.next()).isTrue();
                assertThat(cursor.key()).isEqualTo(key(i));
            }
            assertThatThrownBy(cursor::next).hasMessage("damaged");
            assertThatThrownBy(cursor::next).hasMessage("damaged");
        }
    }

    /**
     * Each batch writes one number under all keys, so a reader that sees two of them has seen half a batch or an old
     * page.
     */
    @Test
    @Tag("slow")
    void readers_beside_a_writer_see_one_state_each() throws InterruptedException {
        Storage storage = new CachedStorage(new MemoryStorage(), allowing(100_000), TABLE);
        write(storage, 300);
        AtomicBoolean writes = new AtomicBoolean(true);
        List<Throwable> failures = new ArrayList<>();
        List<Thread> readers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int seed = i;
            readers.add(Thread.ofPlatform()
                    .uncaughtExceptionHandler((thread, failure) -> {
                        synchronized (failures) {
                            failures.add(failure);
                        }
                    })
                    .start(() -> {
                        Random random = new Random(seed);
                        while (writes.get()) {
                            readOneState(storage, random);
                        }
                    }));
        }
        for (int round = 1; round <= 3_000; round++) {
            Batch batch = new Batch();
            for (int i = 0; i < 300; i++) {
                batch.put(key(i), Integer.toString(round).getBytes(StandardCharsets.US_ASCII));
            }
            storage.write(batch);
        }
        writes.set(false);
        for (Thread reader : readers) {
            reader.join();
        }
        assertThat(failures).isEmpty();
    }

    private static void readOneState(Storage storage, Random random) {
        try (Snapshot snapshot = storage.snapshot();
                Cursor cursor = snapshot.scan(new byte[] {TABLE}, new byte[] {TABLE + 1}, false)) {
            byte[] first = snapshot.get(key(random.nextInt(300)));
            int rows = 0;
            while (cursor.next()) {
                assertThat(cursor.value()).isEqualTo(first);
                rows++;
            }
            assertThat(rows).isEqualTo(300);
            assertThat(snapshot.get(key(random.nextInt(300)))).isEqualTo(first);
        }
    }

    private static int count(Snapshot snapshot) {
        int count = 0;
        try (Cursor cursor = snapshot.scan(new byte[] {TABLE}, new byte[] {TABLE + 1}, false)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    private static void write(Storage storage, int keys) {
        Batch batch = new Batch();
        for (int i = 0; i < keys; i++) {
            batch.put(key(i), new byte[20]);
        }
        storage.write(batch);
    }

    private static byte[] key(int i) {
        return new byte[] {TABLE, (byte) (i >> 8), (byte) i};
    }
}
