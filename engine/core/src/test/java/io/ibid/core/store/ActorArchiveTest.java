package io.ibid.core.store;

import static io.ibid.core.store.TestStore.increment;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Actor;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Dictionary;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import org.junit.jupiter.api.Test;

/** A store keeps only its newest actors in memory. */
class ActorArchiveTest {
    private static final int WRITERS = 20;

    private final MemoryStorage storage = new MemoryStorage();

    @Test
    void archived_actors_keep_their_numbers() {
        // The first half is written as by an earlier release, which has no archive.
        receiveIncrements(0, WRITERS / 2);
        try (Tuning.Scope small =
                Tuning.production().with(StoreThreshold.RESIDENT_ACTORS, 4).install()) {
            receiveIncrements(WRITERS / 2, WRITERS);
        }
        TestStore store = new TestStore(1, storage);
        store.update("x", increment("n", 1));
        assertThat(store.read("x")).contains("\"n\":" + (WRITERS + 1));
        assertThat(store.check()).isEmpty();
        store.store.close();

        Batch removal = new Batch();
        removal.remove(Keys.meta(Keys.ACTORS, 1));
        storage.write(removal);
        try (Snapshot snapshot = storage.snapshot()) {
            Dictionary<Actor> actors = Names.open(snapshot, storage).actors;
            assertThat(actors.size()).isEqualTo(WRITERS + 1);
            for (int number = 2; number <= actors.size(); number++) {
                assertThat(actors.find(actors.name(number))).isEqualTo(number);
            }
        }
    }

    private void receiveIncrements(int from, int to) {
        TestStore store = new TestStore(1, storage);
        for (int device = from; device < to; device++) {
            try (TestStore writer = new TestStore(2 + device)) {
                writer.upsert("{\"_id\":\"x\"}");
                writer.update("x", increment("n", 1));
                TestUnit.pull(store, writer);
            }
        }
        store.store.close();
    }
}
