package io.ibid;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.ByteWriter;
import io.ibid.serialization.DittoCborSerializable;
import java.io.Closeable;
import org.jspecify.annotations.Nullable;

/** One row of a result: a document or a projection. */
public final class DittoQueryResultItem implements Closeable {
    private volatile @Nullable ResultRow row;
    private volatile DittoCborSerializable.@Nullable Dictionary value;

    /** @param row null for an item of a closed result */
    DittoQueryResultItem(@Nullable ResultRow row) {
        this.row = row;
    }

    /**
     * Returns the content, which is decoded on the first call and cached. The returned value stays valid after the item
     * is closed.
     *
     * @return as a {@code Dictionary}, its {@code get(name)} returns a value with accessors such as {@code asString()};
     *     assigned to a {@code Map<String, Object>}, it returns plain objects
     * @throws DittoClosedException if this item or its result is closed
     */
    public DittoCborSerializable.Dictionary getValue() {
        DittoCborSerializable.Dictionary read = value;
        if (read == null) { // two threads may both decode the value, with equal results
            value = read = Values.dictionary(row().value());
        }
        return read;
    }

    /**
     * Converts the content to a record, a bean or a map. Fields that the class does not declare are ignored.
     *
     * @throws DittoException.ValidationException {@code validation/type-mismatch} if the class cannot hold the content
     */
    public <T> T as(Class<T> type) throws DittoException {
        return getValue().as(type);
    }

    ResultRow row() {
        ResultRow open = row;
        if (open == null) {
            throw new DittoClosedException(
                    "This item is closed: the application has called close() on it or on its result. Read it before, or leave close() out");
        }
        return open;
    }

    /** Returns whether the content of {@link #getValue()} is decoded and cached. */
    public boolean isMaterialized() {
        return value != null;
    }

    /** Decodes and caches the content now. */
    public void materialize() {
        getValue();
    }

    /** Releases the content that {@link #getValue()} has cached. */
    public void dematerialize() {
        value = null;
    }

    /**
     * Returns the content as compact JSON. The string is not cached.
     *
     * @throws DittoClosedException when this item or its result is closed
     */
    public String getJsonString() {
        StringBuilder out = new StringBuilder(256);
        row().appendJson(out);
        return out.toString();
    }

    /** The same as {@link #getJsonString()}. */
    public String jsonString() {
        return getJsonString();
    }

    /** Returns the content as canonical CBOR. The bytes are not cached. */
    public byte[] getCborData() {
        ByteWriter out = new ByteWriter(512);
        row().appendCbor(out);
        return out.toByteArray();
    }

    /** The same as {@link #getCborData()}. */
    public byte[] cborData() {
        return getCborData();
    }

    /** Releases the content. Values that {@link #getValue()} has returned stay valid. Idempotent. */
    @Override
    public void close() {
        row = null;
        value = null;
    }
}
