package io.ibid.core.store.record;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;

/**
 * The keys of the table of hidden copies (docs/internals/storage.md): the table's letter, the kind, then fields
 * that depend on the kind. Stateless.
 */
public final class HiddenKeys {
    public static final byte TABLE = 'K';

    public static final byte COPY = 0;
    public static final byte ORDER = 1;
    public static final byte SIZE = 2;
    public static final byte REFERENCE = 3;

    /** As {@link #COPY}, for a user whose number is not 0. */
    public static final byte USER_COPY = 4;

    public static final byte SUSPENSION = 5;

    // No later kind holds undelivered work. The kinds 6 and 7 are those that release 0.6.0 had in place of 13 and 12.
    public static final byte DELIVERED_REFERENCE = 8;
    public static final byte DOUBT = 9;
    public static final byte SERVER = 10;
    public static final byte DELIVERED_SIZE = 11;
    public static final byte DELIVERED_COPY = 12;
    public static final byte DELIVERY = 13;
    public static final byte MIGRATED = 14;
    public static final byte MERGE_MARK = 15;
    public static final byte DELIVERED_SIGNATURES = 16;

    /** The holder of the delivered copies. The number of a user is a holder too. */
    public static final int DELIVERED = Integer.MAX_VALUE;

    /** The holder of the carried copies. Earlier releases take it for a former user, and so deliver its copies. */
    public static final int CARRIED = DELIVERED - 1;

    private HiddenKeys() {}

    /** Returns the prefix of all keys of a kind. */
    public static byte[] prefix(byte kind) {
        return start(kind).toByteArray();
    }

    /** Returns whether the key is of this table, and its row holds no undelivered work. */
    public static boolean isOfDelivered(byte[] key) {
        return key.length > 1 && key[0] == TABLE && key[1] > SUSPENSION;
    }

    /** Returns the key prefix of a holder's copies. */
    public static byte[] copies(int holder) {
        return switch (holder) {
            case 0 -> prefix(COPY);
            case DELIVERED -> prefix(DELIVERED_COPY);
            default -> start(USER_COPY).varint(holder).toByteArray();
        };
    }

    public static byte[] copy(int holder, int collection, DocumentId id) {
        return withDocument(copies(holder), collection, id);
    }

    /** Returns the key of a kind that names only a document. */
    public static byte[] of(byte kind, int collection, DocumentId id) {
        return withDocument(prefix(kind), collection, id);
    }

    /** Returns the key prefix of a user's suspensions. */
    public static byte[] suspensions(int user) {
        return start(SUSPENSION).varint(user).toByteArray();
    }

    public static byte[] suspension(int user, int collection, DocumentId id) {
        return withDocument(suspensions(user), collection, id);
    }

    /** Returns the holder in the key of a copy or of a suspension. */
    public static int holder(byte[] key) {
        return switch (key[1]) {
            case COPY -> 0;
            case DELIVERED_COPY -> DELIVERED;
            default -> Corruption.read(key, () -> Keys.reader(key).skip(1).varint(Integer.MAX_VALUE));
        };
    }

    /** Returns the offset of the document in a key that names one. */
    public static int documentOffset(byte[] key) {
        return switch (key[1]) {
            case USER_COPY, SUSPENSION -> suspensions(holder(key)).length;
            case ORDER -> 2 + Long.BYTES;
            case REFERENCE, DELIVERED_REFERENCE -> 2 + AttachmentId.LENGTH;
            default -> 2;
        };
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

    /** Returns the key prefix of one kind of references to the blob. */
    public static byte[] references(byte kind, AttachmentId blob) {
        return start(kind).bytes(blob.bytes()).toByteArray();
    }

    public static byte[] reference(byte kind, AttachmentId blob, int collection, DocumentId id) {
        return withDocument(references(kind, blob), collection, id);
    }

    public static byte[] server(byte[] peerKey) {
        return start(SERVER).bytes(peerKey).toByteArray();
    }

    private static byte[] withDocument(byte[] prefix, int collection, DocumentId id) {
        return new ByteWriter(64)
                .bytes(prefix)
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    private static ByteWriter start(byte kind) {
        return new ByteWriter(64).u8(TABLE).u8(kind);
    }
}
