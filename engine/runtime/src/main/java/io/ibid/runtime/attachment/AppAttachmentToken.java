package io.ibid.runtime.attachment;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.Excerpt;
import org.jspecify.annotations.Nullable;

/** An attachment's token, as an application passes it to the SDK. */
public record AppAttachmentToken(AttachmentId id, long length, Value.Struct metadata) {
    /** Parses a token, whose {@code metadata} may be missing. Returns null if the value is not a token. */
    public static @Nullable AppAttachmentToken parse(Value value) {
        if (value instanceof Value.Struct fields
                && fields.get("id") instanceof Value.Text(String text)
                && fields.get("len") instanceof Value.Int(long length)
                && length >= 0) {
            AttachmentId id = AttachmentId.parse(text);
            Value metadata = fields.get("metadata");
            if (id != null && metadata instanceof Value.Struct noted) {
                return new AppAttachmentToken(id, length, noted);
            }
            if (id != null && (metadata instanceof Value.Missing || metadata instanceof Value.Null)) {
                return new AppAttachmentToken(id, length, Value.Struct.EMPTY);
            }
        }
        return null;
    }

    /** Parses a token, or throws {@code store/attachment-token-invalid}. */
    public static AppAttachmentToken require(Value value) {
        AppAttachmentToken token = parse(value);
        if (token == null) {
            String shown = value instanceof Value.Missing ? "null" : Excerpt.of(Json.write(value));
            throw new IbidException(ErrorCode.STORE_ATTACHMENT_TOKEN_INVALID, shown + " is not an attachment token");
        }
        return token;
    }

    /**
     * Returns the metadata of a new attachment, or throws {@code validation/type-mismatch} unless it has only strings.
     */
    public static Value.Struct checkedMetadata(Value.Struct fields) {
        for (int i = 0; i < fields.size(); i++) {
            if (!(fields.value(i) instanceof Value.Text)) {
                throw new IbidException(
                        ErrorCode.TYPE_MISMATCH,
                        "Attachment metadata values must be strings, but \"" + fields.name(i) + "\" is not");
            }
        }
        return fields;
    }
}
