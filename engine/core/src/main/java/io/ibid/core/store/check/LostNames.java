package io.ibid.core.store.check;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Fills the gaps of the dictionaries with placeholders, so that the numbers after a gap keep their meaning. A record
 * that uses a placeholder is dropped. Stateless.
 */
final class LostNames {
    private static final String COLLECTION = "__lost_";

    /**
     * The number of 0xFF bytes with which a placeholder begins. A real actor or store id is a hash or random, and never
     * begins so.
     */
    private static final int MARK_BYTES = 12;

    /** The largest gap to fill. A number further beyond the last one is garbage. */
    private static final int GAP_MAX = 1 << 24;

    private LostNames() {}

    static void fillGaps(DamagedTables tables) {
        fillGaps(tables, Keys.COLLECTION_NAMES, 0);
        fillGaps(tables, Keys.ACTORS, Actor.LENGTH);
        fillGaps(tables, Keys.STORES, StoreId.LENGTH);
    }

    /** @param length the length of each name in bytes; 0 if the names are strings */
    private static void fillGaps(DamagedTables tables, byte letter, int length) {
        SortedSet<byte[]> names = new TreeSet<>(Arrays::compare);
        int[] last = {0};
        tables.forEach(Keys.meta(letter), (key, name) -> {
            int number = Keys.reader(key).skip(1).fixed32();
            boolean isName = length == 0 ? name.length > 0 : name.length == length;
            if (!isName || number <= last[0] || number - last[0] > GAP_MAX || !names.add(name)) {
                tables.drop(key, "it is no valid entry of its dictionary");
                return;
            }
            while (++last[0] < number) {
                tables.batch().put(Keys.meta(letter, last[0]), placeholder(last[0], length));
                tables.writeIfFull();
            }
        });
    }

    private static byte[] placeholder(int number, int length) {
        if (length == 0) {
            return (COLLECTION + number).getBytes(StandardCharsets.UTF_8);
        }
        byte[] name = new byte[length];
        Arrays.fill(name, (byte) 0xff);
        ByteBuffer.wrap(name).putInt(MARK_BYTES, number);
        return name;
    }

    static boolean isLost(String collection) {
        return collection.startsWith(COLLECTION);
    }

    static boolean areUsedBy(Record record) {
        VersionVector vv = record.vv();
        for (int i = 0; i < vv.size(); i++) {
            ByteBuffer actor = ByteBuffer.wrap(vv.actor(i).bytes());
            if (actor.getLong() == -1 && actor.getInt() == -1) {
                return true;
            }
        }
        return isLost(record.key().collection());
    }

    /** Returns the placeholder for a collection whose number is beyond the dictionary's end. */
    static String collection(int number) {
        return COLLECTION + number;
    }
}
