package io.ibid.core.store.record;

import io.ibid.core.index.EntryFormat;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Sha256;
import java.util.Arrays;
import java.util.List;

/**
 * The key space (docs/internals/storage.md): the first byte names the table, numbers that must sort are big-endian, and
 * document ids come last, in their order-preserving form. Stateless.
 */
public final class Keys {

    public static final byte ACKNOWLEDGEMENTS = 'A';
    public static final byte ATTACHMENTS = 'B';
    public static final byte DOCUMENTS = 'D';
    public static final byte EVICTED = 'E';
    public static final byte PARTS = 'G';
    public static final byte CHAIN = 'H';
    public static final byte CHANGES = 'L';
    public static final byte META = 'M';
    public static final byte PURGED = 'P';
    public static final byte TOKENS = 'R';
    public static final byte LOCAL_STATE = 'S';
    public static final byte TOMBSTONES = 'T';
    public static final byte INDEX_ENTRIES = EntryFormat.TABLE;

    /** The tables that exist, in the order of their bytes. */
    public static final List<Byte> TABLES = List.of(
            ACKNOWLEDGEMENTS,
            ATTACHMENTS,
            DOCUMENTS,
            EVICTED,
            FeedKeys.TABLE,
            PARTS,
            CHAIN,
            HiddenKeys.TABLE,
            CHANGES,
            META,
            PURGED,
            TOKENS,
            LOCAL_STATE,
            TOMBSTONES,
            INDEX_ENTRIES);

    public static final int ACKNOWLEDGED = 0;
    public static final int REPAIR = 1;
    public static final int REFUSAL_REPORT = 2;
    public static final int SAVED_SEGMENT = 3;
    public static final int SAVED_BLOCK = 4;
    private static final int PURGE_HORIZON = 0;
    private static final int PURGE_RECORD = 1;
    private static final int EVICTED_VERSION = 2;
    private static final int FIRST_ARRIVALS = 3;
    private static final int PURGED_ID_HASH_BYTES = 12;
    private static final int CHAIN_ENTRY = 0;
    private static final int CHAIN_BLOCK = 1;

    private Keys() {}

    // ---- documents

    public static byte[] document(int collection, DocumentId id) {
        return start(DOCUMENTS, id).varint(collection).bytes(id.orderedKey()).toByteArray();
    }

    /** Returns the key prefix of a collection's documents. */
    public static byte[] documents(int collection) {
        return new ByteWriter(8).u8(DOCUMENTS).varint(collection).toByteArray();
    }

    public static byte[] evicted(int collection, DocumentId id) {
        return start(EVICTED, id).varint(collection).bytes(id.orderedKey()).toByteArray();
    }

