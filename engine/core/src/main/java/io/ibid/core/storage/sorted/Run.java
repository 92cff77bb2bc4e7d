package io.ibid.core.storage.sorted;

import io.ibid.core.storage.SortedArrays;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tables with ascending, disjoint key ranges. Immutable. */
final class Run {
    static final byte[] LEAST_KEY = {};

    /** The manifest's record of a run. */
    @SuppressWarnings("ArrayRecordComponent")
    record Descriptor(byte[] floor, List<Table.Descriptor> tables) {}

    /** Entries below this key do not count: a merge has moved them to its output. */
    final byte[] floor;

    final List<Table> tables;
    final long bytes;
    final long largestTableBytes;
    private final byte[][] lastKeys;

    Run(List<Table> tables) {
        this(LEAST_KEY, tables);
    }

    Run(byte[] floor, List<Table> tables) {
        this.floor = floor;
        this.tables = List.copyOf(tables);
        lastKeys = new byte[tables.size()][];
        long sum = 0;
        for (int i = 0; i < lastKeys.length; i++) {
            Table table = tables.get(i);
            if (i > 0 && Arrays.compareUnsigned(lastKeys[i - 1], table.firstKey) >= 0) {
                throw new AssertionError(table.descriptor.name().file() + " overlaps the table before it");
            }
            lastKeys[i] = table.lastKey;
            sum += table.bytes();
        }
        bytes = sum;
        long largest = 0;
        for (Table table : tables) {
            largest = Math.max(largest, table.bytes());
        }
        largestTableBytes = largest;
    }

    /** Arranges tables in few runs, in which each lies above the older ones that it overlaps. Both are oldest first. */
    static List<Run> stack(List<Table> tables) {
        List<List<Table>> runs = new ArrayList<>();
        for (Table table : tables) {
            int level = runs.size();
            while (level > 0 && runs.get(level - 1).stream().allMatch(older -> areDisjoint(older, table))) {
                level--;
            }
            if (level == runs.size()) {
                runs.add(new ArrayList<>());
            }
            runs.get(level).add(table);
        }
        runs.forEach(run -> run.sort((a, b) -> Arrays.compareUnsigned(a.firstKey, b.firstKey)));
        return runs.stream().map(Run::new).toList();
    }

    private static boolean areDisjoint(Table a, Table b) {
        return Arrays.compareUnsigned(a.lastKey, b.firstKey) < 0 || Arrays.compareUnsigned(b.lastKey, a.firstKey) < 0;
    }

    Descriptor descriptor() {
        return new Descriptor(
                floor, tables.stream().map(table -> table.descriptor).toList());
    }

    /** Returns the index of the first table with a key at or above this one, or the number of tables. */
    int tableOf(byte[] key) {
        return SortedArrays.ceiling(lastKeys, key);
    }

    boolean hides(byte[] key) {
        return floor.length > 0 && Arrays.compareUnsigned(key, floor) < 0;
    }

    /** Returns this run without the keys below this one. It may have no table left. */
    Run from(byte[] key) {
        return hides(key) ? this : new Run(key, tables.subList(tableOf(key), tables.size()));
    }

    /** As {@link Table#get}, for any key. */
    byte @Nullable [] get(byte[] key, long hash, boolean needsValue) {
        int at = tableOf(key);
        return at == lastKeys.length || hides(key) ? null : tables.get(at).get(key, hash, needsValue);
    }

    /** Returns false if the run certainly has no entry with this key. Reads at most a filter. */
    boolean mayContain(byte[] key, long hash) {
        int at = tableOf(key);
        return at < lastKeys.length && !hides(key) && tables.get(at).mayContain(key, hash);
    }

    /** Returns a rank, such that the difference of two ranks is the number of entries between their keys. */
    long rank(byte[] key) {
        byte[] visible = hides(key) ? floor : key;
        int at = tableOf(visible);
        long rank = at == lastKeys.length ? 0 : tables.get(at).rank(visible);
        for (int i = 0; i < at; i++) {
            rank += tables.get(i).entries;
        }
        return rank;
    }

    /** Returns false if the run certainly has no key with {@code from <= key < to}. Reads no block. */
    boolean overlaps(byte[] from, byte @Nullable [] to) {
        int at = tableOf(from);
        return at < lastKeys.length
                && (to == null || (!hides(to) && Arrays.compareUnsigned(tables.get(at).firstKey, to) < 0));
    }
}
