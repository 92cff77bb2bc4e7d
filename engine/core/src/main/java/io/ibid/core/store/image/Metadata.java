package io.ibid.core.store.image;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.index.Index;
import io.ibid.core.search.Tokenizer;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads and encodes the entries of the metadata table, other than the dictionaries. Stateless. */
public final class Metadata {

    /** The version that this code reads and writes; any other is rejected. */
    static final int FORMAT = 1;

    private static final String MAGIC = "ibid";

    /**
     * The format's name while the store has a full-text or array index; its number is then the version of the word
     * table. Releases that could not maintain these indexes refuse the store, and quote this text.
     */
    private static final String INVERTED_MAGIC = "ibid with full-text or array indexes, version";

    private Metadata() {}

    /**
     * The head of the store.
     *
     * @param commit the newest commit, 0 for none
     * @param link that commit's link in the commit chain
     * @param hlc that commit's time
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Head(long commit, byte[] link, long hlc) {
        public static final Head NONE = new Head(0, new byte[CommitChain.LINK_BYTES], 0);

        public byte[] encode() {
            return new ByteWriter(40).varint(commit).bytes(link).fixed64(hlc).toByteArray();
        }

        public static Head decode(ByteReader in) {
            Head head = new Head(in.varint(), in.bytes(CommitChain.LINK_BYTES), in.fixed64());
            in.expectEnd();
            return head;
        }
    }

    /**
     * The identity of the store. Each node has its own.
     *
     * @param epoch counts the authors that this store has written as, from 0
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Identity(String databaseId, byte[] deviceKey, StoreId storeId, long epoch) {

        public byte[] encode() {
            return new ByteWriter(96)
                    .text(databaseId)
                    .blob(deviceKey)
                    .bytes(storeId.bytes())
                    .varint(epoch)
                    .toByteArray();
        }

        public static Identity decode(ByteReader in) {
            Identity identity = new Identity(in.text(), in.blob(), StoreId.of(in.bytes(StoreId.LENGTH)), in.varint());
            in.expectEnd();
            return identity;
        }

        /** Returns the author of the present epoch. */
        public Author author() {
            return Author.derive(deviceKey, storeId.bytes(), epoch);
        }

        /**
         * Recognizes the actors of all epochs, and of the successors that a document takes before it counts as crowded.
         */
        public Predicate<Actor> actors() {
            return Author.actorsOf(
                    deviceKey, storeId.bytes(), epoch + 1, StoreThreshold.CROWDED_DOCUMENT_ACTORS.intValue());
        }

        public Identity withEpoch(long next) {
            return new Identity(databaseId, deviceKey, storeId, next);
        }

        public Identity renewed(StoreId next) {
            return new Identity(databaseId, deviceKey, next, 0);
        }

