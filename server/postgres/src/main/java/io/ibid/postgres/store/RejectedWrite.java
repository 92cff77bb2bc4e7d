package io.ibid.postgres.store;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import org.jspecify.annotations.Nullable;

/**
 * The connector's own copy of a rejected write, which lasts as long as its rejection. A retry applies this copy, since
 * devices can edit and forge the documents of {@code connector_rejections}. Immutable.
 *
 * @param generation the checkpoint's at the rejection
 * @param parts the number of further documents that hold the rejection's values
 */
public record RejectedWrite(String generation, int parts, ConnectorEvent event) {

    public static byte[] key(ConnectorEntries keys, DocumentId rejection) {
        return keys.key(ConnectorEntries.Kind.REJECTED).bytes(rejection.bytes()).toByteArray();
    }

    public static @Nullable RejectedWrite find(ConnectorEntries keys, Image image, DocumentId rejection) {
        ByteReader in = ConnectorEntries.get(image, key(keys, rejection));
        return in == null ? null : decode(in);
    }

    public static RejectedWrite decode(ByteReader in) {
        return new RejectedWrite(
                in.text(), in.varint(Integer.MAX_VALUE), ConnectorEvent.decode(FeedEvent.decode(in.blob())));
    }

    byte[] encode() {
        return new ByteWriter(256)
                .text(generation)
                .varint(parts)
                .blob(event.encode(0).encode())
                .toByteArray();
    }
}
