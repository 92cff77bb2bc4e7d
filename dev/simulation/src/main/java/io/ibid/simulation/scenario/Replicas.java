package io.ibid.simulation.scenario;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Store;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Checks I14: stores that apply the same list of changes at different times, as a server's replicas do, must be equal
 * byte for byte.
 */
final class Replicas {
    private static final long HOUR_MS = 3_600_000;
    private static final long START_MS = 1_750_000_000_000L;

    private Replicas() {}

    /** Makes some writes, applies them to two replicas, and compares the replicas. */
    static void follow(ScenarioDriver driver) {
        driver.start(0);
        for (int i = 0; i < 20; i++) {
            driver.put(0, "x" + i % 5);
            if (i % 4 == 3) {
                driver.delete(0, "x" + i % 5);
            }
        }
        MemoryStorage empty = new MemoryStorage();
        open(empty, START_MS).close();
        TreeMap<String, String> one = state(empty.fork(), START_MS + HOUR_MS, driver);
        TreeMap<String, String> other = state(empty.fork(), START_MS + 2 * HOUR_MS, driver);
        if (!one.equals(other)) {
            other.entrySet().removeAll(one.entrySet());
            throw new Violation("I14", "two replicas of one list of changes differ in " + other.keySet());
        }
    }

    private static Store open(MemoryStorage storage, long nowMs) {
        byte[] key = new byte[StoreIdentity.KEY_LENGTH];
        key[0] = 2;
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowMs;
            }

            @Override
            public long monotonicMs() {
                return nowMs;
            }
        };
        SplittableRandom random = new SplittableRandom(1);
        Randomness randomness = new Randomness() {
            @Override
            public void fill(byte[] bytes) {
                random.nextBytes(bytes);
            }

            @Override
            public long below(long bound) {
                return random.nextLong(bound);
            }
        };
        return Store.open(storage, new StoreIdentity("replica", key), clock, randomness);
    }

    /** Applies all changes, and returns the resulting entries, without those that are specific to a node. */
    private static TreeMap<String, String> state(MemoryStorage storage, long nowMs, ScenarioDriver driver) {
        try (Store store = open(storage, nowMs)) {
            for (Change.Local change : driver.log()) {
                try (Commit commit = store.write(asRead(change))) {
                    if (commit != null) {
                        store.publish(commit);
                    }
                }
            }
        }
        TreeMap<String, String> state = new TreeMap<>();
        try (Snapshot snapshot = storage.snapshot();
                Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                boolean isPerNode = key[0] == Keys.EVICTED || (key[0] == Keys.META && key[1] != Keys.HEAD);
                if (!isPerNode) {
                    state.put(Corruption.name(key), HexFormat.of().formatHex(cursor.value()));
                }
            }
        }
        return state;
    }

    /** Returns the change as a log stores it, without the results that were cached while it was decided. */
    private static Change asRead(Change.Local change) {
        List<Change.DocumentChange> documents = new ArrayList<>();
        for (Change.DocumentChange document : change.documents()) {
            documents.add(
                    document instanceof Change.Write write
                            ? new Change.Write(write.key(), write::delta, write.evicted(), write.stub(), null)
                            : document);
        }
        return new Change.Local(change.hlc(), documents, change.sidePuts(), change.node());
    }
}
