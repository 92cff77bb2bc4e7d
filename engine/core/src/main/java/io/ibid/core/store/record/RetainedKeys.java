package io.ibid.core.store.record;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;

/**
 * The keys of the table of retained documents (docs/internals/storage.md): the table's letter, the kind, then fields
 * that depend on the kind. Stateless.
 */
public final class RetainedKeys {
    public static final byte TABLE = 'K';

    public static final byte COPY = 0;
    public static final byte ORDER = 1;
    public static final byte SIZE = 2;
    public static final byte REFERENCE = 3;

    /** As {@link #COPY}, for a user whose number is not 0. */
    public static final byte USER_COPY = 4;

    public static final byte SUSPENSION = 5;

    private RetainedKeys() {}

    /** Returns the prefix of all keys of a kind. */
    public static byte[] prefix(byte kind) {
        return start(kind).toByteArray();
    }

    /** Returns the key prefix of a user's copies. */
    public static byte[] copies(int user) {
        return (user == 0 ? start(COPY) : start(USER_COPY).varint(user)).toByteArray();
    }

    public static byte[] copy(int user, int collection, DocumentId id) {
        return new ByteWriter(64)
                .bytes(copies(user))
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    /** Returns the key prefix of a user's suspensions. */
    public static byte[] suspensions(int user) {
        return start(SUSPENSION).varint(user).toByteArray();
    }

    public static byte[] suspension(int user, int collection, DocumentId id) {
        return new ByteWriter(64)
                .bytes(suspensions(user))
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    /** Returns the user in the key of a copy or of a suspension. */
    public static int user(byte[] key) {
        return key[1] == COPY
                ? 0
                : Corruption.read(key, () -> Keys.reader(key).skip(1).varint(Integer.MAX_VALUE));
    }

    /** Returns the offset of the document in the key of a copy or of a suspension. */
    public static int documentOffset(byte[] key) {
        return key[1] == COPY ? 2 : start(USER_COPY).varint(user(key)).toByteArray().length;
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

    /** Returns the key prefix of all copies that refer to the blob. */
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
