package io.ibid.legacy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The id of a document: a string, an integer, a boolean, or a list or map of such values. Two ids are equal if their
 * content is.
 */
public final class DittoDocumentId {
    private final Value value;

    /** @param value the content, or another id. An invalid id fails with {@code store/document-id} when it is used */
    public DittoDocumentId(Object value) {
        this(PlainContent.value(Objects.requireNonNull(value, "value")));
    }

    DittoDocumentId(Value value) {
        this.value = value;
    }

    Value toValue() {
        return value;
    }

    /** Returns the content as a plain object. */
    public Object getValue() {
        Object plain = PlainValues.of(value);
        if (plain == null) {
            throw new AssertionError("a document id is never null");
        }
        return plain;
    }

    /**
     * Returns the id as a literal for a condition: {@code collection.find("_id == " + id.toQueryCompatibleString())}.
     * That works only for strings and numbers.
     */
    public String toQueryCompatibleString() {
        return Json.write(value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoDocumentId that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    /** Returns a string id unchanged, and any other id as JSON. */
    @Override
    public String toString() {
        return value instanceof Value.Text(String text) ? text : Json.write(value);
    }

    /** Returns the id of a document. */
    static DittoDocumentId of(Value.Struct document) {
        return new DittoDocumentId(document.get("_id"));
    }
}
