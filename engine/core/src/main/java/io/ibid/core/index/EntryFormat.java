package io.ibid.core.index;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Span;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.OrderedTuple;
import io.ibid.core.value.OrderedTupleWriter;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.List;

/**
 * The format of one index's entries (docs/internals/storage.md). Immutable, apart from its {@link DateOffsets}.
 *
 * <p>A key consists of the table, the index number, the bodies of the values and the document id. An entry's value is
 * usually empty. Otherwise it holds the flags of {@link Entry}, and the suffix that distinguishes {@code 1} from
 * {@code 1.0}. In a full-text or array index, the only value of a key is a word or an element.
 */
public final class EntryFormat {

    /** The first byte of all keys. */
    public static final byte TABLE = 'X';

    /** The first byte after the prefix in a loose document's entry. It is greater than the first byte of any value. */
    private static final int LOOSE = 0xff;

    /** Stands for the values' end offsets in an entry whose values are never decoded. */
    static final int[] UNKNOWN = {};

    private final IndexShape shape;
    private final byte[] prefix;
    private final boolean[] descending;
    private final DateOffsets dateOffsets = new DateOffsets(this);

    EntryFormat(int number, IndexShape shape) {
        this.shape = shape;
        this.prefix = prefix(number);
        this.descending = new boolean[shape.isInverted() ? 1 : shape.keys().size()];
        for (int i = 0; i < descending.length; i++) {
            descending[i] = shape.keys().get(i).descending();
        }
    }

    /** Returns the prefix of all keys of an index. */
    public static byte[] prefix(int number) {
        return new ByteWriter(8).u8(TABLE).varint(number).toByteArray();
    }

    /** Returns the number of the index that a key belongs to. */
    public static int number(byte[] key) {
        return new ByteReader(key, 1, key.length).varint(Integer.MAX_VALUE);
    }

    public IndexShape shape() {
        return shape;
    }

    public DateOffsets dateOffsets() {
        return dateOffsets;
    }

    /** Returns the number of values in an entry's key. */
    public int size() {
        return descending.length;
    }

    boolean isDescending(int key) {
        return descending[key];
    }

    byte[] prefix() {
        return prefix;
    }

    /** Returns the inclusive lower bound of the index's stored keys. */
    public byte[] first() {
        return prefix.clone();
    }

    /** Returns the range of keys that may belong to a span. */
    public SpanRange range(Span span) {
        return SpanRange.of(prefix, shape, span);
    }

    /**
     * Returns the untruncated key of a document with these values. Such keys sort exactly, however long the values are.
     */
    public byte[] wholeKey(List<Value> values, DocumentId id) {
        ByteWriter out = new ByteWriter(64).bytes(prefix);
        OrderedTupleWriter tuple = OrderedTupleWriter.whole(out);
        for (int i = 0; i < descending.length; i++) {
            tuple.append(values.get(i), descending[i]);
        }
        return out.bytes(id.orderedKey()).toByteArray();
    }

    // ---- loose documents, which lack some entries, so that scans must read them

    static byte[] loose(byte[] prefix) {
        byte[] key = Arrays.copyOf(prefix, prefix.length + 1);
        key[prefix.length] = (byte) LOOSE;
        return key;
    }

    /** Returns the prefix of the entries of loose documents, which are the last entries of the index. */
    public byte[] loose() {
        return loose(prefix);
    }

    /** Returns the entry of a loose document. */
    public Entry loose(DocumentId id) {
        return loose(id, 0);
    }

    /** Returns the entry of a loose document, with flags. */
    public Entry loose(DocumentId id, int flags) {
        dateOffsets.noteLooseDocument();
        byte[] key = new ByteWriter(prefix.length + 1 + id.orderedKey().length)
                .bytes(prefix)
                .u8(LOOSE)
                .bytes(id.orderedKey())
                .toByteArray();
        return new Entry(this, key, flags(flags), prefix.length + 1, 0, UNKNOWN);
    }

    static byte[] flags(int flags) {
        return flags == 0 ? new byte[0] : new byte[] {(byte) flags};
    }

    /** Returns an entry of a full-text index. */
    public Entry word(String word, DocumentId id, byte[] counts) {
        ByteWriter out = new ByteWriter(64).bytes(prefix);
        OrderedTupleWriter.whole(out).append(Value.of(word), false);
        int idAt = out.size();
        return new Entry(this, out.bytes(id.orderedKey()).toByteArray(), counts, idAt, 0, UNKNOWN);
    }

    /** Returns the offset of the document id in a key of a full-text or array index. */
    public int idAt(byte[] key) {
        return isLoose(key) ? prefix.length + 1 : Math.abs(OrderedTuple.end(key, prefix.length, false));
    }

    private boolean isLoose(byte[] key) {
        return key.length > prefix.length && (key[prefix.length] & 0xff) == LOOSE;
    }

    /** Reads an entry of this index. */
    public Entry read(byte[] key, byte[] value) {
        if (isLoose(key)) {
            return new Entry(this, key, value, prefix.length + 1, 0, UNKNOWN);
        }
        int at = prefix.length;
        int truncatedAt = 0;
        int[] ends = new int[descending.length];
        for (int i = 0; i < ends.length; i++) {
            int end = OrderedTuple.end(key, at, descending[i]);
            at = Math.abs(end);
            ends[i] = at;
            truncatedAt = end < 0 && truncatedAt == 0 ? at : truncatedAt;
        }
        return new Entry(this, key, value, at, truncatedAt, ends);
    }

    /** Returns a writer for one new entry. */
    public EntryWriter writer() {
        return new EntryWriter(this);
    }

    List<Value> values(byte[] key, byte[] kinds) {
        return OrderedTuple.values(key, prefix.length, descending, kinds);
    }
}
