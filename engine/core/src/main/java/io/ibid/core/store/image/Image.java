package io.ibid.core.store.image;

import io.ibid.core.index.IndexSet;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store at one moment: a snapshot, with the dictionaries and metadata that are needed to read it. The dictionaries
 * may have newer names, which is harmless because nothing in the snapshot refers to them. Immutable; {@code Published}
 * closes the snapshot.
 *
 * @param version counts the batches written; two images of one version are the same state
 * @param collections the number of collections in the snapshot
 * @param recent the records that were written last
 * @param indexes the indexes, and the progress of their builds
 * @param evictions the number of entries in the table of evicted documents. It is mostly 0, which spares every insert a
 *     lookup there
 */
public record Image(
        Snapshot snapshot,
        Names names,
        Metadata.Head head,
        Metadata.Identity identity,
        long version,
        int collections,
        long evictions,
        Recent recent,
        IndexSet indexes,
        FeedSet feeds,
        RightsCache rights) {

    /** Creates the first image of an opening. */
    public Image(
            Snapshot snapshot,
            Names names,
            Metadata.Head head,
            Metadata.Identity identity,
            long version,
            int collections,
            long evictions,
            Recent recent,
            IndexSet indexes,
            FeedSet feeds) {
        this(
                snapshot,
                names,
                head,
                identity,
                version,
                collections,
                evictions,
                recent,
                indexes,
                feeds,
                new RightsCache());
    }

    public Image withNames(Names other) {
        return new Image(
                snapshot, other, head, identity, version, collections, evictions, recent, indexes, feeds, rights);
    }

    public Image withVersion(long other) {
        return new Image(
                snapshot, names, head, identity, other, collections, evictions, recent, indexes, feeds, rights);
    }

    /** Returns the number of a collection, or 0 if the snapshot has none of that name. */
    public int collection(String name) {
        int number = names.collections.find(name);
        return number > collections ? 0 : number;
    }

    @Nullable
    public Record record(DocumentKey key) {
        int collection = collection(key.collection());
        return collection == 0 ? null : record(collection, key);
    }

    @Nullable
    public Record record(int collection, DocumentKey key) {
        byte[] stored = Keys.document(collection, key.id());
        byte[] known = recent.get(stored);
        byte[] value = known == null ? snapshot.getShared(stored) : known;
        return value == null ? null : Record.read(names, stored, key, value);
    }

    /** As {@link #record}, for several documents of one collection. The list has null for each absent document. */
    public List<@Nullable Record> records(int collection, List<DocumentKey> keys) {
        List<byte[]> stored = new ArrayList<>(keys.size());
        for (DocumentKey key : keys) {
            stored.add(Keys.document(collection, key.id()));
        }
        List<byte @Nullable []> values = snapshot.getAll(stored);
        List<@Nullable Record> records = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] value = values.get(i);
            records.add(value == null ? null : Record.read(names, stored.get(i), keys.get(i), value));
        }
        return records;
    }

    /** Returns the record for a cursor's entry. The id begins at {@code idAt} in the key. */
    public Record record(byte[] storedKey, String collection, int idAt, byte[] value) {
        return Record.read(names, storedKey, collection, idAt, null, value);
    }

    /** Returns a record that borrows the beginning of a reused array. Its key is fetched only when it is needed. */
    public Record passing(Supplier<byte[]> storedKey, String collection, int idAt, byte[] bytes, int end) {
        return Record.read(names, storedKey, collection, idAt, null, bytes, end);
    }

    /** Returns the record of a document that is being written and has no commit yet. */
    public Record pending(DocumentKey key, Encoded encoded) {
        return Record.pending(names, key, encoded);
    }

    public Metadata.Count count(String collection) {
        int number = collection(collection);
        return number == 0 ? Metadata.Count.NONE : Metadata.Count.read(snapshot, number);
    }

    @Nullable
    public Eviction eviction(int collection, DocumentId id) {
        if (evictions == 0 || collection == 0) {
            return null;
        }
        byte[] key = Keys.evicted(collection, id);
        byte[] value = snapshot.get(key);
        return value == null ? null : Corruption.read(key, () -> Eviction.decode(new ByteReader(value)));
    }

    public List<DocumentKey> evictedAfter(long commit, int max) {
        List<Map.Entry<Long, DocumentKey>> found = new ArrayList<>();
        scanEvictions(commit, (key, evictedAt) -> found.size() < max && found.add(Map.entry(evictedAt, key)));
        found.sort(Map.Entry.<Long, DocumentKey>comparingByKey().thenComparing(Map.Entry.comparingByValue()));
        return found.stream().map(Map.Entry::getValue).toList();
    }

    /** Passes the documents that were evicted after a commit, each with its commit, until the visitor returns false. */
    public void scanEvictions(long commit, BiPredicate<DocumentKey, Long> visitor) {
        if (evictions == 0) {
            return;
        }
        byte[] prefix = {Keys.EVICTED};
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                byte[] value = cursor.value();
                Eviction eviction = Corruption.read(cursor.key(), () -> Eviction.decode(new ByteReader(value)));
                if (eviction.commit() > commit && !visitor.test(documentKey(cursor.key(), 1), eviction.commit())) {
                    return;
                }
            }
        }
    }

    public ChangeScan changes(
            @Nullable SortedSet<String> wanted, long afterCommit, @Nullable DocumentKey afterDocument) {
        return ChangeScan.open(this, existing(wanted), afterCommit, afterDocument);
    }

    /**
     * Passes the collection's tombstones to the visitor, and returns false as soon as that does. Costs two seeks for
     * each hour with any tombstone.
     */
    public boolean scanTombstones(String collection, Predicate<DocumentKey> visitor) {
        for (int hour = nextTombstoneHour(0); hour >= 0; hour = nextTombstoneHour(hour + 1)) {
            byte[] prefix = Keys.tombstones(hour, collection(collection));
            try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
                while (cursor.next()) {
                    if (!visitor.test(documentKey(cursor.key(), 1 + Integer.BYTES))) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Whether the table of tombstones lists the document, whatever its record says. */
    public boolean listsTombstone(int collection, DocumentId id) {
        for (int hour = nextTombstoneHour(0); hour >= 0; hour = nextTombstoneHour(hour + 1)) {
            if (snapshot.get(Keys.tombstone(hour, collection, id)) != null) {
                return true;
            }
        }
        return false;
    }

    /** Returns -1 if no tombstone is of this hour or a later one. */
    private int nextTombstoneHour(int from) {
        try (Cursor cursor =
                snapshot.scan(Keys.tombstonesFrom(from), Keys.after(new byte[] {Keys.TOMBSTONES}), false)) {
            return cursor.next() ? Keys.reader(cursor.key()).fixed32() : -1;
        }
    }

    /**
     * Returns the requested collections that exist, ordered by number. A null argument requests all user collections.
     */
    public List<String> existing(@Nullable SortedSet<String> wanted) {
        List<String> existing = new ArrayList<>();
        for (int number = 1; number <= collections; number++) {
            String name = names.collections.name(number);
            if (wanted == null ? DocumentKey.isUserCollection(name) : wanted.contains(name)) {
                existing.add(name);
            }
        }
        return existing;
    }

    public OptionalInt chainTail(long commit) {
        if (commit == head.commit()) {
            return OptionalInt.of(CommitChain.tail(head.link()));
        }
        return commit > head.commit() ? OptionalInt.empty() : CommitChain.tail(snapshot, commit);
    }

    @Nullable
    public StoredResumeToken token(StoreId sender) {
        byte[] key = Keys.token(sender);
        byte[] value = snapshot.get(key);
        return value == null ? null : token(key, value);
    }

    public SortedMap<StoreId, StoredResumeToken> tokens() {
        SortedMap<StoreId, StoredResumeToken> tokens = new TreeMap<>();
        byte[] prefix = {Keys.TOKENS};
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                tokens.put(Keys.senderOf(cursor.key()), token(cursor.key(), cursor.value()));
            }
        }
        return tokens;
    }

    private static StoredResumeToken token(byte[] key, byte[] value) {
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            long ownCommit = in.varint();
            return new StoredResumeToken(ownCommit, in.bytes(in.remaining()));
        });
    }

    public List<DocumentKey> repairs(StoreId remote, int max) {
        List<DocumentKey> keys = new ArrayList<>();
        byte[] prefix = Keys.repairs(remote);
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (keys.size() < max && cursor.next()) {
                byte[] key = cursor.key();
                keys.add(documentKey(key, prefix.length));
            }
        }
        return keys;
    }

    /** Decodes the document with which a key ends: the collection's number at offset {@code at}, and then the id. */
    public DocumentKey documentKey(byte[] key, int at) {
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(key, at, key.length);
            String collection = names.collections.name(in.varint(Integer.MAX_VALUE));
            DocumentId id = DocumentId.readOrderedKey(in);
            in.expectEnd();
            return new DocumentKey(collection, id);
        });
    }

    public List<Acknowledgement> acknowledgements() {
        List<Acknowledgement> rows = new ArrayList<>();
        byte[] prefix = Keys.acknowledgements();
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                rows.add(Corruption.read(
                        key,
                        () -> Acknowledgement.read(
                                Keys.reader(key).skip(1).bytes(StoreIdentity.KEY_LENGTH), cursor.value())));
            }
        }
        return rows;
    }
}
