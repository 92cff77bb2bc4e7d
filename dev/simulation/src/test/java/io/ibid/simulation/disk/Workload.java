package io.ibid.simulation.disk;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Random batches, and the comparison of a storage with a model in memory. */
final class Workload {
    private static final byte[] MOVING = {'m'};

    private final Random random;
    private final int keys;
    private int ascending;

    Workload(Random random) {
        this.random = random;
        keys = 20 << random.nextInt(5);
    }

    private byte[] key() {
        int number = random.nextInt(keys);
        return number == 0
                ? new byte[0]
                : ("k" + number + (number % 17 == 0 ? "-".repeat(100) : "")).getBytes(StandardCharsets.UTF_8);
    }

    private byte[] value() {
        byte[] value = new byte
                [random.nextInt(random.nextInt(30) == 0 ? 3_000 : 120) + (random.nextInt(400) == 0 ? 16_300 : 0)];
        random.nextBytes(value);
        return value;
    }

    /**
     * Returns overwrites, removals or appended keys, and one key that is put and removed within the contract of
     * {@code removeOnce}.
     */
    Batch batch(MemoryStorage model) {
        Batch batch = new Batch();
        int kind = random.nextInt(5);
        for (int left = random.nextInt(20); left > 0; left--) {
            if (kind == 0) {
                batch.put(
                        ByteBuffer.allocate(5)
                                .put((byte) 0xf0)
                                .putInt(ascending++)
                                .array(),
                        value());
            } else if (kind == 1 || random.nextInt(5) == 0) {
                batch.remove(key());
            } else {
                batch.put(key(), value());
            }
        }
        try (Snapshot snapshot = model.snapshot()) {
            if (kind > 1 && snapshot.get(MOVING) == null) {
                batch.put(MOVING, value());
            } else if (kind > 1) {
                batch.removeOnce(MOVING);
            }
        }
        return batch;
    }

    /** All keys and values, in order. */
    static List<ByteBuffer> content(Storage storage) {
        List<ByteBuffer> content = new ArrayList<>();
        try (Snapshot snapshot = storage.snapshot();
                Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                content.add(ByteBuffer.wrap(cursor.key()));
                content.add(ByteBuffer.wrap(cursor.value()));
            }
        }
        return content;
    }

    /** Compares lookups, and a scan with seeks during which {@code meanwhile} runs. */
    void compare(Snapshot actual, Snapshot expected, Runnable meanwhile) {
        byte[] from = random.nextBoolean() ? new byte[0] : key();
        byte[] to = random.nextBoolean() ? null : key();
        boolean reverse = random.nextBoolean();
        try (Cursor found = actual.scan(from, to, reverse);
                Cursor wanted = expected.scan(from, to, reverse)) {
            for (int i = 0; i < 60; i++) {
                byte[] key = key();
                requireEqual(actual.get(key), expected.get(key));
                if (random.nextInt(20) == 0) {
                    found.seek(key);
                    wanted.seek(key);
                } else if (random.nextInt(40) == 0) {
                    meanwhile.run();
                }
                byte[] next = wanted.nextKey();
                requireEqual(found.nextKey(), next);
                if (next != null) {
                    requireEqual(found.value(), wanted.value());
                }
            }
        }
    }

    private static void requireEqual(byte @Nullable [] actual, byte @Nullable [] expected) {
        if (!Arrays.equals(actual, expected)) {
            throw new AssertionError("read " + Arrays.toString(actual) + " instead of " + Arrays.toString(expected));
        }
    }
}
