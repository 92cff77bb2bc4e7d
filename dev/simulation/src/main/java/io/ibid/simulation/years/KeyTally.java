package io.ibid.simulation.years;

import io.ibid.core.store.record.Keys;
import java.util.SortedMap;
import java.util.TreeMap;

/** A sum for each family of keys, which is a table or one kind of its entries, such as {@code M a}. One thread. */
final class KeyTally {
    private static final String TABLES_WITH_KINDS = "ABFHKMP";

    private final long[][] sums = new long[256][];

    void add(byte[] key, long amount) {
        int table = key.length == 0 ? '*' : key[0] & 0xff;
        if (sums[table] == null) {
            sums[table] = new long[256];
        }
        sums[table][key.length > 1 ? key[1] & 0xff : 0] += amount;
    }

    /** Returns the sums since the last call. */
    SortedMap<String, Long> take() {
        SortedMap<String, Long> byFamily = new TreeMap<>();
        for (char table = 0; table < sums.length; table++) {
            for (int kind = 0; sums[table] != null && kind < sums[table].length; kind++) {
                if (sums[table][kind] > 0) {
                    byFamily.merge(family(table, kind), sums[table][kind], Long::sum);
                    sums[table][kind] = 0;
                }
            }
        }
        return byFamily;
    }

    private static String family(char table, int kind) {
        if (TABLES_WITH_KINDS.indexOf(table) < 0) {
            return String.valueOf(table);
        }
        return table + " " + (table == Keys.META ? Character.toString(kind) : Integer.toString(kind));
    }
}
