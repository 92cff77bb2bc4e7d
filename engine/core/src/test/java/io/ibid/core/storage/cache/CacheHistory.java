package io.ibid.core.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** Runs writes, snapshots and scans in random order, and compares each snapshot with a copy of a map. */
public final class CacheHistory {
    private static final byte TABLE = 'D';

    /** Cache sizes: one that forces evictions, one that holds all pages, and one in between. */
    private static final long[] SIZES = {4_000, 20_000, 1_000_000};

    private final Random random;
    private final Storage storage;
    private final int keys;
    private NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    private final List<View> views = new ArrayList<>();

    private record View(Snapshot snapshot, NavigableMap<byte[], byte[]> model, List<Walk> walks) {}

    private static final class Walk {
        private final Cursor cursor;
        private final NavigableMap<byte[], byte[]> range;
        private NavigableMap<byte[], byte[]> rest;

        private Walk(Cursor cursor, NavigableMap<byte[], byte[]> range) {
            this.cursor = cursor;
            this.range = range;
            this.rest = range;
        }
    }

    private CacheHistory(long seed) {
        random = new Random(seed);
        storage = new CachedStorage(new MemoryStorage(), allowing(SIZES[random.nextInt(SIZES.length)]), TABLE);
        keys = 1 << (3 + random.nextInt(8));
    }

    /** Returns the account of a cache that may grow to this size. */
    static MemoryAccount allowing(long bytes) {
        return MemoryAccounts.ofHeap(32 * bytes).of(MemoryUse.PAGE_CACHE);
    }

    public static void run(long seed, int steps) {
        CacheHistory history = new CacheHistory(seed);
        for (int step = 0; step < steps; step++) {
            history.step();
        }
        history.close();
    }

    private void step() {
        int choice = random.nextInt(20);
        if (choice < 5) {
            write();
        } else if (choice == 5 || views.isEmpty()) {
            views.add(new View(storage.snapshot(), new TreeMap<>(model), new ArrayList<>()));
        } else if (choice == 6 && views.size() > 3) {
            close(views.remove(random.nextInt(views.size())));
        } else {
            read(views.get(random.nextInt(views.size())));
        }
    }

    private void write() {
        Batch batch = new Batch();
        for (int count = random.nextInt(random.nextInt(10) == 0 ? 400 : 4); count > 0; count--) {
            byte[] key = key(random.nextInt(keys));
            if (random.nextInt(4) == 0) {
                batch.remove(key);
                model.remove(key);
            } else {
                byte[] value = new byte[valueLength()];
                random.nextBytes(value);
                batch.put(key, value);
                model.put(key, value);
            }
        }
        storage.write(batch);
    }

    /** Returns a length that is mostly small, and sometimes larger than a page or than an overgrown page. */
    private int valueLength() {
        return random.nextInt(200) == 0 ? random.nextInt(1 << (10 + random.nextInt(9))) : random.nextInt(100);
    }

    private void read(View view) {
        byte[] key = key(random.nextInt(keys));
        assertThat(view.snapshot.get(key)).isEqualTo(view.model.get(key));
        List<byte[]> several = List.of(key, key(random.nextInt(keys)), key(random.nextInt(keys)));
        assertThat(view.snapshot.getAll(several))
                .containsExactlyElementsOf(several.stream().map(view.model::get).toList());
        if (view.walks.isEmpty() || random.nextInt(8) == 0) {
            view.walks.add(walk(view));
            return;
        }
        Walk walk = view.walks.get(random.nextInt(view.walks.size()));
        if (random.nextInt(6) == 0) {
            walk.cursor.seek(key);
            walk.rest = walk.range.tailMap(key, true);
        }
        for (int steps = random.nextInt(200); steps > 0; steps--) {
            Map.Entry<byte[], byte[]> next = walk.rest.firstEntry();
            assertThat(walk.cursor.next()).isEqualTo(next != null);
            if (next == null) {
                return;
            }
            assertThat(walk.cursor.key()).isEqualTo(next.getKey());
            assertThat(walk.cursor.value()).isEqualTo(next.getValue());
            walk.rest = walk.range.tailMap(next.getKey(), false);
        }
    }

    private Walk walk(View view) {
        byte[] from = random.nextBoolean() ? new byte[] {TABLE} : key(random.nextInt(keys));
        byte[] to = random.nextBoolean() ? new byte[] {TABLE + 1} : key(random.nextInt(keys));
        NavigableMap<byte[], byte[]> range = new TreeMap<>(Arrays::compareUnsigned);
        if (Arrays.compareUnsigned(from, to) < 0) {
            range.putAll(view.model.subMap(from, true, to, false));
        }
        return new Walk(view.snapshot.scan(from, to, false), range);
    }

    private void close() {
        views.forEach(CacheHistory::close);
        storage.close();
    }

    private static void close(View view) {
        view.walks.forEach(walk -> walk.cursor.close());
        view.snapshot.close();
    }

    private static byte[] key(int i) {
        return new byte[] {TABLE, (byte) (i >> 8), (byte) i};
    }
}
