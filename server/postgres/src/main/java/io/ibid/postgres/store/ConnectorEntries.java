package io.ibid.postgres.store;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.FeedKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/** The keys that a connector has in the store besides its feed and its checkpoint. They go with the feed. Immutable. */
public record ConnectorEntries(int feed) {
    /** The ordinal is stored. */
    public enum Kind {
        /** The number and the size of the waiting writes. */
        TOTALS,

        /** A {@code WaitingWrite}, by its sequence number. */
        WAITING,

        /** Empty, by the name of a queue and the sequence number of a waiting write in it. */
        QUEUED,

        /** Empty, by the sequence number of a write whose wait the operator has ended. */
        ENDED,

        /** A {@link RejectedWrite}, by the id of its rejection. */
        REJECTED,

        /** The id of a document, by its collection and the locator of its row; see {@link RowIds}. */
        ID_BY_LOCATOR,

        /** The inverse of {@link #ID_BY_LOCATOR}. */
        LOCATOR_BY_ID,

        /** A {@link StoredCollision}, by its document. */
        COLLISION,

        /** The {@link UndoneFields} of a document, by its collection and its id. */
        UNDONE,
        /** The {@link WriteNotes} of a document, by a hash of its key. */
        NOTES,

        /** The {@link ReferencedKey}s under which the {@link UnappliedInserts} are indexed. */
        REFERENCED_KEYS,

        /** An {@link UnappliedInsert}, by a referenced key and its values. */
        UNAPPLIED_INSERT,

        /** The {@link RetryNote} of a document, by its collection and its id. */
        RETRY_NOTE,
        /** One of the {@link OvertakenUpdates}, by its document. */
        OVERTAKEN_UPDATE,
        /** The digests of the values that those {@link #UNDONE} have restored. An undo by release 0.5.0 has none. */
        RESTORED_DIGESTS
    }

    public ByteWriter key(Kind kind) {
        return new ByteWriter(48).bytes(FeedKeys.entries(feed)).u8(kind.ordinal());
    }

    public byte[] key(Kind kind, long sequence) {
        return key(kind).fixed64(sequence).toByteArray();
    }

    public boolean hasAny(Image image, Kind kind) {
        return hasAny(image, key(kind).toByteArray());
    }

    static boolean hasAny(Image image, byte[] prefix) {
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            return cursor.next();
        }
    }

    /** Returns the value as it was put, or null. */
    public static @Nullable ByteReader get(Image image, byte[] key) {
        byte[] stored = image.snapshot().get(key);
        return stored == null ? null : value(stored);
    }

    public static ByteReader value(byte[] stored) {
        ByteReader in = new ByteReader(stored);
        in.varint(); // the commit, with which each side put begins
        return in;
    }

    /** Scans the keys that consist of a prefix and a sequence number greater than the given one. */
    public static Cursor scanAfter(Image image, byte[] prefix, long sequence) {
        byte[] from = new ByteWriter(48).bytes(prefix).fixed64(sequence + 1).toByteArray();
        return image.snapshot().scan(from, Keys.after(prefix), false);
    }

    public static long sequenceOf(byte[] key) {
        return new ByteReader(key, key.length - Long.BYTES, key.length).fixed64();
    }
}
