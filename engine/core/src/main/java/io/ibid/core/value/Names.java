package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;
import org.jspecify.annotations.Nullable;

/**
 * Interns field names. They recur in every document, so the decoders share the recent ones: that saves creating them,
 * and a thousand decoded documents hold each name once. A name of up to 24 bytes is identified by three longs, whose
 * comparison replaces a loop.
 *
 * <p>The table has a fixed size and no locks. Threads may overwrite each other's entries, but entries are immutable, so
 * at worst one is created again. Only speed and memory depend on the table's contents.
 */
final class Names {

    private static final int SLOTS = 2048;
    private static final int LENGTH_MAX = 24;
    private static final Entry[] RECENT = new Entry[SLOTS];

    private Names() {}

    /**
     * A name with its JSON form, including the colon. {@code first} has its bytes 0 to 7, {@code middle} its bytes 8 to
     * 15 (0 for a name of at most 16 bytes), and {@code last} its last eight (0 for a name of at most 8 bytes).
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Entry(String name, byte[] jsonWithColon, int length, long first, long middle, long last) {
        private static Entry of(String name, int length, long first, long middle, long last) {
            ByteWriter json = new ByteWriter(length + 3);
            JsonWriter.text(json, name);
            return new Entry(name, json.u8(':').toByteArray(), length, first, middle, last);
        }
    }

    /** Returns the name in a range that lies within the array. */
    static String of(byte[] bytes, int offset, int length) {
        return length > LENGTH_MAX
                ? Utf8.decode(bytes, offset, length)
                : entry(bytes, offset, length, prefix(bytes, offset, length)).name;
    }

    /** Like {@link #of}, but charges the budget for the field, and for the name unless it is shared. */
    static String ofField(byte[] bytes, int offset, int length, ParseBudget budget) {
        budget.charge(ParseBudget.FIELD_BYTES);
        if (length > LENGTH_MAX) {
            budget.charge((long) ParseBudget.NAME_BYTES + length);
            return Utf8.decode(bytes, offset, length);
        }
        return entry(bytes, offset, length, prefix(bytes, offset, length), budget).name;
    }

    /** Returns the entry for a range that lies within the array, whose {@link #prefix} the caller has computed. */
    static Entry entry(byte[] bytes, int offset, int length, long prefix) {
        return entry(bytes, offset, length, prefix, null);
    }

    private static Entry entry(byte[] bytes, int offset, int length, long prefix, @Nullable ParseBudget budget) {
        if (length > LENGTH_MAX) {
            return Entry.of(Utf8.decode(bytes, offset, length), length, prefix, 0, 0);
        }
        long last = length <= 8 ? 0 : ArrayViews.getLong(bytes, offset + length - 8);
        long middle = length <= 16 ? 0 : ArrayViews.getLong(bytes, offset + 8);
        long mixed = (prefix ^ Long.rotateLeft(last, 31) ^ Long.rotateLeft(middle, 13) ^ length) * 0x9e3779b97f4a7c15L;
        int slot = (int) (mixed >>> 40) & (SLOTS - 1);
        Entry recent = RECENT[slot];
        if (recent != null
                && recent.first == prefix
                && recent.last == last
                && recent.middle == middle
                && recent.length == length) {
            return recent;
        }
        if (budget != null) {
            budget.charge((long) ParseBudget.NAME_BYTES + length);
        }
        Entry entry = Entry.of(Utf8.decode(bytes, offset, length), length, prefix, middle, last);
        RECENT[slot] = entry;
        return entry;
    }

    /**
     * Returns the first eight bytes of a range, padded with zeros, as an unsigned number. If two prefixes differ, they
     * give the order of the names.
     */
    static long prefix(byte[] bytes, int offset, int length) {
        if (offset <= bytes.length - 8) {
            long first = ArrayViews.getLong(bytes, offset);
            return length >= 8 ? first : first & ~(-1L >>> (length << 3));
        }
        long first = 0;
        for (int i = 0; i < Math.min(length, 8); i++) {
            first |= (bytes[offset + i] & 0xffL) << (56 - 8 * i);
        }
        return first;
    }
}
