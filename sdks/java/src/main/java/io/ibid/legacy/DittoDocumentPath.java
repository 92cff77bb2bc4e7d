package io.ibid.legacy;

import org.jspecify.annotations.Nullable;

/** A read-only path in a document: {@code document.get("owner").get("name").getStringValue()}. Immutable. */
public final class DittoDocumentPath extends DittoPathValue {
    private final @Nullable Object value;

    DittoDocumentPath(@Nullable Object value) {
        this.value = value;
    }

    /** Returns the path to a field of the map at this path. */
    public DittoDocumentPath get(String key) {
        return new DittoDocumentPath(step(value, key));
    }

    /** Returns the path to an element of the list at this path, counted from 0. */
    public DittoDocumentPath get(int index) {
        return new DittoDocumentPath(step(value, index));
    }

    @Override
    public @Nullable Object getValue() {
        return value;
    }

    /** Returns the counter at this path, or null if the value is not a number. */
    public @Nullable DittoCounter getCounter() {
        return value instanceof Number number ? new DittoCounter(number.doubleValue()) : null;
    }
}
