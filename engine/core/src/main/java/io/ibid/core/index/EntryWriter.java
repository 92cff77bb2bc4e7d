package io.ibid.core.index;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.OrderedTupleWriter;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import org.jspecify.annotations.Nullable;

/** Builds one index entry, one index key after the other. */
public final class EntryWriter {

    /** A string follows its one byte of type. */
    private static final int DATE_COLON_AT = 1 + "2026-03-15T10".length();

    private final EntryFormat format;
    private final ByteWriter out = new ByteWriter(64);
    private final OrderedTupleWriter tuple = OrderedTupleWriter.truncating(out);
    private int keys;

    EntryWriter(EntryFormat format) {
        this.format = format;
        out.bytes(format.prefix());
    }

    /** Appends the value of the next index key; null means MISSING. */
    public void add(@Nullable View value) {
        int start = out.size();
        boolean isDescending = format.isDescending(keys++);
        tuple.append(value, isDescending);
        if (value != null && mayBeDate(start, isDescending)) {
            format.dateOffsets().note(value.toValue());
        }
    }

    /** Appends the value of the next index key. */
    public void add(Value value) {
        tuple.append(value, format.isDescending(keys++));
        format.dateOffsets().note(value);
    }

    /** Looks for the colon of a date's time in the appended bytes, so that no other value is decoded. */
    private boolean mayBeDate(int start, boolean isDescending) {
        int colon = start + DATE_COLON_AT;
        return colon < out.size() && out.from(colon).u8() == (isDescending ? ~':' & 0xff : ':');
    }

    /** Returns an entry of an array index. No statement decodes its element, so it needs no suffix. */
    public Entry finishElement(DocumentId id, int flags) {
        int all = flags | (tuple.isTruncated() ? Entry.TRUNCATED : 0);
        return format.read(out.bytes(id.orderedKey()).toByteArray(), EntryFormat.flags(all));
    }

    /** Returns the entry of the document with the appended values. */
    public Entry finish(DocumentId id, int flags) {
        int idAt = out.size();
        byte[] key = out.bytes(id.orderedKey()).toByteArray();
        if (tuple.isTruncated()) {
            return format.read(key, new byte[] {(byte) (flags | Entry.TRUNCATED)});
        }
        byte[] kinds = tuple.kinds();
        byte[] value = new byte[flags == 0 && kinds.length == 0 ? 0 : kinds.length + 1];
        if (value.length > 0) {
            value[0] = (byte) flags;
            System.arraycopy(kinds, 0, value, 1, kinds.length);
        }
        return new Entry(format, key, value, idAt, 0, EntryFormat.UNKNOWN);
    }
}
