package io.ibid;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.AttachmentTokenAccessor;
import io.ibid.peer.sdk.FieldPath;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.runtime.attachment.AppAttachmentToken;
import io.ibid.serialization.DittoCborSerializable;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The value that a document holds in place of an attachment's content: its id, its length and the application's
 * metadata. A token can be passed as an argument of a statement, and be a property of a class that rows are read into. Immutable.
 */
public final class DittoAttachmentToken {
    static {
        AttachmentTokenAccessor.install(object -> switch (object) {
            case DittoAttachmentToken token -> token.value;
            case DittoAttachment attachment -> attachment.getToken().value;
            default -> null;
        });
    }

    private final AttachmentId id;
    private final long length;
    private final Value.Struct value;

    private DittoAttachmentToken(AttachmentId id, long length, Value.Struct metadata) {
        this.id = id;
        this.length = length;
        this.value = AttachmentToken.of(id, length, metadata);
    }

    static DittoAttachmentToken of(AttachmentId id, long length, Value.Struct metadata) {
        return new DittoAttachmentToken(id, length, metadata);
    }

    /**
     * Parses a token in the form in which documents hold it: an {@code id} of 46 or 43 characters, {@code len}, and
     * optional {@code metadata}.
     *
     * @throws DittoException {@code store/attachment-token-invalid} for any other map
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static DittoAttachmentToken of(Map<String, ?> token) throws DittoException {
        try {
            AppAttachmentToken parsed = AppAttachmentToken.parse(PlainValues.unmapped(token, FieldPath.ROOT));
            if (parsed != null) {
                return of(parsed.id(), parsed.length(), parsed.metadata());
            }
        } catch (IbidException e) {
            throw invalid(token, e);
        }
        throw invalid(token, null);
    }

    private static DittoException invalid(Object token, @Nullable Throwable cause) {
        return DittoException.of("store/attachment-token-invalid", token + " is not an attachment token", cause);
    }

    AttachmentId id() {
        return id;
    }

    long length() {
        return length;
    }

    /** Returns the id: a hash of the content, 46 characters long. */
    public String getId() {
        return id.toString();
    }

    /** Returns the length of the content in bytes. */
    public DittoULong getLength() {
        return DittoULong.of(length);
    }

    /** Returns the metadata that the attachment was created with; empty if there was none. */
    public DittoCborSerializable.Dictionary getMetadata() {
        return Values.dictionary((Value.Struct) value.get("metadata"));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoAttachmentToken that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return Values.dictionary(value).toJsonString();
    }
}
