package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.RecordFlags;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A damaged block loses a range of one file's keys, and their values in older files surface. This test salvages every
 * short history of one document, with every run of its commits as that file, and every range of that file's keys.
 */
@Tag("slow")
class SurfacedEntriesTest {
    private static final int STEPS_MAX = Boolean.getBoolean("ibid.long") ? 5 : 4;
    private static final String ID = "x";
    private static final byte[] RECORD = Keys.document(1, TestStore.id(ID));
    private static final byte[] COPY = HiddenKeys.copy(0, 1, TestStore.id(ID));

    private final List<String> faults = new ArrayList<>();
    private int salvages;

    private enum Step {
        WRITE,
        DELETE,
        EVICT,
        RELEASE,
        PURGE
    }

    @Test
    void a_salvage_loses_no_traceable_record_silently() {
        explore(List.of(Step.WRITE));

        assertThat(faults).isEmpty();
        assertThat(salvages).isGreaterThan(1_000);
    }

    private void explore(List<Step> history) {
        List<NavigableMap<byte[], byte[]>> states = statesOf(history);
        if (changedKeys(states.subList(history.size() - 1, states.size())).isEmpty()) {
            return;
        }
        for (int from = 0; from < history.size(); from++) {
            for (int to = from + 1; to <= history.size(); to++) {
                TreeSet<byte[]> file = changedKeys(states.subList(from, to + 1));
                file.removeAll(changedKeys(states.subList(to, states.size())));
                String name = history + " without " + history.subList(from, to) + " after step " + from;
                loseEachRange(name, List.copyOf(file), states.get(from), states.getLast());
            }
        }
        for (Step step : history.size() < STEPS_MAX ? List.of(Step.values()) : List.<Step>of()) {
            List<Step> longer = new ArrayList<>(history);
            longer.add(step);
            explore(longer);
        }
    }

    private void loseEachRange(
            String name, List<byte[]> file, NavigableMap<byte[], byte[]> older, NavigableMap<byte[], byte[]> newest) {
        for (int first = 0; first < file.size(); first++) {
            NavigableMap<byte[], byte[]> damaged = new TreeMap<>(newest);
            for (int last = first; last < file.size(); last++) {
                damaged.compute(file.get(last), (key, lost) -> older.get(key));
                String range = name + ", keys " + first + " to " + last + " of " + tablesOf(file);
                // The report depends on the intact neighbours, which may belong to any document.
                for (byte[] after : List.of(file.get(first), new byte[0])) {
                    for (byte[] before : List.of(file.get(last), new byte[0])) {
                        DamageReport damage = new DamageReport();
                        damage.lose("a block is damaged", after, before);
                        judge(range, newest, damaged, damage);
                    }
                }
            }
        }
    }

    private void judge(
            String name,
            NavigableMap<byte[], byte[]> intact,
            NavigableMap<byte[], byte[]> damaged,
            DamageReport damage) {
        MemoryStorage storage = new MemoryStorage();
        Batch entries = new Batch();
        damaged.forEach(entries::put);
        storage.write(entries);
        TestStore.salvage(storage, damage, SalvageReport.NONE);
        salvages++;
        try (Snapshot salvaged = storage.snapshot()) {
            assertThat(Check.run(salvaged)).as(name).isEmpty();
            boolean isListed = LossTable.rows(salvaged).stream()
                    .anyMatch(row -> row.get("document_id").equals(Value.of(ID)));
            boolean hasTrace = hasAll(Keys.CHANGES, damaged, intact);
            boolean isDeletionCertain = intact.containsKey(RECORD)
                    && !isLive(intact.get(RECORD))
                    && (!damage.mayHaveLost(Keys.TOMBSTONES) || (hasTrace && hasAll(Keys.TOMBSTONES, damaged, intact)));
            for (byte[] key : List.of(RECORD, COPY)) {
                if (Arrays.equals(salvaged.get(key), intact.get(key))) {
                    continue;
                }
                if (Arrays.equals(damaged.get(key), intact.get(key))) {
                    faults.add(name + ": dropped the intact entry of " + (char) key[0]);
                } else if (key == RECORD && intact.containsKey(key) && hasTrace && !isListed) {
                    faults.add(name + ": does not list the lost record");
                } else if (key == RECORD && isDeletionCertain && isLive(salvaged.get(key))) {
                    faults.add(name + ": brought the deleted document back");
                }
            }
        }
    }

    private static boolean isLive(byte[] record) {
        return record != null && !RecordFlags.has(record[0], RecordFlags.TOMBSTONE);
    }

    private static boolean hasAll(
            byte table, NavigableMap<byte[], byte[]> damaged, NavigableMap<byte[], byte[]> intact) {
        return intact.keySet().stream().filter(key -> key[0] == table).allMatch(damaged::containsKey);
    }

    /** Returns the store's entries before the first step, and after each step. */
    private static List<NavigableMap<byte[], byte[]>> statesOf(List<Step> history) {
        try (TestStore store = new TestStore(1)) {
            store.retainEvictedChanges();
            store.upsert("{\"_id\":\"other\"}");
            List<NavigableMap<byte[], byte[]>> states = new ArrayList<>(List.of(entriesOf(store)));
            for (Step step : history) {
                switch (step) {
                    case WRITE -> store.upsert("{\"_id\":\"" + ID + "\",\"n\":" + states.size() + "}");
                    case DELETE -> store.delete(ID);
                    case EVICT -> store.evict(ID);
                    case RELEASE -> {
                        if (states.getLast().containsKey(COPY)) {
                            store.release(ID);
                        }
                    }
                    case PURGE -> purge(store);
                }
                states.add(entriesOf(store));
            }
            return states;
        }
    }

    private static void purge(TestStore store) {
        store.advanceClock(7_200_000);
        Reaper reaper = new Reaper(new Reaper.Rule(0, 100, Long.MAX_VALUE), token -> Long.MAX_VALUE);
        while (!reaper.isDone()) {
            store.write(reaper.step(store.store.head(), ReaperTest.ALL));
        }
    }

    private static NavigableMap<byte[], byte[]> entriesOf(TestStore store) {
        NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
        try (Snapshot snapshot = store.storage.snapshot();
                Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                entries.put(cursor.key(), cursor.value());
            }
        }
        return entries;
    }

    /** Leaves out the metadata and the commit chain, which a salvage writes again or takes from its spare file. */
    private static TreeSet<byte[]> changedKeys(List<NavigableMap<byte[], byte[]>> states) {
        TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        states.forEach(state -> keys.addAll(state.keySet()));
        keys.removeIf(key -> key[0] == Keys.META
                || key[0] == Keys.CHAIN
                || states.stream()
                        .allMatch(state ->
                                Arrays.equals(state.get(key), states.getFirst().get(key))));
        return keys;
    }

    private static List<Character> tablesOf(List<byte[]> keys) {
        return keys.stream().map(key -> (char) key[0]).toList();
    }
}