    public static byte[] change(int collection, long commit, DocumentId id) {
        return start(CHANGES, id)
                .varint(collection)
                .fixed64(commit)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    /** Returns the lower bound of the keys of a collection's changes from this commit on. */
    public static byte[] changesFrom(int collection, long commit) {
        return new ByteWriter(16).u8(CHANGES).varint(collection).fixed64(commit).toByteArray();
    }

    /** Returns the key prefix of a collection's changes. */
    public static byte[] changes(int collection) {
        return new ByteWriter(8).u8(CHANGES).varint(collection).toByteArray();
    }

    /** Returns the lower bound of the keys of tombstones from this hour on. */
    public static byte[] tombstonesFrom(int hour) {
        return new ByteWriter(8).u8(TOMBSTONES).fixed32(hour).toByteArray();
    }

    /** Returns the prefix of one collection's tombstones of one hour. */
    public static byte[] tombstones(int hour, int collection) {
        return new ByteWriter(16)
                .u8(TOMBSTONES)
                .fixed32(hour)
                .varint(collection)
                .toByteArray();
    }

    public static byte[] tombstone(int hour, int collection, DocumentId id) {
        return start(TOMBSTONES, id)
                .fixed32(hour)
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    public static byte[] purgeHorizon(int collection) {
        return new ByteWriter(8).u8(PURGED).u8(PURGE_HORIZON).varint(collection).toByteArray();
    }

    /** Returns the prefix of all purge records. */
    public static byte[] purgeRecords() {
        return new byte[] {PURGED, PURGE_RECORD};
    }

    public static byte[] purgeRecord(int collection, DocumentId id) {
        return hashed(purgeRecords(), collection, id);
    }

    /** Returns the prefix of all evicted versions, which follow the purge records. */
    public static byte[] evictedVersions() {
        return new byte[] {PURGED, EVICTED_VERSION};
    }

    public static byte[] evictedVersion(int collection, DocumentId id) {
        return hashed(evictedVersions(), collection, id);
    }

    /** Returns the prefix that the key of a purge record or an evicted version shares with the rest of its collection. */
    public static byte[] withoutIdHash(byte[] key) {
        return Arrays.copyOf(key, Math.max(purgeRecords().length, key.length - PURGED_ID_HASH_BYTES));
    }

    public static boolean isEvictedVersion(byte[] key) {
        return key[1] == EVICTED_VERSION;
    }

    public static byte[] firstArrivals(int collection, DocumentId id) {
        return hashed(new byte[] {PURGED, FIRST_ARRIVALS}, collection, id);
    }

    public static boolean isFirstArrivals(byte[] key) {
        return key[1] == FIRST_ARRIVALS;
    }

    private static byte[] hashed(byte[] prefix, int collection, DocumentId id) {
        byte[] hash = Arrays.copyOf(Sha256.digest().digest(id.bytes()), PURGED_ID_HASH_BYTES);
        return new ByteWriter(24).bytes(prefix).varint(collection).bytes(hash).toByteArray();
    }

    private static ByteWriter start(byte table, DocumentId id) {
        return new ByteWriter(24 + id.orderedKey().length).u8(table);
    }

    // ---- remote peers

    public static byte[] token(StoreId sender) {
        return new ByteWriter(StoreId.LENGTH + 1)
                .u8(TOKENS)
                .bytes(sender.bytes())
                .toByteArray();
    }

    /** Returns the sender that a resume token's key names. */
    public static StoreId senderOf(byte[] token) {
        return StoreId.of(Arrays.copyOfRange(token, 1, token.length));
    }

    public static byte[] acknowledgement(byte[] peerKey) {
        return new ByteWriter(48)
                .u8(ACKNOWLEDGEMENTS)
                .u8(ACKNOWLEDGED)
                .bytes(peerKey)
                .toByteArray();
    }

    public static byte[] refusalReport(byte[] peerKey) {
        return new ByteWriter(48)
                .u8(ACKNOWLEDGEMENTS)
                .u8(REFUSAL_REPORT)
                .bytes(peerKey)
                .toByteArray();
    }

    public static byte[] repair(StoreId remote, int collection, DocumentId id) {
        return new ByteWriter(32 + id.orderedKey().length)
                .bytes(repairs(remote))
                .varint(collection)
                .bytes(id.orderedKey())
                .toByteArray();
    }

    /** Returns the key prefix of a remote peer's repairs: the documents of which it has an older version. */
    public static byte[] repairs(StoreId remote) {
        return new ByteWriter(StoreId.LENGTH + 2)
                .u8(ACKNOWLEDGEMENTS)
                .u8(REPAIR)
                .bytes(remote.bytes())
                .toByteArray();
    }

    public static byte[] savedSegments() {
        return new byte[] {ACKNOWLEDGEMENTS, SAVED_SEGMENT};
    }

    public static byte[] savedSegment(long id) {
        return new ByteWriter(10).bytes(savedSegments()).fixed64(id).toByteArray();
    }

    public static byte[] savedBlock(long segment, int number) {
        return new ByteWriter(14)
                .u8(ACKNOWLEDGEMENTS)
                .u8(SAVED_BLOCK)
                .fixed64(segment)
                .fixed32(number)
                .toByteArray();
    }

    public static byte[] acknowledgements() {
        return new byte[] {ACKNOWLEDGEMENTS, ACKNOWLEDGED};
    }

    // ---- attachments: the kind, the id, then fields that depend on the kind

    public static final byte BLOB_HEAD = 0;
    public static final byte BLOB_LEAVES = 1;
    public static final byte BLOB_CONTENT = 2;
    public static final byte BLOB_PRESENT = 3;
    public static final byte REFERENCE = 4;
    public static final byte UNCONFIRMED = 5;
    public static final byte UPLOAD = 6;
    public static final byte UNDELIVERED_BY_CONTENT = 7;
    public static final byte UNDELIVERED_BY_DOCUMENT = 8;
    public static final byte UNDELIVERED_BY_COMMIT = 9;
    public static final byte UNDELIVERED_AUDIT = 10;

    /** Returns the prefix of all keys of a kind. */
    public static byte[] attachments(byte kind) {
        return new byte[] {ATTACHMENTS, kind};
    }

    public static byte[] attachment(byte kind, AttachmentId id) {
        return new ByteWriter(AttachmentId.LENGTH + 8)
                .u8(ATTACHMENTS)
                .u8(kind)
                .bytes(id.bytes())
                .toByteArray();
    }

    public static byte[] leaves(AttachmentId id, int page) {
        return new ByteWriter(AttachmentId.LENGTH + 8)
                .bytes(attachment(BLOB_LEAVES, id))
                .fixed32(page)
                .toByteArray();
    }

    /** Returns the key which records that a document refers to a blob. */
    public static byte[] reference(AttachmentId id, int collection, DocumentId document) {
        return new ByteWriter(AttachmentId.LENGTH + 16 + document.orderedKey().length)
                .bytes(attachment(REFERENCE, id))
                .varint(collection)
                .bytes(document.orderedKey())
                .toByteArray();
    }

    // ---- the commit chain

    public static byte[] chainEntry(long commit) {
        return new ByteWriter(16).u8(CHAIN).u8(CHAIN_ENTRY).fixed64(commit).toByteArray();
    }

    public static byte[] chainBlock(long block) {
        return new ByteWriter(16).u8(CHAIN).u8(CHAIN_BLOCK).fixed64(block).toByteArray();
    }

    public static boolean isChainBlock(byte[] key) {
        return key[1] == CHAIN_BLOCK;
    }

    // ---- parts of a change

    public static byte[] part(long commit, int number) {
        return new ByteWriter(16).u8(PARTS).fixed64(commit).fixed32(number).toByteArray();
    }

    // ---- metadata: one letter, then fields that depend on the letter

    public static final byte FORMAT = 'f';
    public static final byte IDENTITY = 'i';
    public static final byte HEAD = 'h';
    public static final byte LEASE = 'l';
    public static final byte SALVAGING = 'd';
    public static final byte EVICTIONS = 'e';
    public static final byte COUNT = 'n';
    public static final byte COLLECTION_NAMES = 'c';
    public static final byte ACTORS = 'a';
    public static final byte ARCHIVED_ACTORS = 'b';
    public static final byte STORES = 's';
    public static final byte INHERITED = 'o';
    public static final byte APPLYING = 'p';
    public static final byte LOG_POSITION = 'q';
    public static final byte REAPED = 'r';
    public static final byte PLACE = 'w';
    public static final byte INDEXES = 'x';
    public static final byte INDEX_NUMBER = 'y';

    /** Returns the prefix of an archive's entries. They follow a replica's, and stay in backups and salvaged stores. */
    public static byte[] archivePosition() {
        return new byte[] {META, LOG_POSITION, 'a'};
    }

    public static byte[] meta(byte letter) {
        return new byte[] {META, letter};
    }

    public static byte[] meta(byte letter, int number) {
        return new ByteWriter(16).u8(META).u8(letter).fixed32(number).toByteArray();
    }

    // ---- reading keys

    /** Returns a reader that is positioned after the table's byte. */
    public static ByteReader reader(byte[] key) {
        return new ByteReader(key, 1, key.length);
    }

    /** Returns the smallest key after all keys with this prefix. The prefix must not be all 0xff. */
    public static byte[] after(byte[] prefix) {
        byte[] end = prefix.clone();
        for (int i = end.length - 1; i >= 0; i--) {
            if (++end[i] != 0) {
                return Arrays.copyOf(end, i + 1);
            }
        }
        throw new AssertionError("no key follows a prefix of 0xff bytes");
    }
}
