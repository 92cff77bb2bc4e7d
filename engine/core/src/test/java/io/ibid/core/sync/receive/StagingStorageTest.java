package io.ibid.core.sync.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StagingStorageTest {
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final Offload worker = (task, done) -> work.add(() -> {
        task.run();
        done.accept(null);
    });
    private final StagingStorage storage = new StagingStorage(
            new Env(
                    null,
                    null,
                    null,
                    worker,
                    null,
                    null,
                    null,
                    null,
                    null,
                    new MemoryStorage(),
                    new MemoryStorage(),
                    MemoryAccounts.ofHeap(1 << 30)),
            SyncConfig.of("t", PeerKey.of(new byte[PeerKey.LENGTH]), false),
            null,
            null);

    private static byte[] key(int number) {
        return new ByteWriter(8).fixed64(number).toByteArray();
    }

    private void put(int from, int to) {
        Batch batch = new Batch();
        for (int number = from; number < to; number++) {
            batch.put(key(number), new byte[1]);
        }
        storage.write(batch, failure -> assertThat(failure).isNull());
    }

    /** Returns the number of batches that the worker has written. */
    private int finishWrites() {
        int batches = 0;
        for (; !work.isEmpty(); batches++) {
            work.remove().run();
        }
        return batches;
    }

    private boolean isEmpty() {
        try (Snapshot snapshot = storage.snapshot();
                Cursor entries = snapshot.scan(new byte[0], null, false)) {
            return !entries.next();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 2"})
    void waiting_removals_share_a_batch_up_to_its_limit(int beyondLimit, int removalBatches) {
        int entries = SyncThreshold.STAGING_REMOVALS.intValue() + beyondLimit;
        put(0, entries);
        for (int number = 0; number < entries; number++) {
            storage.remove(key(number));
        }

        assertThat(finishWrites()).isEqualTo(1 + removalBatches);
        assertThat(isEmpty()).isTrue();
    }

    @Test
    void a_removal_does_not_overtake_the_write_of_its_entry() {
        put(0, 1);
        storage.remove(key(0));
        put(1, 2);
        storage.remove(key(1));

        finishWrites();
        assertThat(isEmpty()).isTrue();
    }

    @Test
    void a_removal_does_not_join_the_batch_that_the_worker_has() {
        put(0, 2);
        finishWrites();
        storage.remove(key(0));
        storage.remove(key(1));

        assertThat(finishWrites()).isEqualTo(2);
        assertThat(isEmpty()).isTrue();
    }
}
