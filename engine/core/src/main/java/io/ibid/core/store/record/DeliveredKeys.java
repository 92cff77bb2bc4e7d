package io.ibid.core.store.record;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;

/** The keys of the delivered evictions, which share their table with the {@link RetainedKeys}. Stateless. */
public final class DeliveredKeys {
    public static final byte ENTRY = 6;
    public static final byte COPY = 7;
    public static final byte REFERENCE = 8;
    public static final byte IN_DOUBT = 9;
    public static final byte SERVER = 10;
    public static final byte TOTALS = 11;

    /** The offset of the document in the key of an entry, a copy or a doubt. */
    public static final int DOCUMENT_OFFSET = 2;

    private DeliveredKeys() {}

    public static boolean contains(byte[] key) {
        return key.length > 1 && key[0] == RetainedKeys.TABLE && key[1] >= ENTRY && key[1] <= TOTALS;
    }

    /** Returns the key of a document's entry, copy or doubt. */
    public static byte[] of(byte kind, int collection, DocumentId id) {
        return withDocument(RetainedKeys.prefix(kind), collection, id);
    }

    /** Returns the key prefix of all copies that keep the blob. */
    public static byte[] references(AttachmentId content) {
        return start(REFERENCE).bytes(content.bytes()).toByteArray();
    }

    public static byte[] reference(AttachmentId content, int collection, DocumentId id) {
        return withDocument(references(content), collection, id);
    }

    public static byte[] server(byte[] peerKey) {
        return start(SERVER).bytes(peerKey).toByteArray();
    }

    public static byte[] totals() {
        return RetainedKeys.prefix(TOTALS);
    }

    private static byte[] withDocument(byte[] prefix, int collection, DocumentId id) {
        return new ByteWriter(64)
                .bytes(prefix)
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    private static ByteWriter start(byte kind) {
        return new ByteWriter(64).bytes(RetainedKeys.prefix(kind));
    }
}
