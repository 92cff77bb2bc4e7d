package io.ibid.core.store.read;

import io.ibid.core.query.data.Span;
import io.ibid.core.storage.SortedArrays;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.OrderedKey;
import io.ibid.core.value.Value;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A span of ids as a range of the keys of a collection's documents. Immutable. */
public final class IdRange {
    private final byte[] from;
    private final byte[] to;
    private final int idAt;

    private IdRange(byte[] from, byte[] to, int idAt) {
        this.from = from;
        this.to = to;
        this.idAt = idAt;
    }

    /** @param ids a span over the single key {@code _id} */
    static IdRange of(int collection, Span ids) {
        byte[] prefix = Keys.documents(collection);
        byte[] end = Keys.after(prefix);
        if (!ids.equal().isEmpty()) {
            byte[] body = key(prefix, ids.equal().getFirst());
            return new IdRange(body, Keys.after(body), prefix.length);
        }
        byte[] from = bound(prefix, ids.low(), true, prefix);
        byte[] to = bound(prefix, ids.high(), false, end);
        return new IdRange(from, to, prefix.length);
    }

    /**
     * Returns the range's start or end for a bound: either before or after all keys that begin with the bound's value.
     */
    private static byte[] bound(byte[] prefix, Span.@Nullable Bound bound, boolean low, byte[] otherwise) {
        if (bound == null) {
            return otherwise;
        }
        byte[] body = key(prefix, bound.value());
        return bound.included() == low ? body : Keys.after(body);
    }

    private static byte[] key(byte[] prefix, Value value) {
        ByteWriter out = new ByteWriter(64).bytes(prefix);
        OrderedKey.appendBody(out, value);
        return out.toByteArray();
    }

    /** Returns the part of the range that a scan reads from this id on. */
    public IdRange startingAt(DocumentId id, boolean reverse) {
        byte[] key = new ByteWriter(64)
                .bytes(Arrays.copyOf(from, idAt))
                .bytes(id.orderedKey())
                .toByteArray();
        if (reverse) {
            return Arrays.compareUnsigned(key, to) < 0 ? new IdRange(from, SortedArrays.successor(key), idAt) : this;
        }
        return Arrays.compareUnsigned(from, key) < 0 ? new IdRange(key, to, idAt) : this;
    }

    byte[] from() {
        return from;
    }

    byte[] to() {
        return to;
    }

    /** Returns the offset of the id in the keys. */
    int idAt() {
        return idAt;
    }

    public boolean isEmpty() {
        return Arrays.compareUnsigned(from, to) >= 0;
    }

    /** Returns the least key of the range in a table whose keys are this prefix and an ordered id. */
    public byte[] from(byte[] prefix) {
        return withPrefix(prefix, from);
    }

    /** Returns the least key after the range in such a table. */
    public byte[] to(byte[] prefix) {
        return to.length <= idAt ? Keys.after(prefix) : withPrefix(prefix, to);
    }

    private byte[] withPrefix(byte[] prefix, byte[] key) {
        return new ByteWriter(prefix.length + key.length)
                .bytes(prefix)
                .bytes(Arrays.copyOfRange(key, idAt, key.length))
                .toByteArray();
    }
}
