package io.ibid.core.index;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.OrderedTuple;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** One entry of an index. Immutable; its arrays must not be changed. */
public final class Entry {

    /** Flag: the document is a husk, which shows only the fields that survived a concurrent DELETE. */
    public static final int HUSK = 1;

    /** Flag: statements without type definitions see other values, which have an entry of their own. */
    public static final int OTHER = 2;

    /** Flag: the path to a value crosses a type other than a register, so not all statements see the value. */
    public static final int TYPED = 4;

    /** Flag: a value is too long for a key, and the key holds only its first bytes. */
    public static final int TRUNCATED = 8;

    /** Orders entries as the storage does. */
    public static final Comparator<Entry> BY_KEY = (a, b) -> Arrays.compareUnsigned(a.key, b.key);

    private static final int ALL = 15;

    private final EntryFormat format;
    private final byte[] key;
    private final byte[] value;
    private final int idAt;
    private final int truncatedAt;
    private final int[] ends;

    /** @param ends the offset in the key at which each value's body ends; empty if the offsets are unknown */
    Entry(EntryFormat format, byte[] key, byte[] value, int idAt, int truncatedAt, int[] ends) {
        this.format = format;
        this.key = key;
        this.value = value;
        this.idAt = idAt;
        this.truncatedAt = truncatedAt;
        this.ends = ends;
    }

    public byte[] key() {
        return key;
    }

    public byte[] value() {
        return value;
    }

    /** Returns the combination of the flags above. The value of a word's entry holds {@link WordCounts} instead. */
    public int flags() {
        return value.length == 0 ? 0 : value[0];
    }

    /** Returns whether all flags of the entry are known and agree with its key. */
    public boolean isSound() {
        return (flags() & ~ALL) == 0 && ((flags() & TRUNCATED) != 0) == (truncatedAt > 0);
    }

    /** Returns the offset of the document id in the key. */
    public int idAt() {
        return idAt;
    }

    public DocumentId id() {
        ByteReader in = new ByteReader(key, idAt, key.length);
        DocumentId id = DocumentId.readOrderedKey(in);
        in.expectEnd();
        return id;
    }

    /** Returns the key up to the end of its first truncated value. All entries with this prefix are truncated too. */
    public byte[] truncatedPrefix() {
        return Arrays.copyOf(key, truncatedAt);
    }

    /** Decodes the exact values. Must not be called if a value is truncated. */
    public List<Value> values() {
        return format.values(key, value.length == 0 ? value : Arrays.copyOfRange(value, 1, value.length));
    }

    /** Returns whether {@link #value(int)} can decode the value of that index key without the others. */
    public boolean isPlain(int i) {
        return value.length <= 1 && i < ends.length && truncatedAt == 0 && !format.isDescending(i);
    }

    /** Decodes one value for which {@link #isPlain} is true, without decoding the others. */
    public Value value(int i) {
        return OrderedTuple.value(key, i == 0 ? format.prefix().length : ends[i - 1], ends[i]);
    }

    /** Returns whether the other entry has the same key and the same value. */
    public boolean isIdenticalTo(Entry other) {
        return Arrays.equals(key, other.key) && Arrays.equals(value, other.value);
    }
}
