package io.ibid.core.store.record;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;

/** The keys of the table of retained documents (docs/storage.md): the table's letter, the kind, then what the kind asks for. Stateless. */
public final class RetainedKeys {
    public static final byte TABLE = 'K';

    public static final byte COPY = 0;
    public static final byte ORDER = 1;
    public static final byte SIZE = 2;
    public static final byte REFERENCE = 3;

    private RetainedKeys() {}

    /** What all keys of a kind begin with. */
    public static byte[] prefix(byte kind) {
        return start(kind).toByteArray();
    }

    public static byte[] copy(int collection, DocumentId id) {
        return start(COPY).varint(collection).bytes(id.orderedKey()).toByteArray();
    }

    public static byte[] order(long commit, int collection, DocumentId id) {
        return start(ORDER)
                .fixed64(commit)
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    public static byte[] size(int collection) {
        return start(SIZE).varint(collection).toByteArray();
    }

    /** What the keys of all copies that refer to the content begin with. */
    public static byte[] references(AttachmentId content) {
        return start(REFERENCE).bytes(content.bytes()).toByteArray();
    }

    public static byte[] reference(AttachmentId content, int collection, DocumentId id) {
        return start(REFERENCE)
                .bytes(content.bytes())
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    private static ByteWriter start(byte kind) {
        return new ByteWriter(64).u8(TABLE).u8(kind);
    }
}