        public boolean belongsTo(byte[] otherKey) {
            return Arrays.equals(deviceKey, otherKey);
        }
    }

    /**
     * Checks that this version can read the store, and throws {@code store/format} otherwise.
     *
     * @return false if the storage is empty, so that the store is new
     */
    public static boolean checkFormat(Snapshot snapshot) {
        byte[] format = snapshot.get(Keys.meta(Keys.FORMAT));
        if (format == null) {
            try (Cursor cursor = snapshot.scan(new byte[0], null, false)) {
                while (cursor.next()) {
                    if (!isBookkeeping(cursor.key())) {
                        throw new IbidException(
                                ErrorCode.STORE_FORMAT,
                                "Cannot open the store: it has data but no format version, so it is not an Ibid store");
                    }
                }
            }
            return false;
        }
        String found = describeFormat(format);
        if (!found.equals(MAGIC + " " + FORMAT)
                && !found.equals(INVERTED_MAGIC + " " + Index.FIRST_WORDS_VERSION)
                && !found.equals(INVERTED_MAGIC + " " + Tokenizer.VERSION)) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "Cannot open the store: its format is \"" + found + "\", and this version reads only \"" + MAGIC
                            + " " + FORMAT + "\" and \"" + INVERTED_MAGIC + " " + Tokenizer.VERSION + "\" or lower");
        }
        return true;
    }

    /** Whether a key holds the location marker or a replica's log position, which are no part of a store's data. */
    public static boolean isBookkeeping(byte[] key) {
        return key.length == 2 && key[0] == Keys.META && (key[1] == Keys.PLACE || key[1] == Keys.LOG_POSITION);
    }

    /** Returns the stored format as a string, such as "ibid 1". */
    public static String describeFormat(byte[] format) {
        return Corruption.read(Keys.meta(Keys.FORMAT), () -> {
            ByteReader in = new ByteReader(format);
            return in.text() + " " + in.varint();
        });
    }

    /** @param wordsVersion the greatest {@link Index#requiredVersion} of the store's indexes */
    public static void putFormat(Batch batch, int wordsVersion) {
        batch.put(
                Keys.meta(Keys.FORMAT),
                new ByteWriter(16)
                        .text(wordsVersion > 0 ? INVERTED_MAGIC : MAGIC)
                        .varint(wordsVersion > 0 ? wordsVersion : FORMAT)
                        .toByteArray());
    }

    public static Head head(Snapshot snapshot) {
        byte[] value = required(snapshot, Keys.HEAD);
        return Corruption.read(Keys.meta(Keys.HEAD), () -> Head.decode(new ByteReader(value)));
    }

    /** Returns the commit that a write of the head completes; 0 for any other write. */
    public static long commitOf(Batch.Put put) {
        byte[] key = put.key();
        boolean isHead = key.length == 2 && key[0] == Keys.META && key[1] == Keys.HEAD;
        return isHead ? Corruption.read(key, () -> new ByteReader(put.value()).varint()) : 0;
    }

    /** Works like {@link #commitOf}, but also returns a staged commit from the write on after which recovery completes it. */
    public static long commitPointOf(Batch.Put put) {
        byte[] key = put.key();
        boolean isStaged = key.length == 2 && key[0] == Keys.META && key[1] == Keys.APPLYING;
        return isStaged ? Corruption.read(key, () -> new ByteReader(put.value()).varint()) : commitOf(put);
    }

    public static Identity identity(Snapshot snapshot) {
        byte[] value = required(snapshot, Keys.IDENTITY);
        return Corruption.read(Keys.meta(Keys.IDENTITY), () -> Identity.decode(new ByteReader(value)));
    }

    /** Whether a salvage has begun and not finished, so that the tables may disagree with each other. */
    public static boolean isSalvaging(Snapshot snapshot) {
        byte[] marks = Keys.meta(Keys.SALVAGING);
        try (Cursor cursor = snapshot.scan(marks, Keys.after(marks), false)) {
            return cursor.next();
        }
    }

    /** Returns the store's location marker (see {@link Residence}), or null if it has none. */
    public static @Nullable String place(Snapshot snapshot) {
        byte[] key = Keys.meta(Keys.PLACE);
        byte[] value = snapshot.get(key);
        return value == null ? null : Corruption.read(key, () -> new ByteReader(value).text());
    }

    /** Returns the time up to which the clock has a lease, or 0 if it has never needed one. */
    public static long lease(Snapshot snapshot) {
        return number(snapshot.get(Keys.meta(Keys.LEASE)), Keys.LEASE);
    }

    /**
     * A change in parts that has been committed, but whose parts are not all applied to their tables.
     *
     * @param commit the commit that it makes
     * @param parts the total number of parts
     * @param written the number of parts that are applied and removed
     */
    public record Applying(long commit, int parts, int written) {

        public byte[] encode() {
            return new ByteWriter(24)
                    .varint(commit)
                    .varint(parts)
                    .varint(written)
                    .toByteArray();
        }

        static Applying decode(ByteReader in) {
            Applying applying = new Applying(in.varint(), in.varint(Integer.MAX_VALUE), in.varint(Integer.MAX_VALUE));
            in.expectEnd();
            return applying;
        }
    }

    /** Returns the change in parts that is in flight, or null if there is none. */
    public static @Nullable Applying applying(Snapshot snapshot) {
        byte[] key = Keys.meta(Keys.APPLYING);
        byte[] value = snapshot.get(key);
        return value == null ? null : Corruption.read(key, () -> Applying.decode(new ByteReader(value)));
    }

    /** Returns the number of entries in the table of evicted documents. */
    public static long evictions(Snapshot snapshot) {
        return number(snapshot.get(Keys.meta(Keys.EVICTIONS)), Keys.EVICTIONS);
    }

    /**
     * Returns the last commit that the store made under an earlier store id, and so under actors that it no longer
     * knows; 0 for none.
     */
    public static long inheritedUpTo(Snapshot snapshot) {
        return number(snapshot.get(Keys.meta(Keys.INHERITED)), Keys.INHERITED);
    }

    /** Returns the newest commit of a purged tombstone of the collection, or 0 if none was purged. */
    public static long reaped(Snapshot snapshot, int collection) {
        byte[] key = Keys.meta(Keys.REAPED, collection);
        byte[] value = snapshot.get(key);
        return value == null ? 0 : Corruption.read(key, () -> new ByteReader(value).varint());
    }

    private static long number(byte @Nullable [] value, byte letter) {
        return value == null ? 0 : Corruption.read(Keys.meta(letter), () -> new ByteReader(value).varint());
    }

    public static byte[] number(long value) {
        return new ByteWriter(16).varint(value).toByteArray();
    }

    private static byte[] required(Snapshot snapshot, byte letter) {
        byte[] value = snapshot.get(Keys.meta(letter));
        if (value == null) {
            throw Corruption.of(Keys.meta(letter), "it is missing", null);
        }
        return value;
    }

    /**
     * The number of visible documents in a collection.
     *
     * @param existing the documents that were inserted and not deleted
     * @param husks the documents of which only some fields survived a concurrent DELETE
     */
    public record Count(long existing, long husks) {
        public static final Count NONE = new Count(0, 0);

        public byte[] encode() {
            return new ByteWriter(16).varint(existing).varint(husks).toByteArray();
        }

        public static Count read(Snapshot snapshot, int collection) {
            byte[] key = Keys.meta(Keys.COUNT, collection);
            byte[] value = snapshot.get(key);
            return value == null ? NONE : Corruption.read(key, () -> decode(new ByteReader(value)));
        }

        public static Count decode(ByteReader in) {
            Count count = new Count(in.varint(), in.varint());
            in.expectEnd();
            return count;
        }

        public long visible(boolean hideHusks) {
            return hideHusks ? existing : existing + husks;
        }
    }
}
