package io.ibid.core.query.schema;

import io.ibid.core.value.Value;

/** Recognizes the value of an ATTACHMENT: {@code {id, len, metadata}}, with an id in base64url. */
public final class TokenShape {
    private static final int ID_LENGTH = 46;
    private static final int HASH_LENGTH = 43;

    private TokenShape() {}

    /** Whether a value is shaped like a token. */
    public static boolean matches(Value value) {
        return value instanceof Value.Struct token
                && token.size() == 3
                && token.get("id") instanceof Value.Text id
                && isId(id.value())
                && token.get("len") instanceof Value.Int length
                && length.value() >= 0
                && token.get("metadata") instanceof Value.Struct;
    }

    private static boolean isId(String id) {
        if (id.length() != ID_LENGTH && id.length() != HASH_LENGTH) {
            return false;
        }
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            boolean alphabet =
                    (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
            if (!alphabet) {
                return false;
            }
        }
        return true;
    }
}
