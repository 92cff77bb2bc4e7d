package io.ibid.core.query.schema;

import io.ibid.core.value.Value;
import java.util.LinkedHashMap;
import java.util.Map;

/** Recognizes the value of an ATTACHMENT: {@code {id, len, metadata}}, with an id in base64url. */
public final class AttachmentTokenShape {
    /** The fields that a statement can read of a token. */
    public static final FieldShape FIELDS = fields();

    private static final int ID_LENGTH = 46;
    private static final int HASH_LENGTH = 43;

    private AttachmentTokenShape() {}

    private static FieldShape fields() {
        Map<String, FieldShape> fields = new LinkedHashMap<>();
        fields.put("id", FieldShape.of(ShapeKind.STRING));
        fields.put("len", FieldShape.of(ShapeKind.INTEGER));
        fields.put("metadata", FieldShape.of(ShapeKind.OBJECT));
        return FieldShape.withFields(ShapeKind.OBJECT, fields);
    }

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
