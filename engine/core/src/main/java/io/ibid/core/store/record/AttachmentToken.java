package io.ibid.core.store.record;

import io.ibid.core.query.schema.AttachmentTokenShape;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Builds and recognizes an attachment's token: {@code {id, len, metadata}}, where the id is 46 or 43 characters of
 * base64url. The shape is strict enough that no object of an application is mistaken for a token. Stateless.
 */
public final class AttachmentToken {

    private AttachmentToken() {}

    /** Returns the token in the form in which documents hold it. */
    public static Value.Struct of(AttachmentId id, long length, Value.Struct metadata) {
        return Value.Struct.builder()
                .put("id", Value.of(id.toString()))
                .put("len", Value.of(length))
                .put("metadata", metadata)
                .build();
    }

    /** Returns the blob that a token names, or null if the value is no token or has an invalid id. */
    public static @Nullable AttachmentId idOf(Value value) {
        return is(value) && value instanceof Value.Struct token && token.get("id") instanceof Value.Text(String id)
                ? AttachmentId.parse(id)
                : null;
    }

    /** Whether a value is shaped like a token. */
    public static boolean is(Value value) {
        return AttachmentTokenShape.matches(value);
    }
}
