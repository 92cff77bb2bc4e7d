package io.ibid.core.store.record;

import io.ibid.core.value.ByteWriter;

/**
 * The keys of the table of change feeds (docs/internals/storage.md): the table's letter, the kind, then the feed's
 * number. Stateless.
 */
public final class FeedKeys {
    public static final byte TABLE = 'F';

    public static final byte STAMP = 0;
    public static final byte DEFINITION = 1;
    public static final byte OUTBOX = 2;
    public static final byte EVENT = 3;
    public static final byte CHECKPOINT = 4;
    public static final byte ENTRY = 5;

    private FeedKeys() {}

    /** Returns the prefix of all keys of a kind. For the stamp, this is the whole key. */
    public static byte[] prefix(byte kind) {
        return new byte[] {TABLE, kind};
    }

    public static byte[] definition(int feed) {
        return start(DEFINITION, feed).toByteArray();
    }

    public static byte[] outbox(int feed) {
        return start(OUTBOX, feed).toByteArray();
    }

    public static byte[] event(int feed, long sequence) {
        return start(EVENT, feed).fixed64(sequence).toByteArray();
    }

    /** Returns the key of a connector's progress. A commit that writes it adds no event to that connector's feed. */
    public static byte[] checkpoint(int feed) {
        return start(CHECKPOINT, feed).toByteArray();
    }

    /** Returns the prefix of a connector's further keys, which are opaque to the store and removed with the feed. */
    public static byte[] entries(int feed) {
        return start(ENTRY, feed).toByteArray();
    }

    /** Returns the entry by which the store tells a connector that it was restored or copied. The connector removes it. */
    public static byte[] restored(int feed) {
        return start(ENTRY, feed).u8(0xff).toByteArray();
    }

    public static boolean isCheckpoint(byte[] key) {
        return key[0] == TABLE && key[1] == CHECKPOINT;
    }

    /** Returns the feed's number in a key of any kind but the stamp. */
    public static int feedOf(byte[] key) {
        return Keys.reader(key).skip(1).fixed32();
    }

    private static ByteWriter start(byte kind, int feed) {
        return new ByteWriter(16).u8(TABLE).u8(kind).fixed32(feed);
    }
}
